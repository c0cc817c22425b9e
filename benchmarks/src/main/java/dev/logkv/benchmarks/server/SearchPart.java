package dev.logkv.benchmarks.server;

import dev.logkv.benchmarks.suite.Figures;
import dev.logkv.benchmarks.suite.Markdown;
import dev.logkv.benchmarks.workload.Samples;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import picocli.CommandLine.Option;

/**
 * A benchmark whose rows are a server's CPU time for each request, with the background work that
 * follows.
 */
abstract class SearchPart extends ServerPart {
    static final int PIPELINE = 16;

    private static final Duration SETTLE_LIMIT = Duration.ofSeconds(60);

    @Option(
            names = "--seconds",
            paramLabel = "SECONDS",
            description = "Duration of each of two discarded and three measured runs.")
    private double seconds = 2;

    @Option(
            names = "--memory-limit",
            paramLabel = "MIB",
            description = "Limits the server's memory, with the page cache.")
    private int memoryLimit;

    private final Map<String, List<String>> rows = new LinkedHashMap<>();

    @Override
    public void validate() {
        requireRange("--seconds", seconds, 0, 60);
        requireRange("--memory-limit", memoryLimit, 0, 1 << 20);
    }

    /** Writes the table of all rows, and leaves empty what a later column lacks. */
    final void report(Markdown page, List<String> header) {
        var table = new ArrayList<List<String>>(List.of(header));
        for (List<String> row : rows.values()) {
            while (row.size() < header.size()) {
                row.add("");
            }
            table.add(row);
        }
        page.table(table);
    }

    /** Adds the next cell of a row. */
    final void addCell(String name, String cell) {
        rows.computeIfAbsent(name, _ -> new ArrayList<>(List.of(name))).add(cell);
        progress(name + ": " + cell);
    }

    final Server start(Sandbox sandbox, ServerKind kind) throws IOException, InterruptedException {
        Server server =
                server(
                        sandbox,
                        kind,
                        false,
                        memoryLimit == 0 ? List.of() : sandbox.limitMemory(memoryLimit).prefix());
        server.start();
        return server;
    }

    final void load(
            Server server,
            Connection connection,
            String name,
            int count,
            IntFunction<String[]> request,
            String reply)
            throws IOException, InterruptedException {
        long began = System.nanoTime();
        double before = server.cpuSeconds();
        finish(
                server,
                name,
                send(connection, PIPELINE, sent -> sent < count, request, reply),
                before,
                began);
    }

    final void finish(Server server, String name, int count, double cpuBefore, long began)
            throws IOException, InterruptedException {
        note(
                server.kind().title()
                        + ", "
                        + name
                        + ": "
                        + Figures.number(count / secondsSince(began))
                        + " per second");
        server.settle(SETTLE_LIMIT);
        add(server, name, List.of((server.cpuSeconds() - cpuBefore) * 1e6 / count));
    }

    final void repeat(
            Server server,
            Connection connection,
            String name,
            int pipeline,
            IntFunction<String[]> request,
            String replyStart)
            throws IOException, InterruptedException {
        var micros = new ArrayList<Double>();
        for (int round = 0; round < 5; round++) {
            double before = server.cpuSeconds();
            long began = System.nanoTime();
            int count =
                    send(
                            connection,
                            pipeline,
                            sent -> sent == 0 || secondsSince(began) < seconds,
                            request,
                            replyStart);
            server.settle(SETTLE_LIMIT);
            micros.add((server.cpuSeconds() - before) * 1e6 / count);
        }
        add(server, name, micros.subList(2, micros.size()));
    }

    final void add(Server server, String name, List<Double> micros) {
        String cell = Figures.spread(Samples.median(micros), micros);
        addCell(name, cell);
        micros.forEach(sample -> keep(name + ", " + server.kind().title(), sample));
    }

    /**
     * Sends requests while a test of their count holds, checks the replies, and returns the count.
     */
    static int send(
            Connection connection,
            int pipeline,
            IntPredicate proceeds,
            IntFunction<String[]> request,
            String replyStart)
            throws IOException {
        int sent = 0;
        while (proceeds.test(sent)) {
            int first = sent;
            do {
                connection.send(request.apply(sent++));
            } while (sent < first + pipeline && proceeds.test(sent));
            connection.flush();
            for (int i = first; i < sent; i++) {
                String reply = connection.read();
                if (!reply.startsWith(replyStart)) {
                    throw new IOException("expected " + replyStart + "but got " + reply);
                }
            }
        }
        return sent;
    }
}
