package dev.logkv.benchmarks.suite;

import dev.logkv.benchmarks.engine.EngineKind;
import dev.logkv.benchmarks.workload.Measured;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Draws throughput and disk space over time for the long workloads, from the last round. */
final class Pictures {

    private static final List<String> LONG_WORKLOADS = List.of("sustained", "larger-fill");

    /** The maximum number of points on a throughput line. */
    private static final int POINTS_MAX = 200;

    private final Request request;
    private final Results results;

    Pictures(Request request, Results results) {
        this.request = request;
        this.results = results;
    }

    /** Writes the charts that have data, and returns their file names. */
    List<String> write(Path directory) throws IOException {
        var names = new ArrayList<String>();
        for (String workload : LONG_WORKLOADS) {
            var rate = new Chart(workload + ": throughput", "seconds", "operations per second");
            draw(rate, workload, Pictures::ratePoints);
            write(directory, workload + "-rate.svg", rate, names);
            var space = new Chart(workload + ": disk space", "seconds", "MB");
            draw(space, workload, m -> scaled(m.space()));
            write(directory, workload + "-space.svg", space, names);
        }
        return names;
    }

    private void draw(Chart chart, String workload, Function<Measured, List<double[]>> points) {
        for (EngineKind kind : request.engines()) {
            List<Measured> rounds = results.of(kind.name(), workload);
            if (!rounds.isEmpty()) {
                chart.line(kind.title(), points.apply(rounds.getLast()));
            }
        }
    }

    private static void write(Path directory, String file, Chart chart, List<String> names)
            throws IOException {
        if (!chart.isEmpty()) {

            Files.writeString(directory.resolve(file), chart.svg());
            names.add(file);
        }
    }

    /** Averages adjacent time slices to stay within {@link #POINTS_MAX}. */
    private static List<double[]> ratePoints(Measured measured) {
        List<Double> rates = measured.rates();
        int width = Math.max(1, (rates.size() + POINTS_MAX - 1) / POINTS_MAX);
        var points = new ArrayList<double[]>();
        for (int i = 0; i + width <= rates.size(); i += width) {
            double mean =
                    rates.subList(i, i + width).stream()
                            .mapToDouble(Double::doubleValue)
                            .average()
                            .orElse(0);
            points.add(new double[] {(i + width / 2.0) * measured.sliceSeconds(), mean});
        }
        return points;
    }

    private static List<double[]> scaled(List<double[]> space) {
        return space.stream().map(p -> new double[] {p[0], p[1] / 1e6}).toList();
    }
}
