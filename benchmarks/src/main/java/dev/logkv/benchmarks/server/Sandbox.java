package dev.logkv.benchmarks.server;

import dev.logkv.benchmarks.workload.Trees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Owns the child processes and the temporary directory of a run. Closing it, which a shutdown hook
 * also does, kills the processes, removes the control groups and deletes the directory.
 */
public final class Sandbox implements AutoCloseable {

    private static final int QUOTED_LINES_MAX = 5;

    private final Path directory;
    private final Duration timeout;
    private final List<Process> children = new ArrayList<>();
    private final List<MemoryGroup> groups = new ArrayList<>();
    private boolean closed;

    /** A child process, and the file that receives its standard output and error. */
    public record Child(String name, Process process, Path log) {

        /** Returns an exception that ends with the last lines of the output. */
        public IOException failure(String what) throws IOException {
            List<String> lines = output().lines().filter(line -> !line.isBlank()).toList();
            int from = Math.max(0, lines.size() - QUOTED_LINES_MAX);
            return new IOException(
                    name
                            + " "
                            + what
                            + ": "
                            + String.join(" / ", lines.subList(from, lines.size())));
        }

        public String output() throws IOException {
            return Files.readString(log, StandardCharsets.ISO_8859_1);
        }

        /** Sends SIGKILL to the process and its descendants, and waits for the process. */
        public void kill() {
            Sandbox.kill(process);
        }
    }

    private Sandbox(Path directory, Duration timeout) {
        this.directory = directory;
        this.timeout = timeout;
    }

    public static Sandbox create(Path parent, Duration timeout) {
        try {
            Path directory =
                    Files.createTempDirectory(Files.createDirectories(parent), "logkv-benchmarks-");
            var sandbox = new Sandbox(directory.toAbsolutePath(), timeout);
            Runtime.getRuntime().addShutdownHook(new Thread(sandbox::close));
            return sandbox;
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot write to --directory: " + e, e);
        }
    }

    /** Returns the time limit of a single step. */
    public Duration timeout() {
        return timeout;
    }

    public synchronized Path newDirectory() throws IOException {
        checkOpen();
        return Files.createTempDirectory(directory, "store-");
    }

    /** Creates a control group, which outlives the child processes. */
    synchronized MemoryGroup limitMemory(long mebibytes) throws IOException {
        checkOpen();
        groups.add(MemoryGroup.create(mebibytes));
        return groups.getLast();
    }

    public synchronized Child start(String name, List<String> command) throws IOException {
        checkOpen();
        Path log = Files.createTempFile(directory, "output-", ".txt");
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        children.removeIf(child -> !child.isAlive());
        children.add(process);
        process.getOutputStream().close();
        return new Child(name, process, log);
    }

    /** Runs a command and returns its output; throws if it fails or exceeds the limit. */
    public String run(List<String> command, Duration limit)
            throws IOException, InterruptedException {
        Child child = start(command.getFirst(), command);
        try {
            if (!child.process().waitFor(limit)) {
                throw child.failure("timed out after " + limit.toSeconds() + " s");
            }
            if (child.process().exitValue() != 0) {
                throw child.failure("exited with code " + child.process().exitValue());
            }
            return child.output();
        } finally {
            child.kill();
            Files.deleteIfExists(child.log());
        }
    }

    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        children.forEach(Sandbox::kill);
        try {
            for (MemoryGroup group : groups) {
                group.close();
            }
            Trees.delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void checkOpen() {
        if (closed) {
            throw new IllegalStateException("the run was interrupted");
        }
    }

    private static void kill(Process process) {
        if (process.isAlive()) {
            List<ProcessHandle> descendants = process.descendants().toList();
            process.destroyForcibly();
            descendants.forEach(ProcessHandle::destroyForcibly);
            process.onExit().join();
        }
    }
}
