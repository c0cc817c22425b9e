package dev.logkv.tests.space;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Bucket;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Stats;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.Faults;
import dev.logkv.testkit.fs.FileOperation;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that log segments are sized to suit a small memory budget, so that memtables stay within it
 * without excessive flushes.
 */
@Tag("slow")
class IndexMemoryTest {

    private static final int BATCHES = 4_000;
    private static final int BATCH_ENTRIES = 50;
    private static final int FLUSHES_MAX = 100;

    /** If a memtable were full from the start, each segment would hold only one batch. */
    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void segments_ofTinyEntries_areFullBeforeTheirIndexes(int budgetMib) {
        SimulatedStore store =
                SimulatedStore.open(
                        SimulatedFileSystem.inMemory(),
                        Options.builder().memoryBudget((long) budgetMib << 20).build(),
                        1,
                        new VirtualClock());

        for (int i = 0; i < BATCHES; i++) {
            long first = (long) i * BATCH_ENTRIES;
            store.db()
                    .write(batch -> {
                        for (int k = 0; k < BATCH_ENTRIES; k++) {
                            batch.put(key(first + k), new byte[0]);
                        }
                    });
            assertThat(store.db().stats().tree().flushes()).isLessThan(FLUSHES_MAX);
        }

        assertThat(store.db().stats().indexBytes()).isLessThanOrEqualTo((long) budgetMib << 20);
        store.db().close();
    }

    /** Range deletions take heap memory, for which the preallocated arrays must leave room. */
    @ParameterizedTest
    @ValueSource(ints = {0, 40_000})
    void rangeDeletions_afterAnyNumberOfPuts_fillTheirMemtables(int puts) {
        try (LogKV db = open(4 << 20)) {
            for (int i = 0; i < puts; i++) {
                db.put(key(i), new byte[0]);
            }
            long before = db.stats().tree().flushes();
            for (int i = 0; i < 20_000; i++) {
                db.deleteRange(Range.prefix(key(i)));
            }
            db.flush();

            assertThat(db.stats().tree().flushes() - before).isLessThan(25);
        }
    }

    /** So does the key order of scans. At this entry size, the arrays alone would just fit. */
    @Test
    void tinyEntries_betweenScans_fillTheirMemtables() {
        try (LogKV db = open(1 << 20)) {
            for (int i = 0; i < 20_000; i++) {
                db.put(key(i), new byte[8]);
                if (i % 100 == 0) {
                    db.first();
                }
            }
            db.flush();

            assertThat(db.stats().tree().flushes()).isLessThan(15);
        }
    }

    /** The key order takes about 11 bytes for each key, which shows whether it has been made. */
    @Test
    void burstOfWrites_isSortedAheadOnlyInABucketThatWasScannedOften() {
        SimulatedStore store =
                SimulatedStore.open(
                        SimulatedFileSystem.inMemory(), Options.defaults(), 1, new VirtualClock());
        try (LogKV db = store.db()) {
            Bucket scanned = db.bucket("scanned");
            Bucket other = db.bucket("other");
            assertThat(other.first()).isNull();
            IntStream.range(0, 20).forEach(ignored -> assertThat(scanned.first()).isNull());
            for (int i = 0; i < 130_000; i++) {
                scanned.put(key(i), new byte[16]);
                other.put(key(i), new byte[16]);
            }
            store.scheduler().runUntilIdle();

            long unsorted = bytesSortedByAScan(db, other);
            assertThat(unsorted).isGreaterThan(500_000);
            assertThat(bytesSortedByAScan(db, scanned)).isLessThan(unsorted / 2);
        }
    }

    private static long bytesSortedByAScan(LogKV db, Bucket bucket) {
        long before = db.stats().indexBytes();
        assertThat(bucket.first()).isNotNull();
        return db.stats().indexBytes() - before;
    }

    private static LogKV open(long memoryBudget) {
        Options options = Options.builder().memoryBudget(memoryBudget).build();
        return SimulatedStore.open(SimulatedFileSystem.inMemory(), options, 1, new VirtualClock())
                .db();
    }

    /** Memtables that grow from nothing take several times as much, which stalls the writers. */
    @Test
    void open_manyUnflushedSegments_needsAboutTheMemoryOfTheirEntries() throws IOException {
        Options options = Options.builder().segmentBytes(256 << 10).build();
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
            fs.faults()
                    .failFrom(
                            EnumSet.allOf(FileOperation.class),
                            ".*[.]table",
                            1,
                            Faults.Kind.NO_SPACE);
            try (LogKV db = SimulatedStore.open(fs, options, 1, new VirtualClock()).db()) {
                for (int i = 0; i < 12_000; i++) {
                    db.put(key(i), new byte[90]);
                }
            }
            try (LogKV db = SimulatedStore.open(fs, options, 1, new VirtualClock()).db()) {
                Stats stats = db.stats();
                assertThat(stats.entries()).isEqualTo(12_000);
                assertThat(stats.indexBytes()).isLessThan(40 * stats.entries());
            }
        }
    }

    private static byte[] key(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(Long.reverse(number)).array();
    }
}
