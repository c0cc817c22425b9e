package dev.logkv.server.http;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;

/**
 * The metrics of a time span. A <i>sample</i> is an interval that begins at the server's start.
 * Immutable.
 *
 * @param startNanos a {@link System#nanoTime}, as is {@code endNanos}
 * @param values the growth of each counter and the peak of each gauge; absent ones are zero
 * @param requests the counts of the histogram of request latencies
 * @param commits the counts of the histogram of commit latencies
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Interval(
        long startNanos,
        long endNanos,
        Map<Quantity, Double> values,
        long[] requests,
        long[] commits) {

    double get(Quantity quantity) {
        return values.getOrDefault(quantity, 0.0);
    }

    double seconds() {
        return (endNanos - startNanos) / 1e9;
    }

    /**
     * Returns the interval between an earlier sample and this one. A counter that has shrunk, after
     * {@code CONFIG RESETSTAT} or the removal of a replica, counts as unchanged.
     */
    Interval since(Interval earlier) {
        var changes = new EnumMap<Quantity, Double>(Quantity.class);
        values.forEach((quantity, value) ->
                changes.put(
                        quantity,
                        quantity.isCounter() ? Math.max(0, value - earlier.get(quantity)) : value));
        return new Interval(
                earlier.endNanos,
                endNanos,
                changes,
                add(requests, -1, earlier.requests),
                add(commits, -1, earlier.commits));
    }

    /** Returns this interval, extended by the one that follows it. */
    Interval plus(Interval next) {
        var joined = new EnumMap<Quantity, Double>(Quantity.class);
        for (Quantity quantity : Quantity.values()) {
            joined.put(
                    quantity,
                    quantity.isCounter()
                            ? get(quantity) + next.get(quantity)
                            : Math.max(get(quantity), next.get(quantity)));
        }
        return new Interval(
                startNanos,
                next.endNanos,
                joined,
                add(requests, 1, next.requests),
                add(commits, 1, next.commits));
    }

    private static long[] add(long[] first, int sign, long[] second) {
        var sum = new long[first.length];
        Arrays.setAll(sum, i -> first[i] + sign * second[i]);
        return sum;
    }
}
