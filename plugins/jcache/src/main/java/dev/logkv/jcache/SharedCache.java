package dev.logkv.jcache;

import java.util.function.BooleanSupplier;
import javax.cache.CacheException;

/**
 * The state shared by all open caches with the same name and directory, across managers: their
 * content and size bound. Thread-safe.
 */
final class SharedCache {

    private final Content content;

    private int openCaches;

    /** The size bound set by the first cache; 0 before that. */
    private long maxBytes;

    SharedCache(Content content) {
        this.content = content;
    }

    Content content() {
        return content;
    }

    /**
     * Prepares the stored entries for a newly created cache: deletes them if the version has
     * changed, migrates them if the layout has, and evicts down to the size bound.
     *
     * @param migration runs the migration and returns whether it is complete
     * @throws CacheException if another manager has this cache open with a different version, and
     *     so would keep writing entries of that version
     */
    synchronized void enter(Settings.OfCache settings, BooleanSupplier migration) {
        String cache = content.bucket().name();
        boolean isFirst = maxBytes == 0;
        Catalog.Description found = content.description();
        if (!found.version().equals(settings.version())) {
            if (openCaches > 0) {
                throw new CacheException(
                        ("the cache %s is open in another manager, with a different %s or with"
                                        + " %s: close it first, or use another directory")
                                .formatted(
                                        cache,
                                        LogKVCachingProvider.VERSION,
                                        LogKVCachingProvider.START_EMPTY));
            }
            content.clear();
            content.describe(settings.version());
        } else if (found.layout() != Catalog.LAYOUT && isFirst) {
            if (migration.getAsBoolean()) {
                content.describe(settings.version());
            } else {
                content.expectUnmigratedKeys();
            }
        }
        if (isFirst) {
            content.bound(settings.maxBytes());
            maxBytes = settings.maxBytes();
        } else if (maxBytes != settings.maxBytes()) {
            Log.warn(
                    "the cache %s keeps the %s of the manager that created it first"
                            .formatted(cache, LogKVCachingProvider.MAX_BYTES));
        }
        openCaches++;
    }

    synchronized void leave() {
        openCaches--;
    }
}
