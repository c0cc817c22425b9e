package dev.logkv.jcache;

import java.lang.ref.SoftReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Decoded keys that share their hash code with other keys, by their {@linkplain StoredKey#tag
 * tags}. Pairs of small numbers often do, and each new pair would otherwise read and decode all
 * those keys. The keys are softly reachable, so they yield to the application's heap. Thread-safe.
 */
final class CollidingKeys {

    /** The most keys, which take about 20 MB if they are small. */
    private static final int KEYS_MAX = 1 << 18;

    private volatile SoftReference<Map<Integer, Object>> keys = new SoftReference<>(null);

    @Nullable Object get(int tag) {
        Map<Integer, Object> known = keys.get();
        return known == null ? null : known.get(tag);
    }

    void put(int tag, Object key) {
        Map<Integer, Object> known = keys.get();
        if (known == null || known.size() >= KEYS_MAX) {
            known = new ConcurrentHashMap<>();
            keys = new SoftReference<>(known);
        }
        known.put(tag, key);
    }

    void forget(int tag) {
        Map<Integer, Object> known = keys.get();
        if (known != null) {
            known.remove(tag);
        }
    }
}
