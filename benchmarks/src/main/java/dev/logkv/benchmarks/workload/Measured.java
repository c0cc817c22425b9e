package dev.logkv.benchmarks.workload;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The result of one workload on one engine in one round.
 *
 * @param workload the workload's name
 * @param operations the number of operations, or of entries for a full scan
 * @param seconds the elapsed time
 * @param micros latency percentiles: "p50", "p99", "p99.9", "max"; empty if operations were not
 *     timed individually
 * @param figures other metrics by name
 * @param rates the operations per second in each time slice
 * @param sliceSeconds the length of a time slice
 * @param space pairs of seconds and bytes on disk, for the chart
 */
public record Measured(
        String workload,
        long operations,
        double seconds,
        Map<String, Double> micros,
        Map<String, Double> figures,
        List<Double> rates,
        double sliceSeconds,
        List<double[]> space) {

    /** Returns the operations per second. */
    public double rate() {
        return operations / seconds;
    }

    /** Creates a result that has only metrics. */
    public static Measured figures(String workload, Map<String, Double> figures) {
        return new Measured(workload, 0, 0, Map.of(), figures, List.of(), 0, List.of());
    }

    /** Returns a copy without latencies, for operations that were timed in groups. */
    Measured withoutLatencies() {
        return new Measured(
                workload, operations, seconds, Map.of(), figures, rates, sliceSeconds, space);
    }

    /** Returns a copy with additional metrics and the given disk space samples. */
    public Measured with(Map<String, Double> more, List<double[]> spaceOverTime) {
        var all = new TreeMap<>(figures);
        all.putAll(more);
        return new Measured(
                workload, operations, seconds, micros, all, rates, sliceSeconds, spaceOverTime);
    }
}
