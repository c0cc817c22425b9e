package dev.logkv.benchmarks.server;

import dev.logkv.benchmarks.workload.Trees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Owns the child processes and the temporary directory of a run. Closing it, which a shutdown hook
 * also does, kills the processes, removes the control groups and disks, and deletes the directory.
 */
public final class Sandbox implements AutoCloseable {

    private static final int QUOTED_LINES_MAX = 5;

    private final Path directory;
    private final Duration timeout;
    private final List<Process> children = new ArrayList<>();
    private final List<MemoryGroup> groups = new ArrayList<>();
    private final Map<Path, LoopDisk> disks = new HashMap<>();
    private boolean countsDiskWrites;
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

        /** Throws an exception with the exit code and last output if the process has ended. */
        void checkAlive() throws IOException {
            if (!process.isAlive()) {
                throw failure("exited with code " + process.exitValue());
            }
        }

        /** Returns a number from {@code /proc/PID/status}. */
        public long status(String field) throws IOException {
            for (String line : Files.readAllLines(Server.proc(process.pid(), "status"))) {
                if (line.startsWith(field + ":")) {
                    return Long.parseLong(line.replaceAll("[^0-9]", ""));
                }
            }
            throw failure("has exited");
        }

        /** Returns the user and system time of the process and its descendants, in clock ticks. */
        public long cpuTicks() throws IOException {
            while (true) {
                checkAlive();
                List<ProcessHandle> processes = processes();
                try {
                    long ticks = 0;
                    for (ProcessHandle each : processes) {
                        ticks +=
                                Server.parseCpuTicks(
                                        Files.readString(Server.proc(each.pid(), "stat")));
                    }
                    return ticks;
                } catch (IOException e) {
                    // A child that has ended meanwhile is in its parent's time on the next attempt.
                    if (processes.stream().allMatch(ProcessHandle::isAlive)) {
                        throw e;
                    }
                }
            }
        }

        /** Returns the process and its descendants, or nothing if it has ended. */
        public List<ProcessHandle> processes() {
            return process.isAlive()
                    ? Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList()
                    : List.of();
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
        Path created = Files.createTempDirectory(directory, "store-");
        if (countsDiskWrites) {
            disks.put(created, LoopDisk.mount(created));
        }
        return created;
    }

    /**
     * Gives each later {@link #newDirectory} a disk of its own, if this process may mount one.
     * Returns a sentence for the report that says whether it may.
     */
    public synchronized String countDiskWrites() {
        countsDiskWrites = true;
        try {
            newDirectory();
            return "Each process has an ext4 file system on a loop device, which counts its writes.";
        } catch (IOException e) {
            countsDiskWrites = false;
            return "Disk writes are not counted, which needs root: " + e.getMessage();
        }
    }

    /** Returns the bytes written to the disk of a directory, or NaN if they are not counted. */
    public synchronized double diskBytes(Path counted) throws IOException {
        LoopDisk disk = disks.get(counted);
        return disk == null ? Double.NaN : disk.writtenBytes();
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
            for (LoopDisk disk : disks.values()) {
                disk.close();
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
