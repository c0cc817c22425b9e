package dev.logkv.jcache;

import static java.util.Objects.requireNonNull;

import dev.logkv.Entry;
import dev.logkv.jcache.Slots.Target;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import javax.cache.CacheException;
import javax.cache.integration.CacheWriterException;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code putAll} and {@code removeAll}. The cache writer is called once for all keys
 * while their locks are held, so the cache and the writer see the changes to a key in the same
 * order.
 */
final class BulkChanges<K, V> {

    private final Entries<K, V> entries;
    private final Changes<K, V> changes;
    private final External<K, V> external;
    private final OneWarning unreadableKeys = new OneWarning();

    BulkChanges(Entries<K, V> entries, Changes<K, V> changes) {
        this.entries = entries;
        this.changes = changes;
        this.external = changes.external();
    }

    void putAll(Map<? extends K, ? extends V> map) {
        IdentityHashMap<K, byte[]> encoded = new IdentityHashMap<>();
        map.forEach((key, value) -> encoded.put(key, entries.values().encode(key, value)));
        change(
                Slots.targets(entries.keys(), encoded.keySet()),
                failed -> external.writeAll(map, failed),
                slot ->
                        changes.putWritten(
                                slot,
                                requireNonNull(encoded.get(slot.key())),
                                entries.statistics().start()));
    }

    void removeAll(Collection<? extends K> keys) {
        remove(Slots.targets(entries.keys(), keys));
    }

    /**
     * Removes all entries. Each is deleted under its stored bucket key, because encoding its cache
     * key again might give different bytes.
     */
    void removeAll() {
        each(entries.pages(), page -> remove(readableKeys(page)));
    }

    /** Decodes the keys of a page of entries. Entries with undecodable keys are removed instead. */
    List<Target<K>> readableKeys(List<Entry> page) {
        List<Target<K>> targets = new ArrayList<>();
        for (Entry entry : page) {
            try {
                StoredKey encoded = StoredKey.read(entry.key(), entry.value());
                targets.add(new Target<>(entries.keys().decode(encoded), encoded));
            } catch (CacheException e) {
                removeUnreadable(entry.key(), e);
            }
        }
        return targets;
    }

    /**
     * Removes an entry whose key cannot be decoded, without notifying the writer or the listeners.
     */
    private void removeUnreadable(byte[] id, CacheException cause) {
        long start = entries.statistics().start();
        try (KeyLocks.Held ignored = entries.content().lock(id)) {
            entries.content().delete(id);
        }
        entries.statistics().countRemoval(start);
        if (external.isWriteThrough() || !entries.listeners().isEmpty()) {
            unreadableKeys.log(
                    cause.getMessage()
                            + "; such entries are removed without notifying the writer or"
                            + " listeners");
        }
    }

    private void remove(List<Target<K>> targets) {
        change(
                targets,
                failed -> external.deleteAll(targets.stream().map(Target::key).toList(), failed),
                slot -> changes.removeDeleted(slot, entries.statistics().start()));
    }

    private interface WriterCall {

        /**
         * Calls the writer and adds the unwritten keys to {@code failed}. Returns the failure, or
         * null.
         */
        @Nullable CacheWriterException run(Collection<Object> failed);
    }

    private void change(List<Target<K>> targets, WriterCall writer, Consumer<Slot<K, V>> change) {
        if (!external.isWriteThrough()) {
            each(
                    targets,
                    target -> {
                        try (Slot<K, V> slot = entries.open(target.key(), target.encoded())) {
                            change.accept(slot);
                        }
                    });
            return;
        }
        try (Slots<K, V> slots = new Slots<>(entries, targets)) {
            Set<Object> failed = new HashSet<>();
            CacheWriterException failure = writer.run(failed);
            each(slots.all().stream().filter(s -> !failed.contains(s.key())).toList(), change);
            if (failure != null) {
                throw failure;
            }
        }
    }

    /** Applies an action to every item, even after a failure, and then throws the first failure. */
    static <T> void each(Iterable<T> items, Consumer<? super T> change) {
        RuntimeException failure = null;
        for (T item : items) {
            try {
                change.accept(item);
            } catch (CacheException | IllegalArgumentException e) {
                failure = failure == null ? e : failure;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
