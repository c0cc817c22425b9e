package dev.logkv.tests.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Stats;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests an idle or nearly idle store. It must flush, compact and reclaim space by itself, shrink
 * its log and memtable, and then run no background tasks.
 */
@Tag("slow")
class IdleStoreTest {

    private static final long SEED = 1;
    private static final long MINUTE_MILLIS = 60_000;
    private static final long SYNC_MILLIS = 1_000;

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final SimulatedStore store =
            SimulatedStore.open(fs, Compressed.never().build(), SEED, new VirtualClock());

    @AfterEach
    void close() {
        store.db().close();
        fs.assertNothingLeaked();
        fs.close();
    }

    @Test
    void rest_nobodyWrites_noTaskRuns() {
        put(store, 0, 10);
        store.scheduler().advance(2 * MINUTE_MILLIS);
        long runs = runs();

        store.scheduler().advance(60 * MINUTE_MILLIS);

        assertThat(runs()).isEqualTo(runs);
    }

    @Test
    void put_afterARest_isSyncedWithinTheInterval_andNotAtOnce() {
        put(store, 0, 10);
        store.scheduler().advance(10 * MINUTE_MILLIS);

        put(store, 10, 11);

        store.scheduler().advance(SYNC_MILLIS - 1);
        assertThat(store.db().stats().unsyncedBytes()).isPositive();
        store.scheduler().advance(1);
        assertThat(store.db().stats().unsyncedBytes()).isZero();
    }

    @Test
    void rest_afterManyWrites_keepsAShortSegmentAndASmallIndex() {
        checkRest(store);
    }

    @Test
    void rest_afterAMinute_givesTheSpaceOfTheLogBack() {
        fs.limit(1L << 30);
        long free = store.db().stats().freeBytes();
        put(store, 0, 40_000);
        store.scheduler().advance(MINUTE_MILLIS - 5_000);
        assertThat(free - store.db().stats().freeBytes()).isGreaterThan(2 * 40_000L * 150);

        store.scheduler().advance(10_000);

        assertThat(free - store.db().stats().freeBytes()).isBetween(40_000L * 100, 40_000L * 150);
    }

    @Test
    void flush_afterARest_leavesAShortSegmentToo() {
        put(store, 0, 40_000);
        store.scheduler().advance(10_000);
        put(store, 40_000, 40_010);
        store.scheduler().advance(2 * MINUTE_MILLIS);
        assertThat(store.db().stats().entries()).isEqualTo(10);
        long runs = runs();

        store.db().flush();
        store.scheduler().advance(2 * MINUTE_MILLIS);

        assertThat(store.db().stats().segments())
                .singleElement()
                .matches(segment -> segment.capacityBytes() <= 256 << 10);
        assertThat(runs() - runs).isLessThan(50);
    }

    @Test
    void rest_withoutBackgroundSync_keepsNoMore() {
        Options options = Compressed.never().syncInterval(Duration.ZERO).build();
        try (SimulatedFileSystem other = SimulatedFileSystem.inMemory()) {
            SimulatedStore unsynced = SimulatedStore.open(other, options, SEED, new VirtualClock());
            checkRest(unsynced);
            unsynced.db().close();
        }
    }

    /** Many applications are never fully idle, but write a small amount continuously. */
    @Test
    void rest_littleIsWrittenAllTheTime_mergesWhatEachReadWouldMeet() {
        put(store, 0, 20_000);
        store.db().compact();
        for (int i = 0; i < 8; i++) {
            put(store, 0, 1_500);
            store.db().flush();
        }

        writeLittle();

        assertThat(store.db().stats().tree().levels())
                .singleElement()
                .satisfies(level -> assertThat(level.runs()).isOne());
    }

    @Test
    void rest_littleIsWrittenAllTheTime_givesTheSpaceOfDeletedKeysBack() {
        put(store, 0, 60_000);
        store.db().flush();
        long bytes = store.db().stats().tree().bytes();
        for (int i = 0; i < 50_000; i++) {
            store.db().delete(key(i));
        }

        writeLittle();

        assertThat(store.db().stats().tree().bytes()).isLessThan(bytes / 4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"idle", "synced", "little is written"})
    void deleteRange_inAStoreAtRest_isReclaimedWithoutAFlush(String situation) {
        put(store, 0, 20_000);
        store.db().compact();
        store.scheduler().advance(10 * MINUTE_MILLIS);
        long bytes = store.db().stats().tree().bytes();
        store.db().deleteRange(Range.of(key(0), key(1)));
        store.scheduler().advance(10 * MINUTE_MILLIS);
        assertThat(store.db().stats().entries()).as("too little to flush").isOne();

        store.db()
                .deleteRange(
                        Range.all(),
                        situation.equals("synced") ? Durability.SYNC : Durability.BUFFERED);
        if (situation.equals("little is written")) {
            writeLittle();
        } else {
            store.scheduler().advance(2 * MINUTE_MILLIS);
        }

        assertThat(store.db().stats().tree().bytes()).isLessThan(bytes / 100);
    }

    @Test
    void deleteRange_onAFullDisk_isReclaimedWithoutAFlush() {
        fs.limit(16 << 20);
        assertThatThrownBy(() -> put(store, 0, 1_000_000))
                .isInstanceOf(LogKVException.OutOfSpace.class);
        store.scheduler().advance(2 * MINUTE_MILLIS);

        store.db().deleteRange(Range.all());
        store.scheduler().advance(2 * MINUTE_MILLIS);

        assertThat(store.db().stats().freeBytes()).isGreaterThan(14 << 20);
    }

    @Test
    void put_afterReopeningALargeStore_skipsSegmentSizes() {
        for (int i = 0; i < 50; i++) {
            store.db().put(key(i), new byte[100_000]);
        }
        store.db().close();

        try (LogKV db =
                SimulatedStore.open(fs, Compressed.never().build(), SEED, store.clock()).db()) {
            Set<Long> sizes = new LinkedHashSet<>();
            for (int i = 0; i < 15; i++) {
                db.put(key(i), new byte[100_000]);
                sizes.add(db.stats().segments().getLast().capacityBytes());
            }
            assertThat(sizes).containsExactly(256L << 10, 1L << 20, 4L << 20);
        }
    }

    private void writeLittle() {
        for (int i = 0; i < 240; i++) {
            put(store, 70_000, 70_001);
            store.scheduler().advance(500);
        }
    }

    private static void checkRest(SimulatedStore store) {
        put(store, 0, 40_000);
        assertThat(store.db().stats().segments().getLast().capacityBytes()).isGreaterThan(2 << 20);

        store.scheduler().advance(3 * MINUTE_MILLIS);

        Stats resting = store.db().stats();
        assertThat(resting.entries()).isZero();
        assertThat(resting.segments())
                .singleElement()
                .matches(segment -> segment.capacityBytes() <= 256 << 10);
        assertThat(resting.indexBytes()).isLessThan(100 << 10);
        put(store, 40_000, 60_000);
        for (int i = 0; i < 60_000; i += 100) {
            assertThat(store.db().get(key(i))).hasSize(100);
        }
    }

    private static void put(SimulatedStore store, int from, int to) {
        for (int i = from; i < to; i++) {
            store.db().put(key(i), new byte[100]);
        }
    }

    private long runs() {
        return store.db().stats().tasks().stream().mapToLong(Stats.TaskStats::runs).sum();
    }

    private static byte[] key(int i) {
        return new byte[] {(byte) (i >> 16), (byte) (i >> 8), (byte) i};
    }
}
