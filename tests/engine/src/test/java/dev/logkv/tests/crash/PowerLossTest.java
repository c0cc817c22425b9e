package dev.logkv.tests.crash;

import static dev.logkv.build.Needs.Capability.PROC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.build.Budget;
import dev.logkv.build.ChildJvm;
import dev.logkv.build.Effort;
import dev.logkv.build.Needs;
import dev.logkv.testkit.StoreLocation;
import dev.logkv.testkit.crash.CrashWorkload;
import dev.logkv.testkit.crash.CrashWorkloads;
import dev.logkv.testkit.crash.DiskLocation;
import dev.logkv.tests.seeded.PatchedEngine;
import dev.logkv.tests.seeded.SeededBug;
import dev.logkv.tests.seeded.SeededBugs;
import dev.logkv.tests.support.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests recovery from power loss with a real kernel. Runs the {@link CrashTest} workloads on a FUSE
 * file system that loses power before its n-th change, or fails its n-th sync and loses power soon
 * afterwards or at the end. The simulation's crash oracle checks the surviving files. This tests
 * the simulation's assumptions about the page cache and the writeback of memory mappings.
 */
@Tag("slow")
@Tag("portable")
@Needs(PROC)
class PowerLossTest {

    private static final long SEED = 1;

    /** Injects a fault at one change or sync in this many. */
    private static final int STRIDE = 16;

    /** A change number that no workload reaches. */
    private static final int NEVER = Integer.MAX_VALUE;

    @TempDir Path directory;

    private final Map<LossyDisk.Fault, Integer> faults = new EnumMap<>(LossyDisk.Fault.class);
    private int names;

    @Test
    void recovery_fromWhatALossOfPowerLeaves_keepsThePromises() throws IOException {
        try (LossyDevice device = LossyDevice.mount(directory.resolve("mount"));
                ChildJvm writer = ChildJvm.start(WorkloadWriter.class, List.of())) {
            Set<LossyDisk.Fault> all = EnumSet.allOf(LossyDisk.Fault.class);
            Seeds.run(
                    SEED,
                    Budget.start(1),
                    seed -> {
                        SimulatedRun reference = SimulatedRun.of(SelectedWorkloads.oneOf(seed));
                        sweep(device, writer, reference, all, STRIDE);
                    });
        }
        System.out.printf(Locale.ROOT, "real file systems that lost power, by fault: %s\n", faults);
        assertThat(faults).containsOnlyKeys(LossyDisk.Fault.values());
    }

    @Test
    @Tag("long")
    void recovery_ofRecordsFromWriteCalls_keepsThePromises() throws IOException {
        SimulatedRun reference =
                SimulatedRun.of(CrashWorkloads.named(CrashWorkloads.TRICKLE, SEED));
        try (LossyDevice device = LossyDevice.mount(directory.resolve("mount"));
                ChildJvm writer = ChildJvm.start(WorkloadWriter.class, List.of())) {
            sweep(device, writer, reference, Set.of(LossyDisk.Fault.POWER), Effort.of(8, 1));
        }
        assertThat(faults).containsKey(LossyDisk.Fault.POWER);
    }

    @ParameterizedTest
    @CsvSource({
        "a table is not forced, POWER",
        "the name of a new table is not synced before the manifest lists it, POWER",
        "a force that fails is tried again and believed, SYNC_THEN_POWER"
    })
    @Tag("long")
    void recovery_fromWhatAWriterWithAMistakeLeaves_isNoticed(String name, LossyDisk.Fault fault)
            throws IOException {
        SimulatedRun reference = SimulatedRun.of(CrashWorkloads.named("flushes", SEED));
        try (LossyDevice device = LossyDevice.mount(directory.resolve("mount"));
                ChildJvm writer = startWith(SeededBugs.named(name))) {
            assertThatThrownBy(() -> sweep(device, writer, reference, Set.of(fault), 1))
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContaining("workload 'flushes'");
        }
    }

    private ChildJvm startWith(SeededBug bug) throws IOException {
        String classPath = PatchedEngine.classPathWith(bug, directory.resolve("patched"));
        return ChildJvm.start(List.of(), classPath, WorkloadWriter.class, List.of());
    }

    private void sweep(
            LossyDevice device,
            ChildJvm writer,
            SimulatedRun reference,
            Set<LossyDisk.Fault> kinds,
            int stride)
            throws IOException {
        long seed = reference.workload().seed();
        LossyDevice.Counts all = run(device, writer, reference, LossyDisk.Fault.POWER, NEVER, 0);
        System.out.printf(
                Locale.ROOT,
                "power losses, seed %d, %-32s %5d changes, %4d syncs\n",
                seed,
                reference.workload().name(),
                all.changes(),
                all.syncs());
        for (LossyDisk.Fault fault : kinds) {
            SplittableRandom random = new SplittableRandom(seed);
            int count = fault.isOfSync() ? all.syncs() : all.changes();
            for (int n = random.nextInt(1, 1 + Math.min(stride, count)); n <= count; n += stride) {
                for (long survivors : List.of(0L, seed + n)) {
                    LossyDevice.Counts counts = run(device, writer, reference, fault, n, survivors);
                    assertThat(fault.isOfSync() ? counts.syncs() : counts.changes())
                            .as("changes or syncs until the fault")
                            .isGreaterThanOrEqualTo(n);
                    faults.merge(fault, 1, Integer::sum);
                }
            }
        }
    }

    private LossyDevice.Counts run(
            LossyDevice device,
            ChildJvm writer,
            SimulatedRun reference,
            LossyDisk.Fault fault,
            int nth,
            long seed)
            throws IOException {
        CrashWorkload workload = reference.workload();
        String name = "disk-" + names++;
        Path left = directory.resolve(name);
        try (StoreLocation location = new DiskLocation(Files.createDirectory(left))) {
            writer.tell(WorkloadWriter.line(workload, device.insert(name, fault, nth, seed)));
            List<String> lines = writer.limited(() -> linesOf(writer));
            LossyDevice.Counts counts = device.cut(name, left);
            if (nth == NEVER) {
                reference.assertSameLines(lines);
            }
            reference.judgePowerLoss(lines, location, nth);
            return counts;
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(
                    "workload '%s', seed %s, %s %s, survivors %s: %s"
                            .formatted(
                                    workload.name(),
                                    workload.seed(),
                                    fault,
                                    nth,
                                    seed,
                                    e.getMessage()),
                    e);
        }
    }

    private static List<String> linesOf(ChildJvm writer) {
        assertThat(writer.line()).isEqualTo(WorkloadWriter.BEGIN);
        List<String> lines = new ArrayList<>();
        while (true) {
            @Nullable String line = writer.line();
            assertThat(line).as("the writer has ended").isNotNull();
            lines.add(line);
            if (SimulatedRun.isEnd(line)) {
                return lines;
            }
        }
    }
}
