package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.EntryCursor;
import dev.logkv.engine.base.entry.KeySpan;
import dev.logkv.engine.base.entry.LastKey;
import dev.logkv.engine.base.entry.Loss;
import dev.logkv.engine.table.piece.Access;
import dev.logkv.engine.table.piece.Piece;
import dev.logkv.engine.table.piece.PieceCursor;
import dev.logkv.engine.table.piece.PieceReader;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads all pieces of a table that may be corrupt, and keeps which are intact: they match their
 * checksums, can be decoded, and their entries are in order. Thread-safe once it has been created.
 */
final class IntactPieces {

    /** Receives the entries of the pieces that match their checksums. */
    interface Visitor {
        /**
         * Receives the entry that a cursor is at.
         *
         * @param entry the entry's number in its piece
         * @param isNewest whether the previous entry had another key
         * @throws LogKVException.Corruption to have the piece count as lost
         */
        void visit(PieceReader reader, int piece, int entry, PieceCursor cursor, boolean isNewest);
    }

    /** Consecutive pieces that are not intact, and the problem of the first. */
    private record Gap(int first, int last, LogKVException.Corruption cause) {}

    private final Table table;
    private final BitSet intact = new BitSet();
    private final List<Gap> gaps = new ArrayList<>();
    private final LastKey lastKey = new LastKey();
    private long lastSequence;

    /**
     * Reads the pieces.
     *
     * @param losesUnreadable whether a piece with an unreadable page counts as lost, instead of
     *     failing
     * @throws LogKVException.Corruption if the index is corrupt
     */
    IntactPieces(Table table, boolean losesUnreadable, Visitor visitor) {
        this.table = table;
        PieceReader reader = table.reader();
        for (int piece = 0; piece < reader.pieces(); piece++) {
            long offset = reader.offset(piece);
            try {
                check(reader, piece, visitor);
                intact.set(piece);
            } catch (LogKVException.Corruption cause) {
                lose(piece, cause);
            } catch (InternalError e) {
                if (!losesUnreadable) {
                    throw e;
                }
                lose(piece, table.corruption(offset, "it cannot be read: " + e.getMessage()));
            }
        }
    }

    private void check(PieceReader reader, int number, Visitor visitor) {
        Piece piece =
                MappedReads.settled(() -> {
                    Piece read = reader.read(number, Access.BULK);
                    read.check();
                    return read;
                });
        PieceCursor cursor = new PieceCursor(false);
        cursor.enter(piece, null, null);
        for (int entry = 0; cursor.step(); entry++) {
            int order = lastKey.offer(cursor.operation());
            if (order < 0 || (order == 0 && cursor.sequence() >= lastSequence)) {
                throw table.corruption(reader.offset(number), "a piece is out of order");
            }
            lastKey.advance();
            lastSequence = cursor.sequence();
            visitor.visit(reader, number, entry, cursor, order > 0);
        }
    }

    private void lose(int piece, LogKVException.Corruption cause) {
        Gap before =
                !gaps.isEmpty() && gaps.getLast().last() == piece - 1 ? gaps.removeLast() : null;
        gaps.add(
                before == null
                        ? new Gap(piece, piece, cause)
                        : new Gap(before.first(), piece, before.cause()));
    }

    /** Returns the key ranges of the pieces that are not intact. */
    Stream<KeySpan> lostSpans() {
        return gaps.stream().map(gap -> table.span(table.reader(), gap.first(), gap.last()));
    }

    /** Returns what these pieces lose, from a key or from the start. */
    Stream<Loss> losses(@Nullable BucketKey from) {
        return gaps.stream().map(gap -> lossOf(gap, from));
    }

    private Loss lossOf(Gap gap, @Nullable BucketKey from) {
        PieceReader reader = table.reader();
        BucketKey last = table.properties().last();
        long operations = 0;
        for (int piece = gap.first(); piece <= gap.last() && operations != Loss.UNKNOWN; piece++) {
            if (from == null || reader.lastPlace(piece, last).compareTo(from) >= 0) {
                long entries = reader.entries(piece);
                operations = entries == Loss.UNKNOWN ? entries : operations + entries;
            }
        }
        LogKVException.Corruption cause = gap.cause();
        BucketKey first = reader.separator(gap.first());
        BucketKey end = reader.lastPlace(gap.last(), last);
        return new Loss(cause.file(), cause.offset(), cause.problem(), operations, first, end);
    }

    boolean areSameAs(IntactPieces other) {
        return intact.equals(other.intact);
    }

    /** Returns a cursor over the intact pieces from a key, which verifies them again. */
    EntryCursor cursor(@Nullable BucketKey from) {
        return new TableCursor(table.reader(), from, null, false, intact::get);
    }
}
