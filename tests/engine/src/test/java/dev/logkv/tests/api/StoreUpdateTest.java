package dev.logkv.tests.api;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Bucket;
import dev.logkv.Codec;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests atomic read-modify-write operations: compare-and-set, put-if-absent and counters. */
@Tag("slow")
@Tag("portable")
class StoreUpdateTest {

    private static final byte[] KEY = bytes("key");
    private static final int THREADS = 6;
    private static final int ADDITIONS = 300;

    @TempDir private Path temp;

    @ParameterizedTest
    @EnumSource
    void compareAndSet_onlyTheExpectedValueIsReplaced(Durability durability) {
        try (LogKV db = LogKV.open(temp)) {
            Bucket bucket = db.bucket("b");
            assertThat(bucket.compareAndSet(KEY, bytes("1"), bytes("2"), durability)).isFalse();
            assertThat(bucket.get(KEY)).isNull();
            assertThat(bucket.compareAndSet(KEY, null, bytes("1"), durability)).isTrue();
            assertThat(bucket.compareAndSet(KEY, null, bytes("2"), durability)).isFalse();
            assertThat(bucket.compareAndSet(KEY, bytes("1"), bytes("2"), durability)).isTrue();
            assertThat(bucket.get(KEY)).isEqualTo(bytes("2"));
            assertThat(bucket.compareAndSet(KEY, bytes("2"), null, durability)).isTrue();
            assertThat(bucket.get(KEY)).isNull();
            long before = db.stats().sequence();
            assertThat(bucket.compareAndSet(KEY, null, null, durability)).isTrue();
            assertThat(db.stats().sequence()).as("nothing is written").isEqualTo(before);
        }
    }

    @ParameterizedTest
    @EnumSource
    void putIfAbsent_returnsWhatIsThere(Durability durability) {
        try (LogKV db = LogKV.open(temp)) {
            assertThat(db.putIfAbsent(KEY, bytes("1"), durability)).isNull();
            assertThat(db.putIfAbsent(KEY, bytes("2"), durability)).isEqualTo(bytes("1"));
            assertThat(db.get(KEY)).isEqualTo(bytes("1"));
        }
    }

    @Test
    void anyOfThem_valueHasExpired_countsAsAbsent() {
        VirtualClock clock = new VirtualClock();
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
            SimulatedStore store = SimulatedStore.open(fs, Options.defaults(), 1, clock);
            LogKV db = store.db();
            for (int i = 0; i < 3; i++) {
                db.put(new byte[] {(byte) i}, Codec.ofLong().encode(5L), Duration.ofSeconds(1));
            }
            assertThat(db.add(new byte[] {0}, 1)).isEqualTo(6);
            clock.advance(2_000);
            assertThat(db.get(new byte[] {0})).as("a counter keeps its expiry").isNull();
            assertThat(db.add(new byte[] {1}, 1)).isEqualTo(1);
            assertThat(db.putIfAbsent(new byte[] {2}, KEY)).isNull();
            db.close();
        }
    }

    /** With synced writes, one group commit contains several additions to the same counter. */
    @ParameterizedTest
    @EnumSource
    void add_manyThreads_loseNothing(Durability durability) throws InterruptedException {
        try (LogKV db = LogKV.open(temp)) {
            List<Thread> threads = new ArrayList<>();
            AtomicInteger failed = new AtomicInteger();
            for (int n = 0; n < THREADS; n++) {
                int thread = n;
                threads.add(
                        Thread.ofPlatform()
                                .start(() -> {
                                    for (int i = 0; i < ADDITIONS; i++) {
                                        db.add(new byte[] {(byte) (i % 2)}, 1, durability);
                                        swap(db, thread, i, durability, failed);
                                    }
                                }));
            }
            for (Thread thread : threads) {
                thread.join();
            }
            for (int i = 0; i < 2; i++) {
                assertThat(counter(db, new byte[] {(byte) i})).isEqualTo(THREADS * ADDITIONS / 2);
            }
            long swaps = counter(db, KEY);
            assertThat(swaps + failed.get()).isEqualTo(THREADS * ADDITIONS);
        }
    }

    private static long counter(LogKV db, byte[] key) {
        return Codec.ofLong().decode(Objects.requireNonNull(db.get(key)));
    }

    /** Increments with one compare-and-set, and counts a failure if another thread wins. */
    private static void swap(
            LogKV db, int thread, int i, Durability durability, AtomicInteger failed) {
        byte[] present = db.get(KEY);
        long next = present == null ? 1 : Codec.ofLong().decode(present) + 1;
        if (!db.compareAndSet(KEY, present, Codec.ofLong().encode(next), durability)) {
            failed.incrementAndGet();
        }
        db.put(bytes(thread + "/" + i), KEY);
    }

    @Test
    void add_valueIsNoCounterOrIsFull_isRefusedAndStays() {
        try (LogKV db = LogKV.open(temp)) {
            db.put(KEY, bytes("text"));
            assertThatThrownBy(() -> db.add(KEY, 1))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessage(
                            "a counter must be 8 bytes, but the value of this key has length 4");
            db.put(KEY, Codec.ofLong().encode(Long.MAX_VALUE));
            for (Durability durability : Durability.values()) {
                assertThatExceptionOfType(ArithmeticException.class)
                        .isThrownBy(() -> db.add(KEY, 1, durability));
            }
            assertThat(db.add(KEY, -1)).isEqualTo(Long.MAX_VALUE - 1);
            assertThat(db.stats().readOnlyReason()).isEmpty();
        }
    }
}
