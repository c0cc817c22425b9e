package dev.logkv.benchmarks.suite;

import dev.logkv.benchmarks.engine.Engines;
import dev.logkv.benchmarks.workload.Families;
import dev.logkv.benchmarks.workload.Family;
import dev.logkv.benchmarks.workload.Measured;
import dev.logkv.benchmarks.workload.Plan;
import dev.logkv.benchmarks.workload.Session;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The entry point of a measured JVM, which runs one step of one family on one engine. Appends a
 * line of JSON to the result file for each completed workload.
 *
 * <p>Arguments: engine, family, step, plan as JSON, store directory, result file.
 */
public final class Child {

    private Child() {}

    /** Runs the step. A wrong result ends the JVM with an exception. */
    public static void main(String[] args) throws IOException {
        Family family = Families.named(args[1]);
        int step = Integer.parseInt(args[2]);
        Plan plan = Json.LINES.readValue(args[3], Plan.class);
        Path results = Path.of(args[5]);
        var session =
                new Session(
                        Engines.named(args[0]),
                        Path.of(args[4]),
                        plan,
                        measured -> append(results, measured));
        family.run(session, step);
        if (family.isKilled(step)) {
            Files.createFile(ready(results));
            while (System.in.read() >= 0) {
                // Wait for the parent to kill this process.
            }
        }
        // Do not wait for threads that the engine left running.
        System.exit(0);
    }

    /** Returns the marker file that asks the parent to kill this process. */
    static Path ready(Path results) {
        return results.resolveSibling(results.getFileName() + ".ready");
    }

    private static void append(Path results, Measured measured) {
        try {
            Files.writeString(
                    results,
                    Json.LINES.writeValueAsString(measured) + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
