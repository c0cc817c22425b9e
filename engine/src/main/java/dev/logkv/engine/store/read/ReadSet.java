package dev.logkv.engine.store.read;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.JoinedRanges;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.base.entry.RangeDeletion;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The read set of a transaction: the keys and whole key ranges that it has read, and the earliest
 * expiry among the values it saw. A write to any of it conflicts with the transaction, including an
 * insert into a scanned range. Not thread-safe.
 */
public final class ReadSet {

    private final NavigableSet<BucketKey> keys = new TreeSet<>();

    private final JoinedRanges ranges = new JoinedRanges();
    private long expiryMillis = Operation.NEVER;

    /**
     * Adds a key, which may be absent from the store. Its bytes must not be modified afterwards.
     */
    public void add(BucketKey key) {
        keys.add(key);
    }

    /** Adds a key range; {@code to} is exclusive. */
    public void add(BucketKey from, BucketKey to) {
        ranges.add(from, to);
    }

    /** Records the expiry of a value that was read. */
    public void expiresAt(long millis) {
        expiryMillis = Math.min(expiryMillis, millis);
    }

    /** Returns the earliest expiry of the values read, or {@link Operation#NEVER}. */
    public long expiryMillis() {
        return expiryMillis;
    }

    /** Returns whether no key and no range was read. */
    public boolean isEmpty() {
        return keys.isEmpty() && ranges.isEmpty();
    }

    /**
     * Returns a widened copy of this set. For each key or range that {@code other} has read and
     * this set lacks, the copy also covers that key's or range's whole bucket.
     */
    public ReadSet widenedBy(ReadSet other) {
        ReadSet wide = new ReadSet();
        wide.keys.addAll(keys);
        ranges.all().forEach(range -> wide.add(range.getKey(), range.getValue()));
        other.keys.stream().filter(key -> !contains(key)).forEach(wide::addBucketOf);
        for (Map.Entry<BucketKey, BucketKey> range : other.ranges.all()) {
            if (!ranges.containsAll(range.getKey(), range.getValue())) {
                wide.addBucketOf(range.getKey());
                // Add the range itself too, because a merged range can extend into later buckets.
                wide.add(range.getKey(), range.getValue());
            }
        }
        return wide;
    }

    private void addBucketOf(BucketKey key) {
        add(BucketKey.startOf(key.bucket()), BucketKey.endOf(key.bucket()));
    }

    NavigableSet<BucketKey> keys() {
        return keys;
    }

    JoinedRanges ranges() {
        return ranges;
    }

    /** Returns whether an operation affects a key or range in this set. */
    public boolean isChangedBy(Operation operation) {
        if (operation.kind() != OperationKind.DELETE_RANGE) {
            return contains(BucketKey.of(operation));
        }
        RangeDeletion deletion = RangeDeletion.of(operation, 1);
        return overlaps(deletion.from(), deletion.to());
    }

    /** Returns whether a key was read, individually or as part of a range. */
    public boolean contains(BucketKey key) {
        return keys.contains(key) || ranges.contains(key);
    }

    /** Returns whether any of the keys was read, individually or as part of a range. */
    public boolean containsAny(Collection<BucketKey> written) {
        return (ranges.isEmpty() && keys.size() < written.size())
                ? keys.stream().anyMatch(written::contains)
                : written.stream().anyMatch(this::contains);
    }

    /** Returns whether this set overlaps any of the ranges. */
    public boolean overlapsAny(JoinedRanges written) {
        for (Map.Entry<BucketKey, BucketKey> range : written.all()) {
            if (overlaps(range.getKey(), range.getValue())) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether this set overlaps a range; {@code to} is exclusive. */
    private boolean overlaps(BucketKey from, BucketKey to) {
        BucketKey key = keys.ceiling(from);
        return (key != null && key.compareTo(to) < 0) || ranges.containsAny(from, to);
    }
}
