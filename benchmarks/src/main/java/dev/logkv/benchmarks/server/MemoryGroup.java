package dev.logkv.benchmarks.server;

import dev.logkv.benchmarks.suite.ChildProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A control group that limits memory, including the page cache. One group spans the restarts of a
 * server: in a new group, the pages that its predecessor cached would be free of charge.
 *
 * <p>{@code benchmarks/limited.sh} creates the group for a placeholder process, and removes it when
 * that process ends, which it does at the end of its standard input.
 */
final class MemoryGroup implements AutoCloseable {

    private static final Path ROOT = Path.of("/sys/fs/cgroup");

    private final Process placeholder;
    private final Path directory;

    private MemoryGroup(Process placeholder, Path directory) {
        this.placeholder = placeholder;
        this.directory = directory;
    }

    static MemoryGroup create(long mebibytes) throws IOException {
        Process placeholder =
                new ProcessBuilder(
                                ChildProcess.LIMITED,
                                Long.toString(mebibytes),
                                "sh",
                                "-c",
                                "cat /proc/self/cgroup; echo; exec cat")
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        List<String> membership =
                placeholder
                        .inputReader(StandardCharsets.UTF_8)
                        .lines()
                        .takeWhile(line -> !line.isEmpty())
                        .toList();
        if (membership.isEmpty()) {
            throw new IOException("cannot set a memory limit; run as root or set LOGKV_CGROUP");
        }
        return new MemoryGroup(placeholder, directory(membership));
    }

    /** Returns the memory controller's directory, given the lines of {@code /proc/PID/cgroup}. */
    static Path directory(List<String> membership) {
        Path unified = ROOT;
        for (String line : membership) {
            String[] fields = line.split(":", 3);
            if (List.of(fields[1].split(",")).contains("memory")) {
                return Path.of(ROOT.toString(), "memory", fields[2]);
            }
            if (fields[1].isEmpty()) {
                unified = Path.of(ROOT.toString(), fields[2]);
            }
        }
        return unified;
    }

    /** Returns the prefix of a command line that joins the group and keeps its process id. */
    List<String> prefix() {
        return List.of(
                "sh", "-c", "echo $$ >\"$0/cgroup.procs\" && exec \"$@\"", directory.toString());
    }

    /** Returns the highest memory use so far, including the page cache. */
    long peakBytes() throws IOException {
        Path version1 = directory.resolve("memory.max_usage_in_bytes");
        Path file = Files.exists(version1) ? version1 : directory.resolve("memory.peak");
        return Long.parseLong(Files.readString(file).strip());
    }

    /** Removes the group. Its other processes must have ended. */
    @Override
    public void close() throws IOException {
        placeholder.getOutputStream().close();
        placeholder.onExit().join();
        // Ctrl-C ends the script while the server is still in the group.
        Files.deleteIfExists(directory);
    }
}
