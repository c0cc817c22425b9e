package dev.logkv.jcache;

import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/**
 * A reference-counted store and its caches. All managers in this process that name the same
 * directory share one, regardless of their class loaders. It closes with the last of them.
 * Thread-safe.
 */
final class SharedStore {

    /** The open stores, by the real path of their directory. Guarded by the class. */
    private static final Map<Path, SharedStore> OPEN = new HashMap<>();

    private final LogKV store;
    private final @Nullable Path directory;
    private final Map<String, SharedCache> contents = new ConcurrentHashMap<>();

    /** The number of managers that use this store. Guarded by the class. */
    private int users = 1;

    private SharedStore(LogKV store, @Nullable Path directory) {
        this.store = store;
        this.directory = directory;
    }

    /**
     * Returns the store in a directory, opening it on first use.
     *
     * @param directory null for an in-memory store, which is never shared
     * @param options ignored if the store is already open
     */
    static SharedStore acquire(@Nullable Path directory, Options options) {
        try {
            return directory == null
                    ? new SharedStore(LogKV.inMemory(options), null)
                    : acquireDirectory(directory, options);
        } catch (LogKVException | IllegalStateException | IOException e) {
            throw new CacheException("cannot open the store of the caches: " + e.getMessage(), e);
        }
    }

    private static synchronized SharedStore acquireDirectory(Path directory, Options options)
            throws IOException {
        SharedStore open = Files.exists(directory) ? OPEN.get(keyOf(directory)) : null;
        if (open != null) {
            open.users++;
            return open;
        }
        LogKV store = LogKV.open(directory, options);
        Path path = keyOf(directory);
        SharedStore opened = new SharedStore(store, path);
        OPEN.put(path, opened);
        return opened;
    }

    /** Returns the real path, unless Windows denies that because an ancestor cannot be listed. */
    private static Path keyOf(Path directory) throws IOException {
        try {
            return directory.toRealPath();
        } catch (AccessDeniedException e) {
            return directory.toAbsolutePath().normalize();
        }
    }

    /** Releases a reference, and closes the store if it was the last. */
    void release() {
        synchronized (SharedStore.class) {
            users--;
            if (users > 0) {
                return;
            }
            if (directory != null) {
                OPEN.remove(directory);
            }
            // Close under the lock, so that acquire cannot reopen the directory before it is
            // released.
            store.close();
        }
    }

    LogKV store() {
        return store;
    }

    /** Whether the store is in memory, where closing a cache discards its entries. */
    boolean isInMemory() {
        return directory == null;
    }

    /** Returns the state shared by all caches of this name. */
    SharedCache cache(String cache) {
        return contents.computeIfAbsent(cache, name -> new SharedCache(new Content(store, name)));
    }

    /** Deletes a cache and its entries. Open caches that still use it then throw exceptions. */
    void drop(String cache) {
        contents.remove(cache);
        Content.drop(store, cache);
    }
}
