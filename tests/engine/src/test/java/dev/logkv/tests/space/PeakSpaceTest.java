package dev.logkv.tests.space;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.build.Effort;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests space amplification between compaction steps. Tasks run only while the writer waits. */
class PeakSpaceTest {

    private static final int SEGMENT_BYTES = 128 << 10;
    private static final int KEY_BYTES = 16;
    private static final int VALUE_BYTES = 200;

    /** The live data fills about seven segments. */
    private static final int KEYS = 4_200;

    @Test
    void put_sustainedOverwrites_areCompactedWhenTheyDoubleTheTables() {
        Options options =
                Compressed.never()
                        .segmentBytes(SEGMENT_BYTES)
                        .tableBytes(SEGMENT_BYTES / 2)
                        .syncInterval(Duration.ZERO)
                        .build();
        SplittableRandom random = new SplittableRandom(1);
        long peak = 0;
        try (LogKV db =
                SimulatedStore.open(SimulatedFileSystem.inMemory(), options, 1, new VirtualClock())
                        .db()) {
            for (int n = 0; n < KEYS; n++) {
                put(db, n);
            }
            db.compact();
            for (int n = 0; n < Effort.of(4, 40) * KEYS; n++) {
                put(db, random.nextInt(KEYS));
                if (n % 100 == 0) {
                    peak = Math.max(peak, db.stats().diskBytes());
                }
            }
        }
        assertThat((double) peak / (KEYS * (KEY_BYTES + VALUE_BYTES))).isBetween(1.5, 2.8);
    }

    private static void put(LogKV db, int n) {
        db.put(ByteBuffer.allocate(KEY_BYTES).putInt(n).array(), new byte[VALUE_BYTES]);
    }
}
