package dev.logkv.cli.record;

import dev.logkv.Range;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Combines prefix, lower and upper bounds into one key range. */
public final class KeyBounds {

    private KeyBounds() {}

    /**
     * Returns the range of the keys that match all bounds.
     *
     * @param prefix the key prefix, or null
     * @param from the inclusive lower bound, or null
     * @param to the exclusive upper bound, or null
     */
    public static Range range(
            byte @Nullable [] prefix, byte @Nullable [] from, byte @Nullable [] to) {
        Range keys = prefix == null ? Range.all() : Range.prefix(prefix);
        return Range.of(greater(keys.from(), from), lesser(keys.to(), to));
    }

    private static byte @Nullable [] greater(byte @Nullable [] a, byte @Nullable [] b) {
        if (a == null || b == null) {
            return a == null ? b : a;
        }
        return Arrays.compareUnsigned(a, b) >= 0 ? a : b;
    }

    private static byte @Nullable [] lesser(byte @Nullable [] a, byte @Nullable [] b) {
        if (a == null || b == null) {
            return a == null ? b : a;
        }
        return Arrays.compareUnsigned(a, b) <= 0 ? a : b;
    }

    /**
     * Returns whether a range covers every key, as it does if a bound was left empty by mistake.
     */
    public static boolean excludeNothing(Range range) {
        byte[] from = range.from();
        return range.to() == null && (from == null || from.length == 0);
    }
}
