package dev.logkv.tests.api;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.build.ChildJvm;
import dev.logkv.build.InSuite;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreOpener;
import dev.logkv.testkit.SimulatedScheduler;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests argument validation: size limits, error messages, and that a rejected call writes nothing.
 */
@Tag("slow")
class StoreArgumentsTest {

    private static final byte[] KEY = bytes("key");
    private static final byte[] VALUE = bytes("value");

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final LogKV store = open("/store");
    private final LogKV other = open("/other");

    private LogKV open(String directory) {
        VirtualClock clock = new VirtualClock();
        Environment environment =
                new Environment(
                        fs,
                        new SimulatedScheduler(1, clock),
                        clock,
                        new SplittableRandom(1),
                        Arena::allocate);
        Options options = Options.builder().segmentBytes(64 << 10).build();
        return StoreOpener.open(environment, Path.of(directory), options);
    }

    @AfterEach
    void closeAll() {
        store.close();
        other.close();
        fs.assertNothingLeaked();
    }

    @Test
    void key_ofTheLongestAndOfNoLength_isStored() {
        byte[] longest = new byte[LogKV.KEY_BYTES_MAX];
        store.put(longest, VALUE);
        store.put(new byte[0], KEY, Durability.SYNC);
        store.write(batch -> batch.put(longest, KEY));
        assertThat(store.get(longest)).isEqualTo(KEY);
        assertThat(store.get(new byte[0])).isEqualTo(KEY);
        store.delete(longest);
        assertThat(store.get(longest)).isNull();
    }

    @Test
    void key_oneByteTooLong_isRefusedEverywhere() {
        byte[] tooLong = new byte[LogKV.KEY_BYTES_MAX + 1];
        Bucket bucket = store.bucket("b");
        Snapshot snapshot = store.snapshot();
        String message = "key is 65,536 bytes; must be at most 65,535";
        List.<ThrowingCallable>of(
                        () -> store.put(tooLong, VALUE),
                        () -> bucket.put(tooLong, VALUE, Durability.SYNC),
                        () -> bucket.put(tooLong, VALUE, Duration.ofDays(1)),
                        () -> bucket.put(tooLong, VALUE, Duration.ofDays(1), Durability.SYNC),
                        () -> store.get(tooLong),
                        () -> store.read(tooLong, value -> value),
                        () -> store.delete(tooLong),
                        () -> bucket.delete(tooLong, Durability.SYNC),
                        () -> store.write(batch -> batch.put(KEY, VALUE).put(tooLong, VALUE)),
                        () -> store.write(batch -> batch.put(KEY, VALUE).delete(bucket, tooLong)),
                        () -> snapshot.get(tooLong),
                        () -> snapshot.get(bucket, tooLong),
                        () -> snapshot.read(bucket, tooLong, value -> value))
                .forEach(call -> assertRefused(call, message));
        snapshot.close();
    }

    @Test
    void value_ofNoLength_isNotAbsence() {
        store.put(KEY, new byte[0]);
        assertThat(store.get(KEY)).isEmpty();
        Long length = store.read(KEY, MemorySegment::byteSize);
        assertThat(length).isZero();
    }

    @Test
    void value_beyondTheLimit_isRefused(@TempDir Path directory) throws Exception {
        assertThat(hugeValue("value-beyond", directory, "-Xmx3g"))
                .containsExactly("value is 1,073,741,825 bytes; must be at most 1,073,741,824");
    }

    /** Writes a gigabyte. */
    @Test
    @InSuite("huge")
    void value_ofTheLimit_isStored(@TempDir Path directory) throws Exception {
        assertThat(hugeValue("value-limit", directory, "-Xmx5g")).containsExactly("stored");
    }

    @Test
    @InSuite("huge")
    void value_ofTheLimit_isStoredInAZstandardTable(@TempDir Path directory) throws Exception {
        assertThat(hugeValue("value-limit-zstd", directory, "-Xmx5g")).containsExactly("stored");
    }

    /** Needs several gigabytes of memory. */
    @Test
    @InSuite("huge")
    void batch_beyondTheLimit_isRefused(@TempDir Path directory) throws Exception {
        assertThat(hugeValue("batch-beyond", directory, "-Xmx8g"))
                .singleElement()
                .asString()
                .contains("at most 2,146,435,071");
    }

    /** Runs {@link HugeValue} in a child JVM, because the test JVM's heap is too small. */
    private static List<String> hugeValue(String what, Path directory, String heap)
            throws Exception {
        try (ChildJvm child =
                ChildJvm.start(HugeValue.class, List.of(heap), what, directory.toString())) {
            return child.lines();
        }
    }

    @Test
    void batch_thatThrows_writesNothing() {
        long before = store.stats().sequence();
        assertThatThrownBy(() ->
                        store.write(batch -> {
                            batch.put(KEY, VALUE);
                            throw new UnsupportedOperationException("of the user");
                        }))
                .isInstanceOf(UnsupportedOperationException.class);
        store.write(batch -> {});
        assertThat(store.stats().sequence()).isEqualTo(before);
        assertThat(store.get(KEY)).isNull();
    }

    @Test
    void batch_keptAndUsedLater_isRefused() {
        Batch[] kept = new Batch[1];
        store.write(batch -> kept[0] = batch.put(KEY, VALUE));
        assertThatThrownBy(() -> kept[0].delete(KEY))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("outside the lambda");
        assertThat(store.get(KEY)).isEqualTo(VALUE);
    }

    @Test
    void range_withNegativeLimit_isRefused() {
        assertRefused(() -> Range.all().limit(-1), "limit is -1; must be at least 0");
        assertRefused(
                () -> Range.all().limit(Long.MIN_VALUE),
                "limit is -9223372036854775808; must be at least 0");
    }

    /** No key sorts after the greatest prefixes, so their ranges have no upper bound. */
    @Test
    void boundsOfPrefixes_areTakenByScansDeletionsAndBatches() {
        for (byte[] prefix : List.of(new byte[0], new byte[] {-1}, new byte[] {-1, -1}, KEY)) {
            byte[] within = Arrays.copyOf(prefix, prefix.length + 1);
            Range range = Range.of(within, Range.prefix(prefix).to());
            store.put(within, VALUE);
            assertThat(hasAny(range)).isTrue();
            store.deleteRange(range);
            assertThat(hasAny(range)).isFalse();
            store.write(batch -> batch.put(within, VALUE).deleteRange(range));
            assertThat(hasAny(range)).isFalse();
        }
    }

    private boolean hasAny(Range range) {
        try (Cursor cursor = store.scan(range)) {
            return cursor.next();
        }
    }

    /** This lets a program reopen any bucket by its {@code name()}. */
    @Test
    void bucketName_thatIsEmpty_isTheDefaultBucket() {
        store.put(KEY, VALUE);
        Bucket byName = store.bucket(store.name());
        assertThat(byName.name()).isEqualTo(store.name());
        assertThat(byName.get(KEY)).isEqualTo(VALUE);

        store.write(batch -> batch.delete(byName, KEY));
        assertThat(store.get(KEY)).isNull();
        try (Snapshot snapshot = store.snapshot()) {
            byName.put(KEY, VALUE);
            assertThat(snapshot.get(byName, KEY)).isNull();
        }
        assertThat(store.get(KEY)).isEqualTo(VALUE);
        assertThat(store.bucketNames()).isEmpty();
    }

    @Test
    void bucketName_ofTheLongest_isTakenAndOneByteMoreNot() {
        String longest = "\u00e9".repeat(127) + "n"; // 255 bytes
        store.bucket(longest).put(KEY, VALUE);
        assertThat(store.bucketNames()).containsExactly(longest);
        assertRefused(
                () -> store.bucket("\u00e9".repeat(128)),
                "bucket name is 256 bytes; must be at most 255");
        assertRefused(
                () -> store.bucket("half\ud83d"),
                "bucket name contains an unpaired surrogate, which UTF-8 cannot encode");
        assertThat(store.bucketNames()).containsExactly(longest);
        assertThat(store.dropBucket("")).isFalse();
        assertThat(store.dropBucket("half\ud83d")).isFalse();
    }

    @Test
    void bucket_ofAnotherStore_isRefused() {
        Bucket foreign = other.bucket("theirs");
        Snapshot snapshot = store.snapshot();
        String message = "bucket 'theirs' belongs to another store";
        assertRefused(() -> store.write(batch -> batch.put(foreign, KEY, VALUE)), message);
        assertRefused(() -> store.write(batch -> batch.delete(foreign, KEY)), message);
        assertRefused(() -> snapshot.get(foreign, KEY), message);
        assertRefused(() -> snapshot.read(foreign, KEY, value -> value), message);
        assertRefused(() -> snapshot.scan(foreign, Range.all()), message);
        assertRefused(
                () -> store.write(batch -> batch.put(other, KEY, VALUE)),
                "bucket '' belongs to another store");
        snapshot.close();
    }

    @Test
    void bucket_thatWasDropped_isRefusedButInOlderSnapshots() {
        Bucket dropped = store.bucket("dropped");
        dropped.put(KEY, VALUE);
        Snapshot before = store.snapshot();
        assertThat(store.dropBucket("dropped")).isTrue();
        assertThat(store.dropBucket("dropped")).isFalse();
        Snapshot after = store.snapshot();
        Bucket again = store.bucket("dropped");
        long sequence = store.stats().sequence();
        List.<ThrowingCallable>of(
                        () -> dropped.put(KEY, VALUE),
                        () -> dropped.put(KEY, VALUE, Duration.ofDays(1)),
                        () -> dropped.get(KEY),
                        () -> dropped.read(KEY, value -> value),
                        () -> dropped.delete(KEY, Durability.SYNC),
                        () -> dropped.scan(Range.all()),
                        () -> store.write(batch -> batch.put(KEY, VALUE).put(dropped, KEY, VALUE)),
                        () -> after.get(dropped, KEY),
                        () -> after.scan(dropped, Range.all()))
                .forEach(call ->
                        assertThatThrownBy(call)
                                .isInstanceOf(IllegalStateException.class)
                                .hasMessage("bucket 'dropped' was dropped"));
        assertThat(store.stats().sequence()).isEqualTo(sequence);
        assertThat(before.get(dropped, KEY)).isEqualTo(VALUE);
        assertThat(again.get(KEY)).isNull();
        before.close();
        after.close();
    }

    @Test
    void timeToLive_thatIsNone_isRefused() {
        for (Duration none : List.of(Duration.ZERO, Duration.ofNanos(-1), Duration.ofDays(-1))) {
            String message = "time to live of " + none + " is invalid; must be greater than zero";
            assertRefused(() -> store.put(KEY, VALUE, none), message);
            assertRefused(() -> store.put(KEY, VALUE, none, Durability.SYNC), message);
            assertRefused(() -> store.write(batch -> batch.put(KEY, VALUE, none)), message);
        }
        for (Duration tooLong :
                List.of(
                        Duration.ofSeconds(Long.MAX_VALUE),
                        Duration.ofMillis(Long.MAX_VALUE),
                        Duration.ofMillis(Long.MAX_VALUE - VirtualClock.START_MILLIS + 1))) {
            assertThatThrownBy(() -> store.put(KEY, VALUE, tooLong))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("overflows a timestamp in milliseconds");
        }
        assertThat(store.stats().sequence()).isZero();
    }

    @Test
    void timeToLive_ofOneNanosecond_isRoundedUp() {
        store.put(KEY, VALUE, Duration.ofNanos(1));
        assertThat(store.get(KEY)).isEqualTo(VALUE);
    }

    @Test
    void options_outOfTheirRange_areRefused() {
        Options.Builder builder = Options.builder();
        assertRefused(
                () -> builder.segmentBytes(4095).build(),
                "segmentBytes is 4,095; must be a positive multiple of 4,096, at most 1,073,741,824");
        builder.segmentBytes(4096);
        assertRefused(
                () -> builder.freeSpaceFloor(-1).build(),
                "freeSpaceFloor is -1 bytes; must be at least 0");
        builder.freeSpaceFloor(0);
        assertRefused(
                () -> builder.memoryBudget(1).build(),
                "memoryBudget is 1 bytes; must be at least 1,048,576");
        builder.memoryBudget(1 << 20);
        for (Duration interval : List.of(Duration.ofMillis(-1), Duration.ofDays(1).plusNanos(1))) {
            assertRefused(
                    () -> builder.syncInterval(interval).build(),
                    "syncInterval is "
                            + interval
                            + "; must be between 0 (no background sync) and PT24H");
        }
        builder.syncInterval(Duration.ZERO);
        for (Duration timeout : List.of(Duration.ofMillis(-1), Duration.ofDays(1).plusNanos(1))) {
            assertRefused(
                    () -> builder.stallTimeout(timeout).build(),
                    "stallTimeout is "
                            + timeout
                            + "; must be between 0 (fail immediately) and PT24H");
        }
    }

    private void assertRefused(ThrowingCallable call, String message) {
        long before = store.stats().sequence();
        assertThatThrownBy(call).isInstanceOf(IllegalArgumentException.class).hasMessage(message);
        assertThat(store.stats().sequence()).as("nothing was written").isEqualTo(before);
    }
}
