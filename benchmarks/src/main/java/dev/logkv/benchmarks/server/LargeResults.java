package dev.logkv.benchmarks.server;

import dev.logkv.benchmarks.suite.Figures;
import dev.logkv.benchmarks.suite.Markdown;
import dev.logkv.benchmarks.workload.Samples;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import picocli.CommandLine.Option;

/** Measures the CPU time of commands that build a large result. */
final class LargeResults extends ServerPart {
    private static final int BATCH = 1000;
    private static final Duration SETTLE_MAX = Duration.ofSeconds(30);

    /** The two sets, and the two sorted sets, share half of their members. */
    private static final List<String> COMMANDS =
            List.of(
                    "SUNIONSTORE d s1 s2",
                    "SINTERSTORE d s1 s2",
                    "SDIFFSTORE d s1 s2",
                    "ZUNIONSTORE d 2 z1 z2",
                    "ZINTERSTORE d 2 z1 z2",
                    "ZRANGESTORE d z1 0 -1",
                    "COPY s1 d",
                    "COPY z1 d",
                    "COPY h d",
                    "SORT l ALPHA STORE d",
                    "SMEMBERS s1",
                    "SUNION s1 s2",
                    "HGETALL h",
                    "LRANGE l 0 -1",
                    "ZRANGE z1 0 -1 WITHSCORES");

    @Option(
            names = "--members",
            paramLabel = "N",
            description = "Members of each collection at the larger size.")
    private int members = 1_000_000;

    @Option(names = "--rounds", paramLabel = "N", description = "Runs of each command and size.")
    private int rounds = 3;

    @Override
    void validate() {
        requireRange("--members", members, 10 * BATCH, 1e8);
        requireRange("--rounds", rounds, 1, 100);
    }

    @Override
    void measure(Sandbox sandbox, Markdown page) throws IOException, InterruptedException {
        var servers = new ArrayList<Server>();
        for (ServerKind kind : available(sandbox, List.of(ServerKind.LOGKV, ServerKind.REDIS))) {
            servers.add(server(sandbox, kind, false, List.of()));
            if (kind == ServerKind.REDIS) {
                servers.getLast().addArguments("--appendonly", "no");
            }
            servers.getLast().start();
        }
        var rows = new ArrayList<List<String>>();
        rows.add(new ArrayList<>(List.of("command")));
        COMMANDS.forEach(command -> rows.add(new ArrayList<>(List.of("`" + command + "`"))));
        for (int size : List.of(members / 10, members)) {
            for (Server server : servers) {
                fill(server, size);
                rows.getFirst()
                        .add(String.format(Locale.ROOT, "%s, %,d", server.kind().title(), size));
            }
            for (int i = 0; i < COMMANDS.size(); i++) {
                for (Server server : servers) {
                    rows.get(i + 1).add(millis(server, COMMANDS.get(i), size));
                }
                progress(String.join(" | ", rows.get(i + 1)));
            }
        }
        page.paragraph(
                "Milliseconds of the process's CPU time until the reply has arrived, and in parentheses until compaction has ended too. They are medians, by the size of each input. Redis stores nothing.");
        page.table(rows);
    }

    /** Adds members to a collection, with the arguments that a function gives for each. */
    static void add(
            Connection connection, String command, int from, int to, IntFunction<String> member)
            throws IOException {
        for (int start = from; start < to; start += BATCH) {
            var request = new StringBuilder(command);
            for (int i = start; i < Math.min(to, start + BATCH); i++) {
                request.append(' ').append(member.apply(i));
            }
            connection.call(request.toString().split(" "));
        }
    }

    private static void fill(Server server, int size) throws IOException {
        try (Connection connection = server.connect()) {
            connection.expect("OK", "FLUSHALL");
            for (int set = 1; set <= 2; set++) {
                int from = (set - 1) * size / 2;
                add(connection, "SADD s" + set, from, from + size, i -> "user:" + i);
                add(connection, "ZADD z" + set, from, from + size, i -> i + " user:" + i);
            }
            add(connection, "HSET h", 0, size, i -> "user:" + i + " " + i);
            add(connection, "RPUSH l", 0, size, i -> "user:" + Integer.reverse(i));
        }
    }

    private String millis(Server server, String command, int size)
            throws IOException, InterruptedException {
        var samples = new ArrayList<Double>();
        var totals = new ArrayList<Double>();
        try (Connection connection = server.connect()) {
            for (int round = 0; round < rounds; round++) {
                connection.call("DEL", "d");
                server.settle(SETTLE_MAX);
                double before = server.cpuSeconds();
                connection.send(command.split(" "));
                connection.flush();
                long count = connection.readCount();
                if (count != 1 && count < size / 2) {
                    throw new IOException(command + " returned " + count);
                }
                samples.add(1000 * (server.cpuSeconds() - before));
                server.settle(SETTLE_MAX);
                totals.add(1000 * (server.cpuSeconds() - before));
                keep(
                        server.kind().title() + " " + command + " " + size,
                        List.of(samples.getLast(), totals.getLast()));
            }
        }
        return Figures.number(Samples.median(samples))
                + " ("
                + Figures.number(Samples.median(totals))
                + ")";
    }
}
