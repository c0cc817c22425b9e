package dev.logkv.benchmarks.suite;

import dev.logkv.benchmarks.workload.Measured;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** The results of all engines in all rounds. */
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

    /** Returns the operations per second in each round, if the workload has a rate. */
    List<Double> rates(String engine, String workload) {
        return of(engine, workload).stream()
                .filter(m -> m.operations() > 0)
                .map(Measured::rate)
                .toList();
    }

    /** Returns a latency percentile in each round, if operations were timed one by one. */
    List<Double> micros(String engine, String workload, String percentile) {
        return values(engine, workload, Measured::micros, percentile);
    }

    /** Returns a metric in each round that has it. */
    List<Double> figures(String engine, String workload, String name) {
        return values(engine, workload, Measured::figures, name);
    }

    private List<Double> values(
            String engine,
            String workload,
            Function<Measured, Map<String, Double>> map,
            String key) {
        return of(engine, workload).stream()
                .map(map)
                .flatMap(values -> Stream.ofNullable(values.get(key)))
                .toList();
    }
}
