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
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Runs {@link Workload}s with redis-benchmark on each server in turn, while the others are
 * suspended. A server is also suspended between its runs, so its background work competes with a
 * later run and counts as that run's CPU time. The means thus say more than a single test.
 */
@Command(
        footer =
                """

                Each server is loaded with the strings and a leaderboard that the tests need. The data stays
                between rounds, so the hash and the sets grow. Only the server that is being measured runs. Its
                CPU time covers all threads, and background work counts for the test during which it runs, so
                read the geometric means first. Redis and Valkey do not rewrite their append-only file, whereas
                LogKV flushes and compacts as usual. After each run, the collection's size and a sample of
                values are checked.

                Without pipelining, a run has a quarter of the requests. In the mix, Kvrocks omits SPOP, ZPOPMIN,
                ZREVRANK and XADD, which would take it too long; name them in --tests with --seconds.\
                """)
final class Rates extends ServerPart {

    private static final Duration SETTLE_LIMIT = Duration.ofSeconds(2);

    /** A run's CPU time includes this long after its last reply. */
    private static final Duration TAIL = Duration.ofMillis(100);

    /** Requests without pipelining are several times slower, so a run has fewer. */
    private static final int UNPIPELINED_DIVISOR = 4;

    private static final Set<Workload> SLOW_IN_KVROCKS =
            Set.of(Workload.SPOP, Workload.ZPOPMIN, Workload.ZREVRANK, Workload.XADD);

    private final boolean sync;

    @Option(names = "--servers", paramLabel = "A,B", description = ServerKind.CHOICES)
    private String servers;

    @Option(
            names = "--tests",
            paramLabel = "A,B",
            description = "Tests such as get,set_ex,lrange_100, or mix, pages or all.")
    private String tests;

    @Option(names = "--pipelines", paramLabel = "N,N", description = "Pipeline lengths.")
    private String pipelines;

    @Option(names = "--clients", paramLabel = "N", description = "Connections.")
    private int clients = 50;

    @Option(
            names = {"--keys", "--members"},
            paramLabel = "N",
            description = "Range of random keys and members.")
    private int keys = 1_000_000;

    @Option(names = "--value-bytes", paramLabel = "N", description = "Size of a value.")
    private int valueBytes = 100;

    @Option(names = "--rounds", paramLabel = "N", description = "Measured rounds.")
    private int rounds = 3;

    @Option(names = "--warm-up-rounds", paramLabel = "N", description = "Discarded rounds.")
    private int warmUpRounds = 1;

    @Option(
            names = "--seconds",
            paramLabel = "SECONDS",
            description = "Target duration of a run; 0 for a length in proportion to --keys.")
    private double seconds;

    @Option(
            names = {"--requests", "--operations"},
            paramLabel = "N",
            description = "Requests of every run, instead of --seconds; 0 for that.")
    private int fixedRequests;

    /** The request count of each cell's next run, if runs have a target duration. */
    private final Map<RateTable.Cell, Integer> counts = new HashMap<>();

    private record Contender(Server server, RateKeys keys) {}

    private Rates(boolean sync, String servers, String tests, String pipelines, double seconds) {
        this.sync = sync;
        this.servers = servers;
        this.tests = tests;
        this.pipelines = pipelines;
        this.seconds = seconds;
    }

    static Rates mix() {
        return new Rates(false, "logkv,valkey", "mix", "16", 0);
    }

    static Rates leaderboard() {
        return new Rates(false, "logkv,redis", "zincrby,zrevrank", "1,16", 0);
    }

    static Rates synced() {
        return new Rates(true, "logkv,redis", "set", "1,16", 3);
    }

    @Override
    public void validate() {
        ServerKind.parse(servers);
        workloads();
        pipelineLengths();
        requireRange("--clients", clients, 1, 10_000);
        requireRange("--keys", keys, 1, 1e9);
        requireRange("--value-bytes", valueBytes, 1, 65_536);
        requireRange("--rounds", rounds, 1, 1_000);
        requireRange("--warm-up-rounds", warmUpRounds, 0, 1_000);
        requireRange("--seconds", seconds, 0, 3_600);
        requireRange("--requests", fixedRequests, 0, RedisBenchmark.REQUESTS_MAX);
    }

    @Override
    public void measure(Sandbox sandbox, Markdown page) throws IOException, InterruptedException {
        RedisBenchmark tool = redisBenchmark(sandbox, clients, keys);
        List<ServerKind> kinds = available(sandbox, ServerKind.parse(servers));
        var running = new ArrayList<Contender>();
        for (ServerKind kind : kinds) {
            running.add(startSuspended(sandbox, kind));
        }
        var table = new RateTable(kinds);
        var cold = new RateTable(kinds);
        for (int round = 1 - warmUpRounds; round <= rounds; round++) {
            for (int pipeline : pipelineLengths()) {
                for (Workload workload : workloads()) {
                    for (Contender contender : running) {
                        var cell =
                                new RateTable.Cell(pipeline, workload, contender.server().kind());
                        if (!table.hasFailed(cell) && !isOmitted(cell.server(), workload)) {
                            measureRound(tool, contender, cell, round, table, cold);
                        }
                    }
                }
            }
            Collections.rotate(running, 1);
        }
        for (Contender contender : running) {
            finish(contender, table);
        }
        report(table, page);
        if (warmUpRounds > 0) {
            page.paragraph(
                    "Cold: the first round of the warm-up, on new processes. The tables above are warm.");
            page.table(
                    RateTable.join("pipeline", pipelineLengths(), n -> cold.rates(n, workloads())));
            addMeans(cold, page);
        }
    }

    private boolean isOmitted(ServerKind kind, Workload test) {
        return kind == ServerKind.KVROCKS && tests.equals("mix") && SLOW_IN_KVROCKS.contains(test);
    }

    private Contender startSuspended(Sandbox sandbox, ServerKind kind)
            throws IOException, InterruptedException {
        progress("starting " + kind.title());
        Server server = server(sandbox, kind, sync, List.of());
        if (kind.hasAppendOnlyFile()) {
            // A rewrite would slow whichever test it falls into.
            server.addArguments("--auto-aof-rewrite-percentage", "0");
        } else if (kind == ServerKind.KVROCKS) {
            server.addArguments("--workers", "" + Runtime.getRuntime().availableProcessors());
        }
        server.start();
        boolean checksRanks = !isOmitted(kind, Workload.ZREVRANK);
        var contender = new Contender(server, new RateKeys(keys, valueBytes, checksRanks));
        try (Connection connection = server.connect()) {
            contender.keys().load(connection, workloads());
        }
        server.settle(SETTLE_LIMIT);
        server.suspend();
        return contender;
    }

    /** Measures a cell once. Rounds below 1 are the warm-up, and the first of them is cold. */
    private void measureRound(
            RedisBenchmark tool,
            Contender contender,
            RateTable.Cell cell,
            int round,
            RateTable table,
            RateTable cold)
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
            contender.server().resume();
            RateTable.Sample sample = sample(tool, contender, cell);
            progress(name + ": " + Figures.number(sample.rate()) + "/s");
            if (round >= 1) {
                table.add(cell, sample);
                keep(cell.name(), sample);
            } else if (round == 1 - warmUpRounds) {
                cold.add(cell, sample);
                keep(cell.name() + ", cold", sample);
            }
        } catch (IOException e) {
            cold.fail(cell);
            table.fail(cell);
            fail(name, e);
        }
        contender.server().suspend();
    }

    /** Runs a test. With a target duration, it repeats it with more requests until that is met. */
    private RateTable.Sample sample(RedisBenchmark tool, Contender contender, RateTable.Cell cell)
            throws IOException, InterruptedException {
        Server server = contender.server();
        int pipeline = cell.pipeline();
        List<String> test = cell.workload().arguments(contender.keys().value());
        try (Connection connection = server.connect()) {
            while (true) {
                int requests = Math.ceilDiv(requests(tool, cell), pipeline) * pipeline;
                RateKeys.Check check =
                        contender.keys().prepare(connection, cell.workload(), requests);
                double cpuBefore = server.cpuSeconds();
                var result = tool.run(server, pipeline, requests, test);
                Thread.sleep(TAIL);
                double cpuMicros = (server.cpuSeconds() - cpuBefore) * 1e6 / requests;
                check.run();
                counts.put(cell, tool.nextRequests(pipeline, requests, result, seconds));
                if (!isTimed() || RedisBenchmark.isLongEnough(requests, result, seconds)) {
                    return new RateTable.Sample(result.rate(), cpuMicros);
                }
            }
        }
    }

    private int requests(RedisBenchmark tool, RateTable.Cell cell) {
        int least = tool.firstRequests(cell.pipeline());
        if (isTimed()) {
            return counts.getOrDefault(cell, least);
        }
        int share =
                cell.workload().requests(keys) / (cell.pipeline() == 1 ? UNPIPELINED_DIVISOR : 1);
        return fixedRequests > 0 ? fixedRequests : Math.max(least, share);
    }

    private boolean isTimed() {
        return fixedRequests == 0 && seconds > 0;
    }

    /** Runs the check that is too long for the time between two runs, and ends the server. */
    private void finish(Contender contender, RateTable table) throws InterruptedException {
        Server server = contender.server();
        try {
            server.resume();
            try (Connection connection = server.connect()) {
                contender.keys().checkCounters(connection);
            }
        } catch (IOException e) {
            pipelineLengths()
                    .forEach(n -> table.fail(new RateTable.Cell(n, Workload.INCR, server.kind())));
            fail("the counters of " + server.kind().title(), e);
        }
        server.kill();
    }

    private void report(RateTable table, Markdown page) {
        String length =
                fixedRequests > 0 ? fixedRequests + " requests" : "in proportion to the keys";
        page.paragraph(
                String.format(
                        Locale.ROOT,
                        "Clients: %d; keys: %,d; value bytes: %,d; each run: %s; rounds: %d."
                                + " Cells are medians and ranges. A ratio above 1 is a win for"
                                + " rates and a loss for CPU time.",
                        clients,
                        keys,
                        valueBytes,
                        isTimed() ? "about " + seconds + " s" : length,
                        rounds));
        addMeans(table, page);
        page.table(RateTable.join("pipeline", pipelineLengths(), n -> table.rates(n, workloads())));
        page.paragraph("CPU time of the server:");
        page.table(RateTable.join("pipeline", pipelineLengths(), n -> table.cpu(n, workloads())));
    }

    private void addMeans(RateTable table, Markdown page) {
        List<List<String>> means =
                RateTable.join("pipeline", pipelineLengths(), n -> table.means(n, workloads()));
        if (workloads().size() > 1 && means.size() > 1) {
            page.table(means);
        }
    }

    private List<Workload> workloads() {
        return Workload.parse(tests);
    }

    private List<Integer> pipelineLengths() {
        return numbers("--pipelines", pipelines);
    }
}
