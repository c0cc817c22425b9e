package dev.logkv.benchmarks.suite;

import dev.logkv.benchmarks.engine.EngineKind;
import dev.logkv.benchmarks.shape.Shapes;
import dev.logkv.benchmarks.workload.Families;
import dev.logkv.benchmarks.workload.Measured;
import dev.logkv.benchmarks.workload.Samples;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The tables of rates, metrics and latencies: a row per workload and a column per engine, with the
 * first engine's median divided by each other's.
 */
public final class Summary {

    /** How to read the tables. */
    public static final String LEGEND =
            "Cells are medians, with the range if there were several rounds. Ratios are those of"
                    + " the medians, and a rate's ratio is **bold** if it is a loss. Every store is"
                    + " filled completely. A star marks a workload that its time limit ended after"
                    + " fewer operations than another engine completed, and a dash one that the"
                    + " engine did not run. Write rates exclude compaction after the last write;"
                    + " \"settle s\" is the time that it takes. \"disk / live\" is space amplification"
                    + " (\"most\": at its peak), and \"written / put\" is write amplification. \"less the"
                    + " machine's\" excludes pauses of the whole machine. The latency of a full scan"
                    + " is that of 64 entries.";

    /** More digits than these are noise. */
    private static final MathContext DIGITS = new MathContext(3);

    private final List<EngineKind> engines;
    private final Results results;

    Summary(List<EngineKind> engines, Results results) {
        this.engines =
                engines.stream()
                        .filter(kind -> results.byEngine().containsKey(kind.name()))
                        .toList();
        this.results = results;
    }

    /** Adds the tables that have rows. */
    void addTo(Markdown page) {
        if (!engines.isEmpty()) {
            Stream.of(rates(), metrics(), latencies())
                    .filter(rows -> rows.size() > 1)
                    .forEach(page::table);
        }
    }

    List<List<String>> rates() {
        var rows = new ArrayList<List<String>>(List.of(header("operations per second")));
        for (String workload : workloadsWith(measured -> measured.operations() > 0)) {
            Function<String, List<Double>> rates = engine -> results.rates(engine, workload);
            var row =
                    new ArrayList<>(
                            row(
                                    workload,
                                    engine ->
                                            spread(rates.apply(engine))
                                                    + (isCut(engine, workload) ? " \\*" : "")));
            row.addAll(ratios(rates, Figures::speedUp));
            rows.add(row);
        }
        return rows;
    }

    List<List<String>> metrics() {
        var rows = new ArrayList<List<String>>(List.of(header("metric")));
        List<String> workloads =
                new ArrayList<>(workloadsWith(measured -> !measured.figures().isEmpty()));
        workloads.removeAll(Shapes.names()); // they have their own table
        for (String workload : workloads) {
            for (String name :
                    rounds(workload)
                            .flatMap(m -> m.figures().keySet().stream())
                            .distinct()
                            .sorted()
                            .toList()) {
                Function<String, List<Double>> values =
                        engine -> results.figures(engine, workload, name);
                var row =
                        new ArrayList<>(
                                row(
                                        workload + ": " + name,
                                        engine -> spread(values.apply(engine))));
                row.addAll(ratios(values, Figures::number));
                rows.add(row);
            }
        }
        return rows;
    }

    private List<List<String>> latencies() {
        var rows = new ArrayList<List<String>>();
        rows.add(Stream.concat(Stream.of("latency, us: p50 / p99 / max"), titles()).toList());
        for (String workload : workloadsWith(measured -> !measured.micros().isEmpty())) {
            rows.add(row(workload, engine -> latency(engine, workload)));
        }
        return rows;
    }

    private String latency(String engine, String workload) {
        List<String> medians =
                Stream.of("p50", "p99", "max")
                        .map(percentile -> results.micros(engine, workload, percentile))
                        .filter(micros -> !micros.isEmpty())
                        .map(micros -> Figures.number(round(Samples.median(micros))))
                        .toList();
        return medians.isEmpty() ? "-" : String.join(" / ", medians);
    }

    private List<String> header(String corner) {
        String first = engines.getFirst().title();
        Stream<String> ratios = titles().skip(1).map(peer -> first + " / " + peer);
        return Stream.concat(Stream.concat(Stream.of(corner), titles()), ratios).toList();
    }

    private Stream<String> titles() {
        return engines.stream().map(EngineKind::title);
    }

    private List<String> row(String name, Function<String, String> cell) {
        return Stream.concat(Stream.of(name), engines.stream().map(EngineKind::name).map(cell))
                .toList();
    }

    private List<String> ratios(
            Function<String, List<Double>> samples, Function<Double, String> format) {
        List<Double> own = samples.apply(engines.getFirst().name());
        return engines.stream()
                .skip(1)
                .map(peer -> samples.apply(peer.name()))
                .map(other ->
                        own.isEmpty() || other.isEmpty() || Samples.median(other) == 0
                                ? "-"
                                : format.apply(Samples.median(own) / Samples.median(other)))
                .toList();
    }

    /**
     * Returns whether another engine completed over 1% more operations of a fixed-size workload.
     */
    private boolean isCut(String engine, String workload) {
        long most = rounds(workload).mapToLong(Measured::operations).max().orElse(0);
        return !Families.isOpenEnded(workload)
                && results.of(engine, workload).stream()
                        .anyMatch(m -> m.operations() < most * 0.99);
    }

    private List<String> workloadsWith(Predicate<Measured> property) {
        return Families.workloads().stream()
                .filter(name -> rounds(name).anyMatch(property))
                .toList();
    }

    private Stream<Measured> rounds(String workload) {
        return engines.stream().flatMap(kind -> results.of(kind.name(), workload).stream());
    }

    private static String spread(List<Double> samples) {
        return samples.isEmpty()
                ? "-"
                : Figures.spread(
                        round(Samples.median(samples)),
                        samples.stream().map(Summary::round).toList());
    }

    private static double round(double value) {
        return Double.isFinite(value) ? new BigDecimal(value, DIGITS).doubleValue() : value;
    }
}
