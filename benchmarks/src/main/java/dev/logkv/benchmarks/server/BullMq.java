package dev.logkv.benchmarks.server;

import dev.logkv.benchmarks.suite.Figures;
import dev.logkv.benchmarks.suite.Markdown;
import dev.logkv.benchmarks.workload.Samples;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/**
 * Runs BullMQ jobs with delays, priorities and retries, and then checks the result of each. One
 * Node.js process adds and processes them. The servers take turns, with a new process per round.
 */
final class BullMq extends ServerPart {

    private static final Path PROJECT = Path.of("tests/applications/src/test/resources/bullmq");
    private static final List<String> FILES =
            List.of("package.json", "package-lock.json", "jobs.js", "load.js");
    private static final String TENTH = "tenth ";
    private static final int TENTHS = 10;

    /** One round on one server: the seconds of each tenth, and the server's CPU time. */
    record Round(int jobs, List<Double> seconds, double cpuSeconds) {

        /** Parses the output of {@code load.js}, which may be mixed with warnings. */
        static Round parse(String output, int jobs, double cpuSeconds) throws IOException {
            List<Double> seconds =
                    output.lines()
                            .filter(line -> line.startsWith(TENTH))
                            .map(line -> Double.valueOf(line.substring(TENTH.length())))
                            .toList();
            if (seconds.size() != TENTHS) {
                throw new IOException("unexpected output of the load: " + output.strip());
            }
            return new Round(jobs, seconds, cpuSeconds);
        }

        double rate() {
            return jobs / seconds.stream().mapToDouble(Double::doubleValue).sum();
        }

        double rate(int tenth) {
            return jobs / (TENTHS * seconds.get(tenth));
        }

        double cpuMicros() {
            return cpuSeconds * 1e6 / jobs;
        }
    }

    @Option(names = "--servers", paramLabel = "A,B", description = ServerKind.CHOICES)
    private String servers = "logkv,redis";

    @Option(names = "--jobs", paramLabel = "N", description = "Jobs per round.")
    private int jobs = 100_000;

    @Option(names = "--warm-up", paramLabel = "N", description = "Jobs on another queue first.")
    private int warmUp = 20_000;

    @Option(names = "--backlog", paramLabel = "N", description = "The most unfinished jobs.")
    private int backlog = 2_000;

    @Option(names = "--concurrency", paramLabel = "N", description = "Jobs that run at once.")
    private int concurrency = 50;

    @Option(names = "--rounds", paramLabel = "N", description = "Rounds per server.")
    private int rounds = 3;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "Time limit per round.")
    private int seconds = 600;

    @Override
    public void validate() {
        ServerKind.parse(servers);
        requireRange("--jobs", jobs, TENTHS, 1e7);
        requireRange("--warm-up", warmUp, 0, 1e7);
        requireRange("--backlog", backlog, 100, 1e7);
        requireRange("--concurrency", concurrency, 1, 10_000);
        requireRange("--rounds", rounds, 1, 100);
        requireRange("--seconds", seconds, 1, 86_400);
    }

    @Override
    public void measure(Sandbox sandbox, Markdown page) throws IOException, InterruptedException {
        Path load = install(sandbox);
        List<ServerKind> kinds = available(sandbox, ServerKind.parse(servers));
        var results = new EnumMap<ServerKind, List<Round>>(ServerKind.class);
        try {
            for (int i = 0; i < rounds; i++) {
                for (ServerKind kind : i % 2 == 0 ? kinds : kinds.reversed()) {
                    Round round = round(sandbox, kind, load);
                    results.computeIfAbsent(kind, _ -> new ArrayList<>()).add(round);
                    keep(kind.title(), round);
                    progress(kind.title() + ": " + Figures.number(round.rate()) + " jobs/s");
                }
            }
        } finally {
            page.paragraph(
                    String.format(
                            Locale.ROOT,
                            "%,d jobs after a warm-up of %,d; backlog: %,d; concurrency: %d."
                                    + " Completed jobs are kept. Medians and ranges of the rounds.",
                            jobs,
                            warmUp,
                            backlog,
                            concurrency));
            page.table(totals(results));
            page.paragraph("Jobs per second in each tenth of a round:");
            page.table(tenths(results));
        }
    }

    /** Returns each server's rate and CPU time, and LogKV's rate divided by that rate. */
    static List<List<String>> totals(Map<ServerKind, List<Round>> results) {
        var rows = new ArrayList<List<String>>();
        rows.add(List.of("server", "jobs/s", "LogKV / server", "server's CPU us/job"));
        List<Round> own = results.get(ServerKind.LOGKV);
        results.forEach((kind, rounds) -> {
            double rate = median(rounds, Round::rate);
            rows.add(
                    List.of(
                            kind.title(),
                            spread(rounds, Round::rate),
                            own == null ? "-" : Figures.speedUp(median(own, Round::rate) / rate),
                            spread(rounds, Round::cpuMicros)));
        });
        return rows;
    }

    static List<List<String>> tenths(Map<ServerKind, List<Round>> results) {
        var header = new ArrayList<>(List.of("server"));
        IntStream.rangeClosed(1, TENTHS).forEach(tenth -> header.add(Integer.toString(tenth)));
        var rows = new ArrayList<List<String>>(List.of(header));
        results.forEach((kind, rounds) -> {
            var row = new ArrayList<>(List.of(kind.title()));
            IntStream.range(0, TENTHS)
                    .mapToDouble(tenth -> median(rounds, round -> round.rate(tenth)))
                    .forEach(rate -> row.add(Figures.number(rate)));
            rows.add(row);
        });
        return rows;
    }

    /** Installs the packages of the lock file, and returns the load's script. */
    private Path install(Sandbox sandbox) throws IOException, InterruptedException {
        Path directory = sandbox.newDirectory();
        for (String file : FILES) {
            Files.copy(PROJECT.resolve(file), directory.resolve(file));
        }
        try {
            note("Node.js: " + run(sandbox, "node", "--version").strip());
            run(sandbox, "npm", "ci", "--prefix", directory, "--ignore-scripts", "--no-audit");
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage() + "; BullMQ needs node and npm", e);
        }
        return directory.resolve("load.js");
    }

    private Round round(Sandbox sandbox, ServerKind kind, Path load)
            throws IOException, InterruptedException {
        Server server = server(sandbox, kind, false, List.of());
        int port = server.port();
        try {
            server.start();
            run(sandbox, "node", load, "run", port, "warm-up", warmUp, backlog, concurrency);
            double cpuBefore = server.cpuSeconds();
            String output =
                    run(sandbox, "node", load, "run", port, "mail", jobs, backlog, concurrency);
            Round round = Round.parse(output, jobs, server.cpuSeconds() - cpuBefore);
            run(sandbox, "node", load, "check", port, "mail", jobs);
            return round;
        } finally {
            server.kill();
        }
    }

    private String run(Sandbox sandbox, Object... command)
            throws IOException, InterruptedException {
        List<String> words = Stream.of(command).map(Object::toString).toList();
        return sandbox.run(words, Duration.ofSeconds(seconds));
    }

    private static String spread(List<Round> rounds, Function<Round, Double> metric) {
        return Figures.spread(median(rounds, metric), rounds.stream().map(metric).toList());
    }

    private static double median(List<Round> rounds, Function<Round, Double> metric) {
        return Samples.median(rounds.stream().map(metric).toList());
    }
}
