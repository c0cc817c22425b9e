package dev.logkv.engine.base.entry;

import dev.logkv.Range;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The bounds and direction of a scan within one bucket. The arrays are not copied and must not be
 * modified.
 *
 * @param bucket the bucket id
 * @param from lower bound, inclusive, or null for none
 * @param to upper bound, exclusive, or null for none
 * @param reversed whether the greatest key comes first
 */
@SuppressWarnings("ArrayRecordComponent") // equals and hashCode use the arrays' contents
public record KeyRange(int bucket, byte @Nullable [] from, byte @Nullable [] to, boolean reversed) {

    /** Converts a public {@link Range}, ignoring its limit. */
    public static KeyRange of(int bucket, Range range) {
        return new KeyRange(bucket, range.from(), range.to(), range.isReversed());
    }

    /** Returns the inclusive lower bound. */
    public BucketKey first() {
        return from == null ? BucketKey.startOf(bucket) : new BucketKey(bucket, from);
    }

    /** Returns the exclusive upper bound. */
    public BucketKey end() {
        return to == null ? BucketKey.endOf(bucket) : new BucketKey(bucket, to);
    }

    /** Returns the bound at which a scan starts. */
    public BucketKey start() {
        return reversed ? end() : first();
    }

    /** Returns this range in the opposite direction. */
    public KeyRange turned() {
        return new KeyRange(bucket, from, to, !reversed);
    }

    /** Returns the rest of this range from a key on, in the scan direction. */
    public KeyRange startingAt(byte[] key, boolean isInclusive) {
        byte[] bound = isInclusive == reversed ? Arrays.copyOf(key, key.length + 1) : key;
        if (reversed) {
            boolean isWithin = to == null || Arrays.compareUnsigned(bound, to) < 0;
            return isWithin ? new KeyRange(bucket, from, bound, true) : this;
        }
        boolean isWithin = from == null || Arrays.compareUnsigned(bound, from) > 0;
        return isWithin ? new KeyRange(bucket, bound, to, false) : this;
    }

    /** Returns a range without keys, in the same direction. */
    public KeyRange emptied() {
        return new KeyRange(bucket, from, new byte[0], reversed);
    }

    public boolean isEmpty() {
        return to != null
                && (from == null ? to.length == 0 : Arrays.compareUnsigned(from, to) >= 0);
    }

    /**
     * Returns whether another range of the bucket has the same direction, and ends at the same
     * bound.
     */
    public boolean endsLike(KeyRange other) {
        return reversed == other.reversed
                && (reversed ? Arrays.equals(from, other.from) : Arrays.equals(to, other.to));
    }

    /** Returns whether a key is within the bounds. */
    public boolean contains(BucketKey place) {
        return place.bucket() == bucket
                && (from == null || Arrays.compareUnsigned(place.key(), from) >= 0)
                && (to == null || Arrays.compareUnsigned(place.key(), to) < 0);
    }

    /** Returns whether the key of an operation is within the bounds. */
    public boolean contains(Operation key) {
        return key.bucket() == bucket
                && (from == null || key.compareKeyTo(from) >= 0)
                && (to == null || key.compareKeyTo(to) < 0);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof KeyRange that
                && bucket == that.bucket
                && reversed == that.reversed
                && Arrays.equals(from, that.from)
                && Arrays.equals(to, that.to);
    }

    /** Hashes only the bound at which the scan starts. */
    @Override
    public int hashCode() {
        return 31 * (2 * bucket + (reversed ? 1 : 0)) + Arrays.hashCode(reversed ? to : from);
    }
}
