package dev.logkv.engine.store.write;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.JoinedRanges;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.store.read.ReadSet;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * The write set of one or more mutations, as far as it is known before they are written. Used to
 * detect conflicts with read sets. Not thread-safe.
 */
public final class WrittenKeys {

    /**
     * The largest batch that is decoded to find its keys. Decoding copies the batch to native
     * memory, so a larger batch counts as changing all keys of its buckets.
     */
    private static final int DECODED_BYTES_MAX = 64 << 10;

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

    /**
     * Returns whether a mutation may change a read set. A small batch is compared key by key, so
     * that it does not wait for a slow transaction that merely reads the same bucket.
     */
    static boolean mayChange(Mutation mutation, ReadSet reads) {
        WrittenKeys written = new WrittenKeys();
        mutation.addKeys(written);
        return written.mayChange(reads)
                && (!(mutation instanceof Mutation.Several batch)
                        || batch.length() > DECODED_BYTES_MAX
                        || changes(batch, reads));
    }

    private static boolean changes(Mutation.Several batch, ReadSet reads) {
        // Copy the batch to native memory. Decoding a heap segment would pollute the JIT's type
        // profile of Operation, and slow down its hot paths.
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment bytes = arena.allocate(batch.length(), 1);
            MemorySegment.copy(batch.encoded(), 0, bytes, ValueLayout.JAVA_BYTE, 0, batch.length());
            Operation operation = new Operation();
            for (long at = 0; at < batch.length(); at = operation.end()) {
                if (reads.isChangedBy(operation.at(bytes, at))) {
                    return true;
                }
            }
            return false;
        }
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
