package dev.logkv.engine.base.entry;

import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Counts value pointers, and the bytes that they reference, per segment. It is a hash table with
 * linear probing, from which segments are never removed. Counting a value does not allocate. Not
 * thread-safe.
 */
public final class ReferenceTally {

    private static final int SLOTS_FIRST = 16;

    /** Segment ids; 0 is not a valid id and marks an empty slot. */
    private long[] segments = new long[SLOTS_FIRST];

    private long[] counts = new long[SLOTS_FIRST];
    private long[] bytes = new long[SLOTS_FIRST];
    private int size;

    /** Counts one operation of the given size. */
    public void add(long segment, long operationBytes) {
        add(segment, 1, operationBytes);
    }

    /** Adds references. */
    public void add(List<ValueReference> references) {
        for (ValueReference reference : references) {
            add(reference.segment(), reference.count(), reference.bytes());
        }
    }

    /** Subtracts references that were counted. */
    public void subtract(List<ValueReference> references) {
        for (ValueReference reference : references) {
            add(reference.segment(), -reference.count(), -reference.bytes());
        }
    }

    private void add(long segment, long count, long operationBytes) {
        int slot = slotOf(segments, segment);
        if (segments[slot] == 0) {
            if (2 * (size + 1) > segments.length) {
                grow();
                slot = slotOf(segments, segment);
            }
            segments[slot] = segment;
            size++;
        }
        counts[slot] += count;
        bytes[slot] += operationBytes;
    }

    private static int slotOf(long[] segments, long segment) {
        int slot = Long.hashCode(segment * 0x9E3779B97F4A7C15L) & (segments.length - 1);
        while (segments[slot] != 0 && segments[slot] != segment) {
            slot = slot + 1 & (segments.length - 1);
        }
        return slot;
    }

    private void grow() {
        long[] grown = new long[2 * segments.length];
        long[] grownCounts = new long[grown.length];
        long[] grownBytes = new long[grown.length];
        for (int i = 0; i < segments.length; i++) {
            if (segments[i] != 0) {
                int slot = slotOf(grown, segments[i]);
                grown[slot] = segments[i];
                grownCounts[slot] = counts[i];
                grownBytes[slot] = bytes[i];
            }
        }
        segments = grown;
        counts = grownCounts;
        bytes = grownBytes;
    }

    /** Returns the number of operations counted for a segment. */
    public long countOf(long segment) {
        return counts[slotOf(segments, segment)];
    }

    /** Returns the total size of the operations counted for a segment. */
    public long bytesOf(long segment) {
        return bytes[slotOf(segments, segment)];
    }

    /** Visits the id of every counted segment, in no particular order. */
    public void forEachSegment(LongConsumer consumer) {
        Arrays.stream(segments).filter(segment -> segment != 0).forEach(consumer);
    }

    /** Returns the non-zero counts, ordered by segment. */
    public List<ValueReference> references() {
        return size == 0
                ? List.of()
                : Arrays.stream(segments)
                        .filter(segment -> segment != 0 && countOf(segment) != 0)
                        .sorted()
                        .mapToObj(id -> new ValueReference(id, countOf(id), bytesOf(id)))
                        .toList();
    }
}
