package dev.logkv.engine.store.read;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares repeated short scans, which the cache serves, with scans without a limit. */
class ScanCacheTest {
    private static final int STEPS = 3_000;
    private static final Range FIRST = Range.all().limit(1);

    private long millis = 1_000_000;

    @ParameterizedTest
    @CsvSource({"1, 40, false", "2, 40, true", "3, 600, false", "4, 600, true"})
    void scan_amidRandomChanges_returnsTheStartOfAnUnlimitedScan(
            long seed, int keys, boolean reversed) {
        var random = new Random(seed);
        Range forward = Range.of(key(3), key(keys - 3));
        Range range = reversed ? forward.reversed() : forward;
        Options options = Options.builder().expiryClock(() -> Instant.ofEpochMilli(millis)).build();
        try (LogKV db = LogKV.inMemory(options)) {
            Bucket other = db.bucket("other");
            leaveAGap(other);
            Snapshot snapshot = db.snapshot();
            long latestMillis = millis;
            for (int step = 0; step < STEPS; step++) {
                change(db, other, range, random, keys);
                if (random.nextInt(20) == 0) {
                    snapshot.close();
                    snapshot = db.snapshot();
                }
                int limit = 1 + random.nextInt(random.nextInt(10) == 0 ? 32 : 3);
                Function<Range, Cursor> reader = random.nextInt(5) == 0 ? snapshot::scan : db::scan;

                // A compaction that began before the clock went back drops entries that have
                // reappeared, at any moment.
                latestMillis = Math.max(latestMillis, millis);
                List<String> before =
                        millis < latestMillis ? read(reader.apply(range), limit) : null;
                List<String> cached = read(reader.apply(range.limit(limit)), limit + 1);
                List<String> after = read(reader.apply(range), limit);
                if (before == null || before.equals(after)) {
                    assertThat(cached).as("step %s", step).isEqualTo(after);
                }
            }
            snapshot.close();
        }
    }

    private void change(LogKV db, Bucket other, Range range, Random random, int keys) {
        int id = random.nextInt(keys);
        byte[] value = key(random.nextInt());
        int choice = random.nextInt(1000);
        if (choice < 400) {
            db.put(key(id), value);
        } else if (choice < 550) {
            db.put(key(id), value, Duration.ofMillis(1 + random.nextInt(100)));
        } else if (choice < 650) {
            db.delete(key(id));
        } else if (choice < 800) {
            var ignored = db.takeFirst(range);
        } else if (choice < 880) {
            other.put(key(id), value);
        } else if (choice < 992) {
            millis += random.nextInt(5);
        } else if (choice < 995) {
            millis -= 50;
        } else if (choice < 998) {
            db.deleteRange(Range.of(key(id), key(id + keys / 2)));
        } else if (choice < 999) {
            db.flush();
        } else {
            db.compact();
        }
    }

    @Test
    void scan_rangeThatOutgrowsTheCacheAndDrains_missesNoEntry() {
        int count = 3 * FirstEntries.ENTRIES_MAX;
        try (LogKV db = LogKV.inMemory()) {
            leaveAGap(db.bucket("other"));
            for (int poll = 0; poll < count; poll++) {
                assertThat(db.first()).isNull();
            }
            for (int id = 0; id < count; id++) {
                db.put(key(id), key(id));
                assertThat(db.first().key()).isEqualTo(key(0));
            }
            for (int id = 0; id < count; id++) {
                assertThat(db.first().key()).isEqualTo(key(id));
                db.delete(key(id));
            }
        }
    }

    @Test
    void scan_corruptValueBeyondTheLimit_failsOnlyOnceItIsReached(@TempDir Path directory)
            throws IOException {
        int corrupt = 150;
        try (LogKV db = LogKV.open(directory)) {
            for (int id = 0; id < 2 * corrupt; id++) {
                db.put(key(id), (id == corrupt ? "marked" : "v".repeat(400)).getBytes(ISO_8859_1));
            }
            db.compact();
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(path -> path.toString().endsWith(".table")).toList()) {
                Files.writeString(
                        file,
                        Files.readString(file, ISO_8859_1).replace("marked", "Marked"),
                        ISO_8859_1);
            }
        }
        try (LogKV db = LogKV.open(directory)) {
            // A scan without a limit bypasses the cache, and shows where the corrupt piece begins.
            List<byte[]> intact = new ArrayList<>();
            try (Cursor all = db.scan(Range.all())) {
                assertThatThrownBy(
                                () -> {
                                    while (all.next()) {
                                        assertThat(all.value()).isNotEmpty();
                                        intact.add(all.key());
                                    }
                                })
                        .isInstanceOf(LogKVException.Corruption.class);
            }
            assertThat(intact).hasSizeBetween(corrupt - 50, corrupt);

            for (byte[] key : intact) {
                try (Cursor first = db.scan(FIRST)) {
                    assertThat(first.next()).isTrue();
                    assertThat(first.key()).isEqualTo(key);
                }
                db.delete(key);
            }
            assertThatThrownBy(() -> read(db.scan(FIRST), 1))
                    .isInstanceOf(LogKVException.Corruption.class);
        }
    }

    /** The cache is used only in a store that has skip hints. */
    private static void leaveAGap(Bucket bucket) {
        for (int id = 0; id < 100; id++) {
            bucket.delete(key(id));
        }
        assertThat(read(bucket.scan(FIRST), 1)).isEmpty();
    }

    private static List<String> read(Cursor cursor, int count) {
        try (cursor) {
            List<String> entries = new ArrayList<>();
            while (entries.size() < count && cursor.next()) {
                HexFormat hex = HexFormat.of();
                entries.add(hex.formatHex(cursor.key()) + "=" + hex.formatHex(cursor.value()));
            }
            return entries;
        }
    }

    private static byte[] key(int id) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(id).array();
    }
}
