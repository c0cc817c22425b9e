package dev.logkv.engine.entry;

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
@SuppressWarnings(
        "ArrayRecordComponent") // never compared; only passed from the scan to its sources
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

    /** Returns whether a key is within the bounds. */
    public boolean contains(BucketKey place) {
        return place.bucket() == bucket
                && (from == null || Arrays.compareUnsigned(place.key(), from) >= 0)
                && (to == null || Arrays.compareUnsigned(place.key(), to) < 0);
    }
}
