package dev.logkv.benchmarks.server;

import dev.logkv.benchmarks.suite.Figures;
import dev.logkv.benchmarks.suite.Markdown;
import dev.logkv.benchmarks.workload.Samples;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Option;

/**
 * Measures the server's CPU time for JSON commands. One connection sends pipelines to the keys in
 * turn, and checks every reply. The servers take turns, while the others are suspended.
 */
final class Documents extends ServerPart {

    private static final Duration SETTLE_LIMIT = Duration.ofSeconds(5);
    private static final int PIPELINE = 16;
    private static final int SMALL_ITEMS = 12;
    private static final int LARGE_ITEMS = 12_000;
    private static final int SMALL_KEYS = 10_000;
    private static final int LARGE_KEYS = 4;

    /** The counter's first value, whose length no run changes. */
    private static final long COUNT = 1_000_000_000;

    /**
     * A command on documents that all begin the same.
     *
     * @param arguments the command's name and its arguments after the key
     * @param reply gives the reply from the number of earlier requests to the same key
     */
    private record Test(
            String name,
            int keys,
            String document,
            List<String> arguments,
            LongFunction<String> reply) {
        String[] request(int key) {
            var words = new ArrayList<>(arguments);
            words.add(1, "document:" + key);
            return words.toArray(String[]::new);
        }
    }

    @Option(names = "--servers", paramLabel = "A,B", description = ServerKind.CHOICES)
    private String servers = "logkv,kvrocks";

    @Option(names = "--rounds", paramLabel = "N", description = "Measured rounds.")
    private int rounds = 3;

    @Option(names = "--warm-up-rounds", paramLabel = "N", description = "Discarded rounds.")
    private int warmUpRounds = 2;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "Duration of a run.")
    private double seconds = 1;

    @Override
    public void validate() {
        ServerKind.parse(servers);
        requireRange("--rounds", rounds, 1, 1_000);
        requireRange("--warm-up-rounds", warmUpRounds, 0, 1_000);
        requireRange("--seconds", seconds, 0, 60);
    }

    @Override
    public void measure(Sandbox sandbox, Markdown page) throws IOException, InterruptedException {
        List<ServerKind> kinds = available(sandbox, ServerKind.parse(servers));
        var running = new ArrayList<Server>();
        for (ServerKind kind : kinds) {
            Server server = server(sandbox, kind, false, List.of());

            server.start();
            server.suspend();
            running.add(server);
        }
        List<Test> tests = tests();
        var micros = new HashMap<String, List<Double>>();
        for (int round = 1 - warmUpRounds; round <= rounds; round++) {
            for (Test test : tests) {
                for (Server server : running) {
                    String cell = cell(test, server.kind());
                    double sample = cpuMicros(server, test);
                    progress(
                            "round " + round + ", " + cell + ": " + Figures.number(sample) + " us");
                    if (round >= 1) {
                        micros.computeIfAbsent(cell, _ -> new ArrayList<>()).add(sample);
                        keep(cell, sample);
                    }
                }
            }
        }
        page.paragraph(
                String.format(
                        Locale.ROOT,
                        "Pipelines of %d; each run: %s s; rounds: %d. Cells are medians and ranges. A ratio below 1 is a win.",
                        PIPELINE,
                        seconds,
                        rounds));
        page.table(table(tests, kinds, micros));
    }

    private static List<Test> tests() {
        String small = document(SMALL_ITEMS);
        String large = document(LARGE_ITEMS);
        List<String> increment = List.of("JSON.NUMINCRBY", "$.total", "1");
        LongFunction<String> count = earlier -> "[" + (COUNT + earlier + 1) + "]";
        LongFunction<String> length = earlier -> Long.toString(LARGE_ITEMS + earlier + 1);
        return List.of(
                new Test(
                        "SET, 1 KB", SMALL_KEYS, small, List.of("JSON.SET", "$", small), _ -> "OK"),
                new Test("GET, 1 KB", SMALL_KEYS, small, List.of("JSON.GET"), _ -> small),
                new Test(
                        "GET of the last member, 1 KB",
                        SMALL_KEYS,
                        small,
                        List.of("JSON.GET", "$.total"),
                        _ -> "[" + COUNT + "]"),
                new Test("NUMINCRBY of the last member, 1 KB", SMALL_KEYS, small, increment, count),
                new Test("NUMINCRBY of the last member, 1 MB", LARGE_KEYS, large, increment, count),
                new Test(
                        "ARRAPPEND to the root, 1 MB",
                        LARGE_KEYS,
                        items(LARGE_ITEMS),
                        List.of("JSON.ARRAPPEND", "$", item(0)),
                        length),
                new Test(
                        "ARRAPPEND to a member, 1 MB",
                        LARGE_KEYS,
                        large,
                        List.of("JSON.ARRAPPEND", "$.items", item(0)),
                        length));
    }

    /** Names are in alphabetical order, in which Kvrocks returns them. */
    private static String document(int items) {
        return "{\"items\":" + items(items) + ",\"total\":" + COUNT + "}";
    }

    private static String items(int count) {
        return IntStream.range(0, count)
                .mapToObj(Documents::item)
                .collect(Collectors.joining(",", "[", "]"));
    }

    private static String item(int number) {
        return String.format(
                Locale.ROOT,
                "{\"id\":%d,\"name\":\"Product %05d\",\"price\":%d.25,\"stocked\":true,\"tags\":[\"a\",\"b\"]}",
                100_000 + number,
                number,
                10 + number % 90);
    }

    /** Runs a test, and returns the CPU time per request, with the background work after it. */
    private double cpuMicros(Server server, Test test) throws IOException, InterruptedException {
        server.resume();
        long requests = 0;
        double before;
        try (Connection connection = server.connect()) {
            for (int key = 0; key < test.keys(); key++) {
                connection.expect("OK", "JSON.SET", "document:" + key, "$", test.document());
            }
            server.settle(SETTLE_LIMIT);
            before = server.cpuSeconds();
            long began = System.nanoTime();
            do {
                pipeline(connection, test, requests);
                requests += PIPELINE;
            } while (secondsSince(began) < seconds);
        }
        server.settle(SETTLE_LIMIT);
        double micros = (server.cpuSeconds() - before) * 1e6 / requests;
        server.suspend();
        return micros;
    }

    private static void pipeline(Connection connection, Test test, long first) throws IOException {
        for (long i = first; i < first + PIPELINE; i++) {
            connection.send(test.request((int) (i % test.keys())));
        }
        connection.flush();
        for (long i = first; i < first + PIPELINE; i++) {
            connection.expectReply(test.reply().apply(i / test.keys()), test.name());
        }
    }

    private static List<List<String>> table(
            List<Test> tests, List<ServerKind> kinds, Map<String, List<Double>> micros) {
        List<ServerKind> peers = kinds.subList(1, kinds.size());
        var header = new ArrayList<>(List.of("test"));
        kinds.forEach(kind -> header.add(kind.title() + ", CPU us/request"));
        peers.forEach(peer -> header.add(kinds.getFirst().title() + " / " + peer.title()));
        var rows = new ArrayList<List<String>>(List.of(header));
        for (Test test : tests) {
            List<List<Double>> cells =
                    kinds.stream()
                            .map(kind -> micros.getOrDefault(cell(test, kind), List.of()))
                            .toList();
            var row = new ArrayList<>(List.of(test.name()));
            cells.forEach(cell -> row.add(Figures.spread(Samples.median(cell), cell)));
            cells.stream()
                    .skip(1)
                    .forEach(cell ->
                            row.add(
                                    Figures.number(
                                            Samples.median(cells.getFirst())
                                                    / Samples.median(cell))));
            rows.add(row);
        }
        return rows;
    }

    private static String cell(Test test, ServerKind kind) {
        return test.name() + ", " + kind.title();
    }
}
