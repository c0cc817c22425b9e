package dev.logkv.tests.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Stats;
import dev.logkv.engine.log.SegmentSizes;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.Faults;
import dev.logkv.testkit.fs.FileOperation;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.QuietLog;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a slow writer costs the disk little more than its data: its records and marks are
 * appended with write calls, and it fills the segments that are zeroed for it.
 */
@Tag("slow")
class QuietWritesTest {

    private static final long SEED = 1;
    private static final long MEBIBYTE = 1 << 20;
    private static final Options OPTIONS = Options.builder().stallTimeout(Duration.ZERO).build();

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final SimulatedStore store = SimulatedStore.open(fs, OPTIONS, SEED, new VirtualClock());
    private final LogKV db = store.db();

    /** The capacity of each segment that has been active, by file name. */
    private final Map<String, Long> segments = new HashMap<>();

    private int keys;

    @AfterEach
    void close() {
        db.close();
        fs.assertNothingLeaked();
        fs.close();
    }

    @ParameterizedTest
    @EnumSource(Durability.class)
    void put_onceInAWhile_takesAWriteCallForItsRecordAndOneForItsMark(Durability durability) {
        putAndSync();
        long before = fs.count(FileOperation.WRITE);

        for (int i = 0; i < 5; i++) {
            db.put(key(i), value(i, 20), durability);
            store.scheduler().advance(5_000);
        }

        assertThat(fs.count(FileOperation.WRITE) - before).isEqualTo(10);
    }

    @Test
    void put_betweenFrequentSyncedWrites_takesAWriteCall() {
        db.put(key(-1), value(-1, 20), Durability.SYNC);

        assertThat(callsOf(1, 20)).isOne();
    }

    @Test
    void put_afterTheFileCouldNotBeOpened_takesAWriteCallFromTheNextSyncOn() {
        put(20);
        fs.faults().failOnce(Set.of(FileOperation.OPEN), ".*\\.log", 1, Faults.Kind.IO_ERROR);
        db.sync();
        assertThat(callsOf(1, 20)).isZero();

        db.sync();

        assertThat(callsOf(1, 20)).isOne();
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "2048, 4", "1000000, 32"})
    void quietFlush_growsWithTheStore_upToHalfASegment(long storeMebibytes, long mebibytes) {
        assertThat(SegmentSizes.quietFlush(storeMebibytes * MEBIBYTE, 64 * MEBIBYTE))
                .isEqualTo(mebibytes * MEBIBYTE);
    }

    @Test
    void put_inABurst_usesTheMappingUntilTheNextSync() {
        putAndSync();

        assertThat(callsOf(1_000, 20)).isBetween(1L, 70L);
        store.clock().advance(10);
        assertThat(callsOf(1, 20)).isZero();

        db.sync();
        assertThat(callsOf(1, 20)).isPositive();
    }

    @Test
    void put_afterMoreBytesThanTwoFolios_usesTheMapping() {
        putAndSync();

        assertThat(callsOf(1, 130_000)).isPositive();
        assertThat(callsOf(1, 2_000)).isZero();
        assertAllKeys(db, 20, 130_000, 2_000);
    }

    /** A record that spans two pages takes two calls. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void put_writeCallFindsTheDiskFull_isRefusedAndLeavesNoTrace(int call) {
        putAndSync();
        fs.faults().failOnce(Set.of(FileOperation.WRITE), ".*\\.log", call, Faults.Kind.NO_SPACE);

        assertThatThrownBy(() -> db.put(key(-1), value(-1, 6_000)))
                .isInstanceOf(LogKVException.OutOfSpace.class);

        put(30);
        db.close();
        try (LogKV reopened = SimulatedStore.open(fs, OPTIONS, SEED, store.clock()).db()) {
            assertAllKeys(reopened, 20, 30);
            assertThat(reopened.get(key(-1))).isNull();
        }
    }

    @Test
    void put_writeCallFails_turnsTheStoreReadOnly() {
        putAndSync();
        fs.faults().failOnce(Set.of(FileOperation.WRITE), ".*\\.log", 1, Faults.Kind.IO_ERROR);

        try (QuietLog ignored = new QuietLog()) {
            assertThatThrownBy(() -> db.put(key(-1), value(-1, 20)))
                    .isInstanceOf(LogKVException.Io.class);
            assertThatThrownBy(() -> put(20)).isInstanceOf(LogKVException.ReadOnly.class);
            assertAllKeys(db, 20);
            db.close();
        }
    }

    /** A quiet writer, a slightly faster one, and a job that writes every five minutes. */
    @ParameterizedTest
    @CsvSource({"10, 1000", "50, 1000", "60, 300000"})
    void put_atALowRate_fillsSmallSegments(int putsAtOnce, long pauseMillis) {
        trickle(putsAtOnce, pauseMillis, 6 * MEBIBYTE);

        assertThat(segments.values()).allMatch(capacity -> capacity <= 2 * MEBIBYTE);
        assertThat(segments.values().stream().mapToLong(Long::longValue).sum())
                .isLessThan(9 * MEBIBYTE);
    }

    @Test
    void put_atALowRateBetweenBursts_shrinksTheSegments_andGrowsThemAgain() {
        callsOf(4_000, 1_000);
        assertThat(activeSegment().capacityBytes()).isEqualTo(4 * MEBIBYTE);

        trickle(10, 1_000, 2 * MEBIBYTE);
        assertThat(activeSegment().capacityBytes()).isEqualTo(MEBIBYTE);

        callsOf(6_000, 1_000);
        assertThat(activeSegment().capacityBytes()).isGreaterThanOrEqualTo(4 * MEBIBYTE);
    }

    private void trickle(int putsAtOnce, long pauseMillis, long bytes) {
        for (long written = 0; written < bytes; written += putsAtOnce * 1_000L) {
            callsOf(putsAtOnce, 1_000);
            segments.put(activeSegment().file(), activeSegment().capacityBytes());
            store.scheduler().advance(pauseMillis);
        }
    }

    private Stats.SegmentStats activeSegment() {
        return db.stats().segments().getLast();
    }

    private void putAndSync() {
        put(20);
        db.sync();
    }

    /** Puts new keys, and returns the number of write calls that took. */
    private long callsOf(int puts, int valueBytes) {
        long before = fs.count(FileOperation.WRITE);
        for (int i = 0; i < puts; i++) {
            put(valueBytes);
        }
        return fs.count(FileOperation.WRITE) - before;
    }

    private void put(int valueBytes) {
        db.put(key(keys), value(keys, valueBytes));
        keys++;
    }

    private static void assertAllKeys(LogKV db, int... valueBytes) {
        for (int i = 0; i < valueBytes.length; i++) {
            assertThat(db.get(key(i))).isEqualTo(value(i, valueBytes[i]));
        }
    }

    private static byte[] key(int i) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(i).array();
    }

    private static byte[] value(int i, int bytes) {
        byte[] value = new byte[bytes];
        Arrays.fill(value, (byte) (i | 1));
        return value;
    }
}
