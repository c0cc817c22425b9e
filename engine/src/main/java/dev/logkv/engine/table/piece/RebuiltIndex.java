package dev.logkv.engine.table.piece;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Loss;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * An index on the heap, for a table whose own is corrupt. The separator of a readable piece is its
 * first key, and that of another is the last key before it. Immutable.
 */
public final class RebuiltIndex implements PieceReader {

    /**
     * A range of the file that may have a piece.
     *
     * @param reader throws {@link LogKVException.Corruption} if it does not
     */
    public record Candidate(long offset, long bytes, Function<Access, Piece> reader) {

        /** Returns the candidate for any pieces after the last one that was found. */
        public static Candidate rest(String file, long offset) {
            return new Candidate(
                    offset,
                    0,
                    _ -> {
                        throw new LogKVException.Corruption(
                                file,
                                offset,
                                "the rest of its data cannot be located; the file may be truncated");
                    });
        }
    }

    private record Entry(Candidate candidate, BucketKey separator, long entries) {}

    private final List<Entry> index;
    private final boolean hasStoredChecksums;

    private RebuiltIndex(List<Entry> index, boolean hasStoredChecksums) {
        this.index = index;
        this.hasStoredChecksums = hasStoredChecksums;
    }

    /**
     * Reads the keys of some candidates.
     *
     * @param first the lower bound of the table's keys
     */
    public static RebuiltIndex of(
            List<Candidate> candidates, BucketKey first, boolean hasStoredChecksums) {
        List<Entry> index = new ArrayList<>();
        BucketKey last = first;
        for (Candidate candidate : candidates) {
            Entry entry;
            try {
                Piece piece = MappedReads.settled(() -> candidate.reader().apply(Access.BULK));
                BucketKey separator = BucketKey.later(last, piece.key(0));
                last = BucketKey.later(separator, piece.key(piece.entries() - 1));
                entry = new Entry(candidate, separator, piece.entries());
            } catch (LogKVException.Corruption | InternalError ignored) {
                entry = new Entry(candidate, last, Loss.UNKNOWN); // its reader reports the problem
            }
            index.add(entry);
        }
        return new RebuiltIndex(index, hasStoredChecksums);
    }

    /**
     * Returns this index with what follows from the table's number of entries, unless that is
     * {@link Loss#UNKNOWN}. If none is missing, the unreadable candidates were no pieces. If only
     * one is unreadable, it had all that are missing.
     */
    public RebuiltIndex counted(long entries) {
        List<Entry> readable =
                index.stream().filter(entry -> entry.entries != Loss.UNKNOWN).toList();
        long missing = entries - readable.stream().mapToLong(Entry::entries).sum();
        if (entries == Loss.UNKNOWN
                || missing < 0
                || (missing > 0 && readable.size() + 1 != index.size())) {
            return this;
        }
        return new RebuiltIndex(
                missing == 0
                        ? readable
                        : index.stream()
                                .map(entry ->
                                        entry.entries != Loss.UNKNOWN
                                                ? entry
                                                : new Entry(
                                                        entry.candidate, entry.separator, missing))
                                .toList(),
                hasStoredChecksums);
    }

    /** Returns false if some pieces were parsed without a checksum, so that they may be corrupt. */
    public boolean hasStoredChecksums() {
        return hasStoredChecksums;
    }

    @Override
    public int pieces() {
        return index.size();
    }

    @Override
    public int countBefore(BucketKey place) {
        int low = 0;
        int high = index.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (separator(middle).compareTo(place) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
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
