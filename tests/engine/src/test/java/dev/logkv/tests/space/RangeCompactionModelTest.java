package dev.logkv.tests.space;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.build.Budget;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.Seeds;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compacts random ranges between random writes and snapshots, and compares with a map. */
@Tag("slow")
@Tag("portable")
public class RangeCompactionModelTest {

    private static final int KEYS = 600;
    private static final int OPERATIONS = 4_000;
    private static final int SCHEDULES = 16;
    private static final Options OPTIONS =
            Compressed.never().segmentBytes(16 << 10).tableBytes(4 << 10).build();

    private record Held(Snapshot snapshot, Map<Integer, Integer> content) {}

    @Test
    void compactRange_betweenWritesAndSnapshots_changesNoRead() {
        Seeds.run(
                1,
                Budget.start(3),
                seed -> {
                    try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
                            LogKV db =
                                    SimulatedStore.open(fs, OPTIONS, seed, new VirtualClock())
                                            .db()) {
                        run(db, seed);
                    }
                });
    }

    /**
     * The first scan leaves a skip hint. The compacted tables are newer than it, while the old ones
     * on both sides of them still need the tombstones above. Only some schedules of the background
     * compactions leave the tables like that.
     */
    @Test
    public void compactRange_amidSkippedTombstones_bringsNoKeyBack() {
        IntStream.rangeClosed(1, SCHEDULES)
                .forEach(RangeCompactionModelTest::compactAmidTombstones);
    }

    private static void compactAmidTombstones(int seed) {
        int keys = 2_000;
        int middle = keys / 2;
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
                LogKV db = SimulatedStore.open(fs, OPTIONS, seed, new VirtualClock()).db()) {
            IntStream.range(0, keys).forEach(n -> db.put(key(n), new byte[40]));
            db.compact();
            IntStream.range(0, keys).forEach(n -> db.delete(key(n)));
            assertThat(content(db.scan(Range.all()))).isEmpty();

            db.put(key(middle), key(7));
            db.compactRange(db, Range.of(key(middle), key(middle + 1)));

            assertThat(content(db.scan(Range.all()))).isEqualTo(Map.of(middle, 7));
            assertThat(content(db.scan(Range.all().reversed()))).isEqualTo(Map.of(middle, 7));
        }
    }

    private static void run(LogKV db, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        TreeMap<Integer, Integer> model = new TreeMap<>();
        Deque<Held> held = new ArrayDeque<>();
        for (int n = 0; n < OPERATIONS; n++) {
            int key = random.nextInt(KEYS);
            int end = key + 1 + random.nextInt(KEYS / 4);
            int kind = random.nextInt(400);
            if (kind < 240) {
                int bytes = random.nextInt(8) == 0 ? 1_500 : 40;
                db.put(key(key), ByteBuffer.allocate(bytes).putInt(n).array());
                model.put(key, n);
            } else if (kind < 390) {
                db.delete(key(key));
                model.remove(key);
            } else if (kind < 393) {
                db.deleteRange(Range.of(key(key), key(end)));
                model.subMap(key, end).clear();
            } else if (kind < 395) {
                held.add(new Held(db.snapshot(), new TreeMap<>(model)));
                if (held.size() > 2) {
                    held.remove().snapshot().close();
                }
            } else {
                db.compactRange(db, Range.of(key(key), key(end)));
                String where = "seed " + seed + ", operation " + n;
                assertThat(content(db.scan(Range.all()))).as(where).isEqualTo(model);
                for (Held one : held) {
                    assertThat(content(one.snapshot().scan(Range.all())))
                            .as(where)
                            .isEqualTo(one.content());
                }
            }
        }
        held.forEach(one -> one.snapshot().close());
    }

    private static Map<Integer, Integer> content(Cursor cursor) {
        try (cursor) {
            Map<Integer, Integer> content = new TreeMap<>();
            while (cursor.next()) {
                content.put(
                        ByteBuffer.wrap(cursor.key()).getInt(),
                        ByteBuffer.wrap(cursor.value()).getInt());
            }
            return content;
        }
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }
}
