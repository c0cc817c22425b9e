package dev.logkv.engine.base.entry;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Range deletions split into sorted, non-overlapping fragments. Each fragment has the greatest
 * sequence number of the deletions that cover it. Adjacent fragments with the same sequence number
 * are coalesced. Immutable and thread-safe.
 *
 * <p>It is built in O(n log n) by one sweep over the deletions in order of their lower bounds. A
 * heap holds the deletions that cover the sweep position, newest on top.
 */
final class Fragments {

    private final BucketKey[] starts;
    private final BucketKey[] ends;
    private final long[] sequences;

    private Fragments(List<RangeDeletion> pieces) {
        starts = new BucketKey[pieces.size()];
        ends = new BucketKey[pieces.size()];
        sequences = new long[pieces.size()];
        for (int i = 0; i < starts.length; i++) {
            RangeDeletion piece = pieces.get(i);
            starts[i] = piece.from();
            ends[i] = piece.to();
            sequences[i] = piece.sequence();
        }
    }

    /**
     * Splits range deletions into fragments.
     *
     * @param ordered the deletions, sorted by lower bound; empty ranges produce no fragment
     */
    static Fragments of(List<RangeDeletion> ordered) {
        List<RangeDeletion> pieces = new ArrayList<>();
        PriorityQueue<RangeDeletion> open =
                new PriorityQueue<>(Comparator.comparingLong(RangeDeletion::sequence).reversed());
        BucketKey at = ordered.isEmpty() ? BucketKey.startOf(0) : ordered.getFirst().from();
        int next = 0;
        while (true) {
            while (next < ordered.size() && ordered.get(next).from().compareTo(at) <= 0) {
                open.add(ordered.get(next++));
            }
            while (!open.isEmpty() && open.element().to().compareTo(at) <= 0) {
                open.remove();
            }
            if (!open.isEmpty()) {
                RangeDeletion newest = open.element();
                BucketKey end = newest.to();
                if (next < ordered.size() && ordered.get(next).from().compareTo(end) < 0) {
                    end = ordered.get(next).from();
                }
                add(pieces, new RangeDeletion(at, end, newest.sequence()));
                at = end;
            } else if (next < ordered.size()) {
                at = ordered.get(next).from();
            } else {
                return new Fragments(pieces);
            }
        }
    }

    private static void add(List<RangeDeletion> pieces, RangeDeletion piece) {
        RangeDeletion last = pieces.isEmpty() ? null : pieces.getLast();
        if (last != null && last.sequence() == piece.sequence() && last.to().equals(piece.from())) {
            pieces.set(
                    pieces.size() - 1,
                    new RangeDeletion(last.from(), piece.to(), piece.sequence()));
        } else {
            pieces.add(piece);
        }
    }

    int count() {
        return starts.length;
    }

    RangeDeletion get(int index) {
        return new RangeDeletion(starts[index], ends[index], sequences[index]);
    }

    /** Returns the inclusive lower bound of a fragment. */
    BucketKey start(int index) {
        return starts[index];
    }

    /** Returns the exclusive upper bound of a fragment. */
    BucketKey end(int index) {
        return ends[index];
    }

    long sequence(int index) {
        return sequences[index];
    }

    /** Returns the index of the last fragment that starts at or before a key, or -1. */
    int lastFrom(int bucket, byte[] key) {
        int low = 0;
        int high = starts.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (starts[middle].compareTo(bucket, key) <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low - 1;
    }

    /** Like {@link #lastFrom(int, byte[])}, for a key in native memory. */
    int lastFrom(int bucket, MemorySegment bytes, long offset, int length) {
        int low = 0;
        int high = starts.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (starts[middle].compareTo(bucket, bytes, offset, length) <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low - 1;
    }
}
