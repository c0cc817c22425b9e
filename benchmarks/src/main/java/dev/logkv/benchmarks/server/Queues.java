package dev.logkv.benchmarks.server;

import dev.logkv.benchmarks.suite.Figures;
import dev.logkv.benchmarks.suite.Markdown;
import dev.logkv.benchmarks.workload.Samples;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import picocli.CommandLine.Option;

/**
 * Measures whether a queue slows down as deleted elements accumulate. One connection alternates
 * pushes and pops behind a standing backlog, and checks every reply. An operation is one push and
 * one pop. Each queue has a new server, warmed up on another key so that compilation does not hide
 * a slowdown.
 */
final class Queues extends ServerPart {

    private static final int TENTHS = 10;

    /** A queue of consecutive numbers. */
    enum Kind {
        LIST,
        ZSET;

        String[] push(String key, long number) {
            return this == LIST
                    ? new String[] {"RPUSH", key, "job:" + number}
                    : new String[] {"ZADD", key, Long.toString(number), "job:" + number};
        }

        String pushReply(int length) {
            return this == LIST ? Integer.toString(length) : "1";
        }

        String pop() {
            return this == LIST ? "LPOP" : "ZPOPMIN";
        }

        /** Returns whether a pop returned the number; servers format scores differently. */
        boolean isPopReply(String reply, long number) {
            String[] words = reply.split(" ");
            return words[0].equals("job:" + number)
                    && (this == LIST
                            ? words.length == 1
                            : words.length == 2 && Double.parseDouble(words[1]) == (double) number);
        }
    }

    @Option(names = "--servers", paramLabel = "A,B", description = ServerKind.CHOICES)
    private String servers = "logkv,redis";

    @Option(names = "--queues", paramLabel = "A,B", description = "list, zset or all.")
    private String queues = "all";

    @Option(names = "--operations", paramLabel = "N", description = "Pushes, and as many pops.")
    private int operations = 2_000_000;

    @Option(names = "--warm-up", paramLabel = "N", description = "Operations on another key first.")
    private int warmUp = 500_000;

    @Option(names = "--backlog", paramLabel = "N", description = "Elements in the queue.")
    private int backlog = 10_000;

    @Option(names = "--pipeline", paramLabel = "N", description = "Operations per round trip.")
    private int pipeline = 16;

    @Option(
            names = "--seconds",
            paramLabel = "SECONDS",
            description = "Time limit per queue; a queue that exceeds it fails.")
    private double seconds = 180;

    @Override
    void validate() {
        ServerKind.parse(servers);
        kinds();
        requireRange("--operations", operations, TENTHS, 1e9);
        requireRange("--warm-up", warmUp, 0, 1e9);
        requireRange("--backlog", backlog, 0, 1e9);
        requireRange("--pipeline", pipeline, 1, 1_000);
        requireRange("--seconds", seconds, 0.01, 86_400);
    }

    @Override
    void measure(Sandbox sandbox, Markdown page) throws IOException, InterruptedException {
        var header = new ArrayList<>(List.of("queue", "server"));
        IntStream.rangeClosed(1, TENTHS).forEach(tenth -> header.add(Integer.toString(tenth)));
        header.addAll(List.of("last / first", "second half / first half"));
        var rows = new ArrayList<List<String>>(List.of(header));
        for (ServerKind serverKind : available(sandbox, ServerKind.parse(servers))) {
            for (Kind kind : kinds()) {
                String name = Names.of(kind) + ", " + serverKind.title();
                progress(name);
                var rates = new ArrayList<Double>();
                Server server = server(sandbox, serverKind, false, List.of());
                try {
                    server.start();
                    run(server, kind, rates);
                } catch (IOException e) {
                    fail(name, e);
                } finally {
                    server.kill();
                }
                rows.add(row(kind, serverKind, rates));
            }
        }
        page.paragraph(
                String.format(
                        Locale.ROOT,
                        "Operations per second in each tenth of %,d operations, each a push and a"
                                + " pop. Backlog: %,d; operations per round trip: %d. The halves"
                                + " are compared by their medians.",
                        operations,
                        backlog,
                        pipeline));
        page.table(rows);
    }

    /** Returns a table row. An incomplete run has no ratios. */
    static List<String> row(Kind kind, ServerKind server, List<Double> rates) {
        var row = new ArrayList<>(List.of(Names.of(kind), server.title()));
        rates.forEach(rate -> row.add(Figures.number(rate)));
        if (rates.size() < TENTHS) {
            row.addAll(Collections.nCopies(TENTHS - rates.size() + 2, "-"));
            return row;
        }
        double firstHalf = Samples.median(rates.subList(0, TENTHS / 2));
        row.add(Figures.number(rates.getLast() / rates.getFirst()));
        row.add(Figures.number(Samples.median(rates.subList(TENTHS / 2, TENTHS)) / firstHalf));
        return row;
    }

    private void run(Server server, Kind kind, List<Double> rates) throws IOException {
        long began = System.nanoTime();
        try (Connection connection = server.connect()) {
            fill(connection, kind, "warm-up");
            cycle(connection, kind, "warm-up", 0, warmUp, began);
            fill(connection, kind, "queue");
            for (long tenth = 0; tenth < TENTHS; tenth++) {
                long from = operations * tenth / TENTHS;
                long to = operations * (tenth + 1) / TENTHS;
                long tenthBegan = System.nanoTime();
                cycle(connection, kind, "queue", from, to, began);
                rates.add((to - from) / secondsSince(tenthBegan));
            }
        }
    }

    private void fill(Connection connection, Kind kind, String key) throws IOException {
        for (int from = 0; from < backlog; from += pipeline) {
            int to = Math.min(backlog, from + pipeline);
            for (int i = from; i < to; i++) {
                connection.send(kind.push(key, i));
            }
            connection.flush();
            for (int i = from; i < to; i++) {
                connection.expectReply(kind.pushReply(i + 1), "a push");
            }
        }
    }

    /** Pops the numbers of a range, and pushes one number for each. */
    private void cycle(Connection connection, Kind kind, String key, long from, long to, long began)
            throws IOException {
        String pushReply = kind.pushReply(backlog + 1);
        for (long first = from; first < to; first += pipeline) {
            if (secondsSince(began) > seconds) {
                throw new IOException("exceeded --seconds at operation " + first + " on " + key);
            }
            long end = Math.min(to, first + pipeline);
            for (long i = first; i < end; i++) {
                connection.send(kind.push(key, backlog + i));
                connection.send(kind.pop(), key);
            }
            connection.flush();
            for (long i = first; i < end; i++) {
                connection.expectReply(pushReply, "a push");
                String popped = connection.read();
                if (!kind.isPopReply(popped, i)) {
                    throw new IOException(
                            kind.pop() + " returned " + popped + "; expected job:" + i);
                }
            }
        }
    }

    private List<Kind> kinds() {
        return Names.select("queue", queues, List.of(Kind.values()));
    }
}
