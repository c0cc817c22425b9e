package dev.logkv.benchmarks.record;

import dev.logkv.benchmarks.suite.Json;
import dev.logkv.benchmarks.suite.ReportFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;

/**
 * The files of a record: the report, its charts, {@code setup.json}, and {@code results/PART.json}
 * for each part that has run.
 */
record RecordDirectory(Path path) {

    Path report() {
        return path.resolve(ReportFiles.REPORT);
    }

    Optional<Setup> setup() throws IOException {
        return read(setupFile(), Setup.class);
    }

    /**
     * Starts a record, or continues the one that is there.
     *
     * @throws IllegalArgumentException if that one has another setup
     */
    void open(Setup setup) throws IOException {
        Setup stored = setup().orElse(setup);
        if (!stored.equals(setup)) {
            throw new IllegalArgumentException(
                    "%s was recorded with %s, not with %s; use a new directory"
                            .formatted(path, stored, setup));
        }
        write(setupFile(), Json.LINES.writeValueAsString(setup) + "\n");
    }

    Optional<Outcome> outcome(Part part) throws IOException {
        return read(outcomeFile(part), Outcome.class);
    }

    /** Stores a part's outcome, and its charts. */
    void store(Part part, Outcome outcome, Path output) throws IOException {
        try (DirectoryStream<Path> charts = Files.newDirectoryStream(output, "*.svg")) {
            for (Path chart : charts) {
                write(path.resolve(chart.getFileName()), Files.readString(chart));
            }
        }
        if (part.name().equals(HeadlineChart.PART)) {
            write(path.resolve(HeadlineChart.FILE), new HeadlineChart(outcome.results()).svg());
        }
        write(outcomeFile(part), Json.LINES.writeValueAsString(outcome) + "\n");
    }

    void writeReport(String report) throws IOException {
        write(report(), report);
    }

    private Path setupFile() {
        return path.resolve("setup.json");
    }

    private Path outcomeFile(Part part) {
        return path.resolve("results").resolve(part.name() + ".json");
    }

    private static <T> Optional<T> read(Path file, Class<T> type) throws IOException {
        return Files.exists(file)
                ? Optional.of(Json.LINES.readValue(Files.readString(file), type))
                : Optional.empty();
    }

    /** Replaces a file atomically, so that an interrupted record can be continued. */
    private static void write(Path file, String content) throws IOException {
        Path temporary = file.toAbsolutePath().resolveSibling(file.getFileName() + ".tmp");
        Files.createDirectories(temporary.getParent());
        Files.writeString(temporary, content);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
