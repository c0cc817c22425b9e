package dev.logkv;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A key range with a scan direction and a limit. Immutable and thread-safe; bounds are copied.
 *
 * <p>For example, {@code Range.prefix(p).reversed().limit(10)} selects the last ten keys that start
 * with {@code p}, in descending order.
 *
 * <p>A null bound means that the range is unbounded at that end. {@link #of} and {@link
 * #to(byte[])} accept null bounds, so {@code Range.of(key, Range.prefix(p).to())} is correct for
 * every prefix, even one whose range has no upper bound.
 */
public final class Range {

    private static final Range ALL = new Range(null, null, false, Long.MAX_VALUE);

    private final byte @Nullable [] from;
    private final byte @Nullable [] to;
    private final boolean reversed;
    private final long limit;

    private Range(byte @Nullable [] from, byte @Nullable [] to, boolean reversed, long limit) {
        this.from = from;
        this.to = to;
        this.reversed = reversed;
        this.limit = limit;
    }

    /** Returns the range of all keys. */
    public static Range all() {
        return ALL;
    }

    /** Returns the range of all keys that begin with a prefix. An empty prefix means all keys. */
    public static Range prefix(byte[] prefix) {
        byte[] copy = prefix.clone();
        return new Range(copy, successor(copy), false, Long.MAX_VALUE);
    }

    /**
     * Returns the range of the keys from {@code from}, inclusive, to {@code to}, exclusive. It is
     * empty if {@code from} is not less than {@code to}.
     *
     * @param from the lower bound, or null to begin with the first key
     * @param to the upper bound, or null to end with the last key
     */
    public static Range of(byte @Nullable [] from, byte @Nullable [] to) {
        return new Range(copy(from), copy(to), false, Long.MAX_VALUE);
    }

    /**
     * Returns the range of all keys greater than or equal to {@code from}.
     *
     * @param from the lower bound. Null is rejected because it may come from {@link #to()} of a
     *     range without an upper bound. No key follows such a range, so the range of all keys would
     *     be wrong
     * @throws NullPointerException if {@code from} is null
     */
    public static Range from(byte[] from) {
        Objects.requireNonNull(
                from,
                "from is null: no key follows a range without an upper bound; use Range.all() for"
                        + " all keys");
        return new Range(from.clone(), null, false, Long.MAX_VALUE);
    }

    /**
     * Returns the range of all keys less than {@code to}.
     *
     * @param to the upper bound, exclusive, or null for all keys
     */
    public static Range to(byte @Nullable [] to) {
        return new Range(null, copy(to), false, Long.MAX_VALUE);
    }

    /**
     * Returns this range in the opposite direction. The bounds stay the same, and the limit counts
     * from the other end.
     */
    public Range reversed() {
        return new Range(from, to, !reversed, limit);
    }

    /**
     * Returns the rest of this range after a key, exclusive, in the scan direction. Use it to
     * resume a scan, for example for the next page. The limit is unchanged.
     *
     * @param key usually the last key seen; it need not exist in the store
     */
    public Range after(byte[] key) {
        if (reversed) {
            boolean isWithin = to == null || Arrays.compareUnsigned(key, to) < 0;
            return isWithin ? new Range(from, key.clone(), true, limit) : this;
        }
        boolean isBefore = from != null && Arrays.compareUnsigned(key, from) < 0;
        return isBefore ? this : new Range(next(key), to, false, limit);
    }

    /**
     * Returns the part of this range with keys less than or equal to a key, in either direction.
     * For example, {@code Range.from(a).through(b)} includes both ends. The limit is unchanged.
     *
     * @param key the upper bound, inclusive; it need not exist in the store
     */
    public Range through(byte[] key) {
        byte[] end = next(key);
        boolean isWithin = to == null || Arrays.compareUnsigned(end, to) < 0;
        return isWithin ? new Range(from, end, reversed, limit) : this;
    }

    /** Returns the least key that is greater than the given key. */
    private static byte[] next(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    /**
     * Returns this range with a limit.
     *
     * @param entries the maximum number of entries that a scan visits; 0 or more
     * @throws IllegalArgumentException if the limit is negative
     */
    public Range limit(long entries) {
        if (entries < 0) {
            throw new IllegalArgumentException("limit is " + entries + "; must be at least 0");
        }
        return new Range(from, to, reversed, entries);
    }

    /** Returns a copy of the lower bound, which is inclusive, or null if there is none. */
    public byte @Nullable [] from() {
        return copy(from);
    }

    /** Returns a copy of the upper bound, which is exclusive, or null if there is none. */
    public byte @Nullable [] to() {
        return copy(to);
    }

    /** Returns whether a scan visits the greatest key first. */
    public boolean isReversed() {
        return reversed;
    }

    /**
     * Returns the maximum number of entries that a scan visits, or {@link Long#MAX_VALUE} for no
     * limit.
     */
    public long limit() {
        return limit;
    }

    /** Returns whether a key is within the bounds. */
    public boolean contains(byte[] key) {
        return (from == null || Arrays.compareUnsigned(key, from) >= 0)
                && (to == null || Arrays.compareUnsigned(key, to) < 0);
    }

    private static byte @Nullable [] copy(byte @Nullable [] bound) {
        return bound == null ? null : bound.clone();
    }

    /** Returns the smallest key that is greater than all keys with a prefix, or null. */
    private static byte @Nullable [] successor(byte[] prefix) {
        int length = prefix.length;
        while (length > 0 && prefix[length - 1] == (byte) 0xff) {
            length--;
        }
        if (length == 0) {
            return null;
        }
        byte[] next = Arrays.copyOf(prefix, length);
        next[length - 1]++;
        return next;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Range that
                && Arrays.equals(from, that.from)
                && Arrays.equals(to, that.to)
                && reversed == that.reversed
                && limit == that.limit;
    }

    @Override
    public int hashCode() {
        return Objects.hash(Arrays.hashCode(from), Arrays.hashCode(to), reversed, limit);
    }

    @Override
    public String toString() {
        String text = "Range[" + bound(from) + ", " + bound(to) + ")";
        return text
                + (reversed ? ".reversed()" : "")
                + (limit == Long.MAX_VALUE ? "" : ".limit(" + limit + ")");
    }

    private static String bound(byte @Nullable [] key) {
        return key == null ? "-" : Arrays.toString(key);
    }
}
