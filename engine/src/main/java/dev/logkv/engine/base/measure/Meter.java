package dev.logkv.engine.base.measure;

import dev.logkv.Latencies.Latency;
import dev.logkv.engine.base.encoding.ThreadStripes;
import org.jspecify.annotations.Nullable;

/**
 * A sampling timer for operations that are too short to time every call. It samples each thread's
 * first {@value #FIRST} operations, and then one in 128 on average. The interval is random, so that
 * a periodic workload cannot bias the samples. The caller invokes {@link #next} before an operation
 * and, if the result is not 0, {@link #ended} after it.
 *
 * <p>Any thread may call it. The sampling state is striped by thread id and deliberately
 * unsynchronized: threads that share a stripe may miscount some operations, but never block.
 */
public final class Meter {

    private static final int FIRST = 64;

    // The slots of each meter in a stripe. LEFT is the number of operations to skip before the next
    // sample. SEED is the random state that determines the interval; at first, it counts the
    // samples taken.
    private static final int LEFT = 0;
    private static final int SEED = 1;
    private static final int METER_LONGS = 2;

    private final long[] stripes;
    private final int offset;
    private final Histogram histogram = new Histogram();

    private volatile @Nullable Runnable listener;

    /**
     * Creates a meter.
     *
     * @param stripes an array from {@link #stripes}, which up to 8 meters may share
     * @param number this meter's index among them, from 0
     */
    Meter(long[] stripes, int number) {
        this.stripes = stripes;
        this.offset = number * METER_LONGS;
    }

    static long[] stripes() {
        return new long[ThreadStripes.length(ThreadStripes.LONGS)];
    }

    /**
     * Returns the weight of the current operation: the number of operations that its sample
     * represents, including itself, or 0 if it is not sampled.
     */
    public int next() {
        int at = ThreadStripes.start(ThreadStripes.own(), ThreadStripes.LONGS) + offset;
        long left = stripes[at + LEFT];
        if (left > 0) {
            stripes[at + LEFT] = left - 1;
            return 0;
        }
        return choose(at);
    }

    private int choose(int at) {
        long seed = stripes[at + SEED];
        // A linear congruential generator, with the multiplier of Knuth's MMIX.
        long next = isFirst(seed + 1) ? seed + 1 : seed * 0x5851F42D4C957F2DL + 1;
        stripes[at + SEED] = next;
        stripes[at + LEFT] = distance(next) - 1L;
        return distance(seed);
    }

    /** Returns the number of operations from one sample to the next: 1 to 256. */
    private static int distance(long seed) {
        return isFirst(seed) ? 1 : 1 + (int) (seed >>> 56);
    }

    private static boolean isFirst(long seed) {
        return seed >= 0 && seed < FIRST;
    }

    /**
     * Records a sampled operation that has just ended.
     *
     * @param count the weight returned by {@link #next}
     */
    public void ended(int count, long beganNanos) {
        add(System.nanoTime() - beganNanos, count);
    }

    /**
     * Records a sampled call that performed {@code times} operations, each with the mean duration.
     */
    public void ended(int count, int times, long beganNanos) {
        histogram.add((System.nanoTime() - beganNanos) / times, (long) count * times);
    }

    /** Records a sample with the given duration and weight. */
    public void add(long nanos, int count) {
        histogram.add(nanos, count);
        Runnable waiting = listener;
        if (waiting != null) {
            listener = null;
            waiting.run();
        }
    }

    /**
     * Sets the listener for the next sample. It runs on the sampled thread, so it must be cheap.
     */
    public void onNextSample(Runnable next) {
        listener = next;
    }

    /** Returns a copy of the current histogram. */
    public Latency latency() {
        return histogram.latency();
    }
}
