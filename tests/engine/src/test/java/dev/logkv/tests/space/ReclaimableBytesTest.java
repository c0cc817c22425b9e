package dev.logkv.tests.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.StoreLocation;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.crash.SimulatedLocation;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests {@link dev.logkv.Stats#reclaimableBytes}. The stores are so small that their garbage is
 * tolerated, and stays to be measured.
 */
class ReclaimableBytesTest {

    private static final int DATA_BYTES = 900_000;

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final long diskBytes = fs.freeBytes();
    private SimulatedStore store = open(new VirtualClock());

    @AfterEach
    void close() {
        store.db().close();
        fs.assertNothingLeaked();
    }

    @ParameterizedTest
    @CsvSource({
        "300, delete", "300, range", "300, expiry", "300, overwrite",
        "3000, delete", "3000, range", "3000, expiry", "3000, overwrite"
    })
    void stats_aThirdIsGarbage_measuresItFlushedOrNotAndAfterARestart(int valueBytes, String how) {
        LogKV db = store.db();
        for (int i = 0; i < 200; i++) {
            db.bucket("other")
                    .put(key(i), new byte[500]); // so that a flush is no reason to compact
        }
        int keys = DATA_BYTES / valueBytes;
        for (int i = 0; i < keys; i++) {
            boolean expires = how.equals("expiry") && i % 3 == 0;
            db.put(key(i), new byte[valueBytes], Duration.ofDays(expires ? 1 : 1_000));
        }
        db.compact();
        assertThat(measure()).isZero();
        long stored = db.stats().tree().bytes() + db.stats().tree().valueBytes() - 100_000;

        for (int i = 0; i < keys; i += 3) {
            switch (how) {
                case "delete" -> db.delete(key(i));
                case "range" -> db.deleteRange(Range.prefix(key(i)));
                case "overwrite" -> db.put(key(i), new byte[0]);
                default -> {}
            }
        }
        store.scheduler().advance(Duration.ofDays(2).toMillis());
        assertThat(measure()).as("unflushed").isCloseTo(stored / 3, within(stored / 12));
        db.flush();
        long flushed = measure();
        assertThat(flushed).as("flushed").isCloseTo(stored / 3, within(stored / 8));
        fs.limit(diskBytes - fs.freeBytes()); // so that the close cannot compact
        db.close();
        fs.limit(diskBytes);
        store = open(store.clock());
        assertThat(store.db().stats().reclaimableBytes())
                .as("at once after a restart")
                .isEqualTo(flushed);
        store.db().compact();
        assertThat(measure()).isZero();
    }

    @Test
    void stats_oneLargeValueAmongManySmallOnesIsDeleted_measuresIt() {
        LogKV db = store.db();
        for (int i = 0; i < 20_000; i++) {
            db.put(key(i), new byte[i == 12_345 ? 200_000 : 10]);
        }
        db.compact();
        db.delete(key(12_345));
        assertThat(measure()).isCloseTo(200_000, within(5_000L));
    }

    @Test
    void stats_overwritesInTheLog_measuresThem() {
        for (int i = 0; i < 20; i++) {
            store.db().put(key(i % 2), new byte[1_000]);
        }
        assertThat(measure()).isCloseTo(18_000, within(1_000L));
    }

    @Test
    void stats_snapshotSeesTheDeletedData_omitsIt_butAReaderDoesNotKnow() {
        LogKV db = store.db();
        for (int i = 0; i < 1_000; i++) {
            db.put(key(i), new byte[500]);
        }
        db.compact();
        try (Snapshot ignored = db.snapshot()) {
            db.deleteRange(Range.to(key(500)));
            assertThat(measure()).isZero();
            StoreLocation location = new SimulatedLocation(fs);
            try (LogKV reader =
                    SimulatedStore.openReadOnly(
                                    location, Compressed.never().build(), 1, store.clock())
                            .db()) {
                assertThat(reader.stats().reclaimableBytes()).isBetween(250_000L, 290_000L);
            }
        }
        assertThat(measure()).isBetween(250_000L, 290_000L);
    }

    private long measure() {
        store.scheduler().advance(3_000);
        return store.db().stats().reclaimableBytes();
    }

    private SimulatedStore open(VirtualClock clock) {
        return SimulatedStore.open(fs, Compressed.never().build(), 1, clock);
    }

    private static byte[] key(int i) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(i).array();
    }
}
