package dev.logkv.engine.table.piece;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Loss;

/**
 * Reads the pieces of a table by their numbers, and their entries in the index. Not thread-safe.
 * Each method may throw {@link dev.logkv.LogKVException.Corruption}.
 *
 * <p>A piece's <i>separator</i> is a key at or after all entries of the earlier pieces, and at or
 * before all of its own. The versions of a key may span pieces, whose separators then equal that
 * key.
 */
public interface PieceReader {

    int pieces();

    /** Returns the number of pieces whose separator is before a key. */
    int countBefore(BucketKey place);

    BucketKey separator(int piece);

    /** Returns the offset of a piece in the file. */
    long offset(int piece);

    /** Returns the length of a piece in the file. */
    long storedBytes(int piece);

    /** Returns the number of a piece's entries, or {@link Loss#UNKNOWN}. */
    long entries(int piece);

    /** Returns what the {@link Locator} has for an entry. Later entries have no lower places. */
    default long place(int piece, int entry) {
        return offset(piece);
    }

    Piece read(int piece, Access access);

    /** Returns the inclusive upper bound of a piece's keys, given that of the table's. */
    default BucketKey lastPlace(int piece, BucketKey last) {
        return piece + 1 < pieces() ? separator(piece + 1) : last;
    }
}
