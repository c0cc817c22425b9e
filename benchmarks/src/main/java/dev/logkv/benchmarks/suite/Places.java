package dev.logkv.benchmarks.suite;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Option;

/** The options that say where a subcommand creates its stores and its report, and its help. */
public final class Places {

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            description = "Where the temporary stores are created.")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(names = "--output", paramLabel = "DIR", description = "Receives the report.")
    private Path output = Path.of("benchmarks/target/report");

    @Option(names = "--help", usageHelp = true, description = "Shows this help.")
    boolean help;

    /** Returns the parent of the temporary stores. */
    public Path directory() {
        return directory;
    }

    /** Writes the {@link ReportFiles}. */
    public void write(String title, String summary, Map<String, Object> results)
            throws IOException {
        new ReportFiles(title, summary, "", results).write(output, directory);
    }
}
