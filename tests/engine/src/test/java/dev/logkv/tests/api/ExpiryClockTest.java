package dev.logkv.tests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.ChangeFeed;
import dev.logkv.Codec;
import dev.logkv.Durability;
import dev.logkv.Expiry;
import dev.logkv.FeedStart;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.Transaction;
import dev.logkv.engine.serving.ServingBucket;
import dev.logkv.engine.serving.ServingSnapshot;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@link Options.Builder#expiryClock}. The expiry clock starts at the epoch, so the system
 * clock is far past every expiry.
 */
class ExpiryClockTest {

    private static final byte[] KEY = {1};
    private static final byte[] VALUE = {2};
    private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();
    private static final Instant EXPIRY = Instant.ofEpochMilli(HOUR_MILLIS);

    private final VirtualClock expiryClock = new VirtualClock(0);
    private final AtomicLong clockReads = new AtomicLong();
    private final Options options =
            Options.builder()
                    .expiryClock(() -> {
                        clockReads.incrementAndGet();
                        return expiryClock.instant();
                    })
                    .build();
    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final SimulatedStore simulated =
            SimulatedStore.open(fs, options, 1, new VirtualClock());
    private final LogKV store = simulated.db();

    @AfterEach
    void close() {
        store.close();
        fs.assertNothingLeaked();
    }

    @Test
    void reads_clockJumpsBothWays_followIt() {
        for (int i = 0; i < 100; i++) { // enough for a scan to record a skip hint
            store.put(new byte[] {(byte) i}, VALUE, EXPIRY);
        }
        store.compact();
        try (Snapshot snapshot = store.snapshot()) {
            for (long millis : new long[] {0, HOUR_MILLIS, HOUR_MILLIS - 1, 1L << 50, 0}) {
                expiryClock.set(millis);
                byte[] expected = millis < HOUR_MILLIS ? VALUE : null;
                assertThat(store.get(KEY)).isEqualTo(expected);
                assertThat(store.getAll(List.of(KEY)).getFirst()).isEqualTo(expected);
                assertThat(store.entry(KEY) == null).isEqualTo(expected == null);
                assertThat(snapshot.get(KEY)).isEqualTo(expected);
                byte[] inTransaction = store.transact(reads -> reads.get(KEY));
                assertThat(inTransaction).isEqualTo(expected);
                assertThat(store.asMap(KeyCodec.ofBytes(), Codec.ofBytes()))
                        .hasSize(expected == null ? 0 : 100);
            }
        }
    }

    @Test
    void timeToLive_ofEveryKindOfWrite_countsFromTheExpiryClock() {
        Duration hour = Duration.ofHours(1);
        expiryClock.set(5);

        store.put(new byte[] {0}, VALUE, hour);
        store.write(batch -> batch.put(new byte[] {1}, VALUE, hour));
        store.compute(new byte[] {2}, ignored -> VALUE, Expiry.after(hour));
        store.add(new byte[] {3}, 1, Expiry.after(hour));
        try (Transaction transaction = store.begin()) {
            transaction.put(new byte[] {4}, VALUE, hour);
            transaction.commit();
        }

        for (byte key = 0; key < 5; key++) {
            assertThat(store.entry(new byte[] {key}).expiry()).isEqualTo(EXPIRY.plusMillis(5));
        }
    }

    @Test
    void commit_afterAValueThatItReadExpired_conflicts() {
        store.put(KEY, VALUE, EXPIRY);
        try (Transaction early = store.begin();
                Transaction late = store.begin()) {
            early.put(new byte[] {8}, early.get(KEY));
            late.put(new byte[] {9}, late.get(KEY));
            early.commit();
            expiryClock.set(HOUR_MILLIS);

            assertThatThrownBy(late::commit).isInstanceOf(LogKVException.Conflict.class);
        }
    }

    @Test
    void idleStore_clockStandsJustBeforeAnExpiry_keepsTheEntryWithoutSpinning() {
        store.put(KEY, VALUE, EXPIRY);
        expiryClock.set(HOUR_MILLIS - 1);
        store.compact();
        simulated.scheduler().advance(10_000);
        clockReads.set(0);

        simulated.scheduler().advance(100_000);

        assertThat(clockReads.get()).isEqualTo(100);
        assertThat(store.get(KEY)).isEqualTo(VALUE);
    }

    @Test
    void idleStore_clockJumpsPastAnExpiry_reclaimsTheEntryAndStopsPolling() {
        store.put(KEY, VALUE, EXPIRY);
        store.compact();
        simulated.scheduler().advance(10_000);
        assertThat(store.stats().tree().bytes()).isPositive();

        expiryClock.set(HOUR_MILLIS);
        simulated.scheduler().advance(1_000);

        assertThat(store.stats().tree().bytes()).isZero();
        clockReads.set(0);
        simulated.scheduler().advance(100_000);
        assertThat(clockReads.get()).isZero();
    }

    @Test
    void loadAndCheckpoint_openedAgain_keepWhatTheSystemClockWouldExpire(@TempDir Path directory) {
        Path copy = directory.resolve("copy");
        try (LogKV original = LogKV.open(directory.resolve("original"), options)) {
            original.bucket("loaded").load(load -> load.put(KEY, VALUE, EXPIRY));
            original.put(KEY, VALUE, EXPIRY);
            original.checkpoint(copy);
        }
        try (LogKV reader = LogKV.openReadOnly(copy, options)) {
            assertThat(reader.get(KEY)).isEqualTo(VALUE);
        }
        try (LogKV writer = LogKV.open(copy, options)) {
            writer.compact();
            assertThat(writer.get(KEY)).isEqualTo(VALUE);
            assertThat(writer.bucket("loaded").get(KEY)).isEqualTo(VALUE);
        }
        try (LogKV bySystemClock = LogKV.openReadOnly(copy)) {
            assertThat(bySystemClock.first(Range.all())).isNull();
        }
    }

    @Test
    void changes_withAnExpiryClock_haveTheTimeOfTheSystemClock() {
        try (ChangeFeed feed = store.changes(FeedStart.now())) {
            store.put(KEY, VALUE, Durability.SYNC);

            assertThat(feed.next().time()).isEqualTo(simulated.clock().instant());
        }
    }

    @Test
    void inMemory_withAnExpiryClock_usesIt() {
        try (LogKV memory = LogKV.inMemory(options)) {
            memory.put(KEY, VALUE, EXPIRY);

            assertThat(memory.get(KEY)).isEqualTo(VALUE);
        }
    }

    @Test
    void read_liveAtAnInstant_hidesMoreButRevealsNothing() {
        byte[] lasting = {7};
        store.put(KEY, VALUE, EXPIRY);
        store.put(lasting, VALUE);

        var serving = (ServingBucket) store;
        try (var snapshot = (ServingSnapshot) store.snapshot()) {
            assertThat(serving.read(KEY, EXPIRY.minusNanos(1), MemorySegment::byteSize)).isOne();
            assertThat(serving.read(KEY, EXPIRY, MemorySegment::byteSize)).isNull();
            assertThat(serving.read(lasting, Instant.MAX, MemorySegment::byteSize)).isOne();
            assertThat(snapshot.read(store, KEY, Instant.MIN, MemorySegment::byteSize)).isOne();
            assertThat(snapshot.read(store, KEY, EXPIRY, MemorySegment::byteSize)).isNull();
        }
        expiryClock.set(HOUR_MILLIS);
        assertThat(serving.read(KEY, Instant.EPOCH, MemorySegment::byteSize)).isNull();
    }
}
