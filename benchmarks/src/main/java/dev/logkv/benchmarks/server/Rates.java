package dev.logkv.benchmarks.server;

import dev.logkv.benchmarks.suite.Figures;
import dev.logkv.benchmarks.suite.Markdown;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Option;

/**
 * Runs redis-benchmark's tests on each server in turn, while the others are suspended. Servers can
 * differ by orders of magnitude, so runs have the same duration rather than the same request count.
 * A run's CPU time includes the background work that follows it.
 */
final class Rates extends ServerPart {

    private static final Duration SETTLE_LIMIT = Duration.ofSeconds(2);

    private final boolean sync;

    @Option(names = "--servers", paramLabel = "A,B", description = "logkv, redis, kvrocks or all.")
    private String servers;

    @Option(
            names = "--tests",
            paramLabel = "A,B",
            description = "Tests as in redis-benchmark -t, such as set,lrange_100, or all.")
    private String tests;

    @Option(names = "--pipelines", paramLabel = "N,N", description = "Pipeline lengths.")
    private String pipelines = "1,16";

    @Option(names = "--clients", paramLabel = "N", description = "Connections.")
    private int clients = 50;

    @Option(names = "--keys", paramLabel = "N", description = "Range of random keys and members.")
    private int keys = 1_000_000;

    @Option(names = "--value-bytes", paramLabel = "N", description = "Size of a value.")
    private int valueBytes = 3;

    @Option(names = "--rounds", paramLabel = "N", description = "Measured rounds.")
    private int rounds = 3;

    @Option(names = "--warm-up-rounds", paramLabel = "N", description = "Discarded rounds.")
    private int warmUpRounds = 1;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "Target duration of a run.")
    private double seconds;

    @Option(
            names = "--requests",
            paramLabel = "N",
            description = "Requests of every run, instead of --seconds; 0 for that.")
    private int fixedRequests;

    /** The request count of each cell's next run. */
    private final Map<RateTable.Cell, Integer> counts = new HashMap<>();

    private Rates(boolean sync, String servers, String tests, double seconds) {
        this.sync = sync;
        this.servers = servers;
        this.tests = tests;
        this.seconds = seconds;
    }

    static Rates unsynced() {
        return new Rates(false, "all", "all", 1);
    }

    static Rates synced() {
        return new Rates(true, "logkv,redis", "set", 3);
    }

    @Override
    void validate() {
        ServerKind.parse(servers);
        workloads();
        pipelineLengths();
        requireRange("--clients", clients, 1, 10_000);
        requireRange("--keys", keys, 1, 1e9);
        requireRange("--value-bytes", valueBytes, 1, 65_536);
        requireRange("--rounds", rounds, 1, 1_000);
        requireRange("--warm-up-rounds", warmUpRounds, 0, 1_000);
        requireRange("--seconds", seconds, 0.01, 3_600);
        requireRange("--requests", fixedRequests, 0, RedisBenchmark.REQUESTS_MAX);
    }

    @Override
    void measure(Sandbox sandbox, Markdown page) throws IOException, InterruptedException {
        RedisBenchmark tool = redisBenchmark(sandbox, clients, keys);
        List<ServerKind> kinds = available(sandbox, ServerKind.parse(servers));
        var running = new ArrayList<Server>();
        for (ServerKind kind : kinds) {
            running.add(startSuspended(sandbox, kind));
        }
        var table = new RateTable(kinds);
        for (int round = 1 - warmUpRounds; round <= rounds; round++) {
            for (int pipeline : pipelineLengths()) {
                for (Workload workload : workloads()) {
                    for (Server server : running) {
                        var cell = new RateTable.Cell(pipeline, workload, server.kind());
                        if (!table.hasFailed(cell)) {
                            measureRound(tool, server, cell, round, table);
                        }
                    }
                }
            }
            Collections.rotate(running, 1);
        }
        report(table, page);
    }

    private Server startSuspended(Sandbox sandbox, ServerKind kind)
            throws IOException, InterruptedException {
        progress("starting " + kind.title());
        Server server = server(sandbox, kind, sync, List.of());
        server.start();
        if (workloads().contains(Workload.GET)) {
            try (Connection connection = server.connect()) {
                new Dataset(valueBytes).load(connection, 0, keys);
            }
        }
        server.settle(SETTLE_LIMIT);
        server.suspend();
        return server;
    }

    /** Measures a cell once. Rounds below 1 are the warm-up. */
    private void measureRound(
            RedisBenchmark tool, Server server, RateTable.Cell cell, int round, RateTable table)
            throws IOException, InterruptedException {
        String name =
                String.format(
                        Locale.ROOT,
                        "%s, pipeline %d, %s, %s",
                        round < 1 ? "warm-up" : "round " + round,
                        cell.pipeline(),
                        cell.workload(),
                        cell.server().title());
        try {
            server.resume();
            RateTable.Sample sample = sample(tool, server, cell, round >= 1);
            progress(name + ": " + Figures.number(sample.rate()) + "/s");
            if (round >= 1) {
                table.add(cell, sample);
                keep(cell.name(), sample);
            }
        } catch (IOException e) {
            table.fail(cell);
            fail(name, e);
        }
        server.suspend();
    }

    /** Runs a test, with more requests each time, until a run is long enough. */
    private RateTable.Sample sample(
            RedisBenchmark tool, Server server, RateTable.Cell cell, boolean measured)
            throws IOException, InterruptedException {
        int pipeline = cell.pipeline();
        Workload workload = cell.workload();
        Duration settleLimit = measured ? SETTLE_LIMIT : Duration.ZERO;
        try (Connection connection = server.connect()) {
            while (true) {
                int requests =
                        fixedRequests > 0
                                ? Math.ceilDiv(fixedRequests, pipeline) * pipeline
                                : counts.getOrDefault(cell, tool.firstRequests(pipeline));
                if (workload.prepare(connection, requests, valueBytes)) {
                    server.settle(settleLimit);
                }
                double cpuBefore = server.cpuSeconds();
                var result = tool.run(server, pipeline, requests, workload.arguments(valueBytes));
                server.settle(settleLimit);
                double cpuMicros = (server.cpuSeconds() - cpuBefore) * 1e6 / requests;
                workload.verify(connection);
                counts.put(cell, tool.nextRequests(pipeline, requests, result, seconds));
                if (fixedRequests > 0 || RedisBenchmark.isLongEnough(requests, result, seconds)) {
                    return new RateTable.Sample(result.rate(), result.p99Millis(), cpuMicros);
                }
            }
        }
    }

    private void report(RateTable table, Markdown page) {
        page.paragraph(
                String.format(
                        Locale.ROOT,
                        "Clients: %d; keys: %,d; value bytes: %,d; each run: %s; rounds: %d."
                                + " Cells are medians and ranges. A ratio above 1 is a win for"
                                + " rates and a loss for CPU time.",
                        clients,
                        keys,
                        valueBytes,
                        fixedRequests > 0 ? fixedRequests + " requests" : "about " + seconds + " s",
                        rounds));
        page.table(RateTable.join("pipeline", pipelineLengths(), n -> table.rates(n, workloads())));
        page.paragraph("CPU time of the server:");
        page.table(RateTable.join("pipeline", pipelineLengths(), n -> table.cpu(n, workloads())));
    }

    private List<Workload> workloads() {
        return Names.select("test", tests, List.of(Workload.values()));
    }

    private List<Integer> pipelineLengths() {
        return numbers("--pipelines", pipelines);
    }
}
