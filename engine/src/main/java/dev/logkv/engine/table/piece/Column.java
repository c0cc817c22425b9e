package dev.logkv.engine.table.piece;

/**
 * The numbers that a piece has for each entry, in their order in the file. On disk: never renumber.
 * A column stores its least number once, and for each entry the difference from that in a fixed
 * number of bytes. So a number that is the same in all entries takes no space per entry.
 */
public final class Column {
    public static final int BUCKET = 0;

    /** The length of the key's common prefix with the previous key of its bucket and piece. */
    public static final int SHARED_BYTES = 1;

    public static final int KEY_BYTES = 2;
    public static final int KIND = 3;
    public static final int SEQUENCE = 4;

    /** Arbitrary for an entry that does not expire. */
    public static final int EXPIRY = 5;

    public static final int VALUE_BYTES = 6;

    /** By how much the stored value is shorter, because it is compressed by itself or a pointer. */
    public static final int SAVED_BYTES = 7;

    public static final int COUNT = 8;

    // An entry of the index has a separator as its key, and these numbers of the piece after it.
    public static final int PIECE_OFFSET = SEQUENCE;
    public static final int PIECE_BYTES = VALUE_BYTES;
    public static final int PIECE_ENTRIES = SAVED_BYTES;

    private Column() {}
}
