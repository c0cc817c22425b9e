package dev.logkv.tests.crash;

import static dev.logkv.build.Needs.Capability.PROC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.build.Budget;
import dev.logkv.build.ChildJvm;
import dev.logkv.build.Effort;
import dev.logkv.build.Needs;
import dev.logkv.testkit.crash.CrashWorkload;
import dev.logkv.testkit.crash.CrashWorkloads;
import dev.logkv.testkit.crash.DiskLocation;
import dev.logkv.tests.crash.CallTrace.Call;
import dev.logkv.tests.seeded.PatchedEngine;
import dev.logkv.tests.seeded.SeededBug;
import dev.logkv.tests.seeded.SeededBugs;
import dev.logkv.tests.support.SeededCases;
import dev.logkv.tests.support.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests recovery after a real JVM is killed at an exact system call. Child JVMs run the {@link
 * CrashTest} workloads on the real disk, and {@code strace} kills each at one call that changes a
 * file or prints an acknowledgement. The simulation's crash oracle checks the remaining files. A
 * child's output must also match the simulation of the same seed, line by line.
 */
@Tag("slow")
@Tag("portable")
@Needs(PROC)
class CallKillTest {

    private static final long SEED = 1;

    /** Kills at one call in this many, so that a default run starts only a few JVMs. */
    private static final int STRIDE = Effort.of(80, 32);

    /** The last calls of the trickle, which write to a recycled segment. */
    private static final int KILLED_WRITES = 5;

    private static final List<String> OPTIONS = List.of("-XX:-UsePerfData");

    @TempDir Path directory;

    private String classPath = System.getProperty("java.class.path");
    private final AtomicInteger names = new AtomicInteger();
    private final Map<String, Integer> kills = new TreeMap<>();

    /** A planned kill. */
    private record Plan(SimulatedRun reference, Call call, int before) {}

    @BeforeEach
    void assumePossible() {
        CallTrace.assumePossible();
    }

    @Test
    void kill_atTheNthCall_losesNothingThatWasAcknowledged() {
        Seeds.run(SEED, Budget.start(1), this::sweep);

        System.out.printf(Locale.ROOT, "JVMs killed at a call: %s\n", kills);
        assertThat(kills).isNotEmpty();
    }

    private void sweep(long seed) throws IOException {
        SimulatedRun reference = SimulatedRun.of(SelectedWorkloads.oneOf(seed));
        List<Call> calls = doToTheEnd(reference);
        List<Plan> plans = new ArrayList<>();
        int first = new SplittableRandom(seed).nextInt(Math.min(STRIDE, calls.size()));
        for (int n = first; n < calls.size(); n += STRIDE) {
            plans.add(new Plan(reference, calls.get(n), n));
        }
        SeededCases.of(ignored -> plans).run(started -> started >= plans.size(), this::kill);
    }

    /** Kills before the write calls to the log, which include both halves of a longer record. */
    @Test
    @Tag("long")
    void kill_atAWriteCallOfARecord_losesNothingThatWasAcknowledged() throws IOException {
        SimulatedRun reference =
                SimulatedRun.of(CrashWorkloads.named(CrashWorkloads.TRICKLE, SEED));
        List<Call> calls = doToTheEnd(reference);
        List<Plan> plans = new ArrayList<>();
        for (int n = 0; n < calls.size(); n++) {
            Call call = calls.get(n);
            if (call.name().equals("write") && !call.text().startsWith("1, ")) {
                plans.add(new Plan(reference, call, n));
            }
        }
        assertThat(plans).hasSizeGreaterThan(KILLED_WRITES);
        plans.subList(plans.size() - KILLED_WRITES, plans.size()).forEach(this::kill);
    }

    @Test
    @Tag("long")
    void kill_writerThatDeletesTablesTooEarly_isNoticed() throws IOException {
        SeededBug bug = SeededBugs.named("merged tables are deleted before the edit is durable");
        classPath = PatchedEngine.classPathWith(bug, directory.resolve("patched"));
        SimulatedRun reference =
                SimulatedRun.of(CrashWorkloads.named(SelectedWorkloads.MERGES, SEED));
        List<Call> calls = doToTheEnd(reference);
        int deleted = 0;
        while (!calls.get(deleted).name().startsWith("unlink")
                || !calls.get(deleted).text().contains(".table")) {
            deleted++;
        }
        Plan plan = new Plan(reference, calls.get(deleted + 1), deleted + 1);
        assertThatThrownBy(() -> kill(plan))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("the file is missing, but the manifest lists it");
    }

    /** Runs a workload to completion and returns its system calls. */
    private List<Call> doToTheEnd(SimulatedRun reference) throws IOException {
        Path log = directory.resolve("calls-" + names.incrementAndGet());
        try (DiskLocation location = newGround()) {
            List<String> lines = write(reference.workload(), location, CallTrace.counting(log));
            assertThat(lines).hasSameSizeAs(reference.lines());
            reference.judgeDeath(lines, location, reference.workload().seed());
        }
        List<Call> calls = CallTrace.read(log);
        System.out.printf(
                Locale.ROOT,
                "calls of seed %d, %-32s %5d\n",
                reference.workload().seed(),
                reference.workload().name(),
                calls.size());
        return calls;
    }

    private void kill(Plan plan) {
        CrashWorkload workload = plan.reference().workload();
        Path log = directory.resolve("calls-" + names.incrementAndGet());
        try (DiskLocation location = newGround()) {
            List<String> lines = write(workload, location, CallTrace.killingAt(plan.call(), log));
            assertThat(CallTrace.read(log))
                    .as("calls with the one that kills")
                    .hasSize(plan.before() + 1)
                    .last()
                    .extracting(Call::name)
                    .isEqualTo(plan.call().name());
            plan.reference().judgeDeath(lines, location, plan.before());
            Files.delete(log);
        } catch (RuntimeException | AssertionError | IOException e) {
            throw new AssertionError(
                    "workload '%s', seed %s, killed at call %s, %s: %s"
                            .formatted(
                                    workload.name(),
                                    workload.seed(),
                                    plan.before(),
                                    plan.call(),
                                    e.getMessage()),
                    e);
        }
        synchronized (kills) {
            kills.merge(plan.call().name(), 1, Integer::sum);
        }
    }

    private DiskLocation newGround() {
        try {
            Path root = directory.resolve("ground-" + names.incrementAndGet());
            return new DiskLocation(Files.createDirectory(root));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a workload in a child JVM and returns its output, without the initial line. */
    private List<String> write(CrashWorkload workload, DiskLocation location, List<String> tracer)
            throws IOException {
        try (ChildJvm child = ChildJvm.start(tracer, classPath, WorkloadWriter.class, OPTIONS)) {
            child.tell(WorkloadWriter.line(workload, location.root()));
            child.endInput();
            List<String> lines = new ArrayList<>(child.limited(child::lines));
            assertThat(lines).first().isEqualTo(WorkloadWriter.BEGIN);
            lines.removeFirst();
            return lines;
        }
    }
}
