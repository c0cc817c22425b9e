package dev.logkv.engine.table;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.engine.base.encoding.KeyHash;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.table.piece.PieceHeader;
import dev.logkv.engine.table.write.TableSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the edge cases of pieces whose keys and values are each compressed as one. */
class WholePieceTableTest {
    private static final TableSettings SETTINGS = TableFixture.settings(256, new ZeroRuns());

    private static final int PIECES = 64;

    private final TableFixture tables = new TableFixture();

    @AfterEach
    void close() throws IOException {
        tables.close();
    }

    /** The slot of the second key leads to a piece with only old versions of the first. */
    @Test
    void find_keysWithOneTagAndVersionsInManyPieces_givesEachItsOwn() throws IOException {
        List<byte[]> keys = collidingKeys();
        List<Entry> entries = new ArrayList<>();
        for (int version = 1; version <= 5 * PIECES; version++) {
            entries.add(Entry.put(1, keys.get(0), 2L * version, new byte[20]));
            entries.add(Entry.put(1, keys.get(1), 2L * version + 1, new byte[21]));
        }
        Table table = writeAndCheck(entries);

        assertThat(table.footer().pieces()).isGreaterThanOrEqualTo(PIECES);
        assertThat(table.footer().locatorLines()).isOne();
        for (Entry entry : entries) {
            assertThat(TableFixture.find(table, entry.place(), entry.sequence() + 1))
                    .contains(entry);
            assertThat(TableFixture.find(table, entry.place(), 1)).isEmpty();
        }
    }

    @Test
    void find_absentKeyWithTheTagOfAnother_findsNothing() throws IOException {
        List<byte[]> keys = collidingKeys();
        Table table =
                writeAndCheck(
                        IntStream.range(0, PIECES)
                                .mapToObj(i -> Entry.put(1, keys.get(0), i, new byte[200]))
                                .toList());

        assertThat(TableFixture.find(table, new BucketKey(1, keys.get(1)), Long.MAX_VALUE))
                .isEmpty();
    }

    private static List<byte[]> collidingKeys() {
        Map<Long, byte[]> byTag = new HashMap<>();
        for (int i = 0; ; i++) {
            byte[] key = bytes("key" + i);
            byte[] other = byTag.put(KeyHash.of(TableFixture.HASH_SEED, 1, key) & 0xfffffff, key);
            if (other != null) {
                return List.of(other, key);
            }
        }
    }

    @Test
    void keys_thatArePrefixesOfEachOther_areToldApart() throws IOException {
        List<Entry> entries = new ArrayList<>();
        for (int bucket = 1; bucket <= 3; bucket++) {
            for (String key : List.of("", "a", "aa", "aab", "ab", "b")) {
                entries.add(Entry.put(bucket, bytes(key), entries.size(), new byte[bucket]));
            }
        }
        entries.add(Entry.put(4, bytes("b"), 1, new byte[0]));
        entries.add(Entry.delete(5, new byte[LogKV.KEY_BYTES_MAX], 1));

        assertThat(compressedPieces(writeAndCheck(entries))).contains(true);
    }

    @Test
    void sequences_farApart_areKept() throws IOException {
        List<Entry> entries = new ArrayList<>();
        for (long sequence :
                new long[] {Long.MAX_VALUE, 0, 1L << 62, 0, (1L << 62) - 1, Long.MAX_VALUE, 1}) {
            entries.add(Entry.put(1, bytes("k" + entries.size()), sequence, new byte[20]));
        }

        assertThat(compressedPieces(writeAndCheck(entries))).contains(true);
    }

    @Test
    void pieces_aroundTheLimit_areCompressedUpToIt() throws IOException {
        int valueBytes = PieceHeader.COMPRESSED_BYTES_MAX - "a".length();
        Table table =
                writeAndCheck(
                        List.of(
                                Entry.put(1, bytes("a"), 1, new byte[valueBytes - 1]),
                                Entry.put(1, bytes("b"), 1, new byte[valueBytes]),
                                Entry.put(1, bytes("c"), 1, new byte[valueBytes + 1])));

        assertThat(compressedPieces(table)).containsExactly(true, true, false);
    }

    @Test
    void table_ofOnlyRangeDeletions_hasNoKey() throws IOException {
        List<RangeDeletion> deletions = SmallTable.deletions();
        tables.write(1, SETTINGS, List.of(), deletions);
        Table table = tables.open(1);

        table.verify();
        assertThat(table.rangeDeletions().all()).containsExactlyInAnyOrderElementsOf(deletions);
        assertThat(TableFixture.all(table.cursor(null, null, true))).isEmpty();
        assertThat(TableFixture.find(table, BucketKey.startOf(3), 99)).isEmpty();
        assertThat(TableFixture.findLast(tables.openScarce(1), BucketKey.startOf(3), 99)).isEmpty();
    }

    /** Writes a table, and checks that scans and lookups find every entry. */
    private Table writeAndCheck(List<Entry> unsorted) throws IOException {
        List<Entry> entries = new ArrayList<>(unsorted);
        Collections.sort(entries);
        tables.write(1, SETTINGS, entries, List.of());
        Table table = tables.open(1);
        Table scarce = tables.openScarce(1);
        table.verify();
        assertThat(TableFixture.all(table.cursor(null, null, false))).isEqualTo(entries);
        assertThat(TableFixture.all(table.cursor(null, null, true))).isEqualTo(entries.reversed());
        for (Entry entry : entries) {
            assertThat(TableFixture.find(table, entry.place(), entry.sequence())).contains(entry);
            assertThat(TableFixture.findLast(scarce, entry.place(), entry.sequence()))
                    .contains(entry);
        }
        return table;
    }

    private static List<Boolean> compressedPieces(Table table) {
        return IntStream.range(0, table.footer().pieces())
                .mapToObj(piece -> TableFixture.isCompressed(table, piece))
                .toList();
    }
}
