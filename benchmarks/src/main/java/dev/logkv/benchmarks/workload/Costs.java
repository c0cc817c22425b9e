package dev.logkv.benchmarks.workload;

import dev.logkv.benchmarks.engine.Engine;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The work done so far. It explains a rate, and depends less than a rate on the machine's load.
 *
 * @param cpuNanos the CPU time of the whole process, background threads included
 * @param counters see {@link Engine#counters}
 */
record Costs(long cpuNanos, Map<String, Double> counters) {

    static final String CPU = "CPU us / operation";

    static Costs now(@Nullable Engine engine) {
        return new Costs(
                ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO).toNanos(),
                engine == null ? Map.of() : engine.counters());
    }

    /** Returns the metrics of a workload. It has no counters if none of them changed. */
    Map<String, Double> since(Costs before, long operations) {
        var figures = new TreeMap<String, Double>();
        figures.put(CPU, (cpuNanos - before.cpuNanos) / 1e3 / Math.max(1, operations));
        if (!counters.equals(before.counters)) {
            counters.forEach((name, value) ->
                    figures.put(name, value - before.counters.getOrDefault(name, 0.0)));
        }
        return figures;
    }
}
