package dev.logkv.build;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A child JVM for a test, by default with this JVM's class path. Closing it kills the process. */
public final class ChildJvm implements AutoCloseable {

    /** The timeout of {@link #limited} in seconds, far longer than any read should take. */
    private static final int READ_SECONDS_MAX = Effort.of(120, 1200);

    /** A JVM that imitates another operating system passes these on to its children. */
    private static final List<String> STAND_IN_PROPERTIES =
            List.of(
                    "logkv.standIn",
                    "os.name",
                    "line.separator",
                    "org.graalvm.nativeimage.imagecode",
                    "java.nio.file.spi.DefaultFileSystemProvider");

    private final Process process;
    private final BufferedReader output;

    private ChildJvm(Process process) {
        this.process = process;
        this.output =
                new BufferedReader(
                        new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    }

    /** Starts a main class. The child inherits the test's standard error. */
    public static ChildJvm start(Class<?> main, List<String> options, String... arguments)
            throws IOException {
        return start(List.of(), System.getProperty("java.class.path"), main, options, arguments);
    }

    /**
     * Starts a main class under a wrapper command and with the given class path.
     *
     * @param around the wrapper command, to which the java command is appended
     */
    public static ChildJvm start(
            List<String> around,
            String classPath,
            Class<?> main,
            List<String> options,
            String... arguments)
            throws IOException {
        List<String> command = new ArrayList<>(around);
        command.addAll(command(classPath, main, options, arguments));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.redirectError(ProcessBuilder.Redirect.INHERIT);
        return new ChildJvm(builder.start());
    }

    /** Returns the command line of a child JVM, for a test that redirects its streams itself. */
    public static List<String> command(
            String classPath, Class<?> main, List<String> options, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-ea", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.add("--enable-native-access=ALL-UNNAMED");
        if (System.getProperty("logkv.standIn") != null) {
            STAND_IN_PROPERTIES.forEach(
                    name -> command.add("-D" + name + "=" + System.getProperty(name)));
        }
        command.addAll(Effort.options());
        command.addAll(options);
        command.addAll(List.of("-cp", classPath, main.getName()));
        command.addAll(List.of(arguments));
        return command;
    }

    /** Runs a read of the child's output. On timeout, kills the child, which ends the read. */
    public <T extends @Nullable Object> T limited(Supplier<T> reading) {
        CompletableFuture<Void> limit =
                CompletableFuture.runAsync(
                        this::killAll,
                        CompletableFuture.delayedExecutor(READ_SECONDS_MAX, TimeUnit.SECONDS));
        try {
            return reading.get();
        } finally {
            limit.cancel(false);
        }
    }

    /** Returns the next line of output, or null at the end of the output. */
    public @Nullable String line() {
        try {
            return output.readLine();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns all remaining lines of output. */
    public List<String> lines() {
        return output.lines().toList();
    }

    public long pid() {
        return process.pid();
    }

    /** Writes a line to the child's standard input. */
    public void tell(String line) throws IOException {
        Writer input = process.outputWriter(StandardCharsets.UTF_8);
        input.write(line + "\n");
        input.flush();
    }

    /** Closes the child's standard input. */
    public void endInput() throws IOException {
        process.getOutputStream().close();
    }

    /**
     * Kills the child as {@code kill -9} does and waits for it to exit. Its output remains
     * readable.
     */
    public void kill() {
        process.toHandle().destroyForcibly(); // Process.destroyForcibly would close the streams
        exitCode();
    }

    /** Waits up to the given time and returns whether the child exited. */
    public boolean endsWithin(long time, TimeUnit unit) {
        try {
            process.onExit().get(time, unit);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException | ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Waits for the child to exit and returns its exit code. */
    public int exitCode() {
        return process.onExit().join().exitValue();
    }

    @Override
    public void close() {
        killAll();
        exitCode();
    }

    /**
     * Kills the process and its descendants, which include the JVM if there is a wrapper command.
     */
    private void killAll() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }
}
