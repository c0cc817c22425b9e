package dev.logkv.engine.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKVException.Corruption;
import dev.logkv.build.Effort;
import dev.logkv.engine.base.encoding.KeyHash;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Loss;
import dev.logkv.engine.table.lz4.Lz4;
import dev.logkv.testkit.crash.Change;
import dev.logkv.testkit.fuzz.FuzzFiles;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the dictionaries, pieces and locator of format version 4. */
class PieceTableTest {
    private static final long NUMBER = RecordTable.NUMBER;
    private static final TableSettings SETTINGS =
            TableFixture.settings(TableSettings.BLOCK_BYTES, Lz4.PLAIN);

    private final TableFixture tables = new TableFixture();
    private final List<Entry> records = RecordTable.entries(1_000);

    @AfterEach
    void close() throws IOException {
        tables.close();
    }

    @Test
    void goldenTable_withADictionary_hasItsEntries() throws IOException {
        Table table = TableFixture.open(golden(), NUMBER, tables.arena);

        assertThat(dictionaries(table)).isOne();
        check(table, records);
    }

    @Test
    void dictionary_withOneCopyLost_losesNothing_andWithBothOnlyErrs() throws IOException {
        byte[] file = golden();
        file[TableHeader.BYTES + 100] ^= 1;
        Table table = TableFixture.open(file, NUMBER, tables.arena);
        assertThat(TableFixture.all(table.cursor(null, null, false))).isEqualTo(records);
        assertThatThrownBy(table::verify).hasMessageContaining("one of the two copies");

        file[4096 + 100] ^= 1;

        Table lost = TableFixture.open(file, NUMBER, tables.arena);
        assertThatThrownBy(() -> TableFixture.find(lost, records.get(500).place(), 999))
                .isInstanceOf(Corruption.class)
                .hasMessageContaining("both copies");
    }

    @Test
    void anyByte_changedWhileTheTableIsOpen_givesNoWrongAnswer() throws IOException {
        byte[] bytes = golden();
        MemorySegment file =
                tables.arena.allocate(bytes.length).copyFrom(MemorySegment.ofArray(bytes));
        Table table = Table.of(file, TableFiles.name(NUMBER), NUMBER, null, null);
        check(table, records);
        int errors = 0;
        for (long at = table.contents().index().offset(0);
                at < bytes.length;
                at += Effort.of(211, 1)) {
            file.set(Layouts.U8, at, (byte) (bytes[(int) at] ^ 1 << at % 8));
            for (Entry entry : records) {
                try {
                    assertThat(TableFixture.find(table, entry.place(), 999)).contains(entry);
                } catch (Corruption expected) {
                    errors++;
                }
            }
            try {
                assertThat(TableFixture.all(table.cursor(records.get(9).place(), null, true)))
                        .isEqualTo(records.subList(9, records.size()).reversed());
            } catch (Corruption expected) {
                errors++;
            }
            file.set(Layouts.U8, at, bytes[(int) at]);
        }
        assertThat(errors).isPositive();
    }

    @Test
    void salvage_withoutAnythingAfterTheData_findsEveryEntryByItsPiece() throws IOException {
        Table table = TableFixture.open(golden(), NUMBER, tables.arena);
        byte[] cut = Arrays.copyOf(golden(), (int) table.footer().locatorOffset());

        try (FuzzFiles files = FuzzFiles.of(TableFiles.name(NUMBER), cut);
                Arena arena = Arena.ofConfined()) {
            var losses = new ArrayList<Loss>();
            TableSalvage salvage =
                    TableSalvage.open(
                            files.directory(),
                            NUMBER,
                            TableFixture.STORE_ID,
                            table.properties(),
                            null,
                            arena,
                            losses::add);

            assertThat(TableFixture.all(Objects.requireNonNull(salvage))).isEqualTo(records);
            assertThat(losses).isNotEmpty().allMatch(loss -> loss.operations() == 0);
        }
    }

    @Test
    void otherBucket_getsItsOwnDictionary_withOrWithoutHelpers() throws IOException {
        var entries = new ArrayList<>(RecordTable.entries(9_000));
        byte[] common = noise(1, 300);
        for (int i = 0; i < 4_000; i++) {
            byte[] value = common.clone();
            value[i % 300]++;
            entries.add(Entry.put(2, Change.bytes("k" + (10_000 + i)), 1, value));
        }
        Executor atOnce = Runnable::run;
        TableProperties alone = tables.write(1, SETTINGS, entries, List.of());
        TableProperties helped = tables.write(2, SETTINGS.helpedBy(atOnce), entries, List.of());

        assertThat(dictionaries(tables.open(1))).isEqualTo(2);
        assertThat(alone.fileBytes())
                .isEqualTo(helped.fileBytes())
                .isLessThan(alone.dataBytes() / 4);
        check(tables.open(2), entries);
    }

    @Test
    void randomValues_stayUncompressed_withLittleOverhead() throws IOException {
        List<Entry> entries =
                IntStream.range(0, 3_000)
                        .mapToObj(i ->
                                Entry.put(1, Change.bytes("k" + (10_000 + i)), 0, noise(i, 100)))
                        .toList();

        TableProperties written = tables.write(1, SETTINGS, entries, List.of());

        assertThat(dictionaries(tables.open(1))).isZero();
        assertThat(written.fileBytes()).isLessThan(written.dataBytes() * 11 / 10);
        check(tables.open(1), entries);
    }

    @Test
    void text_afterAWindowOfRandomValues_isCompressed() throws IOException {
        List<Entry> entries =
                IntStream.range(0, 14_000)
                        .mapToObj(i ->
                                Entry.put(
                                        1,
                                        Change.bytes("k" + (10_000 + i)),
                                        0,
                                        i < 10_000 ? noise(i, 100) : new byte[250]))
                        .toList();

        TableProperties written = tables.write(1, SETTINGS, entries, List.of());

        assertThat(written.fileBytes()).isLessThan(written.dataBytes() * 7 / 10);
        assertThat(TableFixture.all(tables.open(1).cursor(null, null, false))).isEqualTo(entries);
    }

    @Test
    void values_ofEverySizeClass_areFound_alsoWhereMemoryIsScarce() throws IOException {
        var entries = new ArrayList<Entry>();
        for (int bytes :
                new int[] {0, 2_030, 2_050, 9_000, 70_000, (1 << 20) - 30, 1 << 20, 3 << 20}) {
            entries.add(
                    Entry.put(1, Change.bytes("k" + (100 + entries.size())), 1, new byte[bytes]));
            entries.add(
                    Entry.put(1, Change.bytes("k" + (100 + entries.size())), 1, noise(1, bytes)));
        }
        tables.write(1, SETTINGS, entries, List.of());

        check(tables.open(1), entries);
        check(tables.openScarce(1), entries);
    }

    @Test
    void keysWithOneTag_andVersionsInManyPieces_areToldApart() throws IOException {
        List<byte[]> keys = collidingKeys();
        var entries = new ArrayList<Entry>();
        for (int version = 300; version > 0; version--) {
            entries.add(Entry.put(1, keys.get(0), version, noise(version, 20)));
            entries.add(Entry.put(1, keys.get(1), version, noise(version, 21)));
        }
        entries.sort(null);
        tables.write(1, SETTINGS, entries, List.of());
        tables.write(2, SETTINGS, entries.subList(0, 300), List.of());

        check(tables.open(1), entries);
        BucketKey absent = entries.getLast().place();
        assertThat(
                        tables.open(2)
                                .lookup()
                                .firstPlace(KeyHash.of(TableFixture.HASH_SEED, 1, absent.key())))
                .isPositive();
        assertThat(TableFixture.find(tables.open(2), absent, 999)).isEmpty();
    }

    /** Returns two keys whose hashes agree in all bits that the tag of a small table has. */
    private static List<byte[]> collidingKeys() {
        Map<Long, byte[]> byTag = new HashMap<>();
        for (int i = 0; ; i++) {
            byte[] key = Change.bytes("key" + i);
            byte[] other = byTag.put(KeyHash.of(TableFixture.HASH_SEED, 1, key) & 0xfffffff, key);
            if (other != null) {
                return List.of(other, key);
            }
        }
    }

    private static void check(Table table, List<Entry> entries) {
        table.verify();
        assertThat(TableFixture.all(table.cursor(null, null, false))).isEqualTo(entries);
        assertThat(TableFixture.all(table.cursor(null, null, true))).isEqualTo(entries.reversed());
        for (Entry entry : entries) {
            assertThat(TableFixture.find(table, entry.place(), entry.sequence())).contains(entry);
        }
    }

    /** Counts the gaps before blocks. */
    private static long dictionaries(Table table) {
        BlockIndex index = table.contents().index();
        return IntStream.range(0, index.blocks())
                .filter(i ->
                        index.offset(i)
                                != (i == 0
                                        ? TableHeader.BYTES
                                        : index.offset(i - 1) + index.storedBytes(i - 1)))
                .count();
    }

    private static byte[] noise(long seed, int length) {
        byte[] bytes = new byte[length];
        new SplittableRandom(seed).nextBytes(bytes);
        return bytes;
    }

    private static byte[] golden() throws IOException {
        try (InputStream in =
                PieceTableTest.class.getResourceAsStream("/golden/table-v4-dictionary.table")) {
            return Objects.requireNonNull(in).readAllBytes();
        }
    }
}
