package dev.logkv.benchmarks.suite;

import dev.logkv.benchmarks.engine.EngineKind;
import dev.logkv.benchmarks.shape.Shapes;
import dev.logkv.benchmarks.workload.ApplicationShapes;
import dev.logkv.benchmarks.workload.Samples;
import dev.logkv.benchmarks.workload.ShapePlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The report's section on application shapes: a row per shape, three columns per engine, and
 * ratios.
 */
final class ShapeTable {

    private final Results results;
    private final ShapePlan plan;
    private final List<EngineKind> engines;

    ShapeTable(Results results, ShapePlan plan, List<EngineKind> engines) {
        this.results = results;
        this.plan = plan;
        this.engines =
                engines.stream()
                        .filter(kind -> Shapes.names().stream().anyMatch(s -> has(kind, s)))
                        .toList();
    }

    /** Adds the section, unless no shape was measured. */
    void addTo(Markdown page) {
        if (engines.isEmpty()) {
            return;
        }

        page.paragraph(
                String.format(
                        Locale.ROOT,
                        "CPU microseconds per step of the calling thread in runs of %,d steps"
                                + " (small) and %,d steps (large). A run that reached its CPU limit"
                                + " has the steps that it completed in parentheses. \"-\": the"
                                + " shape does not run on that engine. The ratios are those of the large runs;"
                                + " a loss is bold.",
                        plan.smallSteps(),
                        plan.largeSteps()));
        page.table(rows());
    }

    List<List<String>> rows() {
        var rows = new ArrayList<List<String>>();
        var head = new ArrayList<>(List.of("shape"));
        engines.forEach(kind -> head.addAll(List.of(kind.title() + ": small", "large", "growth")));
        peers().forEach(peer -> head.add(peer.title() + " / " + engines.getFirst().title()));
        rows.add(head);
        for (String shape : Shapes.names()) {
            if (engines.stream().anyMatch(kind -> has(kind, shape))) {
                var row = new ArrayList<>(List.of(shape));
                engines.forEach(kind -> row.addAll(cells(kind, shape)));
                peers().forEach(peer -> row.add(ratio(peer, shape)));
                rows.add(row);
            }
        }
        return rows;
    }

    private List<EngineKind> peers() {
        return engines.subList(1, engines.size());
    }

    private String ratio(EngineKind peer, String shape) {
        String micros = ApplicationShapes.LARGE_MICROS;
        return has(peer, shape) && has(engines.getFirst(), shape)
                ? Figures.speedUp(
                        figure(peer, shape, micros) / figure(engines.getFirst(), shape, micros))
                : "-";
    }

    private boolean has(EngineKind kind, String shape) {
        return !results.of(kind.name(), shape).isEmpty();
    }

    private List<String> cells(EngineKind kind, String shape) {
        if (!has(kind, shape)) {
            return List.of("-", "-", "-");
        }
        return List.of(
                cell(
                        figure(kind, shape, ApplicationShapes.SMALL_MICROS),
                        figure(kind, shape, ApplicationShapes.SMALL_STEPS),
                        plan.smallSteps()),
                cell(
                        figure(kind, shape, ApplicationShapes.LARGE_MICROS),
                        figure(kind, shape, ApplicationShapes.LARGE_STEPS),
                        plan.largeSteps()),
                Figures.number(figure(kind, shape, ApplicationShapes.GROWTH)));
    }

    private double figure(EngineKind kind, String shape, String name) {
        return Samples.median(results.figures(kind.name(), shape, name));
    }

    private static String cell(double micros, double stepsDone, int steps) {
        String cut = stepsDone < steps ? String.format(Locale.ROOT, " (%,.0f)", stepsDone) : "";
        return Figures.number(micros) + cut;
    }
}
