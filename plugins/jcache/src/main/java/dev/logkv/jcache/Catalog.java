package dev.logkv.jcache;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.logkv.LogKV;
import java.nio.ByteBuffer;
import javax.cache.CacheException;

/**
 * Per-cache metadata in the store's default bucket: the layout (format version) and the
 * application's {@code logkv.version}. See docs/format/jcache.md.
 */
final class Catalog {

    /**
     * The layout of a cache without a catalog entry. In this layout, each encoded cache key is used
     * directly as the bucket key, without hashing.
     */
    static final int FIRST_LAYOUT = 1;

    /** The layout that this release writes. On disk: never renumber. */
    static final int LAYOUT = 2;

    /**
     * A cache's catalog entry.
     *
     * @param version the application's {@code logkv.version}, or empty if none is set
     */
    record Description(int layout, String version) {}

    private Catalog() {}

    /**
     * Returns a cache's catalog entry, or the defaults if it has none.
     *
     * @throws CacheException if a newer build wrote the cache
     */
    static Description read(LogKV store, String cache) {
        byte[] stored = store.get(key(cache));
        if (stored == null || stored.length == 0) {
            return new Description(FIRST_LAYOUT, "");
        }
        int layout = Byte.toUnsignedInt(stored[0]);
        if (layout > LAYOUT) {
            throw new CacheException(
                    ("the cache %s has layout %s, and this build reads up to %s: upgrade"
                                    + " logkv-jcache, or destroy the cache")
                            .formatted(cache, layout, LAYOUT));
        }
        return new Description(layout, new String(stored, 1, stored.length - 1, UTF_8));
    }

    static void write(LogKV store, String cache, String version) {
        byte[] text = version.getBytes(UTF_8);
        store.put(
                key(cache),
                ByteBuffer.allocate(1 + text.length).put((byte) LAYOUT).put(text).array());
    }

    static void remove(LogKV store, String cache) {
        store.delete(key(cache));
    }

    private static byte[] key(String cache) {
        return ("logkv.jcache/" + cache).getBytes(UTF_8);
    }
}
