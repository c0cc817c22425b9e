package dev.logkv.engine.table;

import dev.logkv.engine.codec.Layouts;
import dev.logkv.engine.codec.Varlong;
import dev.logkv.engine.entry.BucketKey;
import dev.logkv.engine.entry.Operation;
import java.lang.foreign.MemorySegment;

/**
 * Walks over the entries of one data block at a time, forwards or backwards. {@link TableCursor}
 * chooses the blocks. For one thread.
 */
final class BlockCursor {

    private static final int SEARCH_PARTS = 8;

    private final TableContents contents;
    private final Operation operation = new Operation();
    private final Operation probe = new Operation();

    private MemorySegment bytes = MemorySegment.NULL;

    /** Where the block begins in the bytes, and where the offsets of its entries do. */
    private long start;

    private long offsets;
    private int entries;

    /** Forwards: where the next entry begins. */
    private long next;

    /** The numbers of the entries to be visited, exclusive above. */
    private int low;

    private int high;

    /** Where the present entry begins. */
    private long entry;

    /** Depends on every byte that was touched, so that no read can be optimized away. */
    @SuppressWarnings("UnusedVariable") // to be written is all it is for
    private int touched;

    BlockCursor(TableContents contents) {
        this.contents = contents;
    }

    /** Moves to a block, to visit all of its entries. */
    void enter(int block) {
        if (contents.isMemoryScarce()) {
            contents.blocks().verifyTrusted(block);
        }
        long base = contents.blocks().base(block);
        bytes = contents.bytes(block, base);
        start = TableContents.start(base);
        offsets = start + contents.index().entriesEnd(block);
        entries = contents.index().entries(block);
        next = start;
        low = 0;
        high = entries;
    }

    /** Skips the entries before a place. */
    void startAt(BucketKey place) {
        low = firstAtOrAfter(place, low, high);
        next = entryAt(low);
    }

    /** Skips the entries from a place on. */
    void endAt(BucketKey place) {
        high = firstAtOrAfter(place, low, high);
    }

    /** Does the same as {@link #startAt} for a place that is often right ahead. */
    void skipTo(BucketKey place) {
        if (low < high && isBefore(low, place)) {
            startAt(place);
        }
    }

    /** Does the same as {@link #endAt} for a place that is often right ahead. */
    void skipBackTo(BucketKey place) {
        if (low < high && !isBefore(high - 1, place)) {
            endAt(place);
        }
    }

    /** Moves forwards to the next entry; false if there is none. */
    boolean next() {
        if (low == high) {
            return false;
        }
        low++;
        entry = next;
        operation.at(bytes, EntryLayout.operation(bytes, entry));
        next = operation.end();
        return true;
    }

    /** Moves backwards to the next entry; false if there is none. */
    boolean previous() {
        if (low == high) {
            return false;
        }
        entry = entryAt(--high);
        operation.at(bytes, EntryLayout.operation(bytes, entry));
        return true;
    }

    Operation operation() {
        return operation;
    }

    long sequence() {
        return Varlong.read(bytes, entry);
    }

    /** Returns where an entry begins in the present block. */
    int offset(int number) {
        return bytes.get(Layouts.U16, offsets + (long) number * EntryLayout.OFFSET_BYTES) & 0xffff;
    }

    /**
     * Returns the number of the first entry of the block that is not before a place.
     *
     * <p>Each step of the search divides the rest into eight parts, not two. It compares more keys,
     * but there are a third as many steps, and the cache misses of one step overlap.
     */
    int firstAtOrAfter(BucketKey place) {
        return firstAtOrAfter(place, 0, entries);
    }

    private int firstAtOrAfter(BucketKey place, int first, int end) {
        int from = first;
        int to = end;
        while (from < to) {
            int step = (to - from) / SEARCH_PARTS + 1;
            int at = Math.min(from + step - 1, to);
            touch(at, to, step);
            while (at < to && isBefore(at, place)) {
                from = at + 1;
                at = Math.min(at + step, to);
            }
            to = at;
        }
        return from;
    }

    /** Brings some entries into the cache. */
    private void touch(int from, int to, int step) {
        int sum = 0;
        for (int i = from; i < to; i += step) {
            sum += bytes.get(Layouts.U8, start + offset(i));
        }
        touched += sum;
    }

    private boolean isBefore(int number, BucketKey place) {
        probe.at(bytes, EntryLayout.operation(bytes, start + offset(number)));
        return place.compareTo(probe) > 0;
    }

    private long entryAt(int number) {
        return number == entries ? offsets : start + offset(number);
    }
}
