package dev.logkv.engine.base.entry;

import dev.logkv.LogKV;
import dev.logkv.Range;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A range of keys that may cross buckets.
 *
 * @param from the lower bound, inclusive
 * @param to the upper bound, exclusive
 */
public record KeySpan(BucketKey from, BucketKey to) {

    /** Returns the span between two keys, both inclusive. */
    public static KeySpan closed(BucketKey first, BucketKey last) {
        return new KeySpan(first, successor(last));
    }

    /** Returns the smallest valid key greater than the given one. */
    private static BucketKey successor(BucketKey place) {
        byte[] key = place.key();
        byte[] next =
                key.length < LogKV.KEY_BYTES_MAX
                        ? Arrays.copyOf(key, key.length + 1)
                        : Range.prefix(key).to();
        return next == null ? BucketKey.endOf(place.bucket()) : new BucketKey(place.bucket(), next);
    }

    public boolean isEmpty() {
        return from.compareTo(to) >= 0;
    }

    /** Returns the part between two bounds, which may be empty. */
    public KeySpan clippedTo(BucketKey lower, BucketKey upper) {
        return new KeySpan(BucketKey.later(from, lower), to.compareTo(upper) <= 0 ? to : upper);
    }

    /** Returns the parts that none of these range deletions covers, in key order. */
    public List<KeySpan> without(List<RangeDeletion> deletions) {
        List<KeySpan> parts = new ArrayList<>();
        BucketKey start = from;
        for (RangeDeletion deletion : RangeDeletions.of(deletions).all()) {
            parts.add(clippedTo(start, deletion.from()));
            start = BucketKey.later(start, deletion.to());
        }
        parts.add(clippedTo(start, to));
        parts.removeIf(KeySpan::isEmpty);
        return parts;
    }
}
