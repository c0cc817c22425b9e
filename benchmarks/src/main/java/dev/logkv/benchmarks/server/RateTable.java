package dev.logkv.benchmarks.server;

import dev.logkv.benchmarks.suite.Figures;
import dev.logkv.benchmarks.workload.Samples;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The samples of the rate benchmarks, and their tables. A failed cell shows no figures. */
public final class RateTable {

    private static final String FAILED = "FAILED";

    private final List<ServerKind> servers;
    private final Map<Cell, List<Sample>> samples = new LinkedHashMap<>();
    private final Set<Cell> failed = new HashSet<>();

    /** One test with one pipeline length on one server. */
    public record Cell(int pipeline, Workload workload, ServerKind server) {
        public String name() {
            return workload + ", " + pipeline + ", " + server.title();
        }
    }

    /** One round of a cell: requests per second, and the server's CPU time per request. */
    public record Sample(double rate, double cpuMicros) {}

    public RateTable(List<ServerKind> servers) {
        this.servers = servers;
    }

    public void add(Cell cell, Sample sample) {
        samples.computeIfAbsent(cell, _ -> new ArrayList<>()).add(sample);
    }

    void fail(Cell cell) {
        failed.add(cell);
    }

    boolean hasFailed(Cell cell) {
        return failed.contains(cell);
    }

    /** Returns the rates with their ranges, and LogKV's rate divided by each peer's. */
    public List<List<String>> rates(int pipeline, List<Workload> workloads) {
        var columns = new LinkedHashMap<String, Function<Workload, String>>();
        addValues(columns, pipeline, ", requests/s", Sample::rate);
        addRatios(columns, pipeline, Sample::rate, Figures::speedUp);
        return rows(columns, workloads);
    }

    /** Returns the CPU time per request, and LogKV's divided by each peer's. */
    public List<List<String>> cpu(int pipeline, List<Workload> workloads) {
        var columns = new LinkedHashMap<String, Function<Workload, String>>();
        addValues(columns, pipeline, ", CPU us/request", Sample::cpuMicros);
        addRatios(columns, pipeline, Sample::cpuMicros, Figures::number);
        return rows(columns, workloads);
    }

    /**
     * Returns the geometric means of LogKV's ratios to each peer, and its worst tests. They cover
     * the tests that the peer has attempted.
     */
    List<List<String>> means(int pipeline, List<Workload> workloads) {
        var rows = new ArrayList<List<String>>();
        rows.add(
                List.of(
                        "ratio",
                        "tests",
                        "rate, geometric mean",
                        "lowest",
                        "CPU time, geometric mean",
                        "highest"));
        for (ServerKind peer : peers()) {
            List<Cell> cells =
                    workloads.stream()
                            .map(test -> new Cell(pipeline, test, peer))
                            .filter(cell -> samples.containsKey(cell) || hasFailed(cell))
                            .toList();
            var row = new ArrayList<>(List.of("LogKV / " + peer.title(), "" + cells.size()));
            row.addAll(mean(cells, Sample::rate, Comparator.naturalOrder(), Figures::speedUp));
            row.addAll(mean(cells, Sample::cpuMicros, Comparator.reverseOrder(), Figures::number));
            rows.add(row);
        }
        return rows;
    }

    /** Joins the tables of several pipeline lengths, with the length in a new first column. */
    public static List<List<String>> join(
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
            Function<Sample, Double> metric) {
        for (ServerKind server : servers) {
            columns.put(
                    server.title() + unit,
                    workload -> value(new Cell(pipeline, workload, server), metric));
        }
    }

    private void addRatios(
            Map<String, Function<Workload, String>> columns,
            int pipeline,
            Function<Sample, Double> metric,
            Function<Double, String> format) {
        for (ServerKind peer : peers()) {
            columns.put(
                    "LogKV / " + peer.title(),
                    workload ->
                            ratio(new Cell(pipeline, workload, peer), metric)
                                    .map(format)
                                    .orElse("-"));
        }
    }

    private String value(Cell cell, Function<Sample, Double> metric) {
        List<Double> values = values(cell, metric);
        if (values.isEmpty()) {
            return hasFailed(cell) ? FAILED : "-";
        }
        return Figures.spread(Samples.median(values), values);
    }

    /** Returns the geometric mean of the ratios and the worst one, unless one is missing. */
    private List<String> mean(
            List<Cell> peers,
            Function<Sample, Double> metric,
            Comparator<Double> worstFirst,
            Function<Double, String> format) {
        List<Double> ratios = peers.stream().flatMap(peer -> ratio(peer, metric).stream()).toList();
        if (ratios.isEmpty() || ratios.size() < peers.size()) {
            return List.of("-", "-");
        }
        double logarithm = ratios.stream().mapToDouble(Math::log).sum() / ratios.size();
        Double worst = Collections.min(ratios, worstFirst);
        Workload test = peers.get(ratios.indexOf(worst)).workload();
        return List.of(format.apply(Math.exp(logarithm)), format.apply(worst) + " (" + test + ")");
    }

    /** Returns LogKV's median divided by a peer's. A run may be too short to have either. */
    private Optional<Double> ratio(Cell peer, Function<Sample, Double> metric) {
        List<Double> own =
                values(new Cell(peer.pipeline(), peer.workload(), ServerKind.LOGKV), metric);
        List<Double> other = values(peer, metric);
        return own.isEmpty() || other.isEmpty()
                ? Optional.empty()
                : Optional.of(Samples.median(own) / Samples.median(other))
                        .filter(ratio -> ratio > 0 && Double.isFinite(ratio));
    }

    private List<ServerKind> peers() {
        return servers.contains(ServerKind.LOGKV)
                ? servers.stream().filter(server -> server != ServerKind.LOGKV).toList()
                : List.of();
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
