package dev.logkv.cli.demo;

import java.util.Arrays;

/** Records the latency of each operation. All samples are kept, so percentiles are exact. */
final class Latencies {

    private final long[] nanos;
    private int count;
    private boolean isSorted = true;

    Latencies(int capacity) {
        nanos = new long[capacity];
    }

    /** Runs an operation and records its latency. */
    void measure(Runnable operation) {
        long started = System.nanoTime();
        operation.run();
        add(System.nanoTime() - started);
    }

    void add(long duration) {
        nanos[count++] = duration;
        isSorted = false;
    }

    int count() {
        return count;
    }

    /** Returns the time of all operations together. */
    long totalNanos() {
        return Arrays.stream(nanos, 0, count).sum();
    }

    /** Returns a quantile, given in thousandths, or 0 if there are no samples. */
    long perThousand(int share) {
        if (!isSorted) {
            Arrays.sort(nanos, 0, count);
            isSorted = true;
        }
        int rank = (int) Math.ceilDiv((long) share * count, 1000L);
        return count == 0 ? 0 : nanos[Math.max(rank - 1, 0)];
    }
}
