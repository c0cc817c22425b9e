package dev.logkv.benchmarks.suite;

import dev.logkv.benchmarks.engine.EngineKind;
import dev.logkv.benchmarks.engine.Setting;
import dev.logkv.benchmarks.shape.Shapes;
import dev.logkv.benchmarks.workload.Families;
import dev.logkv.benchmarks.workload.Family;
import dev.logkv.benchmarks.workload.Measured;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.TreeSet;

/** Writes the report of a run: {@code report.md}, its charts, and {@code results.json}. */
final class Report {

    private static final String LOGKV = "logkv";

    private final Request request;
    private final Results results;
    private final double seconds;
    private final Jars jars = new Jars(System.getProperty("java.class.path"));

    Report(Request request, Results results, double seconds) {
        this.request = request;
        this.results = results;
        this.seconds = seconds;
    }

    void write() throws IOException {
        Path output = request.output();
        Files.createDirectories(output);
        Map<String, String> machine = Machine.describe(request.directory());
        var page = new Markdown();
        page.title("Benchmark report");
        head(page, machine);
        page.section("Throughput, thousands of operations per second");
        page.paragraph("Medians over the rounds. \"-\": not supported by the engine, or not run.");
        page.table(perEngine(this::rateCell));
        page.paragraph(
                "\\* The time limit ended the workload after fewer operations than another"
                        + " engine completed.  \n\\*\\* Not comparable: the time limit ended the"
                        + " fill, so the store is smaller. The metric \"filled\" gives the fraction"
                        + " of entries that it holds.");
        page.section("LogKV's throughput divided by each engine's");
        page.paragraph("\"n/c\": not comparable, because a fill was incomplete.");
        page.table(perEngine(this::ratioCell));
        page.section("Latency, microseconds: p50 / p99 / p99.9 / max");
        page.paragraph("Full scans are timed per 64 entries.");
        page.table(perEngine(this::latencyCell));
        new ShapeTable(results, request.plan().shapes(), request.engines()).addTo(page);
        page.section("Other metrics");
        page.paragraph(
                "\"disk / live\" is space amplification (\"most\": at its peak), and \"written /"
                        + " put\" is write amplification. \"settle s\" is the time from the last"
                        + " write until background work ends. \"less the machine's\" excludes pauses"
                        + " of the whole machine.");
        page.table(figures());
        page.section("Charts");
        for (String picture : new Pictures(request, results).write(output)) {
            page.paragraph("![%s](%s)".formatted(picture, picture));
        }
        engines(page);
        Files.writeString(output.resolve("report.md"), page.toString());
        writeJson(output, machine);
    }

    private void head(Markdown page, Map<String, String> machine) {
        page.paragraph(
                String.format(
                        Locale.ROOT,
                        "Entries: %,d. Operations: %,d. Rounds: %d. Seed: %d. Total time: %,.0f s."
                                + " Time limit per workload: %,.0f s. Time limit per fill: %s.",
                        request.plan().entries(),
                        request.plan().operations(),
                        request.rounds(),
                        request.plan().seed(),
                        seconds,
                        request.plan().limitSeconds(),
                        request.plan().fillSeconds() > 0
                                ? Figures.number(request.plan().fillSeconds()) + " s"
                                : "none"));
        var rows = new ArrayList<List<String>>();
        rows.add(List.of("machine", ""));
        machine.forEach((name, value) -> rows.add(List.of(name, value)));
        page.table(rows);
        if (!results.failures().isEmpty()) {
            page.section("Failures");
            results.failures().forEach(failure -> page.paragraph("* " + failure));
        }
    }

    private interface Cell {
        String of(EngineKind kind, String workload);
    }

    /** One row for each workload that has a rate, one column for each engine. */
    private List<List<String>> perEngine(Cell cell) {
        var rows = new ArrayList<List<String>>();
        var head = new ArrayList<String>(List.of("workload"));
        request.engines().forEach(kind -> head.add(kind.title()));
        rows.add(head);
        for (String workload : Families.workloads()) {
            if (request.engines().stream()
                    .anyMatch(kind -> results.rate(kind.name(), workload).isPresent())) {
                var row = new ArrayList<String>(List.of(workload));
                request.engines().forEach(kind -> row.add(cell.of(kind, workload)));
                rows.add(row);
            }
        }
        return rows;
    }

    private String rateCell(EngineKind kind, String workload) {
        OptionalDouble rate = results.rate(kind.name(), workload);
        if (rate.isEmpty()) {
            return "-";
        }
        return Figures.number(rate.getAsDouble() / 1e3) + mark(kind, workload);
    }

    private String mark(EngineKind kind, String workload) {
        boolean smaller = results.isOnSmallerStore(kind.name(), workload);
        return (isCut(kind, workload) ? " \\*" : "") + (smaller ? " \\*\\*" : "");
    }

    /**
     * Returns whether another engine completed over 1% more operations of a fixed-size workload.
     */
    private boolean isCut(EngineKind kind, String workload) {
        long most =
                request.engines().stream()
                        .flatMap(other -> results.of(other.name(), workload).stream())
                        .mapToLong(Measured::operations)
                        .max()
                        .orElse(0);
        return !workload.equals("sustained")
                && results.of(kind.name(), workload).stream()
                        .anyMatch(measured -> measured.operations() < most * 0.99);
    }

    private String ratioCell(EngineKind kind, String workload) {
        return ratio(results, kind.name(), workload, mark(kind, workload));
    }

    /**
     * Formats LogKV's rate divided by an engine's, followed by {@code mark}. Returns "-" if either
     * rate is missing, and "n/c" if either fill was incomplete.
     */
    static String ratio(Results results, String engine, String workload, String mark) {
        OptionalDouble own = results.rate(LOGKV, workload);
        OptionalDouble peer = results.rate(engine, workload);
        if (own.isEmpty() || peer.isEmpty()) {
            return "-";
        }
        if (results.isOnSmallerStore(LOGKV, workload)
                || results.isOnSmallerStore(engine, workload)) {
            return "n/c";
        }
        return Figures.number(own.getAsDouble() / peer.getAsDouble()) + mark;
    }

    private String latencyCell(EngineKind kind, String workload) {
        var parts = new ArrayList<String>();
        for (String percentile : List.of("p50", "p99", "p99.9", "max")) {
            OptionalDouble micros = results.micros(kind.name(), workload, percentile);
            parts.add(micros.isEmpty() ? "-" : Figures.number(micros.getAsDouble()));
        }
        return parts.contains("-") ? "-" : String.join(" / ", parts);
    }

    private List<List<String>> figures() {
        var rows = new ArrayList<List<String>>();
        var head = new ArrayList<String>(List.of("workload", "metric"));
        request.engines().forEach(kind -> head.add(kind.title()));
        rows.add(head);
        for (String workload : Families.workloads()) {
            if (Shapes.names().contains(workload)) {
                continue; // they have their own table
            }
            var names = new TreeSet<String>();
            for (EngineKind kind : request.engines()) {
                results.of(kind.name(), workload).forEach(m -> names.addAll(m.figures().keySet()));
            }
            for (String name : names) {
                var row = new ArrayList<String>(List.of(workload, name));
                for (EngineKind kind : request.engines()) {
                    OptionalDouble figure = results.figure(kind.name(), workload, name);
                    row.add(figure.isEmpty() ? "-" : Figures.number(figure.getAsDouble()));
                }
                rows.add(row);
            }
        }
        return rows;
    }

    private void engines(Markdown page) {
        page.section("Engines");
        var rows = new ArrayList<List<String>>();
        rows.add(List.of("engine", "jar", "KiB", "KiB with dependencies", "JVM flags"));
        for (EngineKind kind : request.engines()) {
            rows.add(
                    List.of(
                            kind.title(),
                            jars.own(kind),
                            String.format(Locale.ROOT, "%,d", jars.ownBytes(kind) >> 10),
                            String.format(Locale.ROOT, "%,d", jars.allBytes(kind) >> 10),
                            kind.jvmFlags().isEmpty()
                                    ? "none"
                                    : "`" + String.join(" ", kind.jvmFlags()) + "`"));
        }
        page.table(rows);
        var settings = new ArrayList<List<String>>();
        settings.add(List.of("engine", "setting", "reason"));
        for (EngineKind kind : request.engines()) {
            for (Setting setting : kind.settings()) {
                settings.add(List.of(kind.title(), setting.name(), setting.reason()));
            }
        }
        page.table(settings);
        page.paragraph("Maximum heap of each JVM: %s.".formatted(request.heap()));
    }

    private void writeJson(Path output, Map<String, String> machine) throws IOException {
        var all = new LinkedHashMap<String, Object>();
        all.put("machine", machine);
        all.put("plan", request.plan());
        all.put("rounds", request.rounds());
        all.put("families", Families.all().stream().map(Family::name).toList());
        all.put("failures", results.failures());
        all.put("results", results.byEngine());
        Files.writeString(
                output.resolve("results.json"), Json.PAGES.writeValueAsString(all) + "\n");
    }
}
