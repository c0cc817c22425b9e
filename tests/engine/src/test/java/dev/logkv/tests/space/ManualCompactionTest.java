package dev.logkv.tests.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Bucket;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.ProgressListener;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.Stats;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the compaction of a range, progress and cancellation, and the compaction at a close. */
@Tag("slow")
@Tag("portable")
class ManualCompactionTest {

    private static final int BUCKET_BYTES = 300_000;
    private static final Options OPTIONS =
            Compressed.never().segmentBytes(1 << 20).tableBytes(16 << 10).build();

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private SimulatedStore store = SimulatedStore.open(fs, OPTIONS, 1, new VirtualClock());
    private LogKV db = store.db();

    @AfterEach
    void close() {
        db.close();
        fs.assertNothingLeaked();
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 2_000})
    void compactRange_oneOfManyBuckets_reclaimsItAndLeavesTheOthers(int valueBytes) {
        int keys = BUCKET_BYTES / valueBytes;
        for (String name : List.of("a", "b", "c", "d", "e", "f")) {
            put(db.bucket(name), keys, 1, valueBytes);
            db.compact();
        }
        Bucket bucket = db.bucket("c");
        for (int i = 0; i < keys; i += 2) {
            bucket.delete(key(i));
        }
        db.bucket("a").delete(key(0));
        db.bucket("f").delete(key(0));
        long before = storedBytes();
        long written = db.stats().tree().mergeWrittenBytes();

        db.compactRange(bucket, Range.all());

        assertThat(before - storedBytes()).isGreaterThan(BUCKET_BYTES * 2 / 5);
        assertThat(db.stats().tree().mergeWrittenBytes() - written).isLessThan(BUCKET_BYTES);
        assertThat(
                        db.stats().tree().levels().stream()
                                .mapToLong(Stats.LevelStats::tombstones)
                                .sum())
                .as("those of the other buckets")
                .isEqualTo(2);
        for (int i = 0; i < keys; i++) {
            assertThat(bucket.get(key(i))).isEqualTo(i % 2 == 0 ? null : new byte[valueBytes]);
        }
        assertThat(db.bucket("a").get(key(0))).isNull();
    }

    @Test
    void compactRange_valueSegmentsHaveOtherGarbage_leavesThem() {
        put(db, 1_000, 1, 2_000);
        db.compact();
        for (int i = 0; i < 1_000; i += 10) {
            db.delete(key(i));
        }
        db.flush();
        store.scheduler().advance(60_000);
        long written = db.stats().tree().mergeWrittenBytes();
        db.compactRange(db, Range.of(key(1), key(2)));
        assertThat(db.stats().tree().mergeWrittenBytes() - written).isLessThan(100_000);
    }

    @Test
    void deleteRange_ofEverythingInAnIdleStore_takesNoLongSegment() {
        put(db, 10_000, 1, 200);
        db.compact();
        db.deleteRange(Range.all());
        store.scheduler().advance(10_000);
        assertThat(db.stats().diskBytes()).isLessThan(512 << 10);
    }

    @Test
    void queue_besideAnOldSnapshot_leavesNoTombstones() {
        db.put(key(0), new byte[1]);
        try (Snapshot snapshot = db.snapshot()) {
            for (int i = 0; i < 20_000; i++) {
                db.put(key(i), new byte[10]);
                db.delete(key(i));
            }
            db.flush();
            store.scheduler().advance(60_000);
            assertThat(storedBytes()).isLessThan(32 << 10);
            assertThat(db.get(key(0))).isNull();
            assertThat(snapshot.get(key(0))).hasSize(1);
        }
    }

    @Test
    void compact_methodReference_isExact() throws Exception {
        try (LogKV other = LogKV.inMemory();
                ExecutorService executor = Executors.newSingleThreadExecutor()) {
            assertThat(executor.submit(other::compact).get()).isNull(); // an overload breaks this
        }
    }

    @Test
    void compactRange_noGarbageOrNoKeys_writesNothing() {
        put(db, 1_000, 1, 200);
        db.compact();
        long written = db.stats().tree().mergeWrittenBytes();
        db.compactRange(db, Range.all());
        db.compactRange(db, Range.of(key(5), key(5)));
        db.compactRange(db, Range.from(key(5_000)));
        assertThat(db.stats().tree().mergeWrittenBytes()).isEqualTo(written);
    }

    @Test
    void compactRange_bucketOfAnotherStore_isRefused() {
        try (LogKV other = LogKV.inMemory()) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> db.compactRange(other, Range.all()));
        }
    }

    @Test
    void compact_withAListener_reportsGrowingProgressUpToTheTotal() {
        overwriteSome();
        List<Double> fractions = new ArrayList<>();
        db.compactAll((done, total) -> fractions.add(total == 0 ? 0 : (double) done / total));
        assertThat(fractions).isSorted().endsWith(1.0);
        assertThat(fractions.stream().distinct()).hasSizeGreaterThan(5);
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 2_000})
    void compact_nothingToRewrite_reportsTheProgressOfTheScrub(int valueBytes) {
        put(db, 2 * BUCKET_BYTES / valueBytes, 1, valueBytes);
        db.compact();
        db.compact();
        List<Double> fractions = new ArrayList<>();
        db.compactAll((done, total) -> fractions.add(total == 0 ? 0 : (double) done / total));
        assertThat(fractions).isSorted().endsWith(1.0).anyMatch(part -> part > 0.3 && part < 0.7);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void compact_listenerThrows_stopsTheWorkAndCanBeRepeated(boolean isFull) {
        overwriteSome();
        long stored = storedBytes();
        long written = db.stats().tree().mergeWrittenBytes();
        ProgressListener cancelling =
                (done, total) -> {
                    if (done > 0) {
                        throw new CancellationException();
                    }
                };
        assertThatThrownBy(
                        () -> {
                            if (isFull) {
                                db.compactAll(cancelling);
                            } else {
                                db.compactRange(db, Range.all(), cancelling);
                            }
                        })
                .isInstanceOf(CancellationException.class);
        store.scheduler().advance(60_000);
        assertThat(db.stats().tree().mergeWrittenBytes() - written).isLessThan(stored / 4);

        db.compact();
        assertThat(db.stats().tree().levels())
                .singleElement()
                .satisfies(level -> assertThat(level.entries()).isEqualTo(3_000));
    }

    @Test
    void compact_snapshotIsOlderThanTheExpiredEntries_dropsTheirValues() {
        try (Snapshot ignored = db.snapshot()) {
            for (int i = 0; i < 1_000; i++) {
                db.put(key(i), new byte[500], Duration.ofHours(i % 20 == 0 ? 1_000 : 1));
            }
            db.compact();
            long before = storedBytes();
            store.clock().advance(Duration.ofHours(2).toMillis());
            db.compact();
            assertThat(storedBytes()).isLessThan(before / 5);
        }
    }

    /** Each run is one batch, and no task gets a pass between it and the close. */
    @Test
    void close_manyShortRuns_keepUpWithCompaction() {
        for (int run = 0; run < 20; run++) {
            int number = run;
            db.write(batch -> {
                for (int i = 0; i < 11; i++) {
                    batch.put(key(i * 100 + number), new byte[100_000]);
                }
            });
            db.put(key(0), new byte[0]);
            reopen();
            assertThat(db.stats().tree().levels()).allMatch(level -> level.runs() < 12);
        }
    }

    @Test
    void close_shortRunDeletesLargeValues_reclaimsThem() {
        put(db, 100, 1, 100_000);
        db.compact();
        reopen();
        for (int i = 0; i < 100; i++) {
            db.delete(key(i));
        }
        reopen();
        assertThat(storedBytes()).isZero();
    }

    private void reopen() {
        db.close();
        store = SimulatedStore.open(fs, OPTIONS, 1, store.clock());
        db = store.db();
    }

    /** Leaves garbage in every table, but too little for a background compaction. */
    private void overwriteSome() {
        put(db, 3_000, 1, 200);
        db.compact();
        put(db, 3_000, 20, 200);
        db.flush();
    }

    private long storedBytes() {
        return db.stats().tree().bytes() + db.stats().tree().valueBytes();
    }

    private static void put(Bucket bucket, int keys, int step, int valueBytes) {
        for (int i = 0; i < keys; i += step) {
            bucket.put(key(i), new byte[valueBytes]);
        }
    }

    private static byte[] key(int i) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(i).array();
    }
}
