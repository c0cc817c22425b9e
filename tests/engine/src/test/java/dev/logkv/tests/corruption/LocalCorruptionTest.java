package dev.logkv.tests.corruption;

import static dev.logkv.tests.corruption.CorruptibleStore.key;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.Event;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.Stats;
import dev.logkv.Transaction;
import dev.logkv.engine.table.format.TableHeader;
import dev.logkv.engine.table.piece.PieceHeader;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.crash.Change;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that corruption in one part of a table, or in one large value, stays local. The store
 * reports the affected key range, serves all other keys and keeps compacting. Deleting the range
 * clears the corruption.
 */
@Tag("slow")
public class LocalCorruptionTest {

    private static final int KEYS = 1_000;
    private static final int BAD = 500;
    private static final String MARK = "the value to corrupt";

    // See docs/format/table.md.
    private static final int FOOTER_BYTES = 256;
    private static final int LOCATOR_OFFSET = 136;
    private static final int INDEX_BYTES = 152;
    private static final int DELETIONS_BYTES = 160;
    private static final int BOUNDS_BYTES = 168;

    private final CorruptibleStore store =
            new CorruptibleStore(new TreeShape(16 << 10, 3, 2, 256), 1);

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    @Test
    public void compact_corruptBlock_reportsItOnceAndKeepsItAcrossRestarts() throws IOException {
        String file = corruptTableOverAllKeys();

        db().compact();
        store.scheduler().advance(10_000);

        assertThat(store.events)
                .filteredOn(Event::isFault)
                .singleElement()
                .matches(event -> event.message().contains(file));
        assertThat(db().stats().tasks()).allMatch(task -> task.runs() < 50);
        store.reopen();
        assertThat(db().stats().corruptFiles())
                .extracting(Stats.CorruptFile::file)
                .containsExactly(file);
        assertThatThrownBy(() -> db().get(key(BAD))).hasMessageContaining(file);
        assertThat(db().get(key(BAD + 1))).isEqualTo(value("old"));
        assertThat(db().get(key(0))).isEqualTo(value("new"));
    }

    @Test
    void deleteRange_ofTheLostRange_clearsItOnceOlderSnapshotsAreClosed() throws IOException {
        String file = corruptTableOverAllKeys();
        db().compact();
        Range lost = store.lostRanges().getFirst().range();

        try (Snapshot before = db().snapshot()) {
            db().deleteRange(lost);
            assertThat(count(Range.all()))
                    .isEqualTo(IntStream.range(0, KEYS).filter(i -> !lost.contains(key(i))).count())
                    .isGreaterThan(900);
            store.scheduler().advance(5_000);
            assertThatThrownBy(() -> before.get(key(BAD))).hasMessageContaining(file);
        }
        store.scheduler().advance(5_000);

        assertThat(db().stats().corruptFiles()).isEmpty();
        assertThat(db().get(key(BAD))).isNull();
        assertThat(db().get(key(KEYS - 10))).isEqualTo(value("new"));
        assertThat(store.unsoundFiles()).isEmpty();
    }

    @Test
    void scan_endingBeforeTheCorruptBlock_succeeds() throws IOException {
        corruptTableOverAllKeys();
        db().compact();
        Range lost = store.lostRanges().getFirst().range();
        long before = count(Range.to(lost.from()));

        assertThat(count(Range.all().limit(before))).isEqualTo(before);
        try (Cursor cursor = db().scan(Range.from(key(BAD)))) {
            assertThatThrownBy(cursor::next).isInstanceOf(LogKVException.Corruption.class);
            assertThatThrownBy(cursor::next).isInstanceOf(LogKVException.Corruption.class);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void seek_overTheCorruptBlockSucceeds_intoItFailsForGood(boolean reversed) throws IOException {
        corruptTableOverAllKeys();
        db().compact();
        Range lost = store.lostRanges().getFirst().range();
        int[] inside = IntStream.range(0, KEYS).filter(i -> lost.contains(key(i))).toArray();
        byte[] below = key(inside[0] - 1);
        byte[] above = key(inside[inside.length - 1] + 1);

        try (Cursor cursor = db().scan(reversed ? Range.all().reversed() : Range.all())) {
            for (byte[] key : List.of(below, above, below)) {
                assertThat(cursor.seek(key)).isTrue();
                assertThat(cursor.key()).isEqualTo(key);
            }
            assertThatThrownBy(() -> cursor.seek(key(BAD)))
                    .isInstanceOf(LogKVException.Corruption.class);
            assertThatThrownBy(cursor::seekToFirst).isInstanceOf(LogKVException.Corruption.class);
        }
    }

    @Test
    void scan_afterARolledBackTransactionDeletedTheCorruptBlock_stillFails() throws IOException {
        for (int i = 0; i < KEYS; i++) {
            db().put(key(i), value(i == BAD ? MARK : ""));
        }
        db().flush();
        corruptMark(".table");
        db().compact();
        Range lost = store.lostRanges().getFirst().range();
        db().deleteRange(Range.of(key(100), lost.from()));
        db().deleteRange(Range.from(lost.to()));
        for (int i = 0; i < 100; i++) {
            db().delete(key(i));
        }

        try (Transaction rolledBack = db().begin();
                Cursor cursor = rolledBack.deleteRange(lost).scan(Range.all())) {
            assertThat(cursor.next()).isFalse();
        }

        assertThatThrownBy(() -> count(Range.all())).isInstanceOf(LogKVException.Corruption.class);
    }

    @Test
    void scan_overACorruptValue_failsOnlyWhereItReadsOne() throws IOException {
        fill(1, "old");
        db().put(key(BAD), value(MARK));
        db().compact();
        Map.Entry<String, byte[]> file = marked(".table");
        store.flip(file.getKey(), offsetOfMark(file.getValue()), 1);
        store.reopen();

        assertThat(count(Range.all())).isEqualTo(KEYS);
        try (Cursor cursor = db().scan(Range.from(key(BAD)))) {
            assertThat(cursor.next()).isTrue();
            assertThatThrownBy(cursor::value).hasMessageContaining(file.getKey());
        }
        db().compact();
        db().deleteRange(store.lostRanges().getFirst().range());
        db().compact();
        assertThat(store.unsoundFiles()).isEmpty();
    }

    @Test
    void estimateCount_overACorruptBlock_estimates() throws IOException {
        corruptTableOverAllKeys();
        assertThat(db().estimateCount(Range.all())).isBetween(KEYS / 2L, 2L * KEYS);
    }

    @Test
    void reversedScan_manyVersionsOfACorruptKey_returnsItAtMostOnce() throws IOException {
        fill(1, "old");
        db().put(key(KEYS - 1), value(MARK));
        db().compact();
        corruptMark(".table");
        List<Snapshot> snapshots = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            db().put(key(KEYS - 1), value("new"));
            snapshots.add(db().snapshot());
        }
        db().flush();

        assertThatThrownBy(() -> count(Range.all().reversed().limit(2)))
                .isInstanceOf(LogKVException.Corruption.class);
        snapshots.forEach(Snapshot::close);
    }

    @Test
    void writes_aboveACorruptTable_keepRunsAndSpaceBounded() throws IOException {
        corruptTableOverAllKeys();
        long bytes = db().stats().tree().bytes();

        for (int round = 0; round < 8; round++) {
            for (int i = 0; i < KEYS; i++) {
                byte[] temporary = Change.bytes("k1005/" + round + "/" + i);
                db().put(key(i), value("round " + round));
                db().put(temporary, value(""));
                db().delete(temporary);
                store.scheduler().runPasses(1);
            }
            assertThat(db().stats().tree().levels().stream().mapToInt(Stats.LevelStats::runs).sum())
                    .isLessThan(16);
            assertThat(db().stats().tree().debt()).isLessThan(1);
        }
        db().compact();

        assertThat(db().stats().corruptFiles()).hasSize(1);
        assertThat(db().stats().tree().bytes()).isLessThan(bytes * 5 / 4);
        assertThat(db().get(key(BAD))).isEqualTo(value("round 7"));
    }

    @Test
    @Tag("long")
    void overwrites_nearlyFullDisk_reclaimTheQuarantinedValues() throws IOException {
        int keys = 10 * KEYS;
        for (int i = 0; i < keys; i++) {
            db().put(key(i), new byte[200]);
        }
        db().compact();
        for (int i = 0; i < keys; i += 100) {
            db().put(key(i), value(i == keys / 2 ? MARK : ""));
        }
        db().flush();
        corruptMark(".table");
        db().compact();
        store.limitDisk(db().stats().tree().bytes() * 5 / 4);

        for (int i = 0; i < keys / 10; i++) {
            db().put(key(i * 7_919 % keys), new byte[200]);
            store.scheduler().runPasses(1);
        }

        assertThat(db().stats().corruptFiles()).hasSize(1);
    }

    @Test
    void dropBucket_blockSpanningBuckets_clearsItAndKeepsTheOthers() throws IOException {
        fill(10, "kept");
        db().bucket("before").put(key(0), new byte[300]);
        db().bucket("first").put(key(0), value(MARK));
        db().bucket("gone").put(key(0), value(""));
        db().bucket("second").put(key(0), value(""));
        db().bucket("after").put(key(0), new byte[300]);
        db().dropBucket("gone");
        db().compact();
        corruptMark(".table");

        db().dropBucket("first");
        db().compact();
        assertThat(store.lostRanges())
                .containsExactly(new Stats.CorruptRange("second", Range.all()));
        db().dropBucket("second");
        db().compact();

        assertThat(db().bucket("before").get(key(0))).hasSize(300);
        assertThat(db().bucket("after").get(key(0))).hasSize(300);
        assertThat(store.unsoundFiles()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"locator", "index", "range deletions"})
    void compact_flippedBitOutsideTheBlocks_losesNothing(String section) throws IOException {
        fill(1, "old");
        db().compact();
        db().bucket("in the catalog");
        db().deleteRange(Range.to(key(10)));
        db().put(key(BAD), value(MARK));
        db().flush();
        Map.Entry<String, byte[]> file = marked(".table");
        store.flip(file.getKey(), offsetOf(section, file.getValue()), 1);
        store.reopen();

        db().compact();

        assertThat(count(Range.all())).isEqualTo(KEYS - 10);
        assertThat(db().get(key(BAD))).isEqualTo(value(MARK));
        assertThat(store.unsoundFiles()).isEmpty();
    }

    @Test
    void compact_relocatingACorruptValue_movesTheOthersAndNamesItsKey() throws IOException {
        String file = corruptLargeValue();
        db().deleteRange(Range.from(key(3)));

        db().compact();

        assertThatThrownBy(() -> db().get(key(1))).hasMessageContaining(file);
        assertThat(store.lostRanges())
                .singleElement()
                .matches(lost -> lost.range().contains(key(1)) && !lost.range().contains(key(2)));
        db().put(key(1), value("again"));
        db().compact();
        assertThat(db().get(key(2))).hasSize(600);
        assertThat(store.unsoundFiles()).isEmpty();
    }

    @Test
    void compact_corruptValueDeletedWithoutARead_replacesItsSegment() throws IOException {
        corruptLargeValue();

        db().delete(key(1));
        db().compact();

        assertThat(store.unsoundFiles()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void compact_corruptFileThatNeedsNoMerge_listsItsRange(boolean isLargeValue)
            throws IOException {
        fill(1, "old");
        db().put(key(1), value(MARK));
        db().compact();
        String file = isLargeValue ? corruptLargeValue() : corruptMark(".table");

        db().compact();

        assertThat(db().stats().corruptFiles())
                .extracting(Stats.CorruptFile::file)
                .containsExactly(file);
        db().deleteRange(store.lostRanges().getFirst().range());
        db().compact();
        assertThat(store.unsoundFiles()).isEmpty();
    }

    @Test
    void compact_blockCorruptedAfterItWasWrittenAndRead_doesNotCopyIt() throws IOException {
        fill(1, "old");
        db().put(key(BAD), value(MARK));
        db().compact();
        assertThat(db().get(key(BAD))).isEqualTo(value(MARK));
        Map.Entry<String, byte[]> file = marked(store.files(), ".table");
        store.flip(file.getKey(), offsetOfMark(file.getValue()), 1);

        fill(7, "new");
        db().compact();

        assertThatThrownBy(() -> db().get(key(BAD))).hasMessageContaining(file.getKey());
    }

    @Test
    void flush_logCorruptedAfterItWasWritten_doesNotCopyIt() throws IOException {
        db().put(key(BAD), value(MARK), Durability.SYNC);
        Map.Entry<String, byte[]> file = marked(store.files(), ".log");
        store.flip(file.getKey(), offsetOfMark(file.getValue()), 1);
        store.clock.advance(60_000);

        assertThatThrownBy(db()::flush).hasStackTraceContaining(file.getKey());
        assertThat(store.files().keySet()).noneMatch(name -> name.endsWith(".table"));
    }

    @Test
    void compact_largeValueCorruptedAfterItWasRead_doesNotCopyIt() throws IOException {
        String file = corruptLargeValue();
        long offset = offsetOfMark(marked(file).getValue()) + MARK.length();
        store.flip(file, offset, 1); // intact again
        store.reopen();
        assertThat(db().get(key(1))).hasSize(600);
        store.flip(file, offset, 1);

        db().compact();

        assertThat(store.lostRanges())
                .singleElement()
                .matches(lost -> lost.range().contains(key(1)));
        assertThatThrownBy(() -> db().get(key(1))).hasMessageContaining(file);
    }

    @Test
    void compact_lastRecordOfALogSegmentCorrupt_findsIt() throws IOException {
        for (int i = 0; i < 100; i++) {
            db().put(key(i), Arrays.copyOf(value(MARK), 600));
        }
        db().flush();
        Map.Entry<String, byte[]> file = marked(".log");
        store.flip(file.getKey(), new String(file.getValue(), ISO_8859_1).lastIndexOf(MARK), 1);
        store.reopen();

        db().compact();

        assertThat(store.lostRanges()).hasSize(1);
        assertThat(store.unsoundFiles()).containsExactly(file.getKey());
    }

    @Test
    void compact_rangeDeletionsCorruptedWhileOpen_keepsThemAndTheBuckets() throws IOException {
        db().bucket("users").put(key(0), value(MARK));
        db().bucket("users").put(key(1), value("deleted"));
        db().bucket("orders");
        try (Snapshot ignored = db().snapshot()) {
            db().bucket("users").deleteRange(Range.from(key(1)));
            db().compact();
            Map.Entry<String, byte[]> file = marked(store.files(), ".table");
            store.flip(file.getKey(), offsetOf("range deletions", file.getValue()) + 1, 3);
            db().compact();
        }
        for (Stats.CorruptRange lost : store.lostRanges()) {
            store.bucket(lost.bucket()).deleteRange(lost.range());
        }
        db().compact();
        store.reopen();

        assertThat(db().bucketNames()).containsExactlyInAnyOrder("users", "orders");
        assertThat(db().bucket("users").get(key(0))).isEqualTo(value(MARK));
        assertThat(db().bucket("users").get(key(1))).isNull();
        assertThat(store.unsoundFiles()).isEmpty();
    }

    @Test
    void open_corruptFileReplacedByAnIntactCopy_endsTheQuarantine() throws IOException {
        String file = corruptTableOverAllKeys();
        db().compact();
        store.flip(file, offsetToCorrupt(marked(".table")), 1);
        store.reopen();

        db().compact();

        assertThat(db().get(key(BAD))).isEqualTo(value(MARK));
        assertThat(db().stats().tree().levels()).hasSize(1);
        assertThat(store.unsoundFiles()).isEmpty();
    }

    /** Corrupts a level-0 table that contains every tenth key. */
    private String corruptTableOverAllKeys() throws IOException {
        fill(1, "old");
        db().compact();
        fill(10, "new");
        db().put(key(BAD), value(MARK));
        db().flush();
        return corruptMark(".table");
    }

    private String corruptLargeValue() throws IOException {
        for (int i = 0; i < 100; i++) {
            db().put(key(i), Arrays.copyOf(value(i == 1 ? MARK : ""), 600));
        }
        db().compact();
        return corruptMark(
                db().stats().tree().valueSegments().stream()
                        .map(Stats.ValueSegmentStats::file)
                        .toArray(String[]::new));
    }

    private String corruptMark(String... endings) throws IOException {
        Map.Entry<String, byte[]> file = marked(endings);
        store.flip(file.getKey(), offsetToCorrupt(file), 1);
        store.reopen();
        return file.getKey();
    }

    private Map.Entry<String, byte[]> marked(String... endings) throws IOException {
        return marked(store.closedFiles(), endings);
    }

    private static Map.Entry<String, byte[]> marked(Map<String, byte[]> files, String... endings) {
        return files.entrySet().stream()
                .filter(file -> Stream.of(endings).anyMatch(file.getKey()::endsWith))
                .filter(file -> offsetOfMark(file.getValue()) >= 0)
                .findFirst()
                .orElseThrow();
    }

    private static long offsetOf(String section, byte[] table) {
        ByteBuffer bytes = ByteBuffer.wrap(table).order(ByteOrder.LITTLE_ENDIAN);
        int footer = bytes.limit() - FOOTER_BYTES;
        long deletions =
                footer
                        - bytes.getLong(footer + BOUNDS_BYTES)
                        - bytes.getLong(footer + DELETIONS_BYTES);
        return switch (section) {
            case "locator" -> bytes.getLong(footer + LOCATOR_OFFSET);
            case "index" -> deletions - bytes.getLong(footer + INDEX_BYTES);
            default -> deletions;
        };
    }

    /**
     * Returns an offset in the marked value or, in a table, in the checksum of its piece's keys.
     */
    private static long offsetToCorrupt(Map.Entry<String, byte[]> file) {
        long mark = offsetOfMark(file.getValue());
        int at = TableHeader.BYTES;
        while (file.getKey().endsWith(".table")) {
            PieceHeader piece =
                    Objects.requireNonNull(PieceHeader.parse(file.getValue(), at, Long.MAX_VALUE));
            if (at + piece.bytes() > mark) {
                return at + piece.keysEnd();
            }
            at += piece.bytes();
        }
        return mark + MARK.length();
    }

    private static long offsetOfMark(byte[] file) {
        return new String(file, ISO_8859_1).indexOf(MARK);
    }

    private void fill(int stride, String text) {
        for (int i = 0; i < KEYS; i += stride) {
            db().put(key(i), value(text));
        }
    }

    private long count(Range range) {
        long count = 0;
        try (Cursor cursor = db().scan(range)) {
            while (cursor.next()) {
                count++;
            }
        }
        return count;
    }

    private static byte[] value(String text) {
        return Arrays.copyOf(Change.bytes(text), 40);
    }

    private LogKV db() {
        return store.db();
    }
}
