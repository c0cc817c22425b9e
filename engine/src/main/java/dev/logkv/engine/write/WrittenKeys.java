package dev.logkv.engine.write;

import dev.logkv.engine.entry.BucketKey;
import dev.logkv.engine.entry.JoinedRanges;
import dev.logkv.engine.read.ReadSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * The write set of one or more mutations, as far as it is known before they are written. Used to
 * detect conflicts with read sets. Not thread-safe.
 */
public final class WrittenKeys {

    private final Set<BucketKey> keys = new HashSet<>();
    private final JoinedRanges deleted = new JoinedRanges();

    /** Ranges in which some unknown keys change. */
    private final JoinedRanges possible = new JoinedRanges();

    public void add(BucketKey key) {
        keys.add(key);
    }

    public void addAll(Collection<BucketKey> changed) {
        keys.addAll(changed);
    }

    /** Adds a deleted range; {@code to} is exclusive. */
    public void addDeleted(BucketKey from, BucketKey to) {
        deleted.add(from, to);
    }

    /** Adds a range in which some keys change, when finding the exact keys would cost more. */
    void addPossible(BucketKey from, BucketKey to) {
        possible.add(from, to);
    }

    void addAll(WrittenKeys others) {
        keys.addAll(others.keys);
        others.deleted.all().forEach(range -> deleted.add(range.getKey(), range.getValue()));
        others.possible.all().forEach(range -> possible.add(range.getKey(), range.getValue()));
    }

    /** Returns whether these writes may change the read set. */
    boolean mayChange(ReadSet reads) {
        return reads.containsAny(keys) || reads.overlapsAny(deleted) || reads.overlapsAny(possible);
    }

    boolean mayChange(BucketKey key) {
        return keys.contains(key) || deleted.contains(key) || possible.contains(key);
    }

    /** Returns whether these writes may change a key in a range; {@code to} is exclusive. */
    boolean mayChange(BucketKey from, BucketKey to) {
        return deleted.containsAny(from, to)
                || possible.containsAny(from, to)
                || keys.stream().anyMatch(key -> key.compareTo(from) >= 0 && key.compareTo(to) < 0);
    }
}
