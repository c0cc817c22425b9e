package dev.logkv.benchmarks.server;

import dev.logkv.benchmarks.suite.Figures;
import dev.logkv.benchmarks.workload.Samples;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The samples of the rate benchmarks, and their tables. A failed cell shows no figures. */
final class RateTable {

    private static final String FAILED = "FAILED";

    private final List<ServerKind> servers;
    private final Map<Cell, List<Sample>> samples = new LinkedHashMap<>();
    private final Set<Cell> failed = new HashSet<>();

    /** One test with one pipeline length on one server. */
    record Cell(int pipeline, Workload workload, ServerKind server) {
        String name() {
            return workload + ", " + pipeline + ", " + server.title();
        }
    }

    /** One round of a cell: requests per second, p99, and the server's CPU time per request. */
    record Sample(double rate, double p99Millis, double cpuMicros) {}

    RateTable(List<ServerKind> servers) {
        this.servers = servers;
    }

    void add(Cell cell, Sample sample) {
        samples.computeIfAbsent(cell, _ -> new ArrayList<>()).add(sample);
    }

    void fail(Cell cell) {
        failed.add(cell);
    }

    boolean hasFailed(Cell cell) {
        return failed.contains(cell);
    }

    /** Returns the rates with their ranges, LogKV's rate divided by each peer's, and p99. */
    List<List<String>> rates(int pipeline, List<Workload> workloads) {
        var columns = new LinkedHashMap<String, Function<Workload, String>>();
        addValues(columns, pipeline, ", requests/s", Sample::rate, true);
        addRatios(columns, pipeline, Sample::rate, Figures::speedUp);
        addValues(columns, pipeline, ", p99 ms", Sample::p99Millis, false);
        return rows(columns, workloads);
    }

    /** Returns the CPU time per request, and LogKV's divided by each peer's. */
    List<List<String>> cpu(int pipeline, List<Workload> workloads) {
        var columns = new LinkedHashMap<String, Function<Workload, String>>();
        addValues(columns, pipeline, ", CPU us/request", Sample::cpuMicros, true);
        addRatios(columns, pipeline, Sample::cpuMicros, Figures::number);
        return rows(columns, workloads);
    }

    /** Joins the tables of several pipeline lengths, with the length in a new first column. */
    static List<List<String>> join(
            String heading, List<Integer> pipelines, Function<Integer, List<List<String>>> table) {
        var joined = new ArrayList<List<String>>();
        for (int pipeline : pipelines) {
            List<List<String>> rows = table.apply(pipeline);
            for (int row = joined.isEmpty() ? 0 : 1; row < rows.size(); row++) {
                String first = row == 0 ? heading : Integer.toString(pipeline);
                joined.add(Stream.concat(Stream.of(first), rows.get(row).stream()).toList());
            }
        }
        return joined;
    }

    private void addValues(
            Map<String, Function<Workload, String>> columns,
            int pipeline,
            String unit,
            Function<Sample, Double> metric,
            boolean withRange) {
        for (ServerKind server : servers) {
            columns.put(
                    server.title() + unit,
                    workload -> value(new Cell(pipeline, workload, server), metric, withRange));
        }
    }

    private void addRatios(
            Map<String, Function<Workload, String>> columns,
            int pipeline,
            Function<Sample, Double> metric,
            Function<Double, String> format) {
        for (ServerKind peer : servers) {
            if (peer != ServerKind.LOGKV && servers.contains(ServerKind.LOGKV)) {
                columns.put(
                        "LogKV / " + peer.title(),
                        workload -> ratio(new Cell(pipeline, workload, peer), metric, format));
            }
        }
    }

    private String value(Cell cell, Function<Sample, Double> metric, boolean withRange) {
        List<Double> values = values(cell, metric);
        if (values.isEmpty()) {
            return hasFailed(cell) ? FAILED : "-";
        }
        double median = Samples.median(values);
        return withRange ? Figures.spread(median, values) : Figures.number(median);
    }

    private String ratio(
            Cell peer, Function<Sample, Double> metric, Function<Double, String> format) {
        List<Double> own =
                values(new Cell(peer.pipeline(), peer.workload(), ServerKind.LOGKV), metric);
        List<Double> other = values(peer, metric);
        return own.isEmpty() || other.isEmpty() || Samples.median(other) == 0
                ? "-"
                : format.apply(Samples.median(own) / Samples.median(other));
    }

    private List<Double> values(Cell cell, Function<Sample, Double> metric) {
        return hasFailed(cell)
                ? List.of()
                : samples.getOrDefault(cell, List.of()).stream().map(metric).toList();
    }

    private static List<List<String>> rows(
            Map<String, Function<Workload, String>> columns, List<Workload> workloads) {
        var rows = new ArrayList<List<String>>();
        rows.add(Stream.concat(Stream.of("test"), columns.keySet().stream()).toList());
        for (Workload workload : workloads) {
            Stream<String> cells = columns.values().stream().map(column -> column.apply(workload));
            rows.add(Stream.concat(Stream.of(workload.name()), cells).toList());
        }
        return rows;
    }
}
