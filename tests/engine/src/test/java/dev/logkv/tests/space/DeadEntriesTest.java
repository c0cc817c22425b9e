package dev.logkv.tests.space;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that scans over scattered dead entries get them removed, in virtual time. */
@Tag("slow")
@Tag("portable")
class DeadEntriesTest {
    private static final int KEYS = 2_000;

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final SimulatedStore store =
            SimulatedStore.open(
                    fs,
                    Options.builder().segmentBytes(4 << 20).syncInterval(Duration.ZERO).build(),
                    1,
                    new VirtualClock());
    private final LogKV db = store.db();

    @AfterEach
    void close() {
        db.close();
        fs.close();
    }

    @Test
    void scans_overDeadKeysInTheLogAndThenInTables_removeThemAndThenWriteNothing() {
        fill();
        deleteMost();
        long before = writtenBytes();
        scan(3);
        assertThat(writtenBytes()).as("after a few scans").isEqualTo(before);

        scan(600);

        assertThat(
                        db.stats().entries()
                                + db.stats().tree().levels().stream()
                                        .mapToLong(level -> level.entries())
                                        .sum()
                                - (5 * KEYS - KEYS / 10 * 9))
                .as("dead entries, of 3,600")
                .isBetween(0L, 200L);
        long after = writtenBytes();
        scan(600);
        assertThat(writtenBytes()).as("once they are removed").isEqualTo(after);
    }

    @Test
    void scans_whileASnapshotKeepsTheDeadKeys_stopRewritingTables() {
        fill();
        try (Snapshot snapshot = db.snapshot()) {
            deleteMost();
            scan(600);
            long before = writtenBytes();

            scan(600);

            assertThat(writtenBytes()).isEqualTo(before);
            assertThat(snapshot.get(key(1))).isNotNull();
        }
    }

    private void fill() {
        for (int key = 0; key < 5 * KEYS; key++) {
            db.put(key(key), ByteBuffer.allocate(8).putLong(key * 0x9E3779B97F4A7C15L).array());
        }
        db.compact();
    }

    private void deleteMost() {
        for (int key = 0; key < KEYS; key++) {
            if (key % 10 != 0) {
                db.delete(key(key));
            }
        }
    }

    private void scan(int times) {
        for (int i = 0; i < times; i++) {
            int count = 0;
            try (Cursor cursor = db.scan(Range.to(key(KEYS)))) {
                while (cursor.next()) {
                    count++;
                }
            }
            assertThat(count).isEqualTo(KEYS / 10);
            store.scheduler().advance(100);
        }
    }

    private long writtenBytes() {
        return db.stats().tree().flushedBytes() + db.stats().tree().mergeWrittenBytes();
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(4).putInt(number).array();
    }
}
