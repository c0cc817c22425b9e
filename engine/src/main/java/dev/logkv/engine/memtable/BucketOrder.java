package dev.logkv.engine.memtable;

import dev.logkv.engine.codec.MappedReads;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The key order of one bucket in a memtable. The writer only records which spans of consecutive
 * entries belong to the bucket. A scan, or a task on its behalf, sorts the entries that have
 * arrived since, and inserts them into a copy-on-write tree.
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
     * @param nextSpan the index in {@link #bounds} of the first span that may have later entries
     * @param entries the number of those entries
     * @param bytes the heap that the tree takes
     */
    private record Tree(@Nullable KeyNode root, int end, int nextSpan, int entries, long bytes) {}

    private static final Tree EMPTY = new Tree(null, 0, 0, 0, 0);

    /** Inserting an entry costs about as much as sorting this many into a new tree. */
    private static final int INSERTION_COST = 4;

    final int bucket;

    /** The memtable's heap usage, to which this adds its own. */
    private final AtomicLong bytes;

    /** The start and end of each span. The last span has no end while the writer extends it. */
    private volatile int[] bounds = new int[2];

    /** Stored after the bound, and loaded before {@link #bounds}. */
    private final AtomicInteger boundCount = new AtomicInteger();

    private volatile Tree tree = EMPTY;

    /** Whether a verifying reader has sorted, whose work others must keep. Guarded by this. */
    private boolean hasVerified;

    BucketOrder(int bucket, AtomicLong bytes) {
        this.bucket = bucket;
        this.bytes = bytes;
        bytes.addAndGet(OBJECT_BYTES);
    }

    /** Starts a span at an entry number, or ends the open span before it. Writer only. */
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
     * Returns a tree with at least the entries before a number, or null if there are none.
     *
     * @param end at most the number of published entries
     */
    @Nullable KeyNode upTo(int end, Supplier<EntryTable> entries) {
        Tree known = tree;
        boolean isComplete = known.end() >= end || known.nextSpan() == boundCount.getAcquire();
        return isComplete ? known.root() : sortUpTo(end, entries);
    }

    /** Returns how many of the bucket's entries before a number are not in the tree. */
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
            MappedReads.settle(); // an order made from unreadable keys must not be kept
            treeBytes += update.addedBytes();
        }
        tree = new Tree(root, end, span, known.entries() + added, treeBytes);
        bytes.addAndGet(treeBytes - known.bytes());
        return root;
    }
}
