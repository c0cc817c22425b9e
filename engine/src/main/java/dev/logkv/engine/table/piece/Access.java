package dev.logkv.engine.table.piece;

/** How a reader uses a table, which decides how {@link PieceLoader} gets at its bytes. */
public enum Access {
    /** A get. */
    RANDOM,

    /** The first few pieces of a scan. */
    NEARBY,

    /** A long scan. */
    SEQUENTIAL,

    /** A part of the index or the locator, which most reads share. */
    INDEX,

    /**
     * A compaction or a verification. It reads the file itself, and leaves the block cache alone.
     * Its pages may have been evicted even if memory is not scarce, so it always loads them.
     */
    BULK
}
