package dev.logkv.engine.memtable;

import dev.logkv.engine.base.encoding.MappedReads;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The key order of one bucket in a memtable, which is computed lazily so that writes do not pay for
 * sorting. Entries are numbered in log order, and the writer only records which <i>spans</i> of
 * consecutive numbers belong to the bucket. A scan, or a task on its behalf, sorts the entries that
 * have arrived since the last sort, and inserts them into a copy-on-write tree.
 *
 * <p>One thread writes, and any number scan. Only scans that have something to sort take the lock.
 */
final class BucketOrder {

    /** Approximate heap bytes of a new instance and its map entry. */
    private static final int OBJECT_BYTES = 160;

    /**
     * The sorted part of the bucket.
     *
     * @param end the tree contains the bucket's entries before this entry number
     * @param nextSpan the index in {@link #bounds} of the first span that may have unsorted entries
     * @param entries the number of the bucket's entries before {@code end}
     * @param bytes the heap that the tree takes
     */
    private record Tree(@Nullable KeyNode root, int end, int nextSpan, int entries, long bytes) {}

    private static final Tree EMPTY = new Tree(null, 0, 0, 0, 0);

    /** The cost of inserting an entry into the tree, relative to sorting it into a new tree. */
    private static final int INSERTION_COST = 4;

    final int bucket;

    /** The memtable's counter of heap bytes, to which this object adds its own usage. */
    private final AtomicLong bytes;

    /** The start and end of each span. The last span has no end while the writer extends it. */
    private volatile int[] bounds = new int[2];

    /**
     * The number of valid elements in {@link #bounds}. The writer updates it after the array, and
     * readers load it before the array, so they see every bound that it counts.
     */
    private final AtomicInteger boundCount = new AtomicInteger();

    private volatile Tree tree = EMPTY;

    /**
     * True once a reader that verifies checksums has sorted. A conflict check, which does not
     * verify, must then extend the tree instead of rebuilding it from unverified keys. Guarded by
     * this.
     */
    private boolean hasVerified;

    BucketOrder(int bucket, AtomicLong bytes) {
        this.bucket = bucket;
        this.bytes = bytes;
        bytes.addAndGet(OBJECT_BYTES);
    }

    /**
     * Starts a span at entry {@code number}, or ends the open span before that entry. Writer only.
     */
    void addBound(int number) {
        int count = boundCount.getPlain();
        assert count == 0 || bounds[count - 1] <= number : "spans must be in log order";
        if (count == bounds.length) {
            bounds = Arrays.copyOf(bounds, 2 * count);
            bytes.addAndGet((long) count * Integer.BYTES);
        }
        bounds[count] = number;
        boundCount.setRelease(count + 1);
    }

    /**
     * Returns a tree with at least the bucket's entries numbered below {@code end}, or null if
     * there are none.
     *
     * @param end at most the number of published entries
     */
    @Nullable KeyNode upTo(int end, Supplier<EntryTable> entries) {
        Tree known = tree;
        boolean isComplete = known.end() >= end || known.nextSpan() == boundCount.getAcquire();
        return isComplete ? known.root() : sortUpTo(end, entries);
    }

    /** Returns how many of the bucket's entries below {@code end} are not in the tree. */
    int unsorted(int end) {
        Tree known = tree;
        int count = boundCount.getAcquire();
        int[] spans = bounds;
        int size = 0;
        for (int span = known.nextSpan(); span < count && spans[span] < end; span += 2) {
            int to = span + 1 < count ? Math.min(spans[span + 1], end) : end;
            size += Math.max(0, to - Math.max(spans[span], known.end()));
        }
        return size;
    }

    private synchronized @Nullable KeyNode sortUpTo(int end, Supplier<EntryTable> entrySource) {
        Tree known = tree;
        if (known.end() >= end) {
            return known.root();
        }
        int added = unsorted(end);
        EntryTable entries = entrySource.get();
        boolean isLarge = added > known.entries() / INSERTION_COST;
        Tree kept = isLarge && (entries.verifies() || !hasVerified) ? EMPTY : known;
        hasVerified |= entries.verifies();
        int[] numbers = new int[known.entries() + added - kept.entries()];
        int count = boundCount.getAcquire();
        int[] spans = bounds;
        int size = 0;
        int span = kept.nextSpan();
        for (; span < count && spans[span] < end; span += 2) {
            int spanEnd = span + 1 < count ? spans[span + 1] : Integer.MAX_VALUE;
            for (int i = Math.max(spans[span], kept.end()); i < Math.min(spanEnd, end); i++) {
                numbers[size++] = i;
            }
            if (spanEnd > end) {
                break;
            }
        }
        KeyNode root = kept.root();
        long treeBytes = kept.bytes();
        assert size == numbers.length : "the spans of published entries have changed";
        if (size > 0) {
            entries.verifyKeysOnce(numbers);
            TreeUpdate update = new TreeUpdate(entries, numbers);
            root = update.applyTo(root);
            // Throw if a read from the mapping has failed, before a wrong order is published.
            MappedReads.settle();
            treeBytes += update.addedBytes();
        }
        tree = new Tree(root, end, span, known.entries() + added, treeBytes);
        bytes.addAndGet(treeBytes - known.bytes());
        return root;
    }
}
