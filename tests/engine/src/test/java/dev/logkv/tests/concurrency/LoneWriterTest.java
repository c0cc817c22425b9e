package dev.logkv.tests.concurrency;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Stats;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.CrashOptions;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the fast path for a single writer: without concurrent writers, a {@code SYNC} write syncs
 * the log on the calling thread, and survives a power loss.
 */
@Tag("slow")
class LoneWriterTest {

    private final SimulatedFileSystem fs = SimulatedFileSystem.crashable(CrashOptions.of(1, 3));
    private final SimulatedStore store =
            SimulatedStore.open(fs, Options.defaults(), 1, new VirtualClock());
    private final LogKV db = store.db();

    /** Waking another thread adds noticeable latency to a sync on a fast disk. */
    @Test
    void put_durable_needsNoOtherThread() {
        put(0, Durability.SYNC);
        store.scheduler().runUntilIdle(); // the first run of each task
        long syncs = db.stats().syncs();
        long runs = runs();
        for (int i = 1; i <= 50; i++) {
            put(i, Durability.SYNC);
        }
        assertThat(db.stats().syncs()).isEqualTo(syncs + 50);
        assertThat(db.stats().unsyncedBytes()).isZero();
        assertThat(runs() - runs).isLessThan(5);
        assertSurvives(50);
    }

    private long runs() {
        return db.stats().tasks().stream().mapToLong(Stats.TaskStats::runs).sum();
    }

    @Test
    void put_durableAfterBufferedOnes_survivesWithThem() {
        put(0, Durability.SYNC);
        put(1, Durability.BUFFERED);
        put(2, Durability.SYNC);
        assertSurvives(2);
    }

    /**
     * After a second the store appends a mark with the log's durable position. The mark itself is
     * not synced.
     */
    @Test
    void put_durableAfterAMark_survives() {
        put(0, Durability.SYNC);
        long bytes = db.stats().logBytes();
        store.scheduler().advance(1_001);
        assertThat(db.stats().logBytes()).isGreaterThan(bytes);
        put(1, Durability.SYNC);
        assertSurvives(1);
    }

    /** Records that cross a page boundary take a different code path. */
    @Test
    void put_durableOverPages_survives() {
        for (int i = 0; i < 100; i++) {
            put(i, Durability.SYNC);
        }
        assertThat(db.stats().logBytes()).isGreaterThan(8 << 10);
        assertSurvives(99);
    }

    private void put(int key, Durability durability) {
        db.put(bytes(key), new byte[100], durability);
    }

    private void assertSurvives(int last) {
        try (SimulatedFileSystem left = fs.boundary("power").powerLoss().open()) {
            SimulatedStore again =
                    SimulatedStore.open(left, Options.defaults(), 1, new VirtualClock());
            for (int i = 0; i <= last; i++) {
                assertThat(again.db().get(bytes(i))).as("key %s", i).hasSize(100);
            }
            again.db().close();
        }
        db.close();
        fs.assertNothingLeaked();
    }

    private static byte[] bytes(int key) {
        return ByteBuffer.allocate(4).putInt(key).array();
    }
}
