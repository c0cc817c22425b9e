package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Touches;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.table.piece.Access;
import dev.logkv.engine.table.piece.Locator;
import dev.logkv.engine.table.piece.Piece;
import dev.logkv.engine.table.piece.PieceLoader;
import dev.logkv.engine.table.piece.PieceReader;
import dev.logkv.engine.table.piece.TableBody;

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
    private final TableBody body;
    private final PieceLoader loader;
    private final Locator locator;

    /** Misses minus hits among the recent calls of {@link #findLast}. Races may lose updates. */
    private int absences;

    PointLookup(Table table, TableBody body, PieceLoader loader) {
        this.table = table;
        this.body = body;
        this.loader = loader;
        this.locator = body.locator();
    }

    /**
     * Like {@link Table#find}.
     *
     * @param first the result of {@link #firstPlace}, or {@link #UNPROBED}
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
                found = body.pieceAt(place, view.borrow()).find(bucket, key, sequenceMax, view);
            }
            if (found != Piece.CONTINUED) {
                return Math.max(found, Table.ABSENT);
            }
        } catch (LogKVException.Corruption cause) {
            if (!table.isKnownCorrupt()) {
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
        int low = Math.max(0, reader.countBefore(key) - 1);
        int high = reader.countBefore(key.successor()) - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            boolean isPassed;
            try {
                isPassed = findIn(reader, middle, key, sequenceMax, view) == Table.ABSENT;
            } catch (LogKVException.Corruption ignored) {
                isPassed = false; // the last read throws if it needs this piece
            }
            low = isPassed ? middle + 1 : low;
            high = isPassed ? high : middle;
        }
        return high < 0 ? Table.ABSENT : findIn(reader, high, key, sequenceMax, view);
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

    /** Adds the locator's cache line for a hash to a prefetch batch. */
    public void prefetchLocator(long hash, Touches batch) {
        locator.prefetchLine(hash, batch);
    }

    /** Returns the first place that may have a key, or {@link Locator#NOWHERE}. */
    public long firstPlace(long hash) {
        return locator.probe(hash, 0);
    }

    /** Adds the piece at a place to a prefetch batch. */
    public void prefetchEntry(long place, Touches batch) {
        locator.prefetchPiece(place, batch);
    }
}
