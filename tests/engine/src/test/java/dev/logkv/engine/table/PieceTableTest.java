package dev.logkv.engine.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKVException.Corruption;
import dev.logkv.build.Effort;
import dev.logkv.engine.base.encoding.KeyHash;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Loss;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.table.format.TableFooter;
import dev.logkv.engine.table.format.TableHeader;
import dev.logkv.engine.table.format.TableProperties;
import dev.logkv.engine.table.lz4.Lz4;
import dev.logkv.engine.table.piece.PieceReader;
import dev.logkv.engine.table.write.TableSettings;
import dev.logkv.engine.tree.compaction.RunLookup;
import dev.logkv.testkit.crash.Change;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the dictionaries, pieces and locator with the built-in compressor. */
@Tag("slow")
@Tag("portable")
class PieceTableTest {
    private static final String LEGACY = "table-v4-dictionary.table";
    private static final String CURRENT = "table-v5-lz4-dictionary.table";
    private static final long NUMBER = RecordTable.NUMBER;
    private static final TableSettings SETTINGS =
            TableFixture.settings(TableSettings.BATCH_BYTES, Lz4.PLAIN);

    private final TableFixture tables = new TableFixture();
    private final List<Entry> records = RecordTable.entries(1_000);

    @AfterEach
    void close() throws IOException {
        tables.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {LEGACY, CURRENT})
    void goldenTable_withADictionary_hasItsEntries(String name) throws IOException {
        Table table = TableFixture.open(RecordTable.golden(name), NUMBER, tables.arena);

        assertThat(TableFixture.dictionaries(table)).hasSize(1);
        check(table, records);
    }

    @ParameterizedTest
    @ValueSource(strings = {LEGACY, CURRENT})
    void dictionary_withOneCopyLost_losesNothing_andWithBothOnlyErrs(String name)
            throws IOException {
        byte[] file = RecordTable.golden(name);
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

    @ParameterizedTest
    @ValueSource(strings = {LEGACY, CURRENT})
    void anyByte_changedWhileTheTableIsOpen_givesNoWrongAnswer(String name) throws IOException {
        byte[] bytes = RecordTable.golden(name);
        MemorySegment file =
                tables.arena.allocate(bytes.length).copyFrom(MemorySegment.ofArray(bytes));
        Table table = Table.of(file, TableFiles.name(NUMBER), NUMBER, null, null);
        check(table, records);
        int errors = 0;
        for (long at = table.reader().offset(0); at < bytes.length; at += Effort.of(211, 1)) {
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

    @ParameterizedTest
    @ValueSource(strings = {LEGACY, CURRENT})
    void salvage_withoutAnythingAfterTheData_findsEveryEntryByItsPiece(String name)
            throws IOException {
        byte[] golden = RecordTable.golden(name);
        Table table = TableFixture.open(golden, NUMBER, tables.arena);
        byte[] cut = Arrays.copyOf(golden, (int) table.footer().locatorOffset());
        var losses = new ArrayList<Loss>();

        assertThat(TableFixture.salvage(cut, NUMBER, table.properties(), losses))
                .isEqualTo(records);
        assertThat(losses).isNotEmpty().allMatch(loss -> loss.operations() == 0);
    }

    @Test
    void anySector_zeroed_losesOnlyTheEntriesOfItsPieces() throws IOException {
        List<Entry> entries = RecordTable.entries(3_000);
        TableProperties written = tables.write(1, SETTINGS, entries, List.of());
        PieceReader index = tables.open(1).reader();
        byte[] intact = tables.read(1);
        for (int sector = 0; sector < intact.length; sector += 4096) {
            byte[] file = intact.clone();
            Arrays.fill(file, sector, Math.min(sector + 4096, file.length), (byte) 0);
            var expected = new ArrayList<Entry>();
            for (int piece = 0, first = 0; piece < index.pieces(); piece++) {
                int end = first + (int) index.entries(piece);
                int from = (int) index.offset(piece);
                int to = from + (int) index.storedBytes(piece);
                if (Arrays.equals(file, from, to, intact, from, to)) {
                    expected.addAll(entries.subList(first, end));
                }
                first = end;
            }
            var losses = new ArrayList<Loss>();

            assertThat(TableFixture.salvage(file, 1, written, losses))
                    .as("at %s", sector)
                    .isEqualTo(expected);
            assertThat(losses.stream().mapToLong(Loss::operations).sum())
                    .isEqualTo(entries.size() - expected.size());
        }
    }

    @Test
    void index_zeroed_isReplacedByAnExamination() throws IOException {
        tables.write(1, SETTINGS, records, List.of());
        TableFooter footer = tables.open(1).footer();
        byte[] file = tables.read(1);
        Arrays.fill(
                file, (int) footer.locatorOffset(), (int) footer.deletions().offset(), (byte) 0);
        Table table = TableFixture.open(file, 1, tables.arena);
        BucketKey place = records.get(500).place();
        assertThatThrownBy(() -> table.cursor(place, null, false)).isInstanceOf(Corruption.class);

        CorruptTable examined = Objects.requireNonNull(CorruptTable.examine(table));

        assertThat(examined.lost(table.properties().first())).isEmpty();
        assertThat(TableFixture.all(table.cursor(place, null, false)))
                .isEqualTo(records.subList(500, 1_000));
        assertThat(records)
                .allMatch(entry ->
                        TableFixture.find(table, entry.place(), 999).equals(Optional.of(entry)));
    }

    @Test
    void indexAndOnePiece_corrupt_loseOnlyThatPiece() throws IOException {
        TableProperties written =
                tables.write(1, TableFixture.settings(256, null), records, List.of());
        Table intact = tables.open(1);
        byte[] file = tables.read(1);
        file[(int) intact.footer().rootOffset() + 9] ^= 1;
        file[TableHeader.BYTES + 9] ^= 1;
        var losses = new ArrayList<Loss>();

        List<Entry> found = TableFixture.salvage(file, 1, written, losses);

        long lost = intact.reader().entries(0);
        assertThat(found).isEqualTo(records.subList((int) lost, records.size()));
        assertThat(losses)
                .filteredOn(loss -> loss.operations() != 0)
                .map(Loss::operations)
                .containsExactly(lost);
    }

    /** With every value corrupt, whatever reads one fails. */
    @ParameterizedTest
    @ValueSource(ints = {20, 600, 5_000, 100_000, 2 << 20})
    void keys_areReadWithoutAnyValue(int valueBytes) throws IOException {
        List<Entry> entries =
                IntStream.range(0, Math.max(3, 20_000 / valueBytes))
                        .mapToObj(i -> RecordTable.entry(i, "abcd".repeat(valueBytes / 4)))
                        .toList();
        tables.write(1, SETTINGS, entries, List.of());
        PieceReader index = tables.open(1).reader();
        byte[] file = tables.read(1);
        for (int piece = 0; piece < index.pieces(); piece++) {
            file[(int) (index.offset(piece) + index.storedBytes(piece)) - 1] ^= 1;
        }
        Table table = TableFixture.open(file, 1, tables.arena);

        TableCursor cursor = table.cursor(null, null, false);
        for (Entry entry : entries) {
            assertThat(cursor.next()).isTrue();
            assertThat(BucketKey.of(cursor.operation())).isEqualTo(entry.place());
            assertThat(cursor.operation().valueBytes()).isEqualTo(valueBytes);
            assertThatThrownBy(cursor.operation()::copyOfValue).isInstanceOf(Corruption.class);
            assertThat(RunLookup.newestIn(table, entry.place(), 9_999)).isEqualTo(entry.sequence());
        }
    }

    @Test
    void cache_keepsPiecesWhoseValuesAreReadAgain_butNotAfterOneScanOrAnyCount()
            throws IOException {
        tables.write(1, SETTINGS, records, List.of());
        Table table = tables.openCached(1);
        for (int pass = 0; pass < 5; pass++) {
            TableCursor cursor = table.cursor(null, null, false);
            assertThat(Stream.generate(cursor::next).takeWhile(more -> more))
                    .hasSameSizeAs(records);
        }
        assertThat(TableFixture.all(table.cursor(null, null, false))).isEqualTo(records);
        assertThat(tables.cache.stats().bytes()).isZero();

        for (int pass = 0; pass < 5; pass++) {
            assertThat(TableFixture.all(table.cursor(null, null, true)))
                    .isEqualTo(records.reversed());
        }

        // The cache is asked once for each group of eight pieces.
        assertThat(tables.cache.stats().hits()).isGreaterThan(table.footer().pieces() / 8);
    }

    /** The number of pieces is around a power of the index's fan-out. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 63, 64, 65, 4_095, 4_096, 4_097})
    void index_ofAnyDepth_leadsToEachPiece(int pieces) throws IOException {
        List<Entry> entries =
                IntStream.range(0, pieces)
                        .mapToObj(i ->
                                Entry.put(
                                        i / 50, Change.bytes("k" + (10_000 + i)), 1, new byte[200]))
                        .toList();
        tables.write(1, TableFixture.settings(256, null), entries, List.of());
        Table table = tables.open(1);

        assertThat(table.footer().pieces()).isEqualTo(pieces);
        table.verify();
        for (Entry entry : entries) {
            TableCursor floor = table.cursor(null, entry.place().successor(), true);
            assertThat(floor.next() && entry.place().compareTo(floor.operation()) == 0).isTrue();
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

        assertThat(TableFixture.dictionaries(tables.open(1))).hasSize(2);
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

        assertThat(TableFixture.dictionaries(tables.open(1))).isEmpty();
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
                                .locator()
                                .probe(KeyHash.of(TableFixture.HASH_SEED, 1, absent.key()), 0))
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

    private static byte[] noise(long seed, int length) {
        byte[] bytes = new byte[length];
        new SplittableRandom(seed).nextBytes(bytes);
        return bytes;
    }
}
