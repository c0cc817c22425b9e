package dev.logkv.tests.space;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Stats;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Locale;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Counts the bytes that the compaction policy writes, in virtual time. Sizes and rates are a 512th
 * of those of a store with default options.
 */
@Tag("long")
class WriteAmplificationTest {

    private static final int SEGMENT_BYTES = 128 << 10;

    /** About as many as fill a segment. They are written in a second. */
    private static final int PUTS_PER_SEGMENT = 1_000;

    private static final int TICKS_PER_SECOND = 10;

    @ParameterizedTest
    @CsvSource({
        "fill, 0, 64, 0, 3.2",
        "overwrites, 8, 32, 0, 2.9",
        "overwrites, 32, 64, 0, 3.6",
        "bursts, 8, 32, 3, 3.2"
    })
    void put_randomKeys_writesLittleMoreThanTheLog(
            String name, int liveSegments, int segments, int pauseSeconds, double max) {
        double amplification = measure(liveSegments, segments, pauseSeconds);
        System.out.printf(
                Locale.ROOT, "%s on %d segments: %.2f\n", name, liveSegments, amplification);
        assertThat(amplification).isBetween(1.0, max);
    }

    /**
     * Returns the bytes written in all per byte of the log.
     *
     * @param liveSegments the size of the data to overwrite, or 0 to put new keys
     * @param pauseSeconds the pause after each second of writes
     */
    static double measure(int liveSegments, int segments, int pauseSeconds) {
        Options options =
                Compressed.never()
                        .segmentBytes(SEGMENT_BYTES)
                        .tableBytes(SEGMENT_BYTES)
                        .syncInterval(Duration.ZERO)
                        .build();
        SplittableRandom random = new SplittableRandom(1);
        int keys = liveSegments * PUTS_PER_SEGMENT;
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
            SimulatedStore store = SimulatedStore.open(fs, options, 1, new VirtualClock());
            try (LogKV db = store.db()) {
                for (int key = 0; key < keys; key++) {
                    put(db, key);
                }
                db.compact();
                Stats.TreeStats before = db.stats().tree();
                for (int n = 1; n <= segments * PUTS_PER_SEGMENT; n++) {
                    put(db, keys == 0 ? random.nextInt() : random.nextInt(keys));
                    if (n % (PUTS_PER_SEGMENT / TICKS_PER_SECOND) == 0) {
                        int pause = n % PUTS_PER_SEGMENT == 0 ? 1_000 * pauseSeconds : 0;
                        store.scheduler().advance(1_000 / TICKS_PER_SECOND + pause);
                    }
                }
                Stats.TreeStats after = db.stats().tree();
                double logBytes = after.appendedBytes() - before.appendedBytes();
                return 1 + (tableBytes(after) - tableBytes(before)) / logBytes;
            }
        }
    }

    private static long tableBytes(Stats.TreeStats stats) {
        return stats.flushedBytes() + stats.mergeWrittenBytes();
    }

    private static void put(LogKV db, int key) {
        db.put(ByteBuffer.allocate(16).putInt(key).array(), new byte[100]);
    }
}
