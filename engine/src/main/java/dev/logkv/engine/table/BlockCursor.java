package dev.logkv.engine.table;

import dev.logkv.engine.codec.Segments;
import dev.logkv.engine.codec.Varint;
import dev.logkv.engine.entry.BucketKey;
import dev.logkv.engine.entry.Operation;
import java.lang.foreign.MemorySegment;

/**
 * Iterates over the entries of one data block at a time, forwards or backwards. {@link TableCursor}
 * chooses the blocks. Not thread-safe.
 */
final class BlockCursor {

    private static final int SEARCH_PARTS = 8;

    private final TableContents contents;
    private final Operation operation = new Operation();
    private final Operation probe = new Operation();

    private MemorySegment bytes = MemorySegment.NULL;

    /**
     * The offset of the block in {@link #bytes}; {@link #offsets} is that of its array of entry
     * offsets.
     */
    private long start;

    private long offsets;
    private int entries;

    /** The offset of the next entry, when moving forwards. */
    private long next;

    /**
     * The indexes of the entries left to visit: from {@code low}, inclusive, to {@link #high},
     * exclusive.
     */
    private int low;

    private int high;

    /** The offset of the current entry. */
    private long entry;

    /** Depends on every prefetched byte, so that the compiler cannot eliminate those reads. */
    @SuppressWarnings("UnusedVariable") // only written, by design
    private int touched;

    BlockCursor(TableContents contents) {
        this.contents = contents;
    }

    /** Moves to a block, with all of its entries left to visit. */
    void enter(int block) {
        verifyIfScarce(block);
        enter(block, contents.blocks().read(block));
    }

    /** Like {@link #enter(int)}; see {@link Blocks#readForScan}. */
    void enterForScan(int block) {
        verifyIfScarce(block);
        enter(block, contents.blocks().readForScan(block));
    }

    /** Like {@link #enter(int)}; see {@link Blocks#readForGet}. */
    void enterForGet(int block) {
        enter(block, contents.blocks().readForGet(block));
    }

    /** Like {@link #enterForScan}, through the block cache if it applies to this block. */
    void enterCached(int block) {
        if (contents.blocks().isCacheable(block)) {
            enterForGet(block);
        } else {
            contents.loadForScan(block);
            enterForScan(block);
        }
    }

    /** Moves to the {@linkplain LargeEntries stub} of a block. */
    void enterStub(int block) {
        bytes = contents.largeEntries().stub(block);
        start = 0;
        offsets = bytes.byteSize() - EntryLayout.OFFSET_BYTES;
        entries = 1;
        next = 0;
        low = 0;
        high = 1;
    }

    private void verifyIfScarce(int block) {
        if (contents.isMemoryScarce()) {
            contents.blocks().verifyTrusted(block);
        }
    }

    private void enter(int block, MemorySegment memory) {
        bytes = memory;
        start = contents.blocks().start(block, memory);
        offsets = start + contents.index().entriesEnd(block);
        entries = contents.index().entries(block);
        next = start;
        low = 0;
        high = entries;
    }

    /** Skips the entries before a key. */
    void startAt(BucketKey place) {
        low = firstAtOrAfter(place, low, high);
        next = entryAt(low);
    }

    /** Skips the entries at or after a key. */
    void endAt(BucketKey place) {
        high = firstAtOrAfter(place, low, high);
    }

    /** Like {@link #startAt}, with a fast path if the next entry is already at or after the key. */
    void skipTo(BucketKey place) {
        if (low < high && isBefore(low, place)) {
            startAt(place);
        }
    }

    /**
     * Like {@link #endAt}, with a fast path if the last remaining entry is already before the key.
     */
    void skipBackTo(BucketKey place) {
        if (low < high && !isBefore(high - 1, place)) {
            endAt(place);
        }
    }

    /** Moves forwards to the next entry; returns false if there is none. */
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

    /** Moves backwards to the previous entry; returns false if there is none. */
    boolean previous() {
        if (low == high) {
            return false;
        }
        entry = entryAt(--high);
        operation.at(bytes, EntryLayout.operation(bytes, entry));
        return true;
    }

    /** Moves to the entry with an index, whatever is left to visit. */
    void moveTo(int number) {
        entry = entryAt(number);
        operation.at(bytes, EntryLayout.operation(bytes, entry));
    }

    Operation operation() {
        return operation;
    }

    long sequence() {
        return Varint.readLong(bytes, entry);
    }

    /** Returns the offset of the current entry within its block. */
    int offset() {
        return (int) (entry - start);
    }

    /** Returns the bytes of all entries of the current block. */
    MemorySegment allEntries() {
        return bytes.asSlice(start, offsets - start);
    }

    /** Returns the length of the current entry. */
    long entryBytes() {
        return operation.end() - entry;
    }

    /** Returns the offset of an entry within the current block. */
    int offset(int number) {
        return Segments.u16(bytes, offsets + (long) number * EntryLayout.OFFSET_BYTES) & 0xffff;
    }

    /**
     * Returns the index of the first entry at or after a key, within a range of indexes.
     *
     * <p>This is an 8-ary search. It compares more keys than a binary search, but takes a third as
     * many steps, and the cache misses within a step overlap.
     */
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

    /** Prefetches every {@code step}-th entry into the CPU cache. */
    private void touch(int from, int to, int step) {
        int sum = 0;
        for (int i = from; i < to; i += step) {
            sum += Segments.u8(bytes, start + offset(i));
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
