package dev.logkv.tests.typed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Bucket;
import dev.logkv.Codec;
import dev.logkv.Cursor;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.engine.tool.IndexReader;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the command's cursor over an index with one over a bucket that has the index keys. */
class IndexCursorTest {
    private static final KeyCodec<Long> LONGS = KeyCodec.ofLong();

    @Test
    void everyMove_skipsDeletedRecords_andStaysWithinTheLimit(@TempDir Path directory) {
        try (LogKV db = LogKV.open(directory)) {
            var records =
                    db.bucket(
                            "records",
                            LONGS,
                            Codec.ofLong(),
                            List.of(Index.<Long, Long>of("value", LONGS, value -> value).unique()));
            for (long key = 0; key < 10; key++) {
                records.put(key, 20 - 2 * key);
            }
        }
        try (LogKV db = LogKV.open(directory)) {
            Bucket model = db.bucket("model");
            for (long key = 0; key < 10; key++) {
                if (key % 3 == 0) {
                    db.bucket("records").delete(LONGS.encode(key));
                } else {
                    model.put(LONGS.encode(20 - 2 * key), LONGS.encode(key));
                }
            }
            var random = new SplittableRandom(1);
            try (Snapshot snapshot = db.snapshot()) {
                var index = new IndexReader(db, snapshot, "records", "value");
                for (int round = 0; round < 500; round++) {
                    Range all = random.nextBoolean() ? Range.all() : Range.all().reversed();
                    Range range = random.nextBoolean() ? all : all.limit(random.nextInt(8));
                    try (Cursor actual = index.scan(range);
                            Cursor expected = model.scan(range)) {
                        for (int i = 0; i < 12; i++) {
                            Predicate<Cursor> move = move(random);
                            boolean isFound = move.test(expected);
                            assertThat(move.test(actual)).as("round %s", round).isEqualTo(isFound);
                            if (isFound) {
                                assertThat(actual.key()).isEqualTo(expected.value());
                            }
                        }
                    }
                }
            }
        }
    }

    private static Predicate<Cursor> move(SplittableRandom random) {
        byte[] key = LONGS.encode(random.nextLong(22));
        return switch (random.nextInt(16)) {
            case 0 -> cursor -> cursor.seek(key);
            case 1 -> cursor -> cursor.seekForPrevious(key);
            case 2 -> Cursor::seekToFirst;
            case 3 -> Cursor::seekToLast;
            case 4, 5 -> Cursor::previous;
            default -> Cursor::next;
        };
    }
}
