package dev.logkv.tests.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Codec;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests time-to-live expiry when the wall clock jumps forward or backward. Entries store an
 * absolute expiry time.
 */
class StoreClockTest {

    private static final byte[] KEY = {1};
    private static final byte[] OLD = {2};
    private static final byte[] NEW = {3};
    private static final Duration HOUR = Duration.ofHours(1);
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final VirtualClock clock = new VirtualClock();
    private LogKV store = open();

    private LogKV open() {
        return SimulatedStore.open(fs, Options.defaults(), 1, clock).db();
    }

    @AfterEach
    void close() {
        store.close();
        fs.assertNothingLeaked();
    }

    @Test
    void timeToLive_inABatchThatTakesLong_countsFromThePut() {
        store.write(batch -> {
            clock.advance(DAY_MILLIS);
            batch.put(KEY, NEW, HOUR);
        });
        assertThat(store.get(KEY)).isEqualTo(NEW);
        store.transact(transaction -> {
            clock.advance(DAY_MILLIS);
            transaction.put(KEY, OLD, HOUR);
            return 0;
        });
        assertThat(store.get(KEY)).isEqualTo(OLD);
    }

    /** The second scan skips all expired entries at once, then records a skip hint among them. */
    @Test
    void scan_clockSetBackAfterSkippingPastALiveKey_findsTheUnexpiredEntries() {
        for (int i = 0; i < 100; i++) {
            store.put(new byte[] {(byte) i}, OLD, HOUR);
        }
        store.flush();
        clock.advance(DAY_MILLIS);
        assertThat(store.first()).isNull();
        store.put(new byte[] {10}, NEW);
        for (int i = 20; i < 60; i += 2) {
            store.delete(new byte[] {(byte) i});
        }
        assertThat(store.asMap(KeyCodec.ofBytes(), Codec.ofBytes())).hasSize(1);

        clock.set(VirtualClock.START_MILLIS);

        assertThat(store.asMap(KeyCodec.ofBytes(), Codec.ofBytes())).hasSize(80);
    }

    /** Until a flush or compaction drops an expired entry, only the clock hides it. */
    @Test
    void get_clockSetBackBeforeItWasMergedAway_followsTheClock() {
        store.put(KEY, NEW, HOUR);
        assertThat(store.get(KEY)).isEqualTo(NEW);
        clock.set(VirtualClock.START_MILLIS + DAY_MILLIS);
        assertThat(store.get(KEY)).isNull();
        clock.set(VirtualClock.START_MILLIS - DAY_MILLIS);
        assertThat(store.get(KEY)).isEqualTo(NEW);
        store.close();
        store = open();
        assertThat(store.get(KEY)).isEqualTo(NEW);
    }

    /** Neither the expired value nor the older value that it overwrote may reappear. */
    @Test
    void get_clockSetBackAfterItWasMergedAway_neverReturns() {
        store.put(KEY, OLD);
        store.compact();
        store.put(KEY, NEW, HOUR);
        clock.set(VirtualClock.START_MILLIS + DAY_MILLIS);
        store.flush();
        clock.set(VirtualClock.START_MILLIS);
        assertThat(store.get(KEY)).as("flushed as a tombstone").isNull();
        store.compact();
        assertThat(store.get(KEY)).isNull();
        store.close();
        store = open();
        assertThat(store.get(KEY)).isNull();
        assertThat(store.stats().tree().bytes()).isZero();
    }
}
