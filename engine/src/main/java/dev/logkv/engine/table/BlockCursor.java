package dev.logkv.engine.table;

import dev.logkv.engine.codec.PieceSums;
import dev.logkv.engine.codec.Segments;
import dev.logkv.engine.codec.Varint;
import dev.logkv.engine.entry.BucketKey;
import dev.logkv.engine.entry.Operation;
import java.lang.foreign.MemorySegment;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the entries of one data block at a time, forwards or backwards. {@link TableCursor}
 * chooses the blocks. Not thread-safe.
 *
 * <p>Entries are read through a <i>window</i>, which is normally the whole block. A scan that
 * verifies checksums may end after a few entries, so in its first blocks the window is a verified
 * copy of just a few entries, and slides along with the cursor. A search in such a block reads the
 * unverified mapping, and then verifies only the two entries on either side of the position found.
 */
final class BlockCursor {

    private static final int SEARCH_PARTS = 8;

    /**
     * The number of entries in the first sliding window. It doubles with each slide, up to {@link
     * #WINDOW_ENTRIES_MAX}.
     */
    private static final int WINDOW_ENTRIES_MIN = 8;

    private static final int WINDOW_ENTRIES_MAX = 32;

    private final TableContents contents;
    private final Operation operation = new Operation();
    private final Operation probe = new Operation();

    private int block;
    private int entries;

    /** The memory that contains the current block, at offset {@link #start}. */
    private MemorySegment bytes = MemorySegment.NULL;

    private long start;

    /** The memory that contains the block's array of entry offsets, at {@link #offsetsStart}. */
    private MemorySegment offsets = MemorySegment.NULL;

    private long offsetsStart;

    /** The offset in the block at which its entries end. */
    private int entriesEnd;

    /**
     * The checksums of the block's small pieces, which verify a sliding window. Null if the window
     * is the whole block.
     */
    private @Nullable PieceSums pieces;

    /**
     * The memory that contains the entries from {@link #windowLow}, inclusive, to {@link
     * #windowHigh}, exclusive.
     */
    private MemorySegment window = MemorySegment.NULL;

    /**
     * The offset of the block's start relative to {@link #window}. It is negative if a sliding
     * window begins inside the block.
     */
    private long windowStart;

    private int windowLow;
    private int windowHigh;
    private int windowEntries = WINDOW_ENTRIES_MIN;

    /** The offset in the block of the next entry, when moving forwards. */
    private long next;

    /**
     * The indexes of the entries left to visit: from {@code low}, inclusive, to {@link #high},
     * exclusive.
     */
    private int low;

    private int high;

    /**
     * The offset of the current entry in the window, or -1 if the cursor has not yet been at an
     * entry of this block.
     */
    private long entry;

    /**
     * The sum of all prefetched bytes, stored so that the compiler cannot eliminate those reads.
     */
    @SuppressWarnings("UnusedVariable") // only written, by design
    private int touched;

    BlockCursor(TableContents contents) {
        this.contents = contents;
    }

    /** Moves to a block, with all of its entries left to visit. */
    void enter(int block) {
        enter(block, contents.blocks().read(block));
    }

    /** Moves to a block that a scan may stay in for a long time; see {@link Blocks#readForScan}. */
    void enterForScan(int block) {
        enter(block, contents.blocks().readForScan(block));
    }

    /** Moves to a block, reading it through the block cache; see {@link Blocks#readForGet}. */
    void enterForGet(int block) {
        enter(block, contents.blocks().readForGet(block));
    }

    /**
     * Moves to a block for a scan that may end soon. Uses a sliding window or the block cache if
     * possible, so that the scan reads no more than a point lookup would.
     */
    void enterCached(int block) {
        PieceSums sums = contents.mappedBlocks().pieces(block);
        if (sums != null) {
            enter(block, contents.locator().file());
            long from = offsetsStart;
            pieces = sums;
            offsets = copy(sums, from, from + (long) entries * EntryLayout.OFFSET_BYTES);
            offsetsStart = from - sums.startOf(from);
            windowHigh = 0;
        } else if (contents.blocks().isCacheable(block)) {
            enterForGet(block);
        } else {
            contents.loadForScan(block);
            enterForScan(block);
        }
    }

    /**
     * Moves to the {@linkplain LargeEntries stub} of a block that holds one large entry. The stub
     * contains a reference in place of the value, which is expensive to read.
     */
    void enterStub(int block) {
        MemorySegment stub = contents.largeEntries().stub(block);
        enter(stub, 0, (int) stub.byteSize() - EntryLayout.OFFSET_BYTES, 1);
    }

    private void enter(int block, MemorySegment memory) {
        this.block = block;
        BlockIndex index = contents.index();
        long at = contents.blocks().start(block, memory);
        enter(memory, at, index.entriesEnd(block), index.entries(block));
    }

    private void enter(MemorySegment memory, long at, int end, int count) {
        bytes = memory;
        offsets = memory;
        window = memory;
        start = at;
        offsetsStart = at + end;
        windowStart = at;
        entriesEnd = end;
        entries = count;
        pieces = null;
        next = 0;
        entry = -1;
        low = 0;
        windowLow = 0;
        high = count;
        windowHigh = count;
    }

    /** Skips the entries before a key. */
    void startAt(BucketKey place) {
        low = firstAtOrAfter(place, low, high);
        next = offset(low);
    }

    /** Skips the entries at or after a key. */
    void endAt(BucketKey place) {
        high = firstAtOrAfter(place, low, high);
    }

    /** Like {@link #startAt}, with a fast path if the next entry is already at or after the key. */
    void skipTo(BucketKey place) {
        if (low < high && (!isInWindow(low) || isBefore(low, place))) {
            startAt(place);
        }
    }

    /**
     * Like {@link #endAt}, with a fast path if the last remaining entry is already before the key.
     */
    void skipBackTo(BucketKey place) {
        if (low < high && (!isInWindow(high - 1) || !isBefore(high - 1, place))) {
            endAt(place);
        }
    }

    /** Moves forwards to the next entry; returns false if there is none. */
    boolean next() {
        if (low < high && !isInWindow(low)) {
            slide(low, Math.min(high, low + windowEntries));
        }
        return nextInWindow();
    }

    /**
     * Moves to the next entry without sliding the window, and returns false at the end of the
     * window or of the remaining entries. The window must already be positioned, as by {@link
     * #next()}.
     */
    boolean nextInWindow() {
        if (low >= Math.min(high, windowHigh)) {
            return false;
        }
        low++;
        moveTo(next);
        next = operation.end() - windowStart;
        return true;
    }

    /** Moves backwards to the previous entry; returns false if there is none. */
    boolean previous() {
        if (low < high && !isInWindow(high - 1)) {
            slide(Math.max(low, high - windowEntries), high);
        }
        return previousInWindow();
    }

    /**
     * Moves to the previous entry without sliding the window, and returns false at the start of the
     * window or of the remaining entries. The window must already be positioned, as by {@link
     * #previous}.
     */
    boolean previousInWindow() {
        if (high <= Math.max(low, windowLow)) {
            return false;
        }
        moveTo(offset(--high));
        return true;
    }

    /**
     * Moves to the entry with the given index, ignoring the range left to visit. The entry must be
     * in the window.
     */
    void moveToEntry(int number) {
        moveTo(offset(number));
    }

    /** Returns whether the cursor has been at an entry of this block. */
    boolean hasMoved() {
        return entry >= 0;
    }

    Operation operation() {
        return operation;
    }

    long sequence() {
        return Varint.readLong(window, entry);
    }

    /** Returns the offset of the current entry within its block. */
    int offset() {
        return (int) (entry - windowStart);
    }

    /** Returns the first entry of the current block, which must be all in the window. */
    LargeEntries.Entry firstEntry() {
        Operation first = new Operation();
        return new LargeEntries.Entry(EntryLayout.read(bytes, start, first), first);
    }

    /** Returns the bytes of all entries of the current block. */
    MemorySegment allEntries() {
        return bytes.asSlice(start, entriesEnd);
    }

    /** Returns the length of the current entry. */
    long entryBytes() {
        return operation.end() - entry;
    }

    private void moveTo(long offset) {
        entry = windowStart + offset;
        operation.at(window, EntryLayout.operation(window, entry));
    }

    private boolean isInWindow(int number) {
        return number >= windowLow && number < windowHigh;
    }

    /** Replaces the window with a verified copy of a range of entries; {@code to} is exclusive. */
    private void slide(int from, int to) {
        PieceSums sums = Objects.requireNonNull(pieces);
        long first = start + offset(from);
        window = copy(sums, first, start + offset(to));
        windowStart = start - sums.startOf(first);
        windowLow = from;
        windowHigh = to;
        windowEntries = Math.min(2 * windowEntries, WINDOW_ENTRIES_MAX);
    }

    private MemorySegment copy(PieceSums sums, long from, long to) {
        return MemorySegment.ofArray(contents.mappedBlocks().copy(block, sums, from, to))
                .asReadOnly();
    }

    /**
     * Returns an entry's offset in the block. If {@code number} is the entry count, returns the end
     * of the last entry.
     */
    int offset(int number) {
        long at = offsetsStart + (long) number * EntryLayout.OFFSET_BYTES;
        return number == entries ? entriesEnd : Segments.u16(offsets, at) & 0xffff;
    }

    /**
     * Returns the index of the first entry at or after a key, within a range of indexes.
     *
     * <p>This is an 8-ary search. It compares more keys than a binary search, but takes a third as
     * many steps, and the cache misses within a step overlap.
     */
    private int firstAtOrAfter(BucketKey place, int first, int end) {
        if (pieces == null) {
            return search(place, first, end);
        }
        try {
            int found = search(place, first, end);
            long from = start + offset(Math.max(found - 1, 0));
            long to = start + offset(Math.min(found + 1, entries));
            if (!contents.mappedBlocks().confirms(block, from, to)) {
                // The piece checksums have been released, so verify the whole block.
                contents.blocks().checkStored(block);
            }
            return found;
        } catch (IndexOutOfBoundsException outside) {
            // A corrupt length can lead the search out of bounds. Verify the block, so that this is
            // reported as corruption.
            contents.blocks().checkStored(block);
            throw outside;
        }
    }

    private int search(BucketKey place, int first, int end) {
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
        MemorySegment memory = isInWindow(number) ? window : bytes;
        long at = (isInWindow(number) ? windowStart : start) + offset(number);
        probe.at(memory, EntryLayout.operation(memory, at));
        return place.compareTo(probe) > 0;
    }
}
