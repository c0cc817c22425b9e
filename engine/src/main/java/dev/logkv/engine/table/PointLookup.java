package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.table.piece.Access;
import dev.logkv.engine.table.piece.Locator;
import dev.logkv.engine.table.piece.Piece;
import dev.logkv.engine.table.piece.PieceLoader;
import dev.logkv.engine.table.piece.PieceReader;
import dev.logkv.engine.table.piece.Search;
import java.util.function.IntPredicate;

/**
 * Looks up single keys in an open {@link Table}. The table's {@link Locator} gives a key's
 * candidate <i>places</i>. The first piece there that contains the key has its newest version.
 * Thread-safe.
 */
public final class PointLookup {

    /** Passed instead of the first place of a key if the locator has not been probed yet. */
    public static final long UNPROBED = Locator.NOWHERE + 1;

    /** The maximum absolute value of {@link #absences}. */
    private static final int ABSENCES_MAX = 64;

    private final Table table;
    private final PieceLoader loader;
    private final Locator locator;

    /** Misses minus hits among the recent calls of {@link #findLast}. Races may lose updates. */
    private int absences;

    /** Whether {@link CorruptTable} has found a mismatch, so that gets may bypass the locator. */
    volatile boolean isKnownCorrupt;

    PointLookup(Table table, PieceLoader loader) {
        this.table = table;
        this.loader = loader;
        this.locator = table.locator();
    }

    /**
     * Like {@link Table#find}.
     *
     * @param first the first result of {@link Locator#probe}, or {@link #UNPROBED}
     */
    public long find(
            long hash, long first, int bucket, byte[] key, long sequenceMax, Operation view) {
        try {
            long found = Piece.OTHER_KEYS;
            for (int passed = 0; found == Piece.OTHER_KEYS; passed++) {
                long place = passed == 0 && first != UNPROBED ? first : locator.probe(hash, passed);
                if (place == Locator.NOWHERE) {
                    return Table.ABSENT;
                }
                found =
                        table.body()
                                .pieceAt(place, view.borrow())
                                .find(bucket, key, sequenceMax, view);
            }
            if (found != Piece.CONTINUED) {
                return Math.max(found, Table.ABSENT);
            }
        } catch (LogKVException.Corruption cause) {
            if (!isKnownCorrupt) {
                throw cause;
            }
        }
        return findByIndex(new BucketKey(bucket, key), sequenceMax, view);
    }

    /**
     * Like {@link #find}, without the locator. With many snapshots, a key's versions can span many
     * pieces.
     */
    private long findByIndex(BucketKey key, long sequenceMax, Operation view) {
        PieceReader reader = table.reader();
        IntPredicate isPassed =
                piece -> {
                    try {
                        return findIn(reader, piece, key, sequenceMax, view) == Table.ABSENT;
                    } catch (LogKVException.Corruption ignored) {
                        return false; // the last read throws if it needs this piece
                    }
                };
        int first = Math.max(0, reader.countBefore(key) - 1);
        int last = reader.countBefore(key.successor()) - 1;
        return last < 0
                ? Table.ABSENT
                : findIn(
                        reader, Search.firstFailing(first, last, isPassed), key, sequenceMax, view);
    }

    private static long findIn(
            PieceReader reader, int piece, BucketKey key, long sequenceMax, Operation view) {
        return Math.max(
                Table.ABSENT,
                reader.read(piece, Access.RANDOM).find(key.bucket(), key.key(), sequenceMax, view));
    }

    /**
     * Like {@link #find}, for the oldest table that a read searches.
     *
     * <p>If a key is absent, the locator saves reading a piece. If the key is present and the
     * locator is on disk, that costs an extra disk read: the oldest tables have the largest
     * locators, whose pages are evicted before they are needed again. So while most recent lookups
     * have found their key, and the index identifies the key's piece, this method then reads only
     * that piece.
     */
    public long findLast(long hash, int bucket, byte[] key, long sequenceMax, Operation view) {
        if (!loader.isLocatorOnDisk()) {
            return find(hash, UNPROBED, bucket, key, sequenceMax, view);
        }
        BucketKey place = new BucketKey(bucket, key);
        PieceReader reader = table.reader();
        int next = absences > 0 ? 0 : reader.countBefore(place);
        long found =
                next == 0 || (next < reader.pieces() && reader.separator(next).equals(place))
                        ? find(hash, UNPROBED, bucket, key, sequenceMax, view)
                        : findIn(reader, next - 1, place, sequenceMax, view);
        absences = Math.clamp(absences + (found < 0 ? 1L : -1L), -ABSENCES_MAX, ABSENCES_MAX);
        return found;
    }
}
