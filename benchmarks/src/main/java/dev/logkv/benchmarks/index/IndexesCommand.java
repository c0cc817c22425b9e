package dev.logkv.benchmarks.index;

import dev.logkv.benchmarks.suite.Places;
import dev.logkv.benchmarks.workload.Trees;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code indexes} subcommand. The tables take turns, each round in a new JVM. */
@Command(
        name = "indexes",
        description = "A typed bucket with two indexes, beside hand-written upkeep and SQLite.",
        footer =
                """

                One thread inserts trades with a unique index on a reference and another on the price, changes
                prices, reads through both indexes, and counts by price. Each write is its own commit, except
                in insert-in-thousands. A cold row has the first operations of its kind, and a warm row follows
                a warm-up of three times its length. The tables must return the same records.

                Tables:
                  typed   a typed bucket, with default options
                  manual  three buckets of bytes, with the least upkeep that is correct under concurrent writers
                  sqlite  JDBC with prepared statements, in WAL mode with synchronous=NORMAL, which like LogKV's
                          default does not fsync a commit; its cache and mapping hold the whole database\
                """,
        showDefaultValues = true,
        sortOptions = false)
public final class IndexesCommand implements Callable<Integer> {

    private static final int RECORDS_MIN = 1000;
    private static final int RUN_MINUTES_MAX = 30;

    private record Sample(String table, long operations, long nanos, long cpuNanos, long checksum) {

        double rate() {
            return operations * 1e9 / nanos;
        }

        double cpuMicros() {
            return cpuNanos / 1e3 / operations;
        }
    }

    @Spec private CommandSpec spec;

    @Option(
            names = "--tables",
            split = ",",
            paramLabel = "NAME",
            description =
                    "typed, manual or sqlite; or build, which adds the indexes to loaded records.")
    private List<String> tables = List.of("typed", "manual", "sqlite");

    @Option(names = "--records", paramLabel = "N", description = "Number of records.")
    private int records = 1_000_000;

    @Option(names = "--rounds", paramLabel = "N", description = "Runs of each table.")
    private int rounds = 3;

    @Option(names = "--heap", paramLabel = "SIZE", description = "Heap of the measured JVMs.")
    private String heap = "2g";

    @Mixin private Places places = new Places();

    private final Map<String, List<Sample>> byWorkload = new LinkedHashMap<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (records < RECORDS_MIN || rounds < 1) {
            throw new IllegalArgumentException(
                    "--records must be at least " + RECORDS_MIN + ", and --rounds at least 1");
        }
        for (int round = 0; round < rounds; round++) {
            for (String table : round % 2 == 0 ? tables : tables.reversed()) {
                if (!run(table)) {
                    spec.commandLine().getErr().println("FAILED: " + table);
                    return ExitCode.SOFTWARE;
                }
            }
        }
        return report(spec.commandLine().getOut());
    }

    private boolean run(String table) throws IOException, InterruptedException {
        Path work = Files.createTempDirectory(places.directory(), "logkv-indexes");
        Path lines = work.resolve("output");
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx" + heap,
                                "--enable-native-access=ALL-UNNAMED",
                                "-cp",
                                System.getProperty("java.class.path"),
                                IndexRun.class.getName(),
                                table,
                                Files.createDirectory(work.resolve("store")).toString(),
                                Integer.toString(records))
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .redirectOutput(lines.toFile())
                        .start();
        try {
            if (!process.waitFor(RUN_MINUTES_MAX, TimeUnit.MINUTES) || process.exitValue() != 0) {
                return false;
            }
            for (String line : Files.readAllLines(lines, StandardCharsets.UTF_8)) {
                String[] words = line.split(" ", -1);
                byWorkload
                        .computeIfAbsent(words[0], _ -> new ArrayList<>())
                        .add(
                                new Sample(
                                        table,
                                        Long.parseLong(words[1]),
                                        Long.parseLong(words[2]),
                                        Long.parseLong(words[3]),
                                        Long.parseLong(words[4])));
            }
            return true;
        } finally {
            process.destroyForcibly().waitFor();
            Trees.delete(work);
        }
    }

    private int report(PrintWriter out) throws IOException {
        var text =
                new StringBuilder(
                        """
                        | workload | table | per second: median (range) | first table's ratio | CPU microseconds each |
                        |---|---|--:|--:|--:|
                        """);
        var failures = new StringBuilder();
        for (Map.Entry<String, List<Sample>> workload : byWorkload.entrySet()) {
            List<Sample> all = workload.getValue();
            double first = median(sorted(all, all.getFirst().table, Sample::rate));
            for (String table : all.stream().map(Sample::table).distinct().toList()) {
                double[] rates = sorted(all, table, Sample::rate);
                text.append(
                        String.format(
                                Locale.ROOT,
                                "| %s | %s | %,.0f (%,.0f to %,.0f) | %.2f | %.2f |\n",
                                workload.getKey(),
                                table,
                                median(rates),
                                rates[0],
                                rates[rates.length - 1],
                                first / median(rates),
                                median(sorted(all, table, Sample::cpuMicros))));
            }
            if (all.stream().mapToLong(Sample::checksum).distinct().count() > 1) {
                failures.append("\nFAILED: the tables returned different records in ")
                        .append(workload.getKey())
                        .append('\n');
            }
        }
        String summary = text.append(failures).toString();
        out.print(summary);
        out.flush();
        places.write("indexes", summary, Map.of("records", records, "samples", byWorkload));
        return failures.isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private static double[] sorted(
            List<Sample> all, String table, ToDoubleFunction<Sample> figure) {
        return all.stream()
                .filter(each -> each.table.equals(table))
                .mapToDouble(figure)
                .sorted()
                .toArray();
    }

    private static double median(double[] sorted) {
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }
}
