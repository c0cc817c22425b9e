package dev.logkv.tests.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Batch;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Stats;
import dev.logkv.build.Effort;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.crash.SimulatedLocation;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.QuietLog;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests {@link LogKV#headroomBytes} and {@link Batch#useDeletionReserve} on the simulated file
 * system, with a caller that withholds the puts that do not fit and so is never refused.
 */
@Tag("slow")
class HeadroomTest {

    private static final long SEED = 23;
    private static final long DISK_BYTES = 8 << 20;
    private static final long POLL_MILLIS = 100;

    /** An upper bound on what a record adds to its value. */
    private static final int RECORD_BYTES = 64;

    private static final byte[] COUNTER = {-1};

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final SplittableRandom random = new SplittableRandom(SEED);
    private final QuietLog quiet = new QuietLog();
    private SimulatedStore store;
    private LogKV db;

    @AfterEach
    void close() {
        quiet.close();
        db.close();
        fs.assertNothingLeaked();
    }

    @Test
    void headroomBytes_diskWithoutSize_isUnlimited() {
        fs.limit(Long.MAX_VALUE);
        open(Compressed.never());
        db.put(key(0), new byte[100]);
        assertThat(db.headroomBytes()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void headroomBytes_closedStore_throws() {
        openSmall();
        db.close();
        assertThatIllegalStateException().isThrownBy(db::headroomBytes);
    }

    @Test
    void headroomBytes_readOnlyStore_reportsTheDisk() {
        openSmall();
        fill(1_000);
        db.close();
        fs.limit(2 * DISK_BYTES);
        db =
                SimulatedStore.openReadOnly(
                                new SimulatedLocation(fs),
                                Compressed.never().build(),
                                SEED,
                                new VirtualClock())
                        .db();
        assertThat(db.headroomBytes()).isBetween(DISK_BYTES / 2, DISK_BYTES * 5 / 4);
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 20_000})
    void headroomBytes_filling_endsShortlyBeforePutsAreRefused(int valueBytes) {
        openSmall();
        long promised = db.headroomBytes();
        int count = fill(valueBytes);
        assertThat(db.stats().refusedWrites()).isZero();
        long written = (long) count * valueBytes;
        assertThat(written).isBetween(promised * 2 / 3, promised);

        long more = (long) putUntilRefused(count, valueBytes) * valueBytes;
        assertThat(more).isLessThan(DISK_BYTES / 16);
        assertThat(db.headroomBytes()).isZero();
    }

    @Test
    void headroomBytes_segmentFromTheReserve_isZero() {
        openSmall();
        putUntilRefused(0, 1_000);
        db.write(batch -> batch.useDeletionReserve().put(COUNTER, new byte[2_000]));
        assertThat(db.headroomBytes()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "200, false",
        "200, true",
        "20000, false",
        "20000, true",
        "700000, false",
        "700000, true"
    })
    @Tag("long")
    void headroomBytes_afterDeletingATenth_recovers(int valueBytes, boolean asRange) {
        openSmall();
        int count = fill(valueBytes);
        long before = db.headroomBytes();
        int deleted = Math.ceilDiv(count, 10);
        if (asRange) {
            db.write(batch -> counted(batch).deleteRange(Range.of(key(0), key(deleted))));
        } else {
            for (int i = 0; i < deleted; i++) {
                delete(i);
            }
        }
        assertThat(awaitHeadroom(before + (long) deleted * valueBytes / 2)).isTrue();
        assertThat(db.stats().refusedWrites()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 5_000, 20_000})
    @Tag("long")
    void headroomBytes_afterDeletingEveryEighthKey_recovers(int valueBytes) {
        openSmall();
        int count = fill(valueBytes);
        long before = db.headroomBytes();
        for (int i = 0; i < count; i += 8) {
            delete(i);
        }
        assertThat(awaitHeadroom(before + (long) count / 8 * valueBytes / 2)).isTrue();
        for (int i = 0; i < count; i++) {
            assertThat(db.get(key(i))).isEqualTo(i % 8 == 0 ? null : value(i, valueBytes));
        }
    }

    /** The tombstone of the large value looks like that of an average entry. */
    @ParameterizedTest
    @ValueSource(ints = {100, 300_000})
    void headroomBytes_afterDeletingOneLargeValueAmongSmallOnes_recovers(int leftBytes) {
        openSmall();
        int largeBytes = 200_000;
        db.put(key(0), new byte[largeBytes]);
        for (int i = 1; awaitHeadroom(leftBytes + 10_000); ) {
            for (int end = i + 20; i < end; i++) {
                db.put(key(i), new byte[200]);
            }
        }
        long before = db.headroomBytes();
        delete(0);
        assertThat(awaitHeadroom(before + largeBytes / 2)).isTrue();
    }

    @Test
    void headroomBytes_largeValueOverwrittenByASmallOne_recovers() {
        openSmall();
        int valueBytes = 700_000;
        fill(valueBytes);
        long before = db.headroomBytes();
        db.write(batch -> counted(batch).put(key(0), new byte[1]));
        assertThat(awaitHeadroom(before + valueBytes / 2)).isTrue();
    }

    @Test
    void headroomBytes_otherFileComesAndGoes_followsAtOnce() {
        openSmall();
        db.put(key(0), new byte[100]);
        long before = db.headroomBytes();
        fs.limit(DISK_BYTES - fs.freeBytes());
        assertThat(db.headroomBytes()).isZero();
        fs.limit(DISK_BYTES);
        assertThat(db.headroomBytes()).isEqualTo(before).isGreaterThan(DISK_BYTES / 2);
    }

    /** Includes the smallest separated values, whose segments have the most framing. */
    @ParameterizedTest
    @ValueSource(ints = {200, Options.VALUE_SEPARATION_BYTES_MIN})
    void headroomBytes_fullOfLiveData_pollingWritesNothing(int valueBytes) {
        fs.limit(DISK_BYTES);
        open(Compressed.never().valueSeparationBytes(Options.VALUE_SEPARATION_BYTES_MIN));
        fill(valueBytes);
        Stats.TreeStats before = db.stats().tree();
        assertThat(awaitHeadroom(DISK_BYTES)).isFalse();
        assertThat(db.stats().tree()).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({"200, 50", "1000, 65", "20000, 65"})
    @Tag("long")
    void headroomBytes_overwritesOfDataThatFits_neverStaysLow(int valueBytes, int percent) {
        openSmall();
        int keys = (int) (DISK_BYTES * percent / 100 / (valueBytes + 16));
        for (int i = 0; i < keys * Effort.of(3, 30); i++) {
            if (i % (1 + 8_000 / valueBytes) == 0) {
                assertThat(awaitHeadroom(8_000 * 2 + valueBytes)).isTrue();
            }
            db.put(key(i < keys ? i : random.nextInt(keys)), new byte[valueBytes]);
        }
        assertThat(db.stats().refusedWrites()).isZero();
    }

    @Test
    void headroomBytes_lowWhileCompacting_causesDebtUntilCompactionsEnd() {
        openSmall();
        for (int number : shuffled(3_000)) {
            db.put(key(number), new byte[1_000]);
        }
        db.compact();
        for (int number = 0; number < 3_000; number += 20) {
            delete(number);
        }
        db.flush();
        assertThat(db.stats().tree().debt()).isZero();
        fs.limit(DISK_BYTES - fs.freeBytes() + (400 << 10));
        assertThat(db.headroomBytes()).isLessThan(DISK_BYTES / 64);
        while (db.stats().tree().debt() < 1) {
            assertThat(store.scheduler().runOne()).isTrue();
        }
        assertThat(awaitHeadroom(DISK_BYTES)).isFalse();
        assertThat(db.stats().tree().debt()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"16, true", "200, false", "200, true", "20000, false", "20000, true"})
    @Tag("long")
    void useDeletionReserve_deletesWithACounter_emptyAFullStore(int valueBytes, boolean noFloor) {
        fs.limit(DISK_BYTES / Effort.of(4, 1));
        open(noFloor ? Compressed.never().freeSpaceFloor(0) : Compressed.never());
        long empty = db.headroomBytes();
        int count = putUntilRefused(0, valueBytes);
        assertThat(db.headroomBytes()).isLessThan(valueBytes);
        for (int number : shuffled(count)) {
            delete(number);
        }
        assertThat(db.first(Range.all()).key()).isEqualTo(COUNTER);
        assertThat(db.stats().refusedWrites()).isEqualTo(1);
        assertThat(awaitHeadroom(empty / 2)).isTrue();
    }

    @Test
    void useDeletionReserve_fullDisk_admitsABatchThatIsOtherwiseRefused() {
        openSmall();
        putUntilRefused(0, 1_000);
        byte[] value = new byte[2_000];
        assertThatThrownBy(() -> db.write(batch -> batch.delete(key(0)).put(COUNTER, value)))
                .isInstanceOf(LogKVException.OutOfSpace.class);
        db.write(batch -> batch.delete(key(0)).put(COUNTER, value).useDeletionReserve());
        assertThat(db.get(key(0))).isNull();
        assertThat(db.get(COUNTER)).isEqualTo(value);
    }

    @Test
    void useDeletionReserve_fullDisk_admitsATransactionThatIsOtherwiseRefused() {
        openSmall();
        putUntilRefused(0, 1_000);
        byte[] value = new byte[2_000];
        assertThatThrownBy(() -> db.update(tx -> tx.delete(key(0)).put(COUNTER, value)))
                .isInstanceOf(LogKVException.OutOfSpace.class);
        db.update(tx -> tx.delete(key(0)).put(COUNTER, value).useDeletionReserve());
        assertThat(db.get(COUNTER)).isEqualTo(value);
    }

    @Test
    void useDeletionReserve_rangeDeletion_mayUseTheCompactionReserve() {
        openSmall();
        putUntilRefused(0, 1_000);
        fs.limit(DISK_BYTES - fs.freeBytes() + (160 << 10));
        assertThatThrownBy(() -> delete(0)).isInstanceOf(LogKVException.OutOfSpace.class);
        db.write(batch -> counted(batch).deleteRange(Range.of(key(0), COUNTER)));
        assertThat(awaitHeadroom(DISK_BYTES / 2)).isTrue();
    }

    @Test
    void useDeletionReserve_outsideTheLambda_throws() {
        openSmall();
        AtomicReference<Batch> escaped = new AtomicReference<>();
        db.write(escaped::set);
        assertThatIllegalStateException().isThrownBy(escaped.get()::useDeletionReserve);
    }

    private void openSmall() {
        fs.limit(DISK_BYTES);
        open(Compressed.never());
    }

    private void open(Options.Builder options) {
        store =
                SimulatedStore.open(
                        fs, options.syncInterval(Duration.ZERO).build(), SEED, new VirtualClock());
        db = store.db();
    }

    /** Puts new keys while there is headroom for them, and returns their number. */
    private int fill(int valueBytes) {
        int count = 0;
        int chunk = 1 + 4_000 / valueBytes;
        while (awaitHeadroom(3L * chunk * (valueBytes + RECORD_BYTES))) {
            for (int i = 0; i < chunk; i++) {
                db.put(key(count), value(count, valueBytes));
                count++;
            }
        }
        return count;
    }

    private int putUntilRefused(int first, int valueBytes) {
        for (int count = 0; ; count++) {
            try {
                db.put(key(first + count), new byte[valueBytes]);
            } catch (LogKVException.OutOfSpace e) {
                return count;
            }
        }
    }

    /** Polls for up to ten virtual seconds, and returns whether the headroom was reached. */
    private boolean awaitHeadroom(long bytes) {
        for (int poll = 0; poll < 100; poll++) {
            if (db.headroomBytes() >= bytes) {
                return true;
            }
            store.scheduler().advance(POLL_MILLIS);
        }
        return false;
    }

    private void delete(int number) {
        db.write(batch -> counted(batch).delete(key(number)));
    }

    private static Batch counted(Batch batch) {
        return batch.useDeletionReserve().put(COUNTER, new byte[16]);
    }

    private int[] shuffled(int count) {
        int[] numbers = new int[count];
        for (int i = 0; i < count; i++) {
            int other = random.nextInt(i + 1);
            numbers[i] = numbers[other];
            numbers[other] = i;
        }
        return numbers;
    }

    private static byte[] value(int number, int bytes) {
        return ByteBuffer.allocate(bytes).putInt(number).array();
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }
}
