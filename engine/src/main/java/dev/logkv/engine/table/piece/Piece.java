package dev.logkv.engine.table.piece;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Operation;

/**
 * Some consecutive entries of a table, in memory and with verified keys: either as they are stored,
 * or decoded to {@link Rows}. A {@link PieceCursor} iterates over them. Not thread-safe.
 */
public abstract sealed class Piece permits PieceKeys, Rows {

    /** The bytes after an array's content, which let any number be read as a word. */
    public static final int SLACK_BYTES = Long.BYTES;

    /** Returned by {@link #find} if all entries on the key are too new. */
    public static final long TOO_NEW = -1;

    /** Returned by {@link #find} if this piece has no entry on the key. */
    public static final long OTHER_KEYS = -2;

    /** Returned by {@link #find} if the piece ends with entries on the key that are too new. */
    public static final long CONTINUED = -3;

    public abstract int entries();

    /** Returns the key of an entry. */
    public abstract BucketKey key(int entry);

    /**
     * Positions a view at the newest entry on a key that a reader sees. The view may refer to the
     * key's array.
     *
     * @return its sequence number, {@link #TOO_NEW}, {@link #OTHER_KEYS} or {@link #CONTINUED}
     */
    public abstract long find(int bucket, byte[] key, long sequenceMax, Operation view);

    /** Verifies what reading the keys has not: that a search can rely on them, and all values. */
    public abstract void check();

    /** Returns the error for a piece that is invalid, although it may match its checksum. */
    public static LogKVException.Corruption malformed(String file, long offset) {
        MappedReads.settle(); // otherwise a read error would look like corruption
        return new LogKVException.Corruption(file, offset, "a piece is malformed");
    }
}
