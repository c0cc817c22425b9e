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
import org.jspecify.annotations.Nullable;

/**
 * An iterator over the point operations of a table; it omits range tombstones. A view copied from
 * {@link #operation} stays readable after the cursor has moved on. Not thread-safe.
 *
 * <p>The index is searched only for the starting bound. The other bound is compared with each piece
 * that the cursor reaches, so a short scan does not pay for a second search.
 */
public final class TableCursor implements EntryCursor {

    /**
     * How far from a seek a scan reads as a get does. After that, it counts as long, and reads
     * ahead.
     */
    private static final int NEARBY_BYTES_MAX = 12 << 10;

    private final PieceReader reader;
    private final PieceCursor entries;
    private final boolean reversed;
    private final boolean isBulk;

    /** The bound at which the scan starts, or null if it does not apply to the remaining pieces. */
    private @Nullable BucketKey start;

    /** The bound at which it stops, or null for none. */
    private final @Nullable BucketKey stop;

    /** The piece that the cursor is in if {@link #isEntered}, and otherwise the next to enter. */
    private int piece;

    private boolean isEntered;

    /** Whether the range ends in the piece that was entered last. */
    private boolean isAtLastPiece;

    /**
     * The length of the pieces since the last seek. A large one counts as a third of the limit, so
     * that a scan of up to three large values does not read ahead.
     */
    private long nearbyBytes;

    /**
     * Creates a cursor over a key range. A null bound leaves that end of the range open.
     *
     * @param isBulk whether to read with {@link Access#BULK}
     */
    TableCursor(
            PieceReader reader,
            @Nullable BucketKey from,
            @Nullable BucketKey to,
            boolean reversed,
            boolean isBulk) {
        this.reader = reader;
        this.entries = new PieceCursor(reversed);
        this.reversed = reversed;
        this.isBulk = isBulk;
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
            enter();
        }
        return true;
    }

    @Override
    public Stretch stretch() {
        return entries;
    }

    private void enter() {
        Piece read;
        try {
            read =
                    reader.read(
                            piece,
                            isBulk
                                    ? Access.BULK
                                    : nearbyBytes < NEARBY_BYTES_MAX
                                            ? Access.NEARBY
                                            : Access.SEQUENTIAL);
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

    /**
     * Returns whether, by the index, the current piece may have keys within the scan's last bound.
     */
    private boolean isBeforeStop(BucketKey bound) {
        return reversed
                ? reader.lastPlace(piece, bound).compareTo(bound) >= 0
                : reader.separator(piece).compareTo(bound) < 0;
    }

    /** Returns whether the cursor has already returned an operation of its current piece. */
    public boolean isWithinPiece() {
        return isEntered && entries.hasMoved();
    }

    /**
     * Skips the rest of the current piece. If entering a piece has just failed, skips that whole
     * piece.
     */
    public void leave() {
        entries.leave();
        isEntered = false;
        start = null;
        piece += reversed ? -1 : 1;
    }

    /**
     * Returns the inclusive upper bound of the current piece's keys, given the table's upper bound.
     */
    public BucketKey lastPlaceOfPiece(BucketKey lastOfTable) {
        return reader.lastPlace(piece, lastOfTable);
    }

    PieceReader reader() {
        return reader;
    }

    int piece() {
        return piece;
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
