package dev.logkv.benchmarks.workload;

import dev.logkv.benchmarks.engine.Capability;
import dev.logkv.benchmarks.engine.Engine;
import dev.logkv.benchmarks.engine.EngineKind;
import dev.logkv.benchmarks.engine.Scale;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The context of a family in a measured JVM: one engine and one directory. Times the workloads'
 * loops and reports those that the plan selects.
 */
public final class Session {

    private static final long SLICE_NANOS = 100_000_000;

    /** A time limit that is never reached. */
    private static final double UNLIMITED_SECONDS = 1e9;

    /** Overwrites and deletes get this multiple of a workload's time limit. */
    private static final int PREPARE_FACTOR = 6;

    private final EngineKind kind;
    private final Path directory;
    private final Plan plan;
    private final Consumer<Measured> results;

    /** The store that was opened last, whose counters are part of a workload's costs. */
    private @Nullable Engine opened;

    /** The work of one thread. It must stop when its meter reports the time limit. */
    interface Loop {
        void run(int thread, Meter meter);
    }

    /** Creates a session that passes each result to a consumer as soon as it is complete. */
    public Session(EngineKind kind, Path directory, Plan plan, Consumer<Measured> results) {
        this.kind = kind;
        this.directory = directory;
        this.plan = plan;
        this.results = results;
    }

    Plan plan() {
        return plan;
    }

    EngineKind kind() {
        return kind;
    }

    Path directory() {
        return directory;
    }

    boolean can(Capability capability) {
        return kind.capabilities().contains(capability);
    }

    Scale scale(long capacity, int valueBytes) {
        return new Scale(capacity, Keys.BYTES, valueBytes, plan.memoryBytes(), false);
    }

    Engine open(Scale scale) {
        Engine engine = kind.open(directory, scale);
        opened = engine;
        return engine;
    }

    /** Fills an empty store completely, even if the fill is not a selected workload. */
    void fill(String workload, Subject subject, int entries) {
        fill(workload, (_, meter) -> subject.fill(entries, meter));
    }

    /** Fills an empty store with a custom loop. */
    void fill(String workload, Loop loop) {
        report(timed(workload, 1, UNLIMITED_SECONDS, loop));
    }

    /** Warms up and then measures a repeatable workload, if it is selected. */
    void measureWarm(String workload, int threads, Loop loop) {
        warmUp(workload, threads, loop);
        measure(workload, threads, loop);
    }

    /** Repeats a loop for the warm-up time, if the workload is selected. */
    void warmUp(String workload, int threads, Loop loop) {
        if (plan.wants(workload)) {
            timed(
                    workload,
                    threads,
                    plan.warmUpSeconds(),
                    (thread, meter) -> {
                        do {
                            loop.run(thread, meter);
                        } while (meter.isTimeLeft());
                    });
        }
    }

    /** Measures a workload, if it is selected. */
    void measure(String workload, int threads, Loop loop) {
        if (plan.wants(workload)) {
            report(timed(workload, threads, plan.limitSeconds(), loop));
        }
    }

    /** Runs a workload that later ones depend on, even if it is not selected. */
    void prepare(String workload, Loop loop) {
        report(timed(workload, 1, plan.limitSeconds() * PREPARE_FACTOR, loop));
    }

    /** Runs a loop on each thread until it ends or reaches the time limit. */
    Measured timed(String workload, int threads, double limitSeconds, Loop loop) {
        if (!plan.standalone().costs()) {
            return run(workload, threads, limitSeconds, loop);
        }
        Costs before = Costs.now(opened);
        Measured measured = run(workload, threads, limitSeconds, loop);
        return measured.with(Costs.now(opened).since(before, measured.operations()), List.of());
    }

    private static Measured run(String workload, int threads, double limitSeconds, Loop loop) {
        long limit = (long) (limitSeconds * 1e9);
        if (threads == 1) {
            Meter meter = new Meter(limit, SLICE_NANOS);
            loop.run(0, meter);
            return Meter.measured(workload, List.of(meter));
        }
        var meters = new ArrayList<Meter>();
        var running = new ArrayList<Future<?>>();
        try (var threadsOfRun = Executors.newFixedThreadPool(threads)) {
            for (int t = 0; t < threads; t++) {
                int thread = t;
                Meter meter = new Meter(limit, SLICE_NANOS);
                meters.add(meter);
                running.add(threadsOfRun.submit(() -> loop.run(thread, meter)));
            }
            for (Future<?> future : running) {
                future.get();
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
        return Meter.measured(workload, meters);
    }

    /** Reports a result if its workload is selected. */
    void report(Measured measured) {
        if (plan.wants(measured.workload())) {
            results.accept(measured);
        }
    }

    /** Reports a workload that has no rate. */
    void report(String workload, Map<String, Double> figures) {
        report(Measured.figures(workload, figures));
    }

    /** Waits until the engine is idle, and returns the seconds that took. */
    double settle(Engine engine) {
        long began = System.nanoTime();
        engine.settle();
        // In whole milliseconds, so that an engine without background work has 0.
        return Math.max(0, Math.floor(millisSince(began)) / 1e3 - engine.watchSeconds());
    }

    /** Compacts the whole store, if the plan asks for that and the engine can. */
    void compactIfPlanned(Engine engine) {
        if (plan.standalone().compacted() && can(Capability.COMPACT)) {
            engine.compact();
        }
    }

    /** Leaves the store idle, so that it can reclaim space that it keeps for a while. */
    void idle() {
        sleep(plan.restSeconds());
    }

    static double millisSince(long nanoTime) {
        return (System.nanoTime() - nanoTime) / 1e6;
    }

    private static void sleep(double seconds) {
        long end = System.nanoTime() + (long) (seconds * 1e9);
        for (long left = end - System.nanoTime(); left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    /**
     * Waits until the store is idle, then reports its space and write amplification.
     *
     * @param liveBytes the size of the live keys and values
     * @param putBytes the size of all keys and values written, including overwritten ones
     */
    void reportCost(
            String workload,
            Engine engine,
            long liveBytes,
            long putBytes,
            Map<String, Double> more) {
        if (!plan.wants(workload)) {
            return;
        }
        double seconds = settle(engine);
        idle();
        Disk.sync(directory);
        double used = Disk.usedBytes(directory);
        Map<String, Double> figures = new HashMap<>(more);
        figures.put("settle s", seconds);
        figures.put("disk MB", used / 1e6);
        figures.put("disk / live", used / liveBytes);
        figures.put("written / put", (double) ProcessFigures.now().writtenBytes() / putBytes);
        report(Measured.figures(workload, figures));
    }
}
