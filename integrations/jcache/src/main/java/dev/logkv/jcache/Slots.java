package dev.logkv.jcache;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import javax.cache.event.CacheEntryListenerException;

/** Several keys that the calling thread has locked. */
final class Slots<K, V> implements AutoCloseable {

    /** A key that is yet to be locked. */
    record Target<K>(K key, StoredKey encoded) {}

    private final List<Slot<K, V>> slots = new ArrayList<>();

    /** Locks in the order of the ids, so that two threads that do so cannot deadlock. */
    Slots(Entries<K, V> entries, Collection<Target<K>> targets) {
        targets.stream()
                .sorted(
                        Comparator.comparing(
                                target -> target.encoded.id(), Arrays::compareUnsigned))
                .forEach(target -> slots.add(entries.open(target.key, target.encoded)));
    }

    static <K> List<Target<K>> targets(Keys<K> encoder, Collection<? extends K> keys) {
        return keys.stream().map(key -> new Target<K>(key, encoder.encode(key))).toList();
    }

    List<Slot<K, V>> all() {
        return slots;
    }

    /**
     * Unlocks the keys.
     *
     * @throws CacheEntryListenerException if a synchronous listener has failed; the changes stay
     */
    @Override
    public void close() {
        BulkChanges.each(slots, Slot::close);
    }
}
