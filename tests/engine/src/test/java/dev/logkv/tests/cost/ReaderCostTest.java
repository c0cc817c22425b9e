package dev.logkv.tests.cost;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.logkv.Compression;
import dev.logkv.Cursor;
import dev.logkv.Entry;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Resources;
import dev.logkv.Transaction;
import dev.logkv.testkit.Compressed;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that repeated reads do not repeat their work, by counts of cache hits and allocations. */
@Tag("slow")
@Tag("portable")
class ReaderCostTest {
    private static final int HOT = 5;

    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({"LZ4, 20000", "ZSTD, 20000", "LZ4, 200000", "ZSTD, 200000"})
    void hotLargeValues_comeFromTheCache_alsoAfterASeekAndALongScan(
            Compression compression, int bytes) {
        int count = (6 << 20) / bytes; // more than the cache holds
        try (LogKV db = openWithSmallCache(compression)) {
            db.load(load ->
                    IntStream.range(0, count).forEach(i -> load.put(key(2 * i), value(i, bytes))));
            readHot(db, bytes);
            try (Cursor cursor = db.scan(Range.all())) {
                for (int i = 0; cursor.next(); i++) {
                    assertThat(Arrays.equals(cursor.value(), value(i, bytes))).isTrue();
                }
            }
            long hits = db.stats().cache().hits();
            long misses = db.stats().cache().misses();

            readHot(db, bytes);

            assertThat(db.stats().cache().misses()).isEqualTo(misses);
            assertThat(db.stats().cache().hits() - hits).isEqualTo(2 * HOT);
        }
    }

    @ParameterizedTest
    @CsvSource({"ZSTD, 20000", "ZSTD, 100000"})
    void largeValuesReadOnce_leaveTheHotBlocksInTheCache(Compression compression, int bytes) {
        int small = 6_000; // more than half of the cache
        int large = (6 << 20) / bytes;
        try (LogKV db = openWithSmallCache(compression)) {
            db.load(load ->
                    IntStream.range(0, small + large)
                            .forEach(i -> load.put(key(2 * i), value(i, i < small ? 400 : bytes))));
            IntStream.range(0, small).forEach(i -> db.get(key(2 * i)));
            assertThat(db.stats().cache().bytes())
                    .isGreaterThan(db.stats().cache().capacityBytes() / 2);

            for (int i = small; i < small + large; i++) {
                assertThat(Objects.requireNonNull(db.floor(key(2 * i + 1))).value()).hasSize(bytes);
            }

            long misses = db.stats().cache().misses();
            IntStream.range(0, small).forEach(i -> db.get(key(2 * i)));
            // A full set of the cache's hash table can also drop a block.
            assertThat(db.stats().cache().misses() - misses).isLessThan(50);
        }
    }

    @ParameterizedTest
    @CsvSource({"LZ4", "NONE"})
    void blocks_enterTheCache_onlyIfScansKeepReadingThem(Compression compression) {
        int count = 2_000;
        try (LogKV db = openWithSmallCache(compression)) {
            db.load(load ->
                    IntStream.range(0, count).forEach(i -> load.put(key(i), value(i, 200))));
            scanSmall(db, count);
            assertThat(db.stats().cache().bytes()).isZero();

            IntStream.range(0, 3).forEach(pass -> scanSmall(db, count));
            long hits = db.stats().cache().hits();
            long misses = db.stats().cache().misses();
            scanSmall(db, count);

            // Blocks that share a slot of the history of misses may never be admitted.
            assertThat(db.stats().cache().hits() - hits)
                    .isGreaterThan(db.stats().cache().misses() - misses);
            for (int i = 0; i < count; i += 7) {
                assertThat(Objects.requireNonNull(db.floor(key(i))).value())
                        .isEqualTo(value(i, 200));
            }
        }
    }

    private static void scanSmall(LogKV db, int count) {
        int i = 0;
        try (Cursor cursor = db.scan(Range.all())) {
            for (; cursor.next(); i++) {
                assertThat(Arrays.equals(cursor.value(), value(i, 200))).isTrue();
            }
        }
        assertThat(i).isEqualTo(count);
    }

    private LogKV openWithSmallCache(Compression compression) {
        return LogKV.open(
                directory,
                Options.builder()
                        .compression(compression)
                        .resources(Resources.own(8 << 20))
                        .build());
    }

    private static void readHot(LogKV db, int bytes) {
        for (int i = 10; i < 10 + HOT; i++) {
            Entry floor = Objects.requireNonNull(db.floor(key(2 * i + 1)));
            assertThat(Arrays.equals(floor.value(), value(i, bytes))).isTrue();
            assertThat(Arrays.equals(db.get(key(2 * i)), floor.value())).isTrue();
        }
    }

    @Test
    void seek_ofAKeptCursor_walksItsTransactionsDeletionsOnlyOnce() {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        try (LogKV db = LogKV.open(directory)) {
            db.load(load -> IntStream.range(0, 6_000).forEach(i -> load.put(key(i), key(i))));
            try (Transaction transaction = db.begin()) {
                IntStream.range(0, 5_000).forEach(i -> transaction.delete(key(i)));
                try (Cursor cursor = transaction.scan(Range.all())) {
                    long began = threads.getCurrentThreadAllocatedBytes();
                    assertThat(cursor.next()).isTrue();
                    long walked = threads.getCurrentThreadAllocatedBytes();

                    for (int i = 0; i < 10; i++) {
                        assertThat(cursor.seek(key(i))).isTrue();
                    }

                    assertThat(threads.getCurrentThreadAllocatedBytes() - walked)
                            .as("the bytes that ten seeks allocate")
                            .isLessThan(walked - began);
                    assertThat(cursor.key()).isEqualTo(key(5_000));
                }
            }
        }
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private static byte[] value(int number, int bytes) {
        String record = Compressed.record(number);
        return Arrays.copyOf(
                record.repeat(bytes / record.length() + 1).getBytes(StandardCharsets.UTF_8), bytes);
    }
}
