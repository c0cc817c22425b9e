package dev.logkv.tests.fault;

import static dev.logkv.testkit.fs.Faults.Kind.NO_SPACE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Durability;
import dev.logkv.Event;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.engine.store.StoreAccess;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.crash.Change;
import dev.logkv.testkit.crash.History;
import dev.logkv.testkit.crash.SimulatedLocation;
import dev.logkv.testkit.crash.StoreAction;
import dev.logkv.testkit.crash.StoreDriver;
import dev.logkv.testkit.fs.Faults;
import dev.logkv.testkit.fs.FileOperation;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.crash.SelectedWorkloads;
import dev.logkv.tests.support.QuietLog;
import dev.logkv.tests.support.SeededCases;
import java.lang.foreign.Arena;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the handling of I/O errors and a full disk by failing the file system calls of the crash
 * workloads in turn. No acknowledged write may be lost.
 */
@Tag("slow")
@Tag("portable")
class FaultTest {

    private static final long FIRST_SEED = Effort.seed(3);

    /** The minimum number of faults to inject. Every workload is swept at least once. */
    private static final long FAULTS_MIN = Effort.only() == null ? 50 : 1;

    private final QuietLog quiet = new QuietLog();

    @AfterEach
    void logAgain() {
        quiet.close();
    }

    private static List<FaultSweep> sweeps(long seed) {
        return SelectedWorkloads.allOf(FIRST_SEED + seed).stream()
                .flatMap(workload -> FaultSweep.allOf(workload).stream())
                .toList();
    }

    @Test
    void anyCallFails_nothingAcknowledgedIsLost() {
        LongAdder runs = new LongAdder();
        Budget budget = Budget.start(sweeps(0).size());
        SeededCases.of(FaultTest::sweeps)
                .run(
                        done -> !budget.allows(done) && runs.sum() >= FAULTS_MIN,
                        sweep -> runs.add(sweep.run()));
        System.out.printf(
                Locale.ROOT, "faults injected: %d runs, of %d asked for\n", runs.sum(), FAULTS_MIN);
        assertThat(runs.sum()).isGreaterThanOrEqualTo(FAULTS_MIN);
    }

    /** The group's first writes are already in the log when a later one fails. */
    @Test
    void laterWriteOfLargeGroupFails_earlierOnesAreNotSaidToBeRefused() {
        List<List<Change>> writes = new ArrayList<>();
        for (int i = 0; i < 18; i++) {
            writes.add(List.of(Change.put("key" + i, "v".repeat(120_000))));
        }
        Options options =
                Options.builder().segmentBytes(4 << 20).syncInterval(Duration.ZERO).build();
        History history = new History();
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
            StoreDriver driver =
                    new StoreDriver(
                            new SimulatedLocation(fs),
                            history,
                            options,
                            TreeShape.of(options.tableBytes()),
                            3,
                            new VirtualClock(),
                            Arena::allocate,
                            StoreAccess::submit);
            driver.open();
            long before = 0;
            while (driver.db().stats().segments().getLast().capacityBytes()
                    < options.segmentBytes()) {
                driver.perform(new StoreAction.Write(writes.getFirst(), Durability.BUFFERED));
                before++;
            }
            // The group's first part takes two write calls; the second writes its start.
            String active = driver.db().stats().segments().getLast().file() + ".*";
            fs.faults().failOnce(EnumSet.of(FileOperation.WRITE), active, 3, Faults.Kind.IO_ERROR);
            assertThatThrownBy(() -> driver.perform(new StoreAction.Group(writes)))
                    .isInstanceOf(LogKVException.Io.class);
            driver.close();
            driver.open();
            assertThat(driver.db().stats().sequence()).isEqualTo(before + 8);
            driver.close();
            fs.assertNothingLeaked();
        }
    }

    @Test
    void deviceFull_writesAreRefusedAndResumeWhenSpaceReturns() {
        List<Event> events = new ArrayList<>();
        Options options =
                Options.builder()
                        .segmentBytes(Options.SEGMENT_BYTES_MIN)
                        .syncInterval(Duration.ZERO)
                        .freeSpaceFloor(2 * Options.SEGMENT_BYTES_MIN)
                        .eventListener(events::add)
                        .build();
        byte[] value = new byte[1_000];
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
            long empty = fs.freeBytes();
            SimulatedStore store = SimulatedStore.open(fs, options, 3, new VirtualClock());
            long used = empty - fs.freeBytes();
            fs.limit(used + 26 * Options.SEGMENT_BYTES_MIN);
            // Flushes reclaim space, so disable them to know exactly how much fits.
            fs.faults().failFrom(EnumSet.of(FileOperation.CREATE), ".*table", 1, NO_SPACE);
            int written = 0;
            for (LogKVException refusal = null; refusal == null; ) {
                try {
                    store.db().put(Change.bytes("key" + written), value);
                    written++;
                } catch (LogKVException e) {
                    refusal = e;
                    assertThat(refusal).isInstanceOf(LogKVException.OutOfSpace.class);
                }
            }
            byte[] next = Change.bytes("next");
            for (Durability durability : Durability.values()) {
                assertThatThrownBy(() -> store.db().put(next, value, durability))
                        .isInstanceOf(LogKVException.OutOfSpace.class);
            }
            assertThat(written).isEqualTo(12);
            assertThat(events).hasOnlyElementsOfType(Event.SpaceLow.class).hasSize(1);
            assertThat(store.db().stats().readOnlyReason()).isEmpty();
            assertThat(store.db().stats().sequence()).isEqualTo(written);
            assertThat(store.db().get(Change.bytes("key0"))).isEqualTo(value);

            fs.faults().clear();
            fs.limit(used + 84 * Options.SEGMENT_BYTES_MIN);
            store.db().put(next, value, Durability.SYNC);
            assertThat(store.db().get(next)).isEqualTo(value);
            store.db().close();
            fs.assertNothingLeaked();
        }
    }
}
