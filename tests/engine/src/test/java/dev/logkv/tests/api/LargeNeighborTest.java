package dev.logkv.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.logkv.Bucket;
import dev.logkv.Codec;
import dev.logkv.Compression;
import dev.logkv.Cursor;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Transaction;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reads next to large compressed values. Decompression goes into a new array, so the bytes that a
 * read allocates count its work.
 */
final class LargeNeighborTest {

    private static final int LARGE_BYTES = 200_000;
    private static final int KEYS = 9;

    /** The second case has so little memory that gets search by the index. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void read_besideLargeValues_decompressesNone(boolean isScarce) {
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
            if (isScarce) {
                fs.memory(0);
            }
            try (LogKV db = open(fs)) {
                Bucket before = db.bucket("before");
                Bucket mixed = db.bucket("mixed");
                Bucket after = db.bucket("after");
                before.put(key(0), key(0));
                after.put(key(0), key(0));
                for (int i = 0; i < KEYS; i++) {
                    mixed.put(key(10 * i), i % 3 == 1 ? key(i) : large(i));
                }
                db.compact();
                mixed.put(key(0), key(0)); // shadows a large value
                mixed.put(key(15), key(15)); // the table's cursor reads ahead to a large one
                db.flush();

                Map<String, Supplier<@Nullable Object>> reads =
                        Map.of(
                                "first of the next bucket", after::first,
                                "last of the previous bucket", before::last,
                                "first, over a shadowed value", mixed::first,
                                "ceiling", () -> mixed.ceiling(key(31)),
                                "floor", () -> mixed.floor(key(49)),
                                "read-ahead", () -> mixed.ceiling(key(11)),
                                "range ends",
                                        () ->
                                                count(mixed, Range.of(key(31), key(50)))
                                                        + count(
                                                                mixed,
                                                                Range.of(key(31), key(50))
                                                                        .reversed()),
                                "keys only",
                                        () ->
                                                count(mixed, Range.all())
                                                        + count(mixed, Range.all().reversed()),
                                "estimateCount", () -> mixed.estimateCount(Range.all()),
                                "gets",
                                        () ->
                                                mixed.getAll(
                                                        List.of(
                                                                key(40), key(41), key(31), key(51),
                                                                key(51), key(40))));
                reads.forEach((name, read) ->
                        assertThat(allocatedBy(read)).as(name).isLessThan(LARGE_BYTES));
            }
        }
    }

    @Test
    void containsKey_andTheKeysOfAnIndex_decompressNoValue() {
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
                LogKV db = open(fs)) {
            Index<byte[], Long> length =
                    Index.of("length", KeyCodec.ofLong(), value -> (long) value.length);
            var typed = db.bucket("typed", KeyCodec.ofLong(), Codec.ofBytes(), List.of(length));
            var map = db.bucket("map").asMap(KeyCodec.ofLong(), Codec.ofBytes());
            typed.put(1L, large(1));
            map.put(1L, large(2));
            db.compact();

            assertThat(typed.query(length).keys()).containsExactly(1L);
            assertThat(map.containsKey(1L)).isTrue();
            assertThat(allocatedBy(() -> typed.query(length).keys().toList()))
                    .isLessThan(LARGE_BYTES / 2);
            assertThat(allocatedBy(() -> map.containsKey(1L))).isLessThan(LARGE_BYTES / 2);
            try (Transaction transaction = db.begin()) {
                var inside =
                        transaction.asMap(db.bucket("map"), KeyCodec.ofLong(), Codec.ofBytes());
                assertThat(allocatedBy(() -> inside.containsKey(1L))).isLessThan(LARGE_BYTES / 2);
            }
        }
    }

    @Test
    void scan_largeValues_returnsThemOnRequest() {
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
                LogKV db = open(fs)) {
            for (int i = 0; i < 4; i++) {
                db.put(key(i), large(i), Duration.ofDays(1));
                db.flush();
            }
            try (Cursor cursor = db.scan(Range.all())) {
                db.compact(); // the cursor keeps its tables
                for (int i = 0; i < 4; i++) {
                    assertThat(cursor.next()).isTrue();
                    assertThat(cursor.expiry()).isNotNull();
                    assertThat(ByteBuffer.wrap(cursor.value()).equals(ByteBuffer.wrap(large(i))))
                            .isTrue();
                    assertThat(cursor.valueSegment().mismatch(MemorySegment.ofArray(large(i))))
                            .isEqualTo(-1);
                }
                assertThat(cursor.next()).isFalse();
            }
        }
    }

    private static LogKV open(SimulatedFileSystem fs) {
        Options options = Options.builder().compression(Compression.LZ4).build();
        return SimulatedStore.open(fs, options, 1, new VirtualClock()).db();
    }

    /**
     * Measures the second and third calls, and returns the smaller result. One of them may create
     * the block cache's table.
     */
    private static long allocatedBy(Supplier<@Nullable Object> read) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        var ignored = read.get();
        long least = Long.MAX_VALUE;
        for (int call = 0; call < 2; call++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            var unused = read.get();
            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
        }
        return least;
    }

    private static int count(Bucket bucket, Range range) {
        int count = 0;
        try (Cursor cursor = bucket.scan(range)) {
            while (cursor.next()) {
                count++;
            }
        }
        return count;
    }

    private static byte[] large(int seed) {
        byte[] value = new byte[LARGE_BYTES];
        new SplittableRandom(seed).nextBytes(value);
        return Compressed.repeating(value);
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }
}
