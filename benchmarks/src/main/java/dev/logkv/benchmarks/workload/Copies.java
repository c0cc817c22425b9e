package dev.logkv.benchmarks.workload;

import dev.logkv.benchmarks.engine.Capability;
import dev.logkv.benchmarks.engine.Engine;
import dev.logkv.benchmarks.engine.Scale;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.SingleWriterRecorder;

/**
 * Measures checkpoints, backups and a read-only second process while one thread overwrites random
 * entries. Intervals with and without a checkpoint alternate, so that both see the same machine
 * load.
 */
final class Copies extends Family {

    private static final String CHECKPOINT = "checkpoint";
    private static final String BACKUP = "backup";
    private static final String SECOND_PROCESS = "second-process";
    private static final long MEMORY_BYTES = 256 << 20;

    /** A rate-limited writer sleeps only when it is at least this far ahead of its schedule. */
    private static final long SLEEP_NANOS_MIN = 1_000_000;

    Copies() {
        super("copies", List.of(CHECKPOINT, BACKUP, SECOND_PROCESS), Capability.CHECKPOINT);
    }

    @Override
    public void run(Session session, int step) throws IOException {
        Plan plan = session.plan();
        Path store = Files.createDirectory(session.directory().resolve("store"));
        var scale = new Scale(plan.entries(), Keys.BYTES, Plan.VALUE_BYTES, MEMORY_BYTES, false);
        try (var subject = Subject.of(session.kind().openWithBackgroundSync(store, scale), plan)) {
            session.fill("copies-load", subject, plan.entries());
            session.settle(subject.engine());
            var stopped = new AtomicBoolean();
            var latencies = new SingleWriterRecorder(3);
            var writer =
                    CompletableFuture.runAsync(
                            () -> write(subject, plan, latencies, stopped),
                            Thread.ofPlatform()::start);
            try {
                if (plan.wants(CHECKPOINT)) {
                    session.report(checkpoints(session, subject.engine(), latencies));
                }
                if (plan.wants(BACKUP) && session.can(Capability.BACKUP)) {
                    session.report(backups(session, subject.engine()));
                }
                if (plan.wants(SECOND_PROCESS) && session.can(Capability.LOGKV_API)) {
                    session.report(
                            SECOND_PROCESS,
                            SecondProcess.run(store, subject.model().count(), plan.seed()));
                }
            } finally {
                stopped.set(true);
                writer.join();
            }
        }
    }

    private static void write(
            Subject subject, Plan plan, SingleWriterRecorder latencies, AtomicBoolean stopped) {
        long rate = plan.standalone().putsPerSecond();
        long last = System.nanoTime();
        long due = last;
        for (long i = 0; !stopped.get(); i++) {
            subject.putNext(Mix.below(subject.model().count(), plan.seed(), i));
            long now = System.nanoTime();
            latencies.recordValue(now - last);
            last = now;
            due += rate > 0 ? 1_000_000_000 / rate : 0;
            if (due - now > SLEEP_NANOS_MIN) {
                LockSupport.parkNanos(due - now);
                last = System.nanoTime();
            }
        }
    }

    private static Measured checkpoints(
            Session session, Engine engine, SingleWriterRecorder latencies) throws IOException {
        double seconds = session.plan().standalone().spanSeconds();
        var samples = new HashMap<String, List<Double>>();
        for (int span = 0; span < session.plan().standalone().spans(); span++) {
            latencies.reset();
            Session.sleep(seconds);
            add(samples, "put p99.9 us, no checkpoint", p999Micros(latencies));

            Path target = Files.createDirectory(session.directory().resolve(CHECKPOINT));
            latencies.reset();
            long began = System.nanoTime();
            long syncNanos = engine.copy(target);
            add(samples, "checkpoint ms", Session.millisSince(began));
            add(samples, "sync ms", syncNanos / 1e6);
            // Counted at once: a compaction would soon delete the store's side of a hard link.
            add(samples, "new MB", unsharedBytes(target) / 1e6);
            Session.sleep(seconds - Session.millisSince(began) / 1e3);
            add(samples, "put p99.9 us", p999Micros(latencies));
            Trees.delete(target);
        }
        var figures = new HashMap<String, Double>();
        samples.forEach((name, values) -> figures.putAll(Samples.spread(name, values)));
        return Measured.figures(CHECKPOINT, figures);
    }

    private static void add(Map<String, List<Double>> samples, String name, double value) {
        samples.computeIfAbsent(name, _ -> new ArrayList<>()).add(value);
    }

    private static double p999Micros(SingleWriterRecorder latencies) {
        return latencies.getIntervalHistogram().getValueAtPercentile(99.9) / 1e3;
    }

    private static Measured backups(Session session, Engine engine) throws IOException {
        Path backups = Files.createDirectory(session.directory().resolve(BACKUP));
        var figures = new HashMap<String, Double>();
        for (int i = 1; i <= Math.min(5, session.plan().standalone().spans()); i++) {
            long before = unsharedBytes(backups);
            long began = System.nanoTime();
            engine.backUp(backups);
            figures.put("backup " + i + " ms", Session.millisSince(began));
            figures.put("backup " + i + " new MB", (unsharedBytes(backups) - before) / 1e6);
            Session.sleep(session.plan().standalone().spanSeconds());
        }
        return Measured.figures(BACKUP, figures);
    }

    /** Returns the total size of the files that have no other hard link. */
    private static long unsharedBytes(Path directory) throws IOException {
        long bytes = 0;
        for (Path file : Trees.files(directory)) {
            if ((Integer) Files.getAttribute(file, "unix:nlink") == 1) {
                bytes += Files.size(file);
            }
        }
        return bytes;
    }
}
