package dev.logkv.engine.table.piece;

import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.Stretch;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the entries of one piece at a time, in one direction. It builds each key of a
 * stored piece after the previous one, so an entry stays readable after the cursor has moved on.
 * Not thread-safe.
 */
public final class PieceCursor implements Stretch {
    private static final byte[] NO_KEYS = {};

    /**
     * The size up to which the arrays for keys grow. The first is small, as most scans are short.
     */
    private static final int KEYS_BYTES_MAX = 1 << 10;

    private final Operation operation = new Operation();
    private final boolean reversed;

    // The current piece, in one of its two forms.
    private @Nullable Rows rows;
    private @Nullable PieceKeys stored;

    /** The entries from {@code low} to before {@code high} are still to be visited. */
    private int low;

    private int high;

    /** The offset of the suffix of entry {@code low}, or if reversed of entry {@code high}. */
    private int suffix;

    /** The current entry, or -1 after entering a piece or skipping. */
    private int entry = -1;

    /**
     * Whether the next key can be built from {@link #keys}. If reversed, it shares {@link
     * #sharedBytes}.
     */
    private boolean hasNeighbor;

    private int sharedBytes;

    // The current key is in this array, from keyStart to keyEnd.
    private byte[] keys = NO_KEYS;
    private int keyStart;
    private int keyEnd;

    public PieceCursor(boolean reversed) {
        this.reversed = reversed;
    }

    /**
     * Places the cursor before the first entry of a piece that is within two bounds, which may be
     * null.
     *
     * @return whether the range ends in this piece
     */
    public boolean enter(Piece next, @Nullable BucketKey from, @Nullable BucketKey to) {
        rows = next instanceof Rows decoded ? decoded : null;
        stored = next instanceof PieceKeys keys ? keys : null;
        if (rows != null && (reversed ? to : from) != null) {
            rows.prefetch();
        }
        long start = from != null ? search(from) : stored != null ? stored.start() : 0;
        long last = stored != null ? stored.end() : PieceKeys.position(next.entries(), 0, false);
        long end = to != null ? search(to) : last;
        low = PieceKeys.entryOf(start);
        high = PieceKeys.entryOf(end);
        arrive(reversed ? end : start, reversed ? to : from);
        return reversed ? low > 0 : high < next.entries();
    }

    /**
     * Starts at a position. If a search has led there, its key lies between that entry and the
     * previous one, so it starts with the prefix that these two share.
     */
    private void arrive(long position, @Nullable BucketKey place) {
        suffix = PieceKeys.suffixOf(position);
        entry = -1;
        hasNeighbor = false;
        if (place != null && stored != null && PieceKeys.entryOf(position) < stored.entries()) {
            keys = place.key(); // it counts as full, so nothing is written to it
            keyStart = 0;
            keyEnd = keys.length;
            sharedBytes = stored.sharedBytes(PieceKeys.entryOf(position), keyEnd);
            hasNeighbor = true;
        }
    }

    /** Returns the position of the first entry at or after a key. */
    private long search(BucketKey place) {
        if (rows != null) {
            return PieceKeys.position(rows.countBefore(place.bucket(), place.key()), 0, false);
        }
        return Objects.requireNonNull(stored).search(place.bucket(), place.key());
    }

    /** Leaves out the entries that are left. */
    public void leave() {
        low = high;
        entry = -1;
    }

    /**
     * Skips the entries before a key or, if reversed, those at or after it.
     *
     * @return whether an entry is left
     */
    public boolean skipTo(BucketKey place) {
        if (low < high) {
            long position = search(place);
            int reached = PieceKeys.entryOf(position);
            if (reversed ? reached < high : reached > low) {
                low = reversed ? low : reached;
                high = reversed ? reached : high;
                arrive(position, place);
            }
        }
        return low < high;
    }

    @Override
    public boolean step() {
        if (low >= high) {
            return false;
        }
        int next = reversed ? --high : low++;
        if (rows != null) {
            rows.read(next, operation);
        } else {
            build(Objects.requireNonNull(stored), next);
        }
        entry = next;
        return true;
    }

    private void build(PieceKeys in, int next) {
        int length = in.keyBytes(next);
        int shared = in.sharedBytes(next, length);
        int known = !hasNeighbor ? 0 : reversed ? sharedBytes : shared;
        in.require(known <= Math.min(length, keyEnd - keyStart));
        byte[] target = keys;
        int at = keyEnd;
        if (length + Piece.SLACK_BYTES > target.length - at) {
            target =
                    new byte
                            [length
                                    + Piece.SLACK_BYTES
                                    + Math.min(2 * target.length, KEYS_BYTES_MAX)];
            at = 0;
        }
        Bytes.copyWords(keys, keyStart, target, at, known);
        int suffixEnd = reversed ? suffix : suffix + length - shared;
        in.buildKey(next, length, shared, suffixEnd, known, target, at);
        if (entry < 0 || !in.isUniform()) {
            in.describe(next, operation);
        }
        operation.atEntry(next, target, at, length, in.valueBytes(next));
        if (at == 0) {
            keys = target;
        }
        keyStart = at;
        keyEnd = at + length;
        sharedBytes = shared;
        hasNeighbor = true;
        suffix += reversed ? shared - length : length - shared;
    }

    /** Returns whether the cursor is at an entry of its piece. */
    public boolean hasMoved() {
        return entry >= 0;
    }

    public Operation operation() {
        return operation;
    }

    public long sequence() {
        return rows != null ? rows.sequence(entry) : Objects.requireNonNull(stored).sequence(entry);
    }
}
