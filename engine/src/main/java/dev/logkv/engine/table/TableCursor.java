package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.EntryCursor;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.Stretch;
import dev.logkv.engine.table.piece.Access;
import dev.logkv.engine.table.piece.Piece;
import dev.logkv.engine.table.piece.PieceCursor;
import dev.logkv.engine.table.piece.PieceReader;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * An iterator over the point operations of a table; it omits range tombstones. A view copied from
 * {@link #operation} stays readable after the cursor has moved on. Not thread-safe.
 *
 * <p>The index is searched only for the starting bound. The other bound is compared with each piece
 * that the cursor reaches, so a short scan does not pay for a second search.
 */
public final class TableCursor implements EntryCursor {

    /** How far from a seek a scan reads as a get does. After that, it reads ahead. */
    private static final int NEARBY_BYTES_MAX = 12 << 10;

    final PieceReader reader;
    private final PieceCursor entries;
    private final boolean reversed;

    /** The pieces to read with {@link Access#BULK}, or null to read all in the usual way. */
    private final @Nullable IntPredicate bulk;

    /** The bound at which the scan starts, or null if it does not apply to the remaining pieces. */
    private @Nullable BucketKey start;

    /** The bound at which it stops, or null for none. */
    private final @Nullable BucketKey stop;

    /** The piece that the cursor is in if {@link #isEntered}, and otherwise the next to enter. */
    int piece;

    private boolean isEntered;

    /** Whether the range ends in the piece that was entered last. */
    private boolean isAtLastPiece;

    /**
     * The length of the pieces since the last seek. A large one counts as a third of the limit, so
     * that a scan of up to three large values does not read ahead.
     */
    private long nearbyBytes;

    /** Creates a cursor over a key range. A null bound leaves that end of the range open. */
    TableCursor(
            PieceReader reader,
            @Nullable BucketKey from,
            @Nullable BucketKey to,
            boolean reversed,
            @Nullable IntPredicate bulk) {
        this.reader = reader;
        this.entries = new PieceCursor(reversed);
        this.reversed = reversed;
        this.bulk = bulk;
        start = reversed ? to : from;
        stop = reversed ? from : to;
        piece = start != null ? pieceFor(start) : reversed ? reader.pieces() - 1 : 0;
    }

    private int pieceFor(BucketKey bound) {
        return Math.max(reader.countBefore(bound) - 1, reversed ? -1 : 0);
    }

    @Override
    public boolean next() {
        while (!entries.step()) {
            if (isEntered) {
                leave();
            }
            if (isAtLastPiece || piece < 0 || piece >= reader.pieces()) {
                return false;
            }
            if (bulk == null || bulk.test(piece)) {
                enter();
            } else {
                leave();
            }
        }
        return true;
    }

    @Override
    public Stretch stretch() {
        return entries;
    }

    private void enter() {
        Access access = nearbyBytes < NEARBY_BYTES_MAX ? Access.NEARBY : Access.SEQUENTIAL;
        Piece read;
        try {
            read = reader.read(piece, bulk != null ? Access.BULK : access);
        } catch (LogKVException.Corruption cause) {
            if (stop == null || isBeforeStop(stop)) {
                throw cause;
            }
            isAtLastPiece = true;
            return;
        }
        if (nearbyBytes < NEARBY_BYTES_MAX) {
            nearbyBytes += Math.min(reader.storedBytes(piece), NEARBY_BYTES_MAX / 3);
        }
        isAtLastPiece = entries.enter(read, reversed ? stop : start, reversed ? start : stop);
        isEntered = true;
    }

    /** Returns whether, by the index, the current piece may have keys before the scan stops. */
    private boolean isBeforeStop(BucketKey bound) {
        return reversed
                ? reader.lastPlace(piece, bound).compareTo(bound) >= 0
                : reader.separator(piece).compareTo(bound) < 0;
    }

    /** Returns whether the cursor has already returned an operation of its current piece. */
    public boolean isWithinPiece() {
        return isEntered && entries.hasMoved();
    }

    /** Skips the rest of the current piece, or all of one that it has failed to enter. */
    public void leave() {
        entries.leave();
        isEntered = false;
        start = null;
        piece += reversed ? -1 : 1;
    }

    /** Returns the inclusive upper bound of the current piece's keys, given the table's. */
    public BucketKey lastPlaceOfPiece(BucketKey lastOfTable) {
        return reader.lastPlace(piece, lastOfTable);
    }

    /**
     * Moves to the next operation at or after a key or, if reversed, to the next one before it. If
     * the cursor has already passed the key, this is the same as {@link #next}.
     *
     * @return false if no operation is left
     */
    public boolean seek(BucketKey place) {
        if (!entries.skipTo(place) && !isAtLastPiece) {
            int target = pieceFor(place);
            if (reversed ? target < piece : target > piece) {
                piece = target;
                start = place;
                isEntered = false;
                nearbyBytes = 0;
            } else if (!isEntered && (start == null || start.compareTo(place) < 0 != reversed)) {
                start = place;
            }
        }
        return next();
    }

    @Override
    public Operation operation() {
        return entries.operation();
    }

    @Override
    public long sequence() {
        return entries.sequence();
    }
}
