package dev.logkv.benchmarks.workload;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;

/**
 * Detects pauses of the whole machine, so that they are not charged to a store. Until this is
 * closed, one JVM per CPU, pinned to it, reads the clock every millisecond without locking, I/O or
 * garbage. There is one per CPU because a hypervisor can pause a single virtual CPU. Short gaps are
 * ignored, because the store's own threads can preempt the watcher.
 *
 * <p>Relies on all JVMs sharing the origin of {@link System#nanoTime}, as they do on Linux.
 */
public final class MachinePauses implements AutoCloseable {

    private static final long POLL_NANOS = 1_000_000;

    private static final long PAUSE_NANOS = 10_000_000;

    private static final Path STATUS = Path.of("/proc/self/status");

    private final List<Watcher> watchers = new ArrayList<>();

    /** The start and end time of each pause; filled by {@link #close}. */
    private final List<long[]> pauses = new ArrayList<>();

    private record Watcher(Process process, Path output) {}

    /** Starts the watchers. */
    public MachinePauses() {
        try {
            for (int processor : processors(Files.readAllLines(STATUS))) {
                watchers.add(start(processor));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Watcher start(int processor) throws IOException {
        Path output = Files.createTempFile("pauses", ".txt");
        var command = new ArrayList<>(List.of("taskset", "-c", String.valueOf(processor)));
        command.addAll(Jvm.command(List.of("-Xmx16m", "-XX:+UseSerialGC"), MachinePauses.class));
        Process process =
                new ProcessBuilder(command)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .redirectOutput(output.toFile())
                        .start();
        return new Watcher(process, output);
    }

    /**
     * Returns the processors that this process may use.
     *
     * @param status the lines of its {@code /proc/self/status}
     */
    static List<Integer> processors(List<String> status) {
        String label = "Cpus_allowed_list:";
        String list =
                status.stream()
                        .filter(line -> line.startsWith(label))
                        .map(line -> line.substring(label.length()).strip())
                        .findFirst()
                        .orElseThrow();
        List<Integer> processors = new ArrayList<>();
        for (String part : list.split(",")) {
            String[] ends = part.split("-");
            int last = Integer.parseInt(ends[ends.length - 1]);
            for (int i = Integer.parseInt(ends[0]); i <= last; i++) {
                processors.add(i);
            }
        }
        return processors;
    }

    /** Runs a watcher until standard input ends, then prints the start and end of each pause. */
    public static void main(String[] args) throws IOException {
        Queue<String> seen = new ConcurrentLinkedQueue<>();
        Thread.ofPlatform().daemon().start(() -> poll(seen));
        while (System.in.read() >= 0) {
            // Only the end of the input matters.
        }
        seen.forEach(System.out::println);
    }

    private static void poll(Queue<String> seen) {
        long last = System.nanoTime();
        while (true) {
            LockSupport.parkNanos(POLL_NANOS);
            long now = System.nanoTime();
            if (now - last >= PAUSE_NANOS) {
                seen.add(last + " " + now);
            }
            last = now;
        }
    }

    @Override
    public void close() {
        try {
            for (Watcher watcher : watchers) {
                watcher.process.getOutputStream().close();
                if (watcher.process.onExit().join().exitValue() != 0) {
                    throw new IOException("a clock watcher process failed");
                }
                for (String line : Files.readAllLines(watcher.output)) {
                    String[] pause = line.split(" ");
                    pauses.add(new long[] {Long.parseLong(pause[0]), Long.parseLong(pause[1])});
                }
                Files.delete(watcher.output);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns how much of one pause falls between two times, at most. Valid only after {@link
     * #close}.
     */
    public long longestDuring(long beganNanos, long endedNanos) {
        return longestDuring(beganNanos, endedNanos, pauses);
    }

    static long longestDuring(long began, long ended, List<long[]> pauses) {
        long longest = 0;
        for (long[] pause : pauses) {
            longest = Math.max(longest, Math.min(ended, pause[1]) - Math.max(began, pause[0]));
        }
        return longest;
    }

    /**
     * Returns the longest stall after subtracting machine pauses. Valid only after {@link #close}.
     *
     * @param stalls the start and end of each stall, from {@link System#nanoTime}
     */
    long longestBeside(List<long[]> stalls) {
        return longestBeside(stalls, pauses);
    }

    static long longestBeside(List<long[]> stalls, List<long[]> pauses) {
        long longest = 0;
        for (long[] stall : stalls) {
            // Several watchers may report the same pause, so use only the largest overlap.
            long machine = longestDuring(stall[0], stall[1], pauses);
            longest = Math.max(longest, stall[1] - stall[0] - machine);
        }
        return longest;
    }
}
