package dev.logkv.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/**
 * Tests that an in-memory store flushes and compacts like one on disk, and is independent of other
 * in-memory stores.
 */
class StoreInMemoryTest {

    private static final int ENTRIES = 60_000;

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    @Test
    void inMemory_flushedAndMerged_isAStoreLikeAnyOther() {
        Options options = Options.builder().segmentBytes(1 << 20).build();
        try (LogKV db = LogKV.inMemory(options);
                LogKV other = LogKV.inMemory()) {
            for (int round = 0; round < 2; round++) {
                for (int i = 0; i < ENTRIES; i++) {
                    db.put(key(i), new byte[i % 1000 == 0 ? 5_000 : 50]);
                }
            }
            db.sync();
            db.deleteRange(Range.from(key(ENTRIES / 2)));
            db.compact();
            int count = 0;
            try (Cursor cursor = db.scan(Range.all())) {
                while (cursor.next()) {
                    count++;
                }
            }
            assertThat(count).isEqualTo(ENTRIES / 2);
            assertThat(Objects.requireNonNull(db.get(key(1_000)))).hasSize(5_000);
            assertThat(other.get(key(1))).as("each store is its own").isNull();
        }
    }
}
