package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.EntryCursor;
import dev.logkv.engine.base.entry.LastKey;
import dev.logkv.engine.base.entry.Loss;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.table.piece.Access;
import dev.logkv.engine.table.piece.Piece;
import dev.logkv.engine.table.piece.PieceCursor;
import dev.logkv.engine.table.piece.PieceReader;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;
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
    record Gap(int first, int last, LogKVException.Corruption cause) {}

    private final Supplier<PieceReader> readers;
    private final String name;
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
    IntactPieces(
            Supplier<PieceReader> readers, String name, boolean losesUnreadable, Visitor visitor) {
        this.readers = readers;
        this.name = name;
        PieceReader reader = readers.get();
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
                lose(
                        piece,
                        new LogKVException.Corruption(
                                name, offset, "it cannot be read: " + e.getMessage()));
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
                throw new LogKVException.Corruption(
                        name, reader.offset(number), "a piece is out of order");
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

    List<Gap> gaps() {
        return gaps;
    }

    /**
     * Returns what a gap loses.
     *
     * @param from the key at which the table's live part starts, or null if all of it is live
     * @param last the upper bound of the table's keys
     */
    Loss lossOf(Gap gap, @Nullable BucketKey from, BucketKey last) {
        PieceReader reader = readers.get();
        long operations = 0;
        for (int piece = gap.first(); piece <= gap.last() && operations != Loss.UNKNOWN; piece++) {
            if (from == null || reader.lastPlace(piece, last).compareTo(from) >= 0) {
                long entries = reader.entries(piece);
                operations = entries == Loss.UNKNOWN ? entries : operations + entries;
            }
        }
        LogKVException.Corruption cause = gap.cause();
        return new Loss(
                cause.file(),
                cause.offset(),
                cause.problem(),
                operations,
                reader.separator(gap.first()),
                reader.lastPlace(gap.last(), last));
    }

    boolean areSameAs(IntactPieces other) {
        return intact.equals(other.intact);
    }

    /**
     * Returns a cursor over the intact pieces, from a key or from the start. It verifies them
     * again.
     */
    EntryCursor cursor(@Nullable BucketKey from) {
        PieceReader reader = readers.get();
        PieceCursor entries = new PieceCursor(false);
        return new EntryCursor() {
            private int piece = -1;

            @Override
            public boolean next() {
                while (!entries.step()) {
                    int next = intact.nextSetBit(piece + 1);
                    if (next < 0) {
                        return false;
                    }
                    piece = next;
                    entries.enter(reader.read(piece, Access.BULK), from, null);
                }
                return true;
            }

            @Override
            public Operation operation() {
                return entries.operation();
            }

            @Override
            public long sequence() {
                return entries.sequence();
            }
        };
    }
}
