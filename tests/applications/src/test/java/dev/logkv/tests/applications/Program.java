package dev.logkv.tests.applications;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A child process whose output goes to a file. Closing it kills it and its descendants. */
public final class Program implements AutoCloseable {
    /** Far longer than any scenario should take, also on a busy machine. */
    private static final long TIMEOUT_SECONDS = 180;

    private final List<String> command;
    private final Process process;
    private final Path log;

    /** Starts a process, with a new log in the given directory. */
    public Program(ProcessBuilder builder, Path logs) {
        command = builder.command();
        try {
            String name = Path.of(command.getFirst()).getFileName().toString();
            log = Files.createTempFile(logs, name + "-", ".log");
            process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Runtime.getRuntime().addShutdownHook(new Thread(this::kill));
    }

    /** Returns a builder for a command whose words are converted to strings. */
    public static ProcessBuilder command(Object... words) {
        return new ProcessBuilder(Stream.of(words).map(Object::toString).toList());
    }

    /** Fails with the name of a package, unless a command that needs it succeeds. */
    static void require(String name, Object... command) {
        try {
            Programs.run(command);
        } catch (AssertionError | UncheckedIOException e) {
            throw new IllegalStateException(
                    "this test needs %s (./dev install); %s".formatted(name, e.getMessage()));
        }
    }

    /** Waits until the output contains a text, and fails at once if the process ends first. */
    void awaitOutput(String text) {
        Await.until(() -> {
            boolean wasAlive = process.isAlive();
            String output = output();
            if (!wasAlive && !output.contains(text)) {
                throw new IllegalStateException(command + " has exited:\n" + output);
            }
            assertThat(output).contains(text);
        });
    }

    /** Closes the input, asserts that the process ends with success, and returns its output. */
    String finish() {
        try {
            process.getOutputStream().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        process.onExit().completeOnTimeout(process, TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
        assertThat(process.isAlive()).as("%s timed out:\n%s", command, output()).isFalse();
        assertThat(process.exitValue()).as("%s failed:\n%s", command, output()).isZero();
        return output();
    }

    /** Sends SIGTERM, and asserts that the process ends with success. */
    void terminate() {
        process.toHandle().destroy();
        finish();
    }

    /** Sends SIGKILL to the process and its descendants, and waits for the process. */
    void kill() {
        List<ProcessHandle> descendants = process.descendants().toList();
        process.destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
    }

    String output() {
        try {
            return new String(Files.readAllBytes(log), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        kill();
    }
}
