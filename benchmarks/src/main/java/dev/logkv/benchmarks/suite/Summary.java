package dev.logkv.benchmarks.suite;

import dev.logkv.benchmarks.engine.EngineKind;
import dev.logkv.benchmarks.workload.Families;
import dev.logkv.benchmarks.workload.Measured;
import dev.logkv.benchmarks.workload.Samples;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The short form of a report: medians and ranges over the rounds, and LogKV's rate relative to each
 * peer's. A ratio is withheld if either store was not completely filled.
 */
final class Summary {

    private final List<EngineKind> engines;
    private final Results results;

    Summary(List<EngineKind> engines, Results results) {
        this.engines = engines;
        this.results = results;
    }

    @Override
    public String toString() {
        var page = new Markdown();
        Stream.of(rates(), figures()).filter(rows -> rows.size() > 1).forEach(page::table);
        return page.toString();
    }

    List<List<String>> rates() {
        var rows = new ArrayList<List<String>>();
        rows.add(
                List.of(
                        "workload",
                        "engine",
                        "rounds",
                        "operations/s: median (range)",
                        engines.getFirst().title()
                                + " / engine: ratio of medians (range of rounds)"));
        for (String workload : Families.workloads()) {
            for (EngineKind kind : engines) {
                List<Double> rates = rates(kind.name(), workload);
                if (!rates.isEmpty()) {
                    String note =
                            results.isOnSmallerStore(kind.name(), workload)
                                    ? ", INCOMPLETE FILL"
                                    : "";
                    rows.add(
                            List.of(
                                    workload,
                                    kind.title(),
                                    Integer.toString(rates.size()),
                                    Figures.spread(Samples.median(rates), rates) + note,
                                    ratio(kind.name(), workload)));
                }
            }
        }
        return rows;
    }

    private List<Double> rates(String engine, String workload) {
        return results.of(engine, workload).stream()
                .filter(m -> m.operations() > 0)
                .map(Measured::rate)
                .toList();
    }

    private String ratio(String engine, String workload) {
        String first = engines.getFirst().name();
        List<Double> own = rates(first, workload);
        List<Double> peer = rates(engine, workload);
        if (engine.equals(first) || own.isEmpty()) {
            return "";
        }
        // Unequal counts mean that a round failed, so the rounds cannot be paired.
        if (own.size() != peer.size()
                || results.isOnSmallerStore(first, workload)
                || results.isOnSmallerStore(engine, workload)) {
            return "not comparable";
        }
        return Figures.spread(
                Samples.median(own) / Samples.median(peer),
                IntStream.range(0, own.size()).mapToObj(i -> own.get(i) / peer.get(i)).toList());
    }

    private List<List<String>> figures() {
        var rows = new ArrayList<List<String>>();
        rows.add(List.of("workload", "engine", "metric", "median (range)"));
        for (String workload : Families.workloads()) {
            for (EngineKind kind : engines) {
                var samples = new TreeMap<String, List<Double>>();
                for (Measured round : results.of(kind.name(), workload)) {
                    round.figures()
                            .forEach(
                                    (name, value) ->
                                            samples.computeIfAbsent(name, _ -> new ArrayList<>())
                                                    .add(value));
                }
                samples.forEach(
                        (name, values) ->
                                rows.add(
                                        List.of(
                                                workload,
                                                kind.title(),
                                                name,
                                                Figures.spread(Samples.median(values), values))));
            }
        }
        return rows;
    }
}
