package dev.logkv.engine.base.entry;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A merging iterator over memtable and table cursors, in internal order or its reverse. It returns
 * all versions of a key. No two sources may have the same sequence number for a key.
 *
 * <p>The sources that are not exhausted form a binary heap with the next operation on top. A step
 * advances the top source and sifts it down. The top source usually stays on top, because most of a
 * store is in its oldest sorted run and adjacent keys are often written together. The heap
 * therefore caches which source is second. A step that keeps the same source on top costs one
 * comparison, regardless of the number of sources. Any other step costs at most two comparisons per
 * heap level.
 *
 * <p>Each source caches its bucket and the first eight bytes of its key as numbers, so most
 * comparisons read neither keys nor cursors. Full keys are compared only if these are equal, and
 * sequence numbers only if the keys are equal.
 *
 * <p>A loser tree would need only one comparison per level when the sources alternate. But it needs
 * just as many when one source stays in front, which is the common case here.
 *
 * <p>A step does not allocate. Not thread-safe.
 */
public final class MergingCursor implements EntryCursor {

    private static final Operation UNSTARTED = new Operation();

    /** The most steps that a seek tries before it searches; together they cost about one search. */
    private static final int SEEK_STEPS_MAX = 16;

    /** The number of seeks that search at once, after one whose bound was too far for steps. */
    private static final int SEARCHES_AFTER_MISS = 8;

    private final boolean reversed;

    /** The sources in the order given; null where a source is exhausted. */
    private final @Nullable Source[] sources;

    /**
     * The sources that are not exhausted; element i never sorts after its children 2i+1 and 2i+2.
     */
    private final Source[] heap;

    private int size;

    /**
     * The heap index (1 or 2) of the source that sorts next after the top source, or 0 if unknown.
     */
    private int second;

    private boolean started;

    /**
     * The number of seeks that search before one tries steps. Seeks to random keys seldom go ahead
     * three times in a row, so they hardly ever try.
     */
    private int searchesLeft = 2;

    private MergingCursor(@Nullable EntryCursor[] cursors, boolean reversed) {
        this.reversed = reversed;
        this.sources = new Source[cursors.length];
        this.heap = new Source[cursors.length];
        for (int i = 0; i < cursors.length; i++) {
            EntryCursor cursor = cursors[i];
            sources[i] = cursor == null ? null : new Source(cursor, i);
        }
    }

    /**
     * Returns a cursor that merges the given sources. A single source is returned unwrapped.
     *
     * @param sources unstarted cursors, all in the same direction
     * @param reversed whether that direction is the reverse of internal order
     */
    public static EntryCursor of(List<? extends EntryCursor> sources, boolean reversed) {
        return sources.size() == 1
                ? sources.getFirst()
                : new MergingCursor(sources.toArray(EntryCursor[]::new), reversed);
    }

    /**
     * Returns a cursor that can {@link #skip}.
     *
     * @param sources the cursors to merge, newest first; a null element is an empty source
     */
    public static MergingCursor ofSkipping(@Nullable SkippingCursor[] sources, boolean reversed) {
        return new MergingCursor(sources, reversed);
    }

    /**
     * Skips operations up to a bound, as {@link SkippingCursor#skip} does. A source skips only as
     * far as all older ones did, so a tombstone is never skipped without the versions that it
     * shadows.
     *
     * @param upTo the highest sequence number that may be skipped
     * @param firstHidden sources from this index on skip regardless of sequence numbers
     * @return whether the cursor is positioned at an operation
     */
    public boolean skip(BucketKey bound, long upTo, int firstHidden) {
        BucketKey reached = bound;
        size = 0;
        for (int i = sources.length - 1; i >= 0; i--) {
            Source source = sources[i];
            if (source == null) {
                continue;
            }
            if (!started || reached.isAheadOf(source.operation, reversed)) {
                SkippingCursor cursor = (SkippingCursor) source.cursor;
                if (!cursor.skip(reached, i >= firstHidden ? Long.MAX_VALUE : upTo)) {
                    sources[i] = null;
                    continue;
                }
                source.enter();
                source.load();
                if (i > 0 && reached.isAheadOf(source.operation, reversed)) {
                    reached = BucketKey.boundBefore(source.operation, reversed);
                }
            }
            heap[size++] = source;
        }
        heapify();
        return size > 0;
    }

    /**
     * Moves a started cursor ahead to a bound, as {@link #skip} does without regard to sequence
     * numbers. In a series of seeks to nearby keys, as in a merge join, it steps instead of
     * searching.
     */
    public boolean seek(BucketKey bound) {
        if (searchesLeft > 0) {
            searchesLeft--;
        } else if (size > 0 && stepTo(bound)) {
            return true;
        }
        return skip(bound, Long.MAX_VALUE, 0);
    }

    /** Tries to reach a bound by a few steps that stay within the sources' current blocks. */
    private boolean stepTo(BucketKey bound) {
        long prefix = Keys.prefix(bound.key());
        heap[0].load();
        for (int steps = 0; isBehind(heap[0], bound, prefix); steps++) {
            Source top = heap[0];
            if (steps == SEEK_STEPS_MAX) {
                searchesLeft = SEARCHES_AFTER_MISS;
                return false;
            }
            if (top.stretch == null || !top.stretch.step()) {
                return false;
            }
            top.load();
            if (size > 1) {
                sinkTop(top);
            }
        }
        return true;
    }

    private boolean isBehind(Source source, BucketKey bound, long prefix) {
        boolean prefixesDecide = source.bucket == bound.bucket() && source.prefix != prefix;
        return prefixesDecide
                ? (Long.compareUnsigned(source.prefix, prefix) < 0) != reversed
                : bound.isAheadOf(source.operation, reversed);
    }

    @Override
    public boolean next() {
        if (size == 1) {
            size = advance(heap[0]) ? 1 : 0;
        } else if (!started) {
            start();
        } else if (size > 0) {
            step();
        }
        return size > 0;
    }

    @Override
    public Operation operation() {
        return heap[0].operation;
    }

    @Override
    public long sequence() {
        return heap[0].cursor.sequence();
    }

    private void start() {
        for (Source source : sources) {
            if (source != null && leaveStretch(source)) {
                source.load();
                heap[size++] = source;
            }
        }
        heapify();
    }

    /**
     * Advances a source, within its current block if possible. Returns false if it is exhausted.
     */
    private boolean advance(Source source) {
        Stretch stretch = source.stretch;
        return (stretch != null && stretch.step()) || leaveStretch(source);
    }

    /**
     * Advances a source through its cursor, which may change blocks, and drops it if it is
     * exhausted.
     */
    private boolean leaveStretch(Source source) {
        if (source.cursor.next()) {
            source.enter();
            return true;
        }
        sources[source.index] = null;
        return false;
    }

    private void heapify() {
        started = true;
        second = 0;
        for (int i = size / 2 - 1; i >= 0; i--) {
            sink(i, heap[i]);
        }
    }

    private void step() {
        Source top = heap[0];
        if (!advance(top)) {
            size--;
            second = 0;
            if (size > 0) {
                sink(0, heap[size]);
            }
        } else if (size > 1) {
            top.load();
            sinkTop(top);
        }
    }

    /** Restores the order of a heap of several sources, after its top source has advanced. */
    private void sinkTop(Source top) {
        if (second == 0) {
            second = firstChild(0);
        }
        if (isBefore(heap[second], top)) {
            heap[0] = heap[second];
            sink(second, top);
            second = 0;
        }
    }

    /** Places a source at a heap index and sifts it down. */
    private void sink(int index, Source source) {
        int at = index;
        while (2 * at + 1 < size) {
            int child = firstChild(at);
            if (!isBefore(heap[child], source)) {
                break;
            }
            heap[at] = heap[child];
            at = child;
        }
        heap[at] = source;
    }

    private int firstChild(int parent) {
        int left = 2 * parent + 1;
        return left + 1 < size && isBefore(heap[left + 1], heap[left]) ? left + 1 : left;
    }

    private boolean isBefore(Source left, Source right) {
        return reversed ? compare(left, right) > 0 : compare(left, right) < 0;
    }

    private static int compare(Source left, Source right) {
        if (left.bucket != right.bucket) {
            return Integer.compare(left.bucket, right.bucket);
        }
        if (left.prefix != right.prefix) {
            return Long.compareUnsigned(left.prefix, right.prefix);
        }
        int keys = left.operation.compareKeyTo(right.operation);
        return keys != 0 ? keys : Long.compare(right.cursor.sequence(), left.cursor.sequence());
    }

    /** A cursor with the cached fields of its current operation that comparisons need. */
    private static final class Source {

        private final EntryCursor cursor;
        private final int index;

        /** The current operation; empty before the first step. */
        private Operation operation = UNSTARTED;

        private @Nullable Stretch stretch;
        private int bucket;
        private long prefix;

        Source(EntryCursor cursor, int index) {
            this.cursor = cursor;
            this.index = index;
        }

        /**
         * Caches the cursor's operation and {@link Stretch}. Must be called after each move of the
         * cursor, except a step within the stretch.
         */
        void enter() {
            operation = cursor.operation();
            stretch = cursor.stretch();
        }

        /**
         * Refreshes the cached fields. Not needed for the last remaining source, which is never
         * compared.
         */
        void load() {
            bucket = operation.bucket();
            prefix = operation.keyPrefix();
        }
    }
}
