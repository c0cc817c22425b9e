package dev.logkv.benchmarks.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * Records the latencies and throughput of one thread. Each operation is timed from the end of the
 * previous one, so there is one clock read per operation and no pause is missed. The times
 * therefore include generating the input and checking the result. Not thread-safe.
 */
final class Meter {

    private static final long LONGEST_NANOS = TimeUnit.HOURS.toNanos(1);

    /** Operations that take at least this long are recorded individually as stalls. */
    private static final long STALL_NANOS = 5_000_000;

    private final Histogram histogram = new Histogram(1, LONGEST_NANOS, 3);
    private final List<Long> slices = new ArrayList<>();
    private final List<long[]> stalls = new ArrayList<>();
    private final long sliceNanos;
    private final long begin;
    private final long deadline;
    private long last;
    private long sliceEnd;
    private long operations;
    private long operationsBefore;

    /** Starts the clock. */
    Meter(long limitNanos, long sliceNanos) {
        this.sliceNanos = sliceNanos;
        this.begin = System.nanoTime();
        this.deadline = begin + limitNanos;
        this.last = begin;
        this.sliceEnd = begin + sliceNanos;
    }

    /** Returns a meter without a time limit, for work whose timing is not reported. */
    static Meter unlimited() {
        return new Meter(Long.MAX_VALUE / 2, Long.MAX_VALUE / 2);
    }

    /** Records an operation that has just ended; returns false when the time limit is reached. */
    boolean lap() {
        return lap(1);
    }

    /** Like {@link #lap()}, for one latency sample that counts as several operations. */
    boolean lap(int count) {
        long now = System.nanoTime();
        histogram.recordValue(Math.clamp(now - last, 1, LONGEST_NANOS));
        if (now - last >= STALL_NANOS) {
            stalls.add(new long[] {last, now});
        }
        last = now;
        while (now >= sliceEnd) {
            slices.add(operations - operationsBefore);
            operationsBefore = operations;
            sliceEnd += sliceNanos;
        }
        operations += count;
        return now < deadline;
    }

    /** Returns whether the last operation ended before the time limit. */
    boolean isTimeLeft() {
        return last < deadline;
    }

    /** Returns the start and end time of each stall. */
    List<long[]> stalls() {
        return stalls;
    }

    /** Combines the meters of all threads into one result. */
    static Measured measured(String workload, List<Meter> meters) {
        Meter first = meters.getFirst();
        Histogram all = new Histogram(1, LONGEST_NANOS, 3);
        long operations = 0;
        long begin = first.begin;
        long end = first.last;
        for (Meter meter : meters) {
            all.add(meter.histogram);
            operations += meter.operations;
            begin = Math.min(begin, meter.begin);
            end = Math.max(end, meter.last);
        }
        return new Measured(
                workload,
                operations,
                Math.max(1, end - begin) / 1e9,
                micros(all),
                Map.of(),
                rates(meters, first.sliceNanos / 1e9),
                first.sliceNanos / 1e9,
                List.of());
    }

    private static Map<String, Double> micros(Histogram histogram) {
        var micros = new TreeMap<String, Double>();
        micros.put("p50", histogram.getValueAtPercentile(50) / 1e3);
        micros.put("p99", histogram.getValueAtPercentile(99) / 1e3);
        micros.put("p99.9", histogram.getValueAtPercentile(99.9) / 1e3);
        micros.put("max", histogram.getMaxValue() / 1e3);
        return micros;
    }

    private static List<Double> rates(List<Meter> meters, double sliceSeconds) {
        var rates = new ArrayList<Double>();
        int slices = meters.stream().mapToInt(m -> m.slices.size()).max().orElse(0);
        for (int i = 0; i < slices; i++) {
            long operations = 0;
            for (Meter meter : meters) {
                operations += i < meter.slices.size() ? meter.slices.get(i) : 0;
            }
            rates.add(operations / sliceSeconds);
        }
        return rates;
    }
}
