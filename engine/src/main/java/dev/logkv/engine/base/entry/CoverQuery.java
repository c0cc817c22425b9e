package dev.logkv.engine.base.entry;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A search for the newest range deletion that covers a key. For a scan it also computes how far the
 * result stays valid in the scan direction, so that the following keys need no search. Not
 * thread-safe.
 */
public final class CoverQuery {

    private final BucketKey key;
    private final long newerThan;
    private final long sequenceMax;
    private final boolean reversed;

    private long covering = RangeDeletions.NOT_COVERED;
    private long ignoredUpTo;

    /** The key up to which the result stays valid in the scan direction; null for a point read. */
    private @Nullable BucketKey bound;

    /**
     * Creates a query for a scan.
     *
     * @param newerThan deletions up to this sequence number may be ignored
     * @param sequenceMax the newest sequence number visible to the reader
     */
    public CoverQuery(BucketKey key, long newerThan, long sequenceMax, boolean reversed) {
        this(
                key,
                newerThan,
                sequenceMax,
                reversed,
                reversed ? BucketKey.startOf(key.bucket()) : BucketKey.endOf(key.bucket()));
    }

    private CoverQuery(
            BucketKey key,
            long newerThan,
            long sequenceMax,
            boolean reversed,
            @Nullable BucketKey bound) {
        this.key = key;
        this.newerThan = newerThan;
        this.sequenceMax = sequenceMax;
        this.reversed = reversed;
        this.bound = bound;
    }

    /** Returns a query for one key only, which has no {@link #bound}. */
    static CoverQuery ofPoint(BucketKey key, long newerThan, long sequenceMax) {
        return new CoverQuery(key, newerThan, sequenceMax, false, null);
    }

    public BucketKey key() {
        return key;
    }

    long sequenceMax() {
        return sequenceMax;
    }

    /**
     * Returns whether deletions with sequence numbers up to {@code newest} must be searched. If
     * not, records that they were ignored.
     */
    public boolean needs(long newest) {
        if (newest <= newerThan) {
            ignoredUpTo = Math.max(ignoredUpTo, newest);
        }
        return newest > newerThan;
    }

    /** Reports a key at which the result may change, on either side of the queried key. */
    public void mayChangeAt(BucketKey boundary) {
        if (bound == null) {
            return;
        }
        boolean isNearer =
                reversed
                        ? boundary.compareTo(key) <= 0 && boundary.compareTo(bound) > 0
                        : boundary.compareTo(key) > 0 && boundary.compareTo(bound) < 0;
        if (isNearer) {
            bound = boundary;
        }
    }

    void found(long sequence) {
        covering = sequence;
    }

    public boolean isCovered() {
        return covering != RangeDeletions.NOT_COVERED;
    }

    /** Returns the sequence number of the deletion, or {@link RangeDeletions#NOT_COVERED}. */
    public long covering() {
        return covering;
    }

    /**
     * Returns the end of the key range for which the result is valid: exclusive, or inclusive if
     * reversed.
     */
    public BucketKey bound() {
        return Objects.requireNonNull(bound);
    }

    /** Returns whether the result also applies to a later operation of the scan. */
    public boolean decides(Operation operation, long sequence) {
        return sequence >= ignoredUpTo && bound().isAheadOf(operation, reversed);
    }
}
