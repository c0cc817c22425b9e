package dev.logkv.engine.table.piece;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Loss;
import dev.logkv.engine.table.format.TableProperties;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * An index on the heap, for a table whose own is corrupt. The separator of a readable piece is its
 * first key, and that of another is the last key before it.
 *
 * @param hasStoredChecksums false if some pieces were parsed without a checksum
 */
public record RebuiltIndex(List<Entry> index, boolean hasStoredChecksums) implements PieceReader {

    /**
     * A range of the file that may have a piece.
     *
     * @param reader throws {@link LogKVException.Corruption} if it does not
     */
    public record Candidate(long offset, long bytes, Function<Access, Piece> reader) {

        /** Returns the candidate for any pieces after the last one that was found. */
        public static Candidate rest(String file, long offset) {
            String problem = "the rest of its data cannot be located; the file may be truncated";
            return lost(new LogKVException.Corruption(file, offset, problem), 0);
        }

        /** Returns the candidate for a corrupt range. */
        static Candidate lost(LogKVException.Corruption cause, long bytes) {
            Function<Access, Piece> reader =
                    _ -> {
                        throw new LogKVException.Corruption(
                                cause.file(), cause.offset(), cause.problem());
                    };
            return new Candidate(cause.offset(), bytes, reader);
        }
    }

    /** A candidate, whose number of entries is {@link Loss#UNKNOWN} if it is not readable. */
    public record Entry(Candidate candidate, BucketKey separator, long entries) {}

    /**
     * Reads the keys of some candidates, and compares their entries with the table's. If none is
     * missing, the unreadable candidates were no pieces. If only one is unreadable, it had all that
     * are missing.
     */
    public static RebuiltIndex of(
            List<Candidate> candidates, TableProperties table, boolean hasStoredChecksums) {
        List<Entry> index = new ArrayList<>();
        List<Entry> unreadable = new ArrayList<>();
        BucketKey last = table.first();
        long missing = table.entries();
        for (Candidate candidate : candidates) {
            try {
                Piece piece = MappedReads.settled(() -> candidate.reader().apply(Access.BULK));
                BucketKey separator = BucketKey.later(last, piece.key(0));
                last = BucketKey.later(separator, piece.key(piece.entries() - 1));
                index.add(new Entry(candidate, separator, piece.entries()));
                missing -= piece.entries();
            } catch (LogKVException.Corruption | InternalError ignored) {
                index.add(
                        new Entry(candidate, last, Loss.UNKNOWN)); // its reader reports the problem
                unreadable.add(index.getLast());
            }
        }
        if (missing == 0) {
            index.removeIf(entry -> entry.entries == Loss.UNKNOWN);
        } else if (missing > 0 && unreadable.size() == 1) {
            Entry only = unreadable.getFirst();
            index.set(index.indexOf(only), new Entry(only.candidate, only.separator, missing));
        }
        return new RebuiltIndex(index, hasStoredChecksums);
    }

    @Override
    public int pieces() {
        return index.size();
    }

    @Override
    public int countBefore(BucketKey place) {
        return Search.firstFailing(0, pieces(), piece -> separator(piece).compareTo(place) < 0);
    }

    @Override
    public BucketKey separator(int piece) {
        return index.get(piece).separator;
    }

    @Override
    public long offset(int piece) {
        return index.get(piece).candidate.offset;
    }

    @Override
    public long storedBytes(int piece) {
        return index.get(piece).candidate.bytes;
    }

    @Override
    public long entries(int piece) {
        return index.get(piece).entries;
    }

    @Override
    public Piece read(int piece, Access access) {
        return index.get(piece).candidate.reader.apply(access);
    }
}
