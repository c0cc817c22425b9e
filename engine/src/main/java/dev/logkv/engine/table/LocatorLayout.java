package dev.logkv.engine.table;

import dev.logkv.engine.base.encoding.Layouts;
import java.lang.foreign.MemorySegment;

/**
 * The layout of a table's locator: a hash table that maps each key to the address ({@code place})
 * of its newest version. It serves as both filter and index. A lookup of an absent key nearly
 * always reads a single cache line, in which no slot has the key's tag.
 *
 * <pre>
 * locator := lines of 64 bytes, aligned in the file
 * line    := slots, filled from the first; 0 is empty
 * slot    := overflow 1 bit | tag | block number + 1 | offset of the entry in the block
 * </pre>
 *
 * Collisions are resolved by linear probing: a key whose home line is full goes to the next line
 * with a free slot, wrapping around after the last. The overflow bit is set in the last slot of
 * each line that a key has passed. Keys are entered in order, so the slots that a lookup meets
 * before the key's own belong to earlier keys.
 *
 * @param slotBytes 8 or 4
 * @param lineKeys the average number of keys in a line
 * @param blockBits the width of the block number
 * @param offsetBits the width of the offset: 16, or 0 if a slot names only the block
 */
record LocatorLayout(int slotBytes, int lineKeys, int blockBits, int offsetBits) {
    static final int LINE_BYTES = 64;

    /** Size of a page, the unit that one checksum covers. The last page may be shorter. */
    static final int PAGE_BYTES = 4096;

    static final int PAGE_LINES = PAGE_BYTES / LINE_BYTES;

    private static final int BLOCK_BITS_MAX = 24;

    /** Maximum number of blocks in a table. */
    static final int BLOCKS_MAX = (1 << BLOCK_BITS_MAX) - 1;

    private static final int BLOCK_SHIFT = 16;
    private static final long ONE_BLOCK = 1L << BLOCK_SHIFT;

    /** The layout of format version 1, with a load factor of three quarters. */
    static final LocatorLayout WIDE = new LocatorLayout(Long.BYTES, 6, BLOCK_BITS_MAX, BLOCK_SHIFT);

    /**
     * Returns the layout of a table. In a table of {@link PackedBlock}s, slots store no entry
     * offset, because such a block is always searched from its start. Their block number is only as
     * wide as necessary, which leaves the rest to the tag, and the load factor is seven eighths.
     */
    static LocatorLayout of(int version, int blocks) {
        int bits = Integer.SIZE - Integer.numberOfLeadingZeros(Math.min(blocks, BLOCKS_MAX));
        return version < TableHeader.PACKED ? WIDE : new LocatorLayout(Integer.BYTES, 14, bits, 0);
    }

    /** Returns the number of lines for the given number of keys. */
    long lines(long keys) {
        return (keys + lineKeys - 1) / lineKeys;
    }

    static long pages(long lines) {
        return (lines + PAGE_LINES - 1) / PAGE_LINES;
    }

    static int page(long line) {
        return (int) (line / PAGE_LINES);
    }

    /** Returns a hash's home line, at which probing starts. It derives from the upper bits. */
    static long home(long hash, long lines) {
        return Math.unsignedMultiplyHigh(hash, lines);
    }

    /** Returns the address of an entry, made of its block number and its offset in the block. */
    static long place(int block, int offset) {
        return (long) block << BLOCK_SHIFT | offset;
    }

    static int block(long place) {
        return (int) (place >> BLOCK_SHIFT);
    }

    /** Returns the tag of a hash: its lower bits. */
    long tag(long hash) {
        return lowBits(hash, overflowShift() - placeBits());
    }

    long slot(long hash, long place) {
        return (tag(hash) << placeBits()) | ((place + ONE_BLOCK) >>> (BLOCK_SHIFT - offsetBits));
    }

    long tagOf(long slot) {
        return tag(slot >>> placeBits());
    }

    /**
     * Returns the {@linkplain #place entry address} in a slot; its offset is 0 if this layout
     * stores no offsets.
     */
    long placeOf(long slot) {
        return (lowBits(slot, placeBits()) << (BLOCK_SHIFT - offsetBits)) - ONE_BLOCK;
    }

    /** Returns the slot at an offset. It is negative if it has the overflow bit. */
    long read(MemorySegment bytes, long at) {
        return slotBytes == Long.BYTES ? bytes.get(Layouts.U64, at) : bytes.get(Layouts.U32, at);
    }

    void write(MemorySegment bytes, long at, long slot) {
        if (slotBytes == Long.BYTES) {
            bytes.set(Layouts.U64, at, slot);
        } else {
            bytes.set(Layouts.U32, at, (int) slot);
        }
    }

    long withOverflow(long slot) {
        return slot | (1L << overflowShift());
    }

    private int overflowShift() {
        return slotBytes * Byte.SIZE - 1;
    }

    private static long lowBits(long value, int count) {
        return value & ((1L << count) - 1);
    }

    private int placeBits() {
        return blockBits + offsetBits;
    }
}
