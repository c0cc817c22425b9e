package dev.logkv.engine.table;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.engine.base.encoding.KeyHash;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.RangeDeletion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the edge cases of table format version 2. */
class PackedTableTest {
    private static final TableSettings SETTINGS = TableFixture.settings(256, new ZeroRuns());

    /** The keys have one tag in any table with at least this many blocks. */
    private static final int BLOCKS = 64;

    private final TableFixture tables = new TableFixture();

    @AfterEach
    void close() throws IOException {
        tables.close();
    }

    /** The slot of the second key leads to a block with only old versions of the first. */
    @Test
    void find_keysWithOneTagAndVersionsInManyBlocks_givesEachItsOwn() throws IOException {
        List<byte[]> keys = collidingKeys();
        List<Entry> entries = new ArrayList<>();
        for (int version = 1; version <= 5 * BLOCKS; version++) {
            entries.add(Entry.put(1, keys.get(0), 2L * version, new byte[20]));
            entries.add(Entry.put(1, keys.get(1), 2L * version + 1, new byte[21]));
        }
        Table table = writeAndCheck(entries);

        assertThat(table.footer().blocks()).isGreaterThanOrEqualTo(BLOCKS);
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
                        IntStream.range(0, BLOCKS)
                                .mapToObj(i -> Entry.put(1, keys.get(0), i, new byte[200]))
                                .toList());

        assertThat(TableFixture.find(table, new BucketKey(1, keys.get(1)), Long.MAX_VALUE))
                .isEmpty();
    }

    private static List<byte[]> collidingKeys() {
        LocatorLayout layout = LocatorLayout.of(TableHeader.PACKED, BLOCKS);
        Map<Long, byte[]> byTag = new HashMap<>();
        for (int i = 0; ; i++) {
            byte[] key = bytes("key" + i);
            byte[] other = byTag.put(layout.tag(KeyHash.of(TableFixture.HASH_SEED, 1, key)), key);
            if (other != null) {
                return List.of(other, key);
            }
        }
    }

    /** A key shares its prefix with the previous one, even if that is in another bucket. */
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

        assertThat(packedBlocks(writeAndCheck(entries))).containsExactly(true, true);
    }

    @Test
    void sequences_farApart_areKept() throws IOException {
        List<Entry> entries = new ArrayList<>();
        for (long sequence :
                new long[] {Long.MAX_VALUE, 0, 1L << 62, 0, (1L << 62) - 1, Long.MAX_VALUE, 1}) {
            entries.add(Entry.put(1, bytes("k" + entries.size()), sequence, new byte[20]));
        }

        assertThat(packedBlocks(writeAndCheck(entries))).containsExactly(true);
    }

    @Test
    void blocks_aroundTheLimit_areCompressedUpToIt() throws IOException {
        // Sequence, kind, bucket, key length, value length, key and offset.
        int valueBytes = IndexLayout.COMPRESSED_BYTES_MAX - (1 + 1 + 1 + 1 + 3 + 1 + 2);
        Table table =
                writeAndCheck(
                        List.of(
                                Entry.put(1, bytes("a"), 1, new byte[valueBytes - 1]),
                                Entry.put(1, bytes("b"), 1, new byte[valueBytes]),
                                Entry.put(1, bytes("c"), 1, new byte[valueBytes + 1])));

        assertThat(packedBlocks(table)).containsExactly(true, true, false);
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

    private static List<Boolean> packedBlocks(Table table) {
        return IntStream.range(0, table.footer().blocks())
                .mapToObj(table.contents().blocks()::isPacked)
                .toList();
    }
}
