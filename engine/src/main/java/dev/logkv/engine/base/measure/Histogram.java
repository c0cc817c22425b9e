package dev.logkv.engine.base.measure;

import dev.logkv.Latencies.Band;
import dev.logkv.Latencies.Latency;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * A thread-safe, log-linear latency histogram with 16 bands per power of two, as in HdrHistogram.
 * Its 5 KB of counters are allocated on first use.
 */
public final class Histogram {

    /**
     * With 16 bands per power of two, a band's upper bound exceeds its lower bound by at most 1/16.
     */
    private static final int BAND_BITS = 4;

    /**
     * The longest duration that the bands distinguish, about 18 minutes. Longer durations are
     * counted in the last band.
     */
    private static final long NANOS_MAX = (1L << 40) - 1;

    private final AtomicLong totalNanos = new AtomicLong();
    private final AtomicLong maxNanos = new AtomicLong();

    private volatile @Nullable AtomicLongArray counts;

    /**
     * Records operations of equal duration.
     *
     * @param nanos the duration of each operation
     * @param count the number of operations
     */
    public void add(long nanos, long count) {
        long positive = Math.max(0, nanos);
        counts().getAndAdd(bandOf(positive), count);
        totalNanos.getAndAdd(positive * count);
        if (positive > maxNanos.get()) {
            maxNanos.accumulateAndGet(positive, Math::max);
        }
    }

    private AtomicLongArray counts() {
        AtomicLongArray present = counts;
        return present != null ? present : create();
    }

    private synchronized AtomicLongArray create() {
        AtomicLongArray present = counts;
        if (present == null) {
            present = new AtomicLongArray(bandOf(NANOS_MAX) + 1);
            counts = present;
        }
        return present;
    }

    public long totalNanos() {
        return totalNanos.get();
    }

    /** Returns a copy of the current histogram. */
    public Latency latency() {
        AtomicLongArray present = counts;
        List<Band> bands = new ArrayList<>();
        long all = 0;
        for (int band = 0; present != null && band < present.length(); band++) {
            long count = present.get(band);
            if (count > 0) {
                bands.add(new Band(lastOf(band), count));
                all += count;
            }
        }
        return new Latency(all, totalNanos.get(), maxNanos.get(), bands);
    }

    static int bandOf(long nanos) {
        long bounded = Math.min(nanos, NANOS_MAX);
        // Each duration of at most BAND_BITS + 1 bits has its own band.
        int shift = Math.max(0, Long.SIZE - Long.numberOfLeadingZeros(bounded) - BAND_BITS - 1);
        return (shift << BAND_BITS) + (int) (bounded >>> shift);
    }

    /** Returns the inclusive upper bound of a band, in nanoseconds. */
    static long lastOf(int band) {
        int shift = Math.max(0, (band >> BAND_BITS) - 1);
        long first = (long) band - ((long) shift << BAND_BITS);
        return ((first + 1) << shift) - 1;
    }
}
