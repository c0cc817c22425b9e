package dev.logkv.benchmarks.server;

import dev.logkv.benchmarks.suite.Figures;
import dev.logkv.benchmarks.suite.Markdown;
import dev.logkv.benchmarks.workload.Samples;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import picocli.CommandLine.Option;

/**
 * Measures a leaderboard: an operation adds to a random player's score and reads its rank. The
 * servers take turns with the same operations, and must reply with the same ranks.
 */
final class Leaderboard extends ServerPart {
    private static final int SCORES = 1_000_000;
    private static final int POINTS_MAX = 1_000;
    private static final int FILL_BATCH = 1_000;

    private record Sample(double rate, long rankSum) {}

    @Option(names = "--members", paramLabel = "N", description = "Players.")
    private int members = 1_000_000;

    @Option(names = "--clients", paramLabel = "N", description = "Connections.")
    private int clients = 50;

    @Option(names = "--pipelines", paramLabel = "N,N", description = "Operations per round trip.")
    private String pipelines = "1,16";

    @Option(names = "--operations", paramLabel = "N", description = "Operations of a run.")
    private int operations = 80_000;

    @Option(names = "--rounds", paramLabel = "N", description = "Measured rounds.")
    private int rounds = 5;

    @Option(names = "--warm-up-rounds", paramLabel = "N", description = "Discarded rounds.")
    private int warmUpRounds = 2;

    @Override
    void validate() {
        numbers("--pipelines", pipelines);
        requireRange("--members", members, 1, 1e9);
        requireRange("--clients", clients, 1, 1_000);
        requireRange("--operations", operations, 1, 1e9);
        requireRange("--rounds", rounds, 1, 1_000);
        requireRange("--warm-up-rounds", warmUpRounds, 0, 1_000);
    }

    @Override
    void measure(Sandbox sandbox, Markdown page) throws IOException, InterruptedException {
        var servers = new ArrayList<Server>();
        for (ServerKind kind : available(sandbox, List.of(ServerKind.LOGKV, ServerKind.REDIS))) {
            Server server = server(sandbox, kind, false, List.of());
            server.start();
            fill(server);
            server.suspend();
            servers.add(server);
        }
        var rates = new LinkedHashMap<String, List<Double>>();
        for (int round = 1 - warmUpRounds; round <= rounds; round++) {
            for (int pipeline : numbers("--pipelines", pipelines)) {
                var rankSums = new HashSet<Long>();
                for (Server server : servers) {
                    String name = "pipeline " + pipeline + ", " + server.kind().title();
                    server.resume();
                    Sample sample =
                            run(server, pipeline, new SplittableRandom(10_000L * round + pipeline));
                    server.suspend();
                    progress(name + ": " + Figures.number(sample.rate()) + "/s");
                    rankSums.add(sample.rankSum());
                    if (round >= 1) {
                        rates.computeIfAbsent(name, _ -> new ArrayList<>()).add(sample.rate());
                        keep(name, sample.rate());
                    }
                }
                if (rankSums.size() > 1) {
                    throw new IOException("the servers disagree about ranks");
                }
            }
        }
        var rows = new ArrayList<>(List.of(List.of("run", "operations/s")));
        rates.forEach(
                (name, all) -> rows.add(List.of(name, Figures.spread(Samples.median(all), all))));
        page.paragraph(
                String.format(
                        Locale.ROOT,
                        "`ZINCRBY` plus `ZREVRANK` on %,d members, from %d clients. Cells are medians and ranges.",
                        members,
                        clients));
        page.table(rows);
    }

    private void fill(Server server) throws IOException {
        var random = new SplittableRandom(0);
        try (Connection connection = server.connect()) {
            for (int from = 0; from < members; from += FILL_BATCH) {
                var command = new ArrayList<>(List.of("ZADD", "board"));
                for (int i = from; i < Math.min(members, from + FILL_BATCH); i++) {
                    command.addAll(List.of(Integer.toString(random.nextInt(SCORES)), "user:" + i));
                }
                connection.call(command.toArray(String[]::new));
            }
        }
    }

    private Sample run(Server server, int pipeline, SplittableRandom random) throws IOException {
        var connections = new ArrayList<Connection>();
        try {
            while (connections.size() < clients) {
                connections.add(server.connect());
            }
            int trips = Math.ceilDiv(operations, pipeline);
            long began = System.nanoTime();
            for (int trip = 0; trip < trips + clients; trip++) {
                Connection connection = connections.get(trip % clients);
                for (int i = 0; trip >= clients && i < 2 * pipeline; i++) {
                    connection.read();
                }
                for (int i = 0; trip < trips && i < pipeline; i++) {
                    String player = "user:" + random.nextInt(members);
                    connection.send(
                            "ZINCRBY",
                            "board",
                            Integer.toString(1 + random.nextInt(POINTS_MAX)),
                            player);
                    connection.send("ZREVRANK", "board", player);
                }
                connection.flush();
            }
            double rate = (double) trips * pipeline / secondsSince(began);
            // The order of the connections is undefined, so only the final ranks can be compared.
            long rankSum = 0;
            for (int i = 0; i < 100; i++) {
                rankSum +=
                        Long.parseLong(
                                connections
                                        .getFirst()
                                        .call("ZRANK", "board", "user:" + random.nextInt(members)));
            }
            return new Sample(rate, rankSum);
        } finally {
            for (Connection connection : connections) {
                connection.close();
            }
        }
    }
}
