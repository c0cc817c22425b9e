package dev.logkv.server.http;

import dev.logkv.server.measure.Histogram;
import java.util.function.ToDoubleFunction;

/**
 * A line of a chart: one value for each {@link Interval}, or NaN. Its name in lower case is its
 * JSON key in {@code /status.json}. Times are in seconds, sizes in bytes, and rates per second.
 */
enum Series {
    COMMANDS(Quantity.COMMANDS),
    ERRORS(Quantity.ERRORS),
    REQUEST_P50(interval -> seconds(interval.requests(), 0.5)),
    REQUEST_P99(interval -> seconds(interval.requests(), 0.99)),
    REQUEST_MAX(interval -> seconds(interval.requests(), 1)),
    COMMIT_P50(interval -> seconds(interval.commits(), 0.5)),
    COMMIT_P99(interval -> seconds(interval.commits(), 0.99)),
    COMMIT_MAX(interval -> seconds(interval.commits(), 1)),
    LOOP_DELAY(Quantity.LOOP_DELAY_SECONDS),
    CLIENTS(Quantity.CLIENTS),
    BLOCKED_CLIENTS(Quantity.BLOCKED_CLIENTS),
    HEAP(Quantity.HEAP_BYTES),
    MEMTABLES(Quantity.MEMTABLE_BYTES),
    DISK(Quantity.DISK_BYTES),
    RECLAIMABLE(Quantity.RECLAIMABLE_BYTES),
    TABLES(Quantity.TABLE_BYTES),
    APPENDED(Quantity.APPENDED_BYTES),
    FLUSHED(Quantity.FLUSHED_BYTES),
    COMPACTED(Quantity.COMPACTED_BYTES),
    THROTTLED(Quantity.THROTTLED_SECONDS),
    STALLED(Quantity.STALLED_SECONDS),
    CACHE_HITS(Quantity.CACHE_HITS),
    CACHE_MISSES(Quantity.CACHE_MISSES),
    DISK_READS(Quantity.DISK_READS),
    DISK_READS_IN_FLIGHT(Quantity.DISK_READS_IN_FLIGHT),
    PARKED_CLIENTS(Quantity.PARKED_CLIENTS),
    DISK_READ_MEAN(interval ->
            interval.get(Quantity.DISK_READS) == 0
                    ? Double.NaN
                    : interval.get(Quantity.DISK_READ_SECONDS) / interval.get(Quantity.DISK_READS)),
    LAG(Quantity.LAG_ENTRIES),
    OWN_LAG(Quantity.OWN_LAG_ENTRIES);

    @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
    private final ToDoubleFunction<Interval> function;

    Series(Quantity quantity) {
        this(interval -> interval.get(quantity) / (quantity.isCounter() ? interval.seconds() : 1));
    }

    Series(ToDoubleFunction<Interval> function) {
        this.function = function;
    }

    double of(Interval interval) {
        return function.applyAsDouble(interval);
    }

    private static double seconds(long[] counts, double fraction) {
        return Histogram.quantile(counts, fraction) / 1e9;
    }
}
