package dev.logkv.benchmarks.workload;

import dev.logkv.benchmarks.engine.Capability;
import dev.logkv.benchmarks.engine.Scale;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Measures how long a cold read from a slow disk pauses unrelated threads. A thread in a page fault
 * cannot reach a safepoint, so it delays every garbage collection. One thread reads the store while
 * another only allocates and records its longest pause.
 *
 * <p>Each step runs under {@code benchmarks/slow-device.sh}, which mounts the disk with an empty
 * page cache.
 */
final class SlowDevice extends Family {

    private static final String OPEN = "slow-open";
    private static final String GET = "slow-get";
    private static final String SCAN = "slow-scan";
    private static final int VALUE_BYTES = 392;
    private static final long MEMORY_BYTES = 64 << 20;
    private static final int SCAN_LENGTH = 1_000;

    @SuppressWarnings("UnusedVariable") // written so that the allocation is not optimized away
    private static volatile byte[] allocated = new byte[0];

    SlowDevice() {
        super("slow-device", List.of(OPEN, GET, SCAN), Capability.ORDER);
    }

    @Override
    public int steps() {
        return 1 + workloads().size();
    }

    @Override
    public List<String> launcher(Plan plan, Path directory, int step) {
        return List.of(
                "benchmarks/slow-device.sh",
                directory.toString(),
                Integer.toString(plan.standalone().readKiB()));
    }

    @Override
    public List<String> jvmFlags() {
        return List.of("-XX:+UseSerialGC");
    }

    @Override
    public long dataBytes(Plan plan) {
        return (long) plan.entries() * (Keys.BYTES + VALUE_BYTES);
    }

    @Override
    public void run(Session session, int step) {
        if (step == 0) {
            try (Subject subject = open(session)) {
                subject.fill(session.plan().entries(), Meter.unlimited());
                session.settle(subject.engine());
            }
            return;
        }
        String workload = workloads().get(step - 1);
        var reader =
                CompletableFuture.supplyAsync(
                        () -> read(session, workload), Thread.ofPlatform()::start);
        long longest = 0;
        for (long last = System.nanoTime(); !reader.isDone(); ) {
            allocated = new byte[4_000];
            long now = System.nanoTime();
            longest = Math.max(longest, now - last);
            last = now;
        }
        session.report(
                workload,
                Map.of("longest pause ms", longest / 1e6, "reads", (double) reader.join()));
    }

    private static Subject open(Session session) {
        int entries = session.plan().entries();
        var scale = new Scale(entries, Keys.BYTES, VALUE_BYTES, MEMORY_BYTES, false);
        return Subject.of(
                session.kind().open(session.directory().resolve("mount"), scale),
                VALUE_BYTES,
                entries,
                session.plan().seed());
    }

    /** Opens and reads the store, and returns the number of gets or scans. */
    private static long read(Session session, String workload) {
        Plan plan = session.plan();
        if (workload.equals(OPEN)) {
            throttle();
            open(session).close();
            return 0;
        }
        try (Subject subject = open(session)) {
            throttle();
            long reads = 0;
            for (long began = System.nanoTime();
                    Session.millisSince(began) < plan.standalone().spanSeconds() * 1e3;
                    reads++) {
                long entry = Mix.below(plan.entries(), plan.seed(), reads);
                if (workload.equals(GET)) {
                    subject.check(entry);
                } else {
                    subject.seek(entry, SCAN_LENGTH);
                }
            }
            return reads;
        }
    }

    /** Moves this process into the control group that limits the disk's read bandwidth. */
    private static void throttle() {
        String processes = Objects.requireNonNull(System.getenv("LOGKV_THROTTLED_PROCS"));
        try {
            Files.writeString(Path.of(processes), Long.toString(ProcessHandle.current().pid()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
