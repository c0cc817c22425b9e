package dev.logkv.engine.typed.map;

import dev.logkv.Range;
import dev.logkv.engine.base.encoding.PrintableBytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Computes the key ranges of submaps. A {@link Range} is half-open, so an exclusive lower bound or
 * an inclusive upper bound is expressed as the key's successor: the key followed by a zero byte.
 */
final class RangeCut {

    private RangeCut() {}

    /**
     * Returns the part of a range from a key onward, in the range's direction. Returns the entire
     * range if the key precedes its start.
     */
    static Range onward(Range range, byte[] key, boolean inclusive) {
        byte[] bound = bound(range, key, inclusive);
        if (range.isReversed()) {
            return isAtMost(bound, range.to()) ? Range.of(range.from(), bound).reversed() : range;
        }
        return isAtLeast(bound, range.from()) ? Range.of(bound, range.to()) : range;
    }

    /**
     * Returns the range of a tail map: the part of a range from a key onward, in the range's
     * direction.
     *
     * @throws IllegalArgumentException if the part would start or end outside the range
     */
    static Range tail(Range range, byte[] key, boolean inclusive) {
        byte[] bound = bound(range, key, inclusive);
        boolean isWithin =
                range.isReversed()
                        ? isAtLeast(next(key), range.from()) && isAtMost(bound, range.to())
                        : isAtLeast(bound, range.from()) && isAtMost(key, range.to());
        if (!isWithin) {
            throw outside(range, key);
        }
        return onward(range, key, inclusive);
    }

    /**
     * Returns the range of a {@code headMap}: the part of a range up to a key. The key is checked
     * as in {@link #tail}.
     */
    static Range head(Range range, byte[] key, boolean inclusive) {
        return tail(range.reversed(), key, inclusive).reversed();
    }

    /** Returns the exception for a key outside a submap's range. */
    static IllegalArgumentException outside(Range range, byte[] key) {
        byte[] from = range.from();
        byte[] to = range.to();
        return new IllegalArgumentException(
                "key "
                        + PrintableBytes.of(key)
                        + " is outside the range of this submap"
                        + (from == null ? "" : ", from " + PrintableBytes.of(from) + " inclusive")
                        + (to == null ? "" : ", up to " + PrintableBytes.of(to) + " exclusive"));
    }

    /**
     * Converts the key at which iteration starts to a bound: an inclusive lower bound for an
     * ascending range, or an exclusive upper bound for a descending range.
     */
    private static byte[] bound(Range range, byte[] key, boolean inclusive) {
        return inclusive == range.isReversed() ? next(key) : key;
    }

    private static byte[] next(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    private static boolean isAtLeast(byte[] bound, byte @Nullable [] from) {
        return from == null || Arrays.compareUnsigned(bound, from) >= 0;
    }

    private static boolean isAtMost(byte[] bound, byte @Nullable [] to) {
        return to == null || Arrays.compareUnsigned(bound, to) <= 0;
    }
}
