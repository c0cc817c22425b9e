package dev.logkv.engine.table;

/**
 * The layout of a table's locator: a hash table that maps each key to the address ({@code place})
 * of its newest version. It serves as both filter and index. A lookup of an absent key nearly
 * always reads a single cache line, in which no slot has the key's tag.
 *
 * <pre>
 * locator := lines of 64 bytes, aligned in the file: one for every six keys
 * line    := eight slots u64, filled from the first; 0 is empty
 * slot    := overflow 1 bit | tag 23 bits | place + 2^16, 40 bits
 * place   := block number 24 bits | offset of the entry in the block, 16 bits
 * </pre>
 *
 * Collisions are resolved by linear probing: a key whose home line is full goes to the next line
 * with a free slot, wrapping around after the last. The overflow bit is set in the last slot of
 * each line that a key has passed.
 */
final class LocatorLayout {

    static final int SLOTS = 8;
    static final int SLOT_BYTES = 8;
    static final int LINE_BYTES = 64;

    /** Keys per line, for a load factor of three quarters. */
    private static final int KEYS = 6;

    /** Size of a page, the unit that one checksum covers. The last page may be shorter. */
    static final int PAGE_BYTES = 4096;

    static final int PAGE_LINES = PAGE_BYTES / LINE_BYTES;

    /** Maximum number of blocks in a table. */
    static final int BLOCKS_MAX = (1 << 24) - 1;

    static final long OVERFLOW = 1L << 63;

    private static final int TAG_SHIFT = 40;
    private static final long TAG_MASK = 0x7f_ffffL;
    private static final int BLOCK_SHIFT = 16;
    private static final int OFFSET_MASK = 0xffff;

    private LocatorLayout() {}

    /** Returns the number of lines for the given number of keys. */
    static long lines(long keys) {
        return (keys + KEYS - 1) / KEYS;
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

    /** Returns the tag of a hash: its lower bits. */
    static long tag(long hash) {
        return hash & TAG_MASK;
    }

    /** Returns the address of an entry, made of its block number and its offset in the block. */
    static long place(int block, int offset) {
        return (long) block << BLOCK_SHIFT | offset;
    }

    static int block(long place) {
        return (int) (place >>> BLOCK_SHIFT);
    }

    static int offset(long place) {
        return (int) place & OFFSET_MASK;
    }

    static long slot(long tag, long place) {
        return tag << TAG_SHIFT | (place + (1L << BLOCK_SHIFT));
    }

    static long tagOf(long slot) {
        return slot >>> TAG_SHIFT & TAG_MASK;
    }

    /** Returns the {@linkplain #place entry address} in a slot. */
    static long placeOf(long slot) {
        return (slot & (1L << TAG_SHIFT) - 1) - (1L << BLOCK_SHIFT);
    }
}
