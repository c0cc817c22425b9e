package dev.logkv.benchmarks.workload;

import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Statistics over a few repeated measurements. */
public final class Samples {

    private Samples() {}

    /** Returns the median of a list that is not empty. */
    public static double median(List<Double> samples) {
        List<Double> sorted = samples.stream().sorted().toList();
        return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    }

    /** Returns the median under the given name, and the minimum and maximum under derived names. */
    static Map<String, Double> spread(String name, List<Double> samples) {
        return Map.of(
                name,
                median(samples),
                name + ", min",
                Collections.min(samples),
                name + ", max",
                Collections.max(samples));
    }
}
