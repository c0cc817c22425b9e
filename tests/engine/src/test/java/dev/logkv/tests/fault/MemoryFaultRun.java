package dev.logkv.tests.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Durability;
import dev.logkv.Event;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.engine.store.StoreAccess;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.crash.Change;
import dev.logkv.testkit.crash.History;
import dev.logkv.testkit.crash.SimulatedLocation;
import dev.logkv.testkit.crash.StoreAction;
import dev.logkv.testkit.crash.StoreDriver;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs store actions with injected allocation failures, and compares the store with the write
 * history after failures and at the end.
 */
public final class MemoryFaultRun {

    private static final long SEED = 9;

    private final MemoryFaults faults;
    private final History history = new History();
    private final VirtualClock clock = new VirtualClock();
    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final StoreDriver driver;
    private int rebuilt;
    private int failed;
    private boolean readOnly;

    private MemoryFaultRun(MemoryFaults faults) {
        this.faults = faults;
        Options options =
                Options.builder()
                        .segmentBytes(8 << 10)
                        .syncInterval(Duration.ZERO)
                        .freeSpaceFloor(0)
                        .eventListener(
                                event -> rebuilt += event instanceof Event.IndexRebuilt ? 1 : 0)
                        .build();
        this.driver =
                new StoreDriver(
                        new SimulatedLocation(fs),
                        history,
                        options,
                        TreeShape.of(options.tableBytes()),
                        SEED,
                        clock,
                        faults.allocator(),
                        StoreAccess::submit);
    }

    /** Runs all actions with the given faults. */
    public static MemoryFaultRun of(MemoryFaults faults, List<StoreAction> actions) {
        MemoryFaultRun run = new MemoryFaultRun(faults);
        try (SimulatedFileSystem ignored = run.fs) {
            run.doAll(actions);
            return run;
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("%s: %s".formatted(faults, e.getMessage()), e);
        }
    }

    /** Returns enough small writes to grow a memtable several times and to fill a few segments. */
    public static List<StoreAction> writes() {
        List<StoreAction> actions = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            Change change = Change.put("key" + i % 150, "v" + i);
            actions.add(
                    switch (i % 10) {
                        case 3 -> StoreAction.write(change, Durability.SYNC);
                        case 6 ->
                                new StoreAction.Group(
                                        List.of(List.of(change), List.of(change, change)));
                        case 9 ->
                                new StoreAction.Write(
                                        List.of(change, Change.delete("key" + i / 2)),
                                        Durability.BUFFERED);
                        default -> StoreAction.write(change, Durability.BUFFERED);
                    });
        }
        actions.add(10, new StoreAction.Create("bucket"));
        actions.add(150, new StoreAction.Reopen());
        return actions;
    }

    /** Returns the number of memtables that were rebuilt. */
    int rebuilt() {
        return rebuilt;
    }

    /** Returns the number of failed actions. */
    public int failed() {
        return failed;
    }

    /** Returns whether the store was read-only after the last action. */
    public boolean isReadOnly() {
        return readOnly;
    }

    private void doAll(List<StoreAction> actions) {
        openOrRetry();
        for (StoreAction action : actions) {
            perform(action);
        }
        check();
        driver.close();
        fs.assertNothingLeaked();
        faults.stop();
        driver.open();
        check();
        driver.close();
        fs.assertNothingLeaked();
    }

    private void openOrRetry() {
        try {
            driver.open();
        } catch (OutOfMemoryError | IllegalArgumentException e) {
            assertThat(e).hasMessage("injected");
            fs.assertNothingLeaked();
            if (faults.areForEver()) {
                faults.stop();
            }
            driver.open();
        }
    }

    private void perform(StoreAction action) {
        boolean wasReadOnly = readOnly;
        int before = history.acknowledged();
        try {
            if (action instanceof StoreAction.Reopen) {
                driver.close();
                fs.assertNothingLeaked();
                openOrRetry();
                readOnly = false;
            } else {
                driver.perform(action);
                assertThat(wasReadOnly && history.acknowledged() > before)
                        .as("acknowledged by a read-only store")
                        .isFalse();
            }
        } catch (OutOfMemoryError | IllegalArgumentException | LogKVException e) {
            failed++;
            readOnly = driver.db().stats().readOnlyReason().isPresent();
            assertThat(readOnly || !(e instanceof LogKVException.ReadOnly)).isTrue();
            if (!wasReadOnly) {
                check();
            }
        }
    }

    private void check() {
        int visible = history.pointOf(driver.db().stats().sequence());
        assertThat(visible).isBetween(history.acknowledged(), history.begun());
        assertThat(driver.read()).isEqualTo(history.readable(visible, clock.millis()));
    }
}
