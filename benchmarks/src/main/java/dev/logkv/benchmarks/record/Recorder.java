package dev.logkv.benchmarks.record;

import dev.logkv.benchmarks.suite.Json;
import dev.logkv.benchmarks.suite.Markdown;
import dev.logkv.benchmarks.suite.ReportFiles;
import dev.logkv.benchmarks.workload.Trees;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * Runs parts one after another, and rewrites the report after each. A part that fails is stored as
 * such, and the next one runs.
 *
 * @param directory the open record
 * @param setup its setup
 * @param available the requirements that are met, with their versions
 * @param cpu reads the machine's CPU time
 * @param out receives the plan, the progress and the durations
 */
record Recorder(
        RecordDirectory directory,
        Setup setup,
        Map<Requirement, String> available,
        CpuClock cpu,
        PrintWriter out) {

    /** Reads the machine's CPU time. */
    interface CpuClock {
        CpuTicks read() throws IOException;
    }

    /** Runs the benchmark command. */
    interface Launcher {
        /** Returns the exit code; the command writes its {@link ReportFiles} to the output. */
        int run(Part part, List<String> arguments, Path output)
                throws IOException, InterruptedException;
    }

    /**
     * Runs the named parts, or without names those that have not succeeded undisturbed yet.
     *
     * @return whether none of them failed
     */
    boolean run(List<Part> named, Launcher launcher) throws IOException, InterruptedException {
        boolean succeeded = true;
        List<Part> parts = plan(named);
        writeReport();
        for (Part part : parts) {
            out.println("\n== " + part.name());
            out.flush();
            succeeded &= run(part, launcher).succeeded();
            writeReport();
        }
        var page = new Markdown();
        page.table(report().durations());
        out.println("\n" + page + "report: " + directory.report());
        out.flush();
        return succeeded;
    }

    /** Prints what will happen to each part, and returns those that will run. */
    private List<Part> plan(List<Part> named) throws IOException {
        var parts = new ArrayList<Part>();
        var rows = new ArrayList<List<String>>(List.of(List.of("part", "estimate", "plan")));
        for (Part part : Parts.ALL) {
            boolean done =
                    directory
                            .outcome(part)
                            .filter(outcome -> outcome.succeeded() && !outcome.wasDisturbed())
                            .isPresent();
            String plan = "run";
            if (named.isEmpty() ? done : !named.contains(part)) {
                plan = done ? "already recorded" : "not selected";
            } else if (!missing(part).isEmpty()) {
                plan = "SKIPPED: needs " + missing(part);
            } else {
                parts.add(part);
            }
            rows.add(List.of(part.name(), RecordReport.minutes(part.seconds()), plan));
        }
        int seconds = parts.stream().mapToInt(Part::seconds).sum();
        rows.add(
                List.of(
                        "to run",
                        RecordReport.minutes(seconds),
                        setup.trial() ? "a trial, which takes far less" : ""));
        var page = new Markdown();
        page.table(rows);
        out.print(page);
        return parts;
    }

    private String missing(Part part) {
        return part.needs().stream()
                .filter(need -> !available.containsKey(need))
                .map(Requirement::title)
                .collect(Collectors.joining(", "));
    }

    private Outcome run(Part part, Launcher launcher) throws IOException, InterruptedException {
        List<String> arguments = part.arguments(setup.trial(), setup.trades());
        Path output = Files.createTempDirectory("logkv-record-");
        try {
            Instant started = Instant.now().truncatedTo(ChronoUnit.SECONDS);
            CpuTicks before = cpu.read();
            int exit = launcher.run(part, arguments, output);
            long seconds = Duration.between(started, Instant.now()).toSeconds();
            JsonNode results = Json.LINES.readTree(read(output.resolve(ReportFiles.RESULTS), "{}"));
            var outcome =
                    new Outcome(
                            arguments,
                            setup,
                            versions(part),
                            started.toString(),
                            seconds,
                            cpu.read().stolenPercentSince(before),
                            exit,
                            read(output.resolve(ReportFiles.SUMMARY), ""),
                            results);
            if (directory.outcome(part).filter(stored -> stored.outranks(outcome)).isEmpty()) {
                directory.store(part, outcome, output);
            }
            return outcome;
        } finally {
            Trees.delete(output);
        }
    }

    private Map<String, String> versions(Part part) {
        var versions = new LinkedHashMap<String, String>();
        part.needs().forEach(need -> versions.put(need.title(), available.getOrDefault(need, "")));
        versions.values().removeIf(String::isEmpty);
        return versions;
    }

    private static String read(Path file, String absent) throws IOException {
        return Files.exists(file) ? Files.readString(file) : absent;
    }

    private void writeReport() throws IOException {
        directory.writeReport(report().page());
    }

    private RecordReport report() throws IOException {
        var outcomes = new HashMap<Part, Outcome>();
        for (Part part : Parts.ALL) {
            directory.outcome(part).ifPresent(outcome -> outcomes.put(part, outcome));
        }
        return new RecordReport(setup, Parts.ALL, outcomes, this::missing);
    }
}
