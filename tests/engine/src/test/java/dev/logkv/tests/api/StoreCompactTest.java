package dev.logkv.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Snapshot;
import dev.logkv.Stats;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.crash.Change;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.time.Duration;
import java.util.Locale;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests manual compaction, and the idle compaction that reclaims space after snapshots close or
 * entries expire.
 */
@Tag("slow")
final class StoreCompactTest {

    private static final long SEED = 5;
    private static final int KEYS = 900;
    private static final byte[] VALUE = new byte[100];
    private static final long MINUTE_MILLIS = 60_000;
    private static final long DAY_MILLIS = 24 * 60 * MINUTE_MILLIS;
    private static final TreeShape SHAPE = new TreeShape(4 << 10, 2, 2, 512);

    private static final Options OPTIONS =
            Compressed.never()
                    .segmentBytes(Options.SEGMENT_BYTES_MIN)
                    .syncInterval(Duration.ZERO)
                    .freeSpaceFloor(0)
                    .build();

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final SimulatedStore store =
            SimulatedStore.open(fs, OPTIONS, SHAPE, SEED, new VirtualClock());
    private final LogKV db = store.db();
    private final SplittableRandom random = new SplittableRandom(SEED);

    @AfterEach
    void close() {
        db.close();
        fs.assertNothingLeaked();
    }

    /** {@code compact} does not wait for data that is written after the call. */
    @Test
    void compact_duringWrites_returns() {
        for (int i = 0; i < 5 * KEYS; i++) {
            put();
        }
        int putsMax = 40_000;
        int[] puts = {0};
        // All threads are one here, so the writer must not run while compact has the write lock.
        boolean[] hasSealed = {false};
        Scheduler.Worker writer =
                store.scheduler()
                        .start(
                                "writer",
                                () -> {
                                    for (int i = 0; i < 20 && hasSealed[0]; i++) {
                                        put();
                                        puts[0]++;
                                    }
                                    return puts[0] < putsMax ? 0 : Scheduler.UNTIL_WOKEN;
                                });
        db.compactAll((done, total) -> hasSealed[0] = true);
        assertThat(puts[0]).isBetween(1, putsMax / 4);
        writer.stop();
    }

    @Test
    void idle_snapshotIsClosed_dropsWhatItHeld() {
        putAll("key");
        db.compact();
        long once = tableBytes();
        Snapshot older = db.snapshot();
        putAll("key");
        Snapshot newer = db.snapshot();
        putAll("key");
        db.flush();
        store.scheduler().advance(DAY_MILLIS);
        long held = tableBytes();
        assertThat(held).isGreaterThan(2 * once);

        newer.close();
        store.scheduler().advance(DAY_MILLIS);
        assertThat(tableBytes())
                .as("what the older one sees stays, within the bound of an idle store")
                .isBetween(2 * once, 2 * once * 13 / 10)
                .isLessThan(held);
        older.close();
        store.scheduler().advance(MINUTE_MILLIS);
        // Each table was rewritten separately, so there are more and smaller tables.
        assertThat(tableBytes()).isLessThan(once + once / 2);
    }

    @Test
    void idle_entriesExpire_dropsThem() {
        putAll("key");
        db.compact();
        long once = tableBytes();
        for (int i = 0; i < KEYS; i++) {
            db.put(key("soon", i), VALUE, Duration.ofHours(1));
            db.put(key("late", i), VALUE, Duration.ofHours(2));
        }
        db.flush();
        store.scheduler().advance(MINUTE_MILLIS);
        long all = tableBytes();
        assertThat(all).isGreaterThan(2 * once);
        store.scheduler().advance(62 * MINUTE_MILLIS);
        long left = tableBytes();
        assertThat(left).isLessThan(all - once / 2);
        store.scheduler().advance(61 * MINUTE_MILLIS);
        assertThat(tableBytes()).isLessThan(once + once / 5).isLessThan(left - once / 2);
    }

    /** Half of the entries in every table have expired. */
    @Test
    void compact_halfOfEachTableHasExpired_dropsIt() {
        long all = putSoonAndLate();
        store.clock().set(store.clock().millis() + 62 * MINUTE_MILLIS); // no task runs
        db.compact();
        assertThat(tableBytes()).isBetween(all / 3, all - all / 3);
    }

    @Test
    void idle_halfOfEachTableHasExpired_dropsItInTime() {
        long all = putSoonAndLate();
        store.scheduler().advance(75 * MINUTE_MILLIS);
        assertThat(tableBytes()).isBetween(all / 3, all - all / 3);
    }

    /** Writes keys that alternately expire in one and two hours; returns the total table size. */
    private long putSoonAndLate() {
        for (int i = 0; i < 2 * KEYS; i++) {
            db.put(key("key", i), VALUE, Duration.ofHours(1 + i % 2));
        }
        db.flush();
        store.scheduler().advance(MINUTE_MILLIS);
        return tableBytes();
    }

    /** A series of short-lived snapshots must not wake an idle compaction task. */
    @Test
    void idle_snapshotsComeAndGo_rests() {
        putAll("key");
        db.put(key("expiring", 0), VALUE, Duration.ofDays(3));
        db.flush();
        store.scheduler().advance(MINUTE_MILLIS);
        long runs = compactionRuns();
        for (int i = 0; i < 100; i++) {
            db.snapshot().close();
            store.scheduler().advance(MINUTE_MILLIS);
        }
        assertThat(compactionRuns()).isEqualTo(runs);
        store.scheduler().advance(10 * DAY_MILLIS);
        assertThat(compactionRuns()).as("after it has expired").isBetween(runs + 1, runs + 5);
    }

    @Test
    void idle_scansBegin_mergesTheRunsAndRestsAgain() {
        putAll("key");
        db.compact();
        db.put(key("key", KEYS / 2), VALUE);
        db.flush();
        store.scheduler().advance(10 * MINUTE_MILLIS);
        assertThat(runs()).isEqualTo(2);

        for (int i = 0; i < 1000; i++) {
            db.first();
        }
        store.scheduler().advance(MINUTE_MILLIS);

        assertThat(runs()).isEqualTo(1);
        long passes = compactionRuns();
        store.scheduler().advance(DAY_MILLIS);
        assertThat(compactionRuns()).isEqualTo(passes);
    }

    private int runs() {
        return db.stats().tree().levels().stream().mapToInt(Stats.LevelStats::runs).sum();
    }

    private long compactionRuns() {
        return db.stats().tasks().stream()
                .filter(task -> task.name().equals("compaction"))
                .findFirst()
                .orElseThrow()
                .runs();
    }

    private long tableBytes() {
        return db.stats().tree().bytes();
    }

    private void putAll(String prefix) {
        for (int i = 0; i < KEYS; i++) {
            db.put(key(prefix, i), VALUE);
        }
    }

    private static byte[] key(String prefix, int i) {
        return Change.bytes(String.format(Locale.ROOT, "%s%04d", prefix, i));
    }

    private void put() {
        db.put(key("key", random.nextInt(KEYS)), VALUE);
    }
}
