package dev.logkv.server.measure;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/**
 * Counts durations in logarithmic buckets, eight for each power of two. The counts only grow, so
 * the difference of two readings is the histogram of the time between them. One thread records, and
 * any thread may read.
 */
public final class Histogram {
    private static final int STEP_BITS = 3;
    private static final int STEPS = 1 << STEP_BITS;

    /** The length of the arrays of counts. */
    public static final int BUCKETS = bucketOf(Long.MAX_VALUE) + 1;

    private final AtomicLongArray counts = new AtomicLongArray(BUCKETS);

    public void record(long nanos, int count) {
        int bucket = bucketOf(Math.max(nanos, 0));
        counts.setOpaque(bucket, counts.getPlain(bucket) + count);
    }

    public long[] counts() {
        var copy = new long[BUCKETS];
        for (int i = 0; i < BUCKETS; i++) {
            copy[i] = counts.getOpaque(i);
        }
        return copy;
    }

    /**
     * Returns a quantile in nanoseconds, within 6.25 %, or NaN if all counts are zero.
     *
     * @param fraction above 0, and at most 1
     */
    public static double quantile(long[] counts, double fraction) {
        long total = 0;
        for (long count : counts) {
            total += count;
        }
        long remaining = (long) Math.ceil(total * fraction);
        for (int bucket = 0; bucket < counts.length && total > 0; bucket++) {
            remaining -= counts[bucket];
            if (remaining <= 0) {
                return middleOf(bucket);
            }
        }
        return Double.NaN;
    }

    /**
     * Returns how many durations are below a bound. The count is exact if the bound is a power of
     * two.
     */
    public static long countBelow(long[] counts, long nanos) {
        return Arrays.stream(counts, 0, bucketOf(nanos)).sum();
    }

    /** Returns the total of all durations in nanoseconds, within 6.25 %. */
    public static double sum(long[] counts) {
        return IntStream.range(0, BUCKETS).mapToDouble(i -> counts[i] * middleOf(i)).sum();
    }

    private static int bucketOf(long nanos) {
        int shift = Math.max(0, Long.SIZE - 1 - Long.numberOfLeadingZeros(nanos) - STEP_BITS);
        return shift * STEPS + (int) (nanos >>> shift);
    }

    private static double middleOf(int bucket) {
        int shift = Math.max(0, bucket / STEPS - 1);
        return shift == 0 ? bucket : Math.scalb(bucket - shift * STEPS + 0.5, shift);
    }
}
