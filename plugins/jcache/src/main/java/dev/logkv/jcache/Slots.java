package dev.logkv.jcache;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import javax.cache.event.CacheEntryListenerException;

/** The {@link Slot}s of several keys, locked together for a bulk operation. Not thread-safe. */
final class Slots<K, V> implements AutoCloseable {

    /** A key that is yet to be locked. */
    record Target<K>(K key, StoredKey encoded) {}

    private record Claimed<K>(K key, KeyClaims.Claim claim) {}

    private final List<Slot<K, V>> slots = new ArrayList<>();

    /** Locks the keys in id order, so that two bulk operations cannot deadlock. */
    Slots(Entries<K, V> entries, Collection<Target<K>> targets) {
        List<Claimed<K>> claims = new ArrayList<>();
        try {
            for (Target<K> target : targets) {
                claims.add(
                        new Claimed<>(
                                target.key, entries.keys().claim(target.key, target.encoded)));
            }
        } catch (RuntimeException | Error failure) {
            claims.forEach(claimed -> claimed.claim.close());
            throw failure;
        }
        claims.sort(
                Comparator.comparing(
                        claimed -> claimed.claim.encoded().id(), Arrays::compareUnsigned));
        claims.forEach(claimed -> slots.add(new Slot<>(entries, claimed.key, claimed.claim)));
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
