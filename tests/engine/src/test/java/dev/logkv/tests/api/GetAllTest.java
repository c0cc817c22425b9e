package dev.logkv.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that {@code getAll} returns the same values as single gets, whether the newest version is
 * in a memtable or a table.
 */
@Tag("slow")
class GetAllTest {

    private static final int KEYS = 30_000;
    private static final int LARGE_BYTES = 5_000;

    @TempDir Path temp;

    private final SplittableRandom random = new SplittableRandom(3);

    @Test
    void keysInLogAndTables_giveWhatSingleGetsGive() {
        Options options =
                Options.builder()
                        .freeSpaceFloor(0)
                        .segmentBytes(1 << 20)
                        .tableBytes(1 << 20)
                        .memoryBudget(8 << 20)
                        .build();
        try (LogKV db = LogKV.open(temp.resolve("store"), options)) {
            change(db, KEYS * 2);
            db.compact();
            compare(db);
            change(db, KEYS / 2);
            db.flush();
            change(db, KEYS / 4);
            db.flush();
            change(db, KEYS / 4);
            compare(db);
            try (Snapshot snapshot = db.snapshot()) {
                List<byte[]> keys = keys(200);
                List<byte @Nullable []> before = db.getAll(keys);
                change(db, KEYS);
                assertThat(snapshot.getAll(db, keys)).containsExactlyElementsOf(before);
            }
        }
        try (LogKV db = LogKV.open(temp.resolve("store"), options)) {
            compare(db); // freshly opened, so nothing was read yet
        }
    }

    private void change(LogKV db, int times) {
        for (int i = 0; i < times; i++) {
            byte[] key = key(random.nextInt(KEYS));
            switch (random.nextInt(40)) {
                case 0 -> db.delete(key);
                case 1 -> db.put(key, new byte[3], Duration.ofDays(1));
                case 2 -> db.put(key, new byte[LARGE_BYTES]);
                default -> db.put(key, ByteBuffer.allocate(100).putInt(i).array());
            }
        }
        int from = random.nextInt(KEYS);
        db.deleteRange(Range.of(key(from), key(from + KEYS / 50)));
    }

    private void compare(LogKV db) {
        for (int count : new int[] {0, 1, 2, 63, 64, 65, 500, 5_000}) {
            List<byte[]> keys = keys(count);
            List<byte @Nullable []> single = new ArrayList<>();
            keys.forEach(key -> single.add(db.get(key)));
            assertThat(db.getAll(keys)).containsExactlyElementsOf(single);
        }
    }

    /** Returns random keys, including absent and duplicate ones. */
    private List<byte[]> keys(int count) {
        List<byte[]> keys = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            keys.add(
                    random.nextInt(20) == 0 && i > 0
                            ? keys.getFirst()
                            : key(random.nextInt(KEYS + KEYS / 10)));
        }
        return keys;
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(8).putInt(number).putInt(7).array();
    }
}
