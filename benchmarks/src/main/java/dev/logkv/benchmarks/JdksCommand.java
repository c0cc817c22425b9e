package dev.logkv.benchmarks;

import dev.logkv.benchmarks.server.Part;
import dev.logkv.benchmarks.server.Sandbox;
import dev.logkv.benchmarks.suite.Figures;
import dev.logkv.benchmarks.suite.Markdown;
import dev.logkv.benchmarks.suite.Places;
import dev.logkv.benchmarks.workload.Samples;
import dev.logkv.benchmarks.workload.Trees;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code jdks} subcommand, which runs {@code JdkRun} on two JDKs in turn. */
@Command(
        name = "jdks",
        description = "The engine's CPU time on another JDK, beside this one.",
        showDefaultValues = true)
final class JdksCommand implements Callable<Integer> {

    private static final String PROGRAM = "JdkRun";
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    @Spec private CommandSpec spec;

    @Option(names = "--java", paramLabel = "PROGRAM", description = "The other JDK's java.")
    private String other = "java-21";

    @Option(names = "--entries", paramLabel = "N", description = "Entries in a store.")
    private int entries = 1_000_000;

    @Option(names = "--rounds", paramLabel = "N", description = "JVMs of each JDK.")
    private int rounds = 5;

    @Mixin private Places places = new Places();

    /** The nanoseconds per operation of each JVM, by workload and then by Java version. */
    private final Map<String, Map<String, List<Double>>> samples = new LinkedHashMap<>();

    @Override
    public Integer call() throws InterruptedException {
        Part.requireRange("--entries", entries, 10, 1e8);
        Part.requireRange("--rounds", rounds, 1, 1_000);
        try (var sandbox = Sandbox.create(places.directory(), TIMEOUT)) {
            measure(sandbox);
            report();
            return ExitCode.OK;
        } catch (IOException e) {
            spec.commandLine().getErr().println("FAILED: " + e.getMessage());
            return ExitCode.SOFTWARE;
        }
    }

    private void measure(Sandbox sandbox) throws IOException, InterruptedException {
        Path bin = Path.of(System.getProperty("java.home"), "bin");
        String classes = sandbox.newDirectory().toString();
        String path = classes + File.pathSeparator + System.getProperty("java.class.path");
        String source = "benchmarks/" + PROGRAM + ".java";
        String javac = bin.resolve("javac").toString();
        sandbox.run(List.of(javac, "--release=21", "-cp", path, "-d", classes, source), TIMEOUT);
        List<String> programs = List.of(other, bin.resolve("java").toString());
        for (int round = 0; round < rounds; round++) {
            for (String java : round % 2 == 0 ? programs : programs.reversed()) {
                Path stores = sandbox.newDirectory();
                var command = new ArrayList<>(List.of(java, "-XX:+UseSerialGC", "-Xmx1g"));
                command.addAll(List.of("-cp", path, PROGRAM, stores.toString(), "" + entries));
                sandbox.run(command, TIMEOUT).lines().forEach(this::add);
                Trees.delete(stores);
            }
        }
    }

    /** Takes a line of the program's output, which may also be a warning of the JVM. */
    private void add(String line) {
        String[] fields = line.split("\t", -1);
        if (fields.length == 3) {
            samples.computeIfAbsent(fields[0], _ -> new LinkedHashMap<>())
                    .computeIfAbsent(fields[1], _ -> new ArrayList<>())
                    .add(Double.parseDouble(fields[2]));
        }
    }

    private void report() throws IOException {
        var header = new ArrayList<>(List.of("CPU ns per operation"));
        header.addAll(samples.values().iterator().next().keySet());
        header.add("first / second");
        var rows = new ArrayList<List<String>>(List.of(header));
        samples.forEach(
                (workload, byVersion) -> {
                    List<Double> medians =
                            byVersion.values().stream().map(Samples::median).toList();
                    var row = new ArrayList<>(List.of(workload));
                    byVersion
                            .values()
                            .forEach(all -> row.add(Figures.spread(Samples.median(all), all)));
                    row.add(Figures.number(medians.getFirst() / medians.getLast()));
                    rows.add(row);
                });
        var page = new Markdown();
        page.table(rows);
        spec.commandLine().getOut().println(page);
        places.write("jdks", page.toString(), Map.of("entries", entries, "samples", samples));
    }
}
