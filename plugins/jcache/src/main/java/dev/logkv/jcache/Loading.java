package dev.logkv.jcache;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.cache.integration.CacheLoaderException;
import javax.cache.integration.CompletionListener;
import org.jspecify.annotations.Nullable;

/** Fills a cache from its loader, for read-through and {@code loadAll}. */
final class Loading<K, V> {

    private static final System.Logger LOG = System.getLogger(StoreAddress.LOGGER);

    private final Entries<K, V> entries;
    private final External<K, V> external;

    Loading(Entries<K, V> entries, External<K, V> external) {
        this.entries = entries;
        this.external = external;
    }

    /** Loads a missing key, unless another thread has stored it in the meantime. */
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
     * Loads several keys while holding their locks.
     *
     * @param isReplacing whether loaded values replace existing ones
     * @return the resulting values, without the keys that the loader did not return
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

    /** Stores an entry that the loader returned although it was not requested. */
    private void add(K key, V value, boolean isReplacing) {
        try (Slot<K, V> slot = entries.open(key)) {
            if (isReplacing || !slot.isPresent()) {
                slot.put(slot.encode(value));
            }
        }
    }

    /**
     * Loads several keys on a new virtual thread.
     *
     * @param keys the keys to load; the new thread takes over this set and may modify it
     */
    void start(Set<K> keys, boolean isReplacing, @Nullable CompletionListener listener) {
        var isLoaded = new AtomicBoolean();
        Runnable load =
                () -> {
                    if (!isReplacing) {
                        keys.removeIf(entries::contains);
                    }
                    load(keys, isReplacing);
                    isLoaded.set(true);
                    if (listener != null) {
                        listener.onCompletion();
                    }
                };
        Runnable task =
                Background.guarded(
                        load, failure -> report(failure, isLoaded.get() ? null : listener));
        Thread.ofVirtual().name("logkv-cache-loader").start(task);
    }

    /**
     * Passes a failure to the listener, or logs it if there is no listener. Errors are passed on
     * too, because the application may be waiting for the listener to be called.
     */
    private static void report(Throwable failure, @Nullable CompletionListener listener) {
        if (listener == null) {
            LOG.log(System.Logger.Level.WARNING, "cannot load into a cache", failure);
        } else {
            listener.onException(
                    failure instanceof RuntimeException e ? e : new CacheLoaderException(failure));
        }
    }
}
