package dev.logkv.engine.base.entry;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * An index of range deletions for snapshot reads. It finds the newest deletion that covers a key
 * and is not newer than a given sequence number. Immutable and thread-safe; a lookup does not
 * allocate.
 *
 * <p>It is a segment tree (Bentley, 1977) over the elementary intervals ("stretches") between the
 * deletions' bounds. Each node lists, newest first, the deletions that cover its whole range but
 * not its parent's. The deletions that cover a key are on the path from the key's interval to the
 * root, so a lookup takes one binary search in each of O(log n) nodes. A deletion is stored in at
 * most O(log n) nodes, and in one or two if few other bounds fall inside it. A list per interval
 * would need O(n^2) space for nested deletions.
 */
final class RangeDeletionIndex {

    /**
     * The distinct bounds in ascending order. Interval {@code i} runs from bound {@code i} to the
     * next.
     */
    private final BucketKey[] bounds;

    /**
     * Each node's start index in {@link #sequences}; its entries end where the next node's start.
     */
    private final int[] starts;

    private final long[] sequences;

    RangeDeletionIndex(List<RangeDeletion> deletions) {
        bounds =
                deletions.stream()
                        .filter(deletion -> !deletion.isEmpty())
                        .flatMap(deletion -> Stream.of(deletion.from(), deletion.to()))
                        .sorted()
                        .distinct()
                        .toArray(BucketKey[]::new);
        RangeDeletion[] newestFirst =
                deletions.stream()
                        .filter(deletion -> !deletion.isEmpty())
                        .sorted(Comparator.comparingLong(RangeDeletion::sequence).reversed())
                        .toArray(RangeDeletion[]::new);
        int[] counts = new int[2 * bounds.length + 1];
        for (RangeDeletion deletion : newestFirst) {
            forEachNode(deletion, node -> counts[node + 1]++);
        }
        Arrays.parallelPrefix(counts, Integer::sum);
        starts = counts;
        sequences = new long[starts[starts.length - 1]];
        int[] next = starts.clone();
        for (RangeDeletion deletion : newestFirst) {
            forEachNode(deletion, node -> sequences[next[node]++] = deletion.sequence());
        }
    }

    /** Returns the number of sequence numbers stored. */
    int size() {
        return sequences.length;
    }

    long newest(int bucket, byte[] key, long sequenceMax) {
        return newest(stretchOf(bucket, key), sequenceMax);
    }

    /**
     * Answers a query. Some deletion must cover its key, though it may be too new to be visible.
     */
    void search(CoverQuery query) {
        int stretch = stretchOf(query.key().bucket(), query.key().key());
        query.mayChangeAt(bounds[stretch]);
        query.mayChangeAt(bounds[stretch + 1]);
        query.found(newest(stretch, query.sequenceMax()));
    }

    private int stretchOf(int bucket, byte[] key) {
        int low = 0;
        int high = bounds.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (bounds[middle].compareTo(bucket, key) <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low - 1;
    }

    /**
     * Returns the sequence number of the newest visible deletion that covers a key in native
     * memory.
     */
    long newest(int bucket, MemorySegment bytes, long offset, int length, long sequenceMax) {
        int low = 0;
        int high = bounds.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (bounds[middle].compareTo(bucket, bytes, offset, length) <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return newest(low - 1, sequenceMax);
    }

    /**
     * Searches the path from an interval to the root.
     *
     * @param stretch the key's interval, or -1 if the key precedes all intervals
     */
    private long newest(int stretch, long sequenceMax) {
        long newest = RangeDeletions.NOT_COVERED;
        if (stretch >= 0) {
            for (int node = stretch + bounds.length; node >= 1; node >>= 1) {
                newest = Math.max(newest, newestOf(node, sequenceMax));
            }
        }
        return newest;
    }

    private long newestOf(int node, long sequenceMax) {
        int low = starts[node];
        int end = starts[node + 1];
        int high = end;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (sequences[middle] > sequenceMax) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low < end ? sequences[low] : RangeDeletions.NOT_COVERED;
    }

    /** Visits the minimal set of nodes that exactly covers a range deletion. */
    private void forEachNode(RangeDeletion deletion, NodeVisitor visitor) {
        int from = Arrays.binarySearch(bounds, deletion.from()) + bounds.length;
        int to = Arrays.binarySearch(bounds, deletion.to()) + bounds.length;
        while (from < to) {
            if ((from & 1) == 1) {
                visitor.visit(from++);
            }
            if ((to & 1) == 1) {
                visitor.visit(--to);
            }
            from >>= 1;
            to >>= 1;
        }
    }

    private interface NodeVisitor {
        void visit(int node);
    }
}
