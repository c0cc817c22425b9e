package dev.logkv.tests.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Cursor;
import dev.logkv.Event;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreOpener;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.SimulatedScheduler;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.Faults;
import dev.logkv.testkit.fs.FileOperation;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.QuietLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests flushes, compactions, stalled writes and open cursors during failures: a failed log sync
 * (which poisons the log and makes the store read-only), a failed manifest write, or a failed
 * memtable allocation.
 */
@Tag("slow")
@Tag("portable")
class StorePoisonTest {

    private static final Set<FileOperation> FSYNC = Set.of(FileOperation.FSYNC);

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final VirtualClock clock = new VirtualClock();
    private final QuietLog quiet = new QuietLog();
    private final List<Event> events = new ArrayList<>();

    /** The number of memtable allocations that will still fail. */
    private int failingAllocations;

    /** Whether log syncs also start to fail after two failed flushes. */
    private boolean poisonedToo;

    @AfterEach
    void logAgain() {
        quiet.close();
    }

    private SimulatedStore open(Options.Builder options, TreeShape shape) {
        SimulatedScheduler scheduler = new SimulatedScheduler(1, clock);
        Environment environment =
                new Environment(
                        fs,
                        scheduler,
                        clock,
                        new SplittableRandom(1),
                        (arena, bytes, alignment) -> {
                            if (failingAllocations > 0) {
                                failingAllocations--;
                                throw new OutOfMemoryError("no more");
                            }
                            return arena.allocate(bytes, alignment);
                        });
        Options all =
                options.segmentBytes(Options.SEGMENT_BYTES_MIN)
                        .freeSpaceFloor(0)
                        .eventListener(this::hear)
                        .build();
        return new SimulatedStore(
                StoreOpener.open(environment, SimulatedStore.PATH, all, shape), scheduler, clock);
    }

    private void hear(Event event) {
        events.add(event);
        if (poisonedToo
                && event instanceof Event.TaskFailed failed
                && failed.task().equals("flush")
                && failed.failures() == 2) {
            // Not segments in preparation: their failure does not poison the log.
            fs.faults().failFrom(FSYNC, ".*log", 1, Faults.Kind.IO_ERROR);
        }
    }

    private static Options.Builder syncing() {
        return Options.builder().syncInterval(Duration.ofMillis(100));
    }

    /** The caller gets an exception, whichever fsync fails. */
    @Test
    void flush_logPoisonedMeanwhile_failsWithTheReason() {
        int failed = 0;
        for (int nth = 1; nth < 12; nth++) {
            SimulatedStore store = open(syncing(), TreeShape.of(1 << 20));
            store.db().put(key(1), key(1));
            fs.faults().failFrom(FSYNC, ".*", nth, Faults.Kind.IO_ERROR);
            try {
                store.db().flush();
                store.db().put(key(2), key(2));
                store.db().compact();
            } catch (LogKVException.ReadOnly | LogKVException.Io e) {
                failed++;
            }
            fs.faults().clear();
            store.db().close();
        }
        assertThat(failed).isGreaterThan(3);
    }

    /** A writer is stalled by a flush that keeps failing, and then the log is poisoned too. */
    @Test
    void put_stoppedWhenTheLogIsPoisoned_isRefused() {
        poisonedToo = true;
        SimulatedStore store = open(syncing().memoryBudget(1 << 20), TreeShape.of(1 << 20));
        fs.faults().failFrom(Set.of(FileOperation.CREATE), ".*table", 1, Faults.Kind.IO_ERROR);
        assertThatThrownBy(
                        () -> {
                            for (int n = 0; n < 1_000_000; n++) {
                                store.db().put(key(n), new byte[0]);
                            }
                        })
                .isInstanceOf(LogKVException.class);
        assertThat(events).anyMatch(Event.TurnedReadOnly.class::isInstance);
        assertThatThrownBy(() -> store.db().put(key(1), key(1)))
                .isInstanceOf(LogKVException.ReadOnly.class);
        assertThat(store.db().get(key(1))).isEqualTo(new byte[0]);
        store.db().close();
    }

    @Test
    void cursor_openWhileItsIndexIsBuiltAgainAndFlushed_goesOn() {
        SimulatedStore store = open(Options.builder(), TreeShape.of(1 << 20));
        LogKV db = store.db();
        int written = 0;
        while (written < 20) {
            db.put(key(written++), new byte[0]);
        }
        try (Cursor cursor = db.scan(Range.all())) {
            assertThat(cursor.next()).isTrue();
            while (events.stream().noneMatch(Event.IndexRebuilt.class::isInstance)) {
                failingAllocations = 1;
                db.put(key(written++), new byte[0]);
            }
            failingAllocations = 0;
            db.flush();
            store.scheduler().advance(5_000);
            for (int n = 1; n < 20; n++) {
                assertThat(cursor.next()).isTrue();
                assertThat(cursor.key()).isEqualTo(key(n));
            }
            assertThat(cursor.next()).isFalse();
        }
        db.close();
        fs.assertNothingLeaked();
    }

    /** The tables of failed manifest edits are deleted after the next successful edit. */
    @Test
    void flush_manifestFailsForAWhile_leavesNoTablesBehind() throws IOException {
        SimulatedStore store = open(Options.builder(), TreeShape.of(1 << 20));
        store.db().put(key(1), key(1));
        fs.faults().failOnce(FSYNC, ".*manifest.*", 1, Faults.Kind.IO_ERROR);
        fs.faults().failOnce(FSYNC, ".*manifest.*", 2, Faults.Kind.IO_ERROR);
        store.db().flush();
        assertThat(events).anyMatch(Event.TaskFailed.class::isInstance);
        assertThat(store.db().get(key(1))).isEqualTo(key(1));
        assertThat(tables()).hasSize(1);
        store.db().close();
        fs.assertNothingLeaked();
    }

    /**
     * The numbers of tables left over from failed edits are not reused after a reopen on a full
     * disk.
     */
    @Test
    void open_tablesLeftOnAFullDevice_givesTheirNumbersToNobody() throws IOException {
        SimulatedStore store = open(Options.builder(), TreeShape.of(1 << 20));
        store.db().put(key(1), key(1));
        fs.faults().failFrom(FSYNC, ".*manifest.*", 1, Faults.Kind.IO_ERROR);
        assertThatThrownBy(store.db()::flush).isInstanceOf(LogKVException.class);
        store.db().close();
        assertThat(tables()).isNotEmpty();
        fs.faults().clear();
        events.clear();
        fs.limit(1);
        store = open(Options.builder(), TreeShape.of(1 << 20));
        fs.limit(64 << 20);
        store.scheduler().advance(60_000);
        store.db().put(key(2), key(2));
        store.db().flush();
        assertThat(events).noneMatch(Event.TaskFailed.class::isInstance);
        assertThat(store.db().get(key(1))).isEqualTo(key(1));
        store.db().close();
    }

    private List<String> tables() throws IOException {
        try (Directory directory = fs.openDirectory(SimulatedStore.PATH)) {
            return directory.list().stream().filter(name -> name.endsWith(".table")).toList();
        }
    }

    private static byte[] key(int n) {
        return ByteBuffer.allocate(4).putInt(n).array();
    }
}
