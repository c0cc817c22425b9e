package dev.logkv.benchmarks.record;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs the child processes of a record. */
final class Programs {

    /** The time that a part has to stop its own children and to delete its stores. */
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(1);

    private Programs() {}

    /** Returns the lines of a short command's standard output; throws if it fails. */
    static List<String> output(List<String> command) throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        process.getOutputStream().close();
        List<String> lines = process.inputReader(StandardCharsets.UTF_8).lines().toList();
        if (process.waitFor() != 0) {
            throw new IOException(
                    String.join(" ", command) + " exited with code " + process.exitValue());
        }
        return lines;
    }

    /**
     * Runs a command on this console, and stops it at the limit or when this JVM is stopped.
     * Returns its exit code.
     */
    static int run(List<String> command, Duration limit) throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(command)
                        .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        var hook = new Thread(() -> stop(process));
        Runtime.getRuntime().addShutdownHook(hook);
        if (!process.waitFor(limit)) {
            System.err.println("stopping the part after " + limit.toSeconds() + " s");
            stop(process);
        }
        // This throws during a shutdown, so that the record neither stores the part nor starts
        // another.
        Runtime.getRuntime().removeShutdownHook(hook);
        return process.exitValue();
    }

    private static void stop(Process process) {
        process.destroy();
        process.onExit()
                .completeOnTimeout(process, STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }
}
