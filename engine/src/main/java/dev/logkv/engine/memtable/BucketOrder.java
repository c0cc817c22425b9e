package dev.logkv.engine.memtable;

import dev.logkv.engine.codec.MappedReads;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The key order of one bucket in a memtable. The writer only records which spans of consecutive
 * entries belong to the bucket. A scan sorts the entries that arrived since the previous scan, and
 * inserts them into a copy-on-write tree.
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
     */
    private record Tree(@Nullable KeyNode root, int end, int nextSpan) {}

    private static final Tree EMPTY = new Tree(null, 0, 0);

    final int bucket;

    /** The memtable's heap usage, to which this adds its own. */
    private final AtomicLong bytes;

    /** The start and end of each span. The last span has no end while the writer extends it. */
    private volatile int[] bounds = new int[2];

    /** Stored after the bound, and loaded before {@link #bounds}. */
    private final AtomicInteger boundCount = new AtomicInteger();

    private volatile Tree tree = EMPTY;

    BucketOrder(int bucket, AtomicLong bytes) {
        this.bucket = bucket;
        this.bytes = bytes;
        bytes.addAndGet(OBJECT_BYTES);
    }

    /** Starts a span at an entry number, or ends the open span before it. Writer only. */
    void addBound(int number) {
        int count = boundCount.getPlain();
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

    private synchronized @Nullable KeyNode sortUpTo(int end, Supplier<EntryTable> entrySource) {
        Tree known = tree;
        if (known.end() >= end) {
            return known.root();
        }
        int count = boundCount.getAcquire();
        int[] spans = bounds;
        int[] numbers = {};
        int size = 0;
        int span = known.nextSpan();
        for (; span < count && spans[span] < end; span += 2) {
            int spanEnd = span + 1 < count ? spans[span + 1] : Integer.MAX_VALUE;
            int from = Math.max(spans[span], known.end());
            int length = Math.min(spanEnd, end) - from;
            if (size + length > numbers.length) {
                numbers = Arrays.copyOf(numbers, Math.max(size + length, 2 * size));
            }
            for (int i = 0; i < length; i++) {
                numbers[size++] = from + i;
            }
            if (spanEnd > end) {
                break;
            }
        }
        KeyNode root = known.root();
        if (size > 0) {
            EntryTable entries = entrySource.get();
            numbers = size == numbers.length ? numbers : Arrays.copyOf(numbers, size);
            entries.verifyKeysOnce(numbers);
            TreeUpdate update = new TreeUpdate(entries, EntrySorter.sort(entries, numbers));
            root = update.applyTo(root);
            MappedReads.settle(); // an order made from unreadable keys must not be kept
            bytes.addAndGet(update.addedBytes());
        }
        tree = new Tree(root, end, span);
        return root;
    }
}
