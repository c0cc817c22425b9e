package dev.logkv.benchmarks.suite;

import dev.logkv.benchmarks.engine.EngineKind;
import dev.logkv.benchmarks.workload.Family;
import dev.logkv.benchmarks.workload.Jvm;
import dev.logkv.benchmarks.workload.Measured;
import dev.logkv.benchmarks.workload.Plan;
import dev.logkv.benchmarks.workload.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Runs measured JVMs one at a time, enforces their timeouts, and collects their results. */
public final class ChildProcess {

    private static final long POLL_MILLIS = 20;

    private static final long LAUNCHER_EXIT_SECONDS = 10;

    /** A fill that is slower than this counts as hung, which fails the run. */
    private static final long FILL_ENTRIES_PER_SECOND_MIN = 1_000;

    /** The script that runs a command within a memory limit. */
    public static final String LIMITED = "benchmarks/limited.sh";

    private final Request request;
    private final Path work;
    private final AtomicReference<@Nullable Process> running = new AtomicReference<>();
    private volatile boolean stopped;

    /** The results of all steps of a family, and the reason if it failed. */
    record Outcome(List<Measured> measured, @Nullable String failure) {}

    /** Creates a runner that has exclusive use of an existing work directory. */
    ChildProcess(Request request, Path work) {
        this.request = request;
        this.work = work;
    }

    /** Returns whether a memory limit can be set on this machine; prints the reason if not. */
    static boolean canLimit() {
        try {
            Process process = new ProcessBuilder(LIMITED, "64", "true").inheritIO().start();
            if (process.waitFor() == 0) {
                return true;
            }
        } catch (IOException e) {
            System.out.println(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        System.out.println("skipping the memory-limited workloads: cannot set a memory limit");
        return false;
    }

    /** Kills the running JVM, if any, and prevents new ones. May be called from any thread. */
    void stop() {
        stopped = true;
        kill();
    }

    boolean isStopped() {
        return stopped;
    }

    private void kill() {
        Process process = running.get();
        if (process != null) {
            // A launcher script must outlive its JVM, to unmount disks and remove control groups.
            process.descendants()
                    .filter(ChildProcess::isJvm)
                    .forEach(ProcessHandle::destroyForcibly);
            if (!isJvm(process.toHandle())) {
                process.onExit()
                        .completeOnTimeout(process, LAUNCHER_EXIT_SECONDS, TimeUnit.SECONDS)
                        .join();
            }
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
            process.onExit().join();
        }
    }

    private static boolean isJvm(ProcessHandle process) {
        return process.info().command().orElse("").endsWith("/java");
    }

    /** Runs a family on an engine in a new directory, which is deleted afterwards. */
    Outcome run(EngineKind kind, Family family) throws IOException {
        Path store = work.resolve("store");
        Path results = work.resolve("results.jsonl");
        Path log = work.resolve("log.txt");
        Files.createDirectory(store);
        try {
            String failure = null;
            for (int step = 0; step < family.steps() && failure == null && !stopped; step++) {
                Files.deleteIfExists(Child.ready(results));
                failure = step(kind, family, step, store, results, log);
            }
            return new Outcome(read(results), failure);
        } finally {
            Trees.delete(store);
            Files.deleteIfExists(results);
            Files.deleteIfExists(Child.ready(results));
        }
    }

    private @Nullable String step(
            EngineKind kind, Family family, int step, Path store, Path results, Path log)
            throws IOException {
        Process process =
                new ProcessBuilder(command(kind, family, step, store, results))
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        running.set(process);
        if (stopped) {
            kill();
        }
        try {
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(secondsMax(family));
            while (!process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                if (family.isKilled(step) && Files.exists(Child.ready(results))) {
                    kill();
                    process.waitFor();
                    return null;
                }
                if (System.nanoTime() > deadline) {
                    kill();
                    process.waitFor();
                    return String.format(Locale.ROOT, "timed out after %,d s", secondsMax(family));
                }
            }
        } catch (InterruptedException e) {
            kill();
            Thread.currentThread().interrupt();
            return "interrupted";
        } finally {
            running.set(null);
        }
        return process.exitValue() == 0 ? null : reason(process.exitValue(), log);
    }

    /** Returns a step's timeout: enough for the fill, every workload's limit, and settling. */
    private long secondsMax(Family family) {
        Plan plan = request.plan();
        return (long)
                (300
                        + family.dataBytes(plan) / Plan.ENTRY_BYTES / FILL_ENTRIES_PER_SECOND_MIN
                        + 4 * plan.standalone().spanSeconds()
                        + plan.limitSeconds() * (4 + 2 * family.workloads().size())
                        + plan.restSeconds() * family.workloads().size()
                        + 4 * plan.shapes().cpuSeconds() * family.workloads().size()
                        + 2 * plan.sustainedSeconds());
    }

    private List<String> command(
            EngineKind kind, Family family, int step, Path store, Path results) {
        Plan plan = request.plan();
        var command = new ArrayList<>(family.launcher(plan, store, step));
        String heap = request.heap();
        if (family.isLimited()) {
            // A quarter for caches and buffers, a quarter for the heap, half for the page cache.
            plan = plan.withMemoryBytes(plan.memoryLimitBytes() / 4);
            heap = (plan.memoryLimitBytes() >> 22) + "m";
            command.addAll(List.of(LIMITED, Long.toString(plan.memoryLimitBytes() >> 20)));
        }
        var flags = new ArrayList<>(List.of("-Xmx" + heap));
        flags.addAll(family.jvmFlags());
        flags.addAll(kind.jvmFlags());
        command.addAll(
                Jvm.command(
                        kind.classPath(),
                        flags,
                        Child.class,
                        kind.name(),
                        family.name(),
                        step,
                        Json.LINES.writeValueAsString(plan),
                        store,
                        results));
        return command;
    }

    private static List<Measured> read(Path results) throws IOException {
        var measured = new ArrayList<Measured>();
        if (Files.exists(results)) {
            for (String line : Files.readAllLines(results)) {
                measured.add(Json.LINES.readValue(line, Measured.class));
            }
        }
        return measured;
    }

    /** Prints the start of the JVM's output, and returns the line with the exception. */
    private static String reason(int exit, Path log) throws IOException {
        List<String> lines = Files.readAllLines(log);
        lines.stream().limit(60).forEach(line -> System.err.println("    | " + line));
        return lines.stream()
                .filter(line -> line.contains("Exception") || line.contains("Error"))
                .findFirst()
                .orElse("exit code " + exit);
    }
}
