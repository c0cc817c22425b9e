package dev.logkv.jcache;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import javax.cache.integration.CacheLoaderException;
import javax.cache.integration.CompletionListener;
import org.jspecify.annotations.Nullable;

/** Brings what the loader of a cache has into the cache. */
final class Loading<K, V> {

    private static final System.Logger LOG = System.getLogger(StoreAddress.LOGGER);

    private final Entries<K, V> entries;
    private final External<K, V> external;

    Loading(Entries<K, V> entries, External<K, V> external) {
        this.entries = entries;
        this.external = external;
    }

    /** Loads a key that was missing, unless somebody else has done so. */
    @Nullable V load(K key) {
        try (Slot<K, V> slot = entries.open(key)) {
            V present = slot.value();
            if (present != null) {
                return present;
            }
            V loaded = external.load(key);
            if (loaded != null) {
                slot.put(slot.encode(loaded));
            }
            return loaded;
        }
    }

    /**
     * Loads several keys. Nobody else changes them meanwhile.
     *
     * @param isReplacing whether loaded values take the place of those that are there
     * @return what is in the cache then, without keys that the loader does not have
     */
    Map<K, V> load(Set<K> keys, boolean isReplacing) {
        Map<K, V> result = new HashMap<>();
        Map<K, V> others = new HashMap<>();
        try (Slots<K, V> slots = new Slots<>(entries, Slots.targets(entries.keys(), keys))) {
            Map<K, Slot<K, V>> missing = new HashMap<>();
            for (Slot<K, V> slot : slots.all()) {
                V present = isReplacing ? null : slot.value();
                if (present == null) {
                    missing.put(slot.key(), slot);
                } else {
                    result.put(slot.key(), present);
                }
            }
            Map<K, V> loaded =
                    missing.isEmpty()
                            ? Map.of()
                            : external.loadAll(new HashSet<>(missing.keySet()));
            for (Map.Entry<K, V> entry : loaded.entrySet()) {
                K key = entry.getKey();
                V value = entry.getValue();
                if (value == null || result.containsKey(key)) {
                    continue;
                }
                Slot<K, V> slot = missing.get(key);
                if (slot == null) {
                    others.put(key, value);
                } else {
                    slot.put(slot.encode(value));
                    result.put(key, value);
                }
            }
        }
        others.forEach((key, value) -> add(key, value, isReplacing));
        return result;
    }

    /** Stores what the loader had without being asked. */
    private void add(K key, V value, boolean isReplacing) {
        try (Slot<K, V> slot = entries.open(key)) {
            if (isReplacing || !slot.isPresent()) {
                slot.put(slot.encode(value));
            }
        }
    }

    /**
     * Loads several keys on a thread of its own.
     *
     * @param keys belong to it from now on
     */
    void start(Set<K> keys, boolean isReplacing, @Nullable CompletionListener listener) {
        Thread.ofVirtual().name("logkv-cache-loader").start(() -> run(keys, isReplacing, listener));
    }

    private void run(Set<K> keys, boolean isReplacing, @Nullable CompletionListener listener) {
        try {
            if (!isReplacing) {
                keys.removeIf(entries::contains);
            }
            load(keys, isReplacing);
        } catch (RuntimeException | Error e) { // the caller may be waiting for the listener
            if (listener == null) {
                LOG.log(System.Logger.Level.WARNING, "cannot load into a cache", e);
            } else {
                listener.onException(
                        e instanceof RuntimeException failure
                                ? failure
                                : new CacheLoaderException(e));
            }
            return;
        }
        if (listener != null) {
            listener.onCompletion();
        }
    }
}
