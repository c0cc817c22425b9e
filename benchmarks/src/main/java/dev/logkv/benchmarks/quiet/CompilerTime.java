package dev.logkv.benchmarks.quiet;

import dev.logkv.benchmarks.server.Server;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Counts the CPU time of the JIT compiler threads of some JVMs. Not thread-safe. */
final class CompilerTime {

    /** The last reading of each thread. The JVM ends idle compiler threads, whose time stays. */
    private final Map<Path, Long> ticksByThread = new HashMap<>();

    /** Reads the threads of some processes, and returns the seconds of all threads read so far. */
    double seconds(List<ProcessHandle> processes) {
        for (ProcessHandle process : processes) {
            try (DirectoryStream<Path> threads =
                    Files.newDirectoryStream(Server.proc(process.pid(), "task"))) {
                threads.forEach(this::read);
            } catch (IOException ended) {
                // Its last readings stay.
            }
        }
        long ticks = ticksByThread.values().stream().mapToLong(Long::longValue).sum();
        return ticks / Server.TICKS_PER_SECOND;
    }

    private void read(Path thread) {
        try {
            String stat = Files.readString(thread.resolve("stat"));
            if (stat.contains(" CompilerThre")) { // Linux cuts a thread's name to 15 characters
                ticksByThread.put(thread, Server.parseTicks(stat, 2));
            }
        } catch (IOException ended) {
            // Its last reading stays.
        }
    }
}
