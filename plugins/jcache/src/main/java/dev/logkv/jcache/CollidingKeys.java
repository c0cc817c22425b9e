package dev.logkv.jcache;

import java.lang.ref.SoftReference;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Decoded keys that share their hash code with other keys, by their ids. Pairs of small numbers
 * often do, and each new pair would otherwise read and decode all those keys. The keys are softly
 * reachable, so they yield to the application's heap. Thread-safe.
 */
final class CollidingKeys {

    /** The most keys, which limits their memory. */
    private static final int KEYS_MAX = 1 << 18;

    private volatile SoftReference<Map<ByteBuffer, Object>> keys = new SoftReference<>(null);

    @Nullable Object get(byte[] id) {
        Map<ByteBuffer, Object> known = keys.get();
        return known == null ? null : known.get(ByteBuffer.wrap(id));
    }

    void put(byte[] id, Object key) {
        Map<ByteBuffer, Object> known = keys.get();
        if (known == null || known.size() >= KEYS_MAX) {
            known = new ConcurrentHashMap<>();
            keys = new SoftReference<>(known);
        }
        known.put(ByteBuffer.wrap(id), key);
    }

    void forget(byte[] id) {
        Map<ByteBuffer, Object> known = keys.get();
        if (known != null) {
            known.remove(ByteBuffer.wrap(id));
        }
    }
}
