package dev.logkv.benchmarks.suite;

import dev.logkv.benchmarks.workload.Measured;
import dev.logkv.benchmarks.workload.Samples;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;

/**
 * The results of all engines in all rounds. Rates, latencies and metrics are medians over the
 * rounds.
 */
final class Results {

    private final Map<String, Map<String, List<Measured>>> byEngine = new LinkedHashMap<>();
    private final List<String> failures = new ArrayList<>();

    void add(String engine, Measured measured) {
        byEngine.computeIfAbsent(engine, _ -> new LinkedHashMap<>())
                .computeIfAbsent(measured.workload(), _ -> new ArrayList<>())
                .add(measured);
    }

    void fail(String engine, String family, int round, String reason) {
        failures.add("%s, %s, round %s: %s".formatted(engine, family, round + 1, reason));
    }

    List<String> failures() {
        return failures;
    }

    Map<String, Map<String, List<Measured>>> byEngine() {
        return byEngine;
    }

    /** Returns one result per round, or an empty list if the engine did not run the workload. */
    List<Measured> of(String engine, String workload) {
        return byEngine.getOrDefault(engine, Map.of()).getOrDefault(workload, List.of());
    }

    /** Returns the operations per second, if the workload has a rate. */
    OptionalDouble rate(String engine, String workload) {
        return median(
                of(engine, workload).stream().filter(m -> m.operations() > 0).toList(),
                Measured::rate);
    }

    OptionalDouble micros(String engine, String workload, String percentile) {
        return median(
                of(engine, workload).stream()
                        .filter(m -> m.micros().containsKey(percentile))
                        .toList(),
                m -> m.micros().getOrDefault(percentile, 0.0));
    }

    OptionalDouble figure(String engine, String workload, String name) {
        return median(
                of(engine, workload).stream().filter(m -> m.figures().containsKey(name)).toList(),
                m -> m.figures().getOrDefault(name, 0.0));
    }

    /** Returns whether the workload ran on an incompletely filled store in any round. */
    boolean isOnSmallerStore(String engine, String workload) {
        return of(engine, workload).stream()
                .anyMatch(measured -> measured.figures().containsKey(Measured.FILLED));
    }

    private static OptionalDouble median(List<Measured> rounds, ToDoubleFunction<Measured> figure) {
        if (rounds.isEmpty()) {
            return OptionalDouble.empty();
        }
        return OptionalDouble.of(
                Samples.median(rounds.stream().map(figure::applyAsDouble).toList()));
    }
}
