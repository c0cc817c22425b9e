package dev.logkv.engine.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Compression;
import dev.logkv.LogKVException.Corruption;
import dev.logkv.engine.base.cache.CompressorMemory;
import dev.logkv.engine.base.compression.BlockCompressor;
import dev.logkv.engine.base.compression.DictionaryCompressor;
import dev.logkv.engine.table.format.Compressors;
import dev.logkv.engine.table.format.DictionarySection;
import dev.logkv.engine.table.format.TableHeader;
import dev.logkv.engine.table.write.TableSettings;
import dev.logkv.engine.table.write.TableWriter;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.crash.Change;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which tables get dictionaries, and what a corrupt dictionary loses. */
final class DictionaryTableTest {

    private final TableFixture tables = new TableFixture();
    private final SplittableRandom random = new SplittableRandom(1);

    @AfterEach
    void close() throws IOException {
        tables.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"table-v3-dictionary.table", "table-v5-zstd-dictionary.table"})
    void open_goldenFile_readsWhatWasWritten(String name) throws IOException {
        Table table = TableFixture.open(RecordTable.golden(name), RecordTable.NUMBER, tables.arena);

        table.verify();
        assertThat(TableFixture.dictionaries(table)).containsExactly(64L);
        assertReads(table, RecordTable.entries());
    }

    @Test
    void write_similarRecords_isSmallerThanWithoutADictionary() throws IOException {
        List<Entry> entries = entries(400, Compressed::record);
        Table trained = write(1, RecordTable.SETTINGS, entries);
        Table plain = write(2, RecordTable.SETTINGS.withoutTraining(), entries);

        assertThat(TableFixture.dictionaries(trained)).hasSize(1);
        assertThat(TableFixture.dictionaries(plain)).isEmpty();
        assertThat(trained.footer().locatorOffset()).isLessThan(plain.footer().locatorOffset() / 2);
        assertReads(tables.openScarce(1), entries);
    }

    @Test
    void write_tablesThatWouldGainLittle_haveNoDictionary() throws IOException {
        List<List<Entry>> contents =
                List.of(
                        entries(50, Compressed::record),
                        entries(400, i -> noise(200)),
                        entries(400, i -> noise(1_000).repeat(2)));

        for (int i = 0; i < contents.size(); i++) {
            assertThat(TableFixture.dictionaries(write(i, RecordTable.SETTINGS, contents.get(i))))
                    .isEmpty();
        }
    }

    @Test
    @Tag("slow")
    void write_dataThatChangesItsShape_getsASecondDictionary() throws IOException {
        String other = noise(80).repeat(2);
        List<Entry> entries = entries(60_000, i -> i < 30_000 ? Compressed.record(i) : other + i);

        Table table =
                write(1, TableFixture.settings(1024, Compressors.of(Compression.ZSTD)), entries);

        assertThat(TableFixture.dictionaries(table))
                .hasSize(2)
                .allMatch(
                        start -> (start + DictionarySection.end(table.bytes(), start)) % 8_192 == 0,
                        "has its second copy at the start of a page");
    }

    @Test
    void write_incompressibleValues_triesFewPiecesAndResumesAfterThem() throws IOException {
        Counting counting = new Counting();
        List<Entry> entries = entries(2_100, i -> i < 2_000 ? noise(200) : "a".repeat(200));

        Table table = write(1, TableFixture.settings(256, counting), entries);

        assertThat(counting.trainings).isLessThan(2);
        assertThat(counting.compressions).isLessThan(2 * (2_000 / 10 + 100));
        assertThat(
                        IntStream.range(0, 2_100)
                                .filter(piece -> TableFixture.isCompressed(table, piece)))
                .hasSizeGreaterThanOrEqualTo(100 - 32);
    }

    @Test
    void write_onlyIncompressibleValues_compressesNoPiece() throws IOException {
        List<Entry> entries = entries(400, i -> noise(200));
        Table table = write(1, RecordTable.SETTINGS, entries);

        assertThat(IntStream.range(0, table.footer().pieces()))
                .noneMatch(piece -> TableFixture.isCompressed(table, piece));
        assertThat(table.isWrittenWith(RecordTable.SETTINGS)).isTrue();
        assertReads(tables.openScarce(1), entries);
    }

    @Test
    void close_unfinishedTable_freesItsDictionary() throws IOException {
        CompressorMemory.trim();
        long before = CompressorMemory.bytes();
        try (TableWriter writer = TableWriter.create(tables.directory, 1, RecordTable.SETTINGS);
                Arena memory = Arena.ofConfined()) {
            for (Entry entry : entries(6_000, Compressed::record)) {
                writer.add(entry.operation(memory), entry.sequence());
            }
            CompressorMemory.trim();
            assertThat(CompressorMemory.bytes()).isGreaterThan(before);
        }
        CompressorMemory.trim();

        assertThat(CompressorMemory.bytes()).isEqualTo(before);
    }

    @Test
    void anyByteOfADictionary_flipped_losesNoEntryAndIsReported() throws IOException {
        byte[] golden = RecordTable.golden();
        int end = (int) DictionarySection.end(MemorySegment.ofArray(golden), TableHeader.BYTES);
        int second = (TableHeader.BYTES + end) / 2;
        List<Entry> entries = RecordTable.entries();
        for (int at = TableHeader.BYTES; at < end; at++) {
            boolean isInHeader = at - (at < second ? TableHeader.BYTES : second) < 8;
            if (!isInHeader && at % 97 != 0 && at != end - 1) {
                continue;
            }
            byte[] flipped = golden.clone();
            flipped[at] ^= (byte) (1 << random.nextInt(8));
            Table table = TableFixture.open(flipped, RecordTable.NUMBER, tables.arena);

            assertThat(TableFixture.all(table.cursor(null, null, false))).isEqualTo(entries);
            assertThatThrownBy(table::verify).hasMessageContaining("one of the two copies");
            assertThatThrownBy(table::checkSums).isInstanceOf(Corruption.class);
            CorruptTable examined = Objects.requireNonNull(CorruptTable.examine(table));
            assertThat(examined.lost(table.properties().first())).isEmpty();
        }
    }

    @Test
    void bothCopiesOfADictionary_zeroed_isAnErrorOnEachRead() throws IOException {
        byte[] file = RecordTable.golden();
        int end = (int) DictionarySection.end(MemorySegment.ofArray(file), TableHeader.BYTES);
        Arrays.fill(file, TableHeader.BYTES, end, (byte) 0);
        Table table = TableFixture.open(file, RecordTable.NUMBER, tables.arena);

        assertThatThrownBy(() -> TableFixture.find(table, RecordTable.entries().get(9).place(), 99))
                .isInstanceOf(Corruption.class)
                .hasMessageContaining("both copies");
        assertThatThrownBy(table::verify).isInstanceOf(Corruption.class);
    }

    private String noise(int length) {
        byte[] value = new byte[length];
        random.nextBytes(value);
        return Change.text(value);
    }

    private static List<Entry> entries(int count, IntFunction<String> value) {
        return IntStream.range(0, count)
                .mapToObj(i -> RecordTable.entry(i, value.apply(i)))
                .toList();
    }

    private Table write(long number, TableSettings settings, List<Entry> entries)
            throws IOException {
        tables.write(number, settings, entries, List.of());
        Table table = tables.open(number);
        table.verify();
        assertReads(table, entries);
        return table;
    }

    private static void assertReads(Table table, List<Entry> entries) {
        assertThat(TableFixture.all(table.cursor(null, null, true))).isEqualTo(entries.reversed());
        for (int i = 0; i < entries.size(); i += 7) {
            Entry entry = entries.get(i);
            assertThat(TableFixture.findVerified(table, entry.place(), entry.sequence()))
                    .contains(entry);
        }
    }

    /** Zstandard, with counts of its calls. It trains no dictionary. */
    private static final class Counting implements DictionaryCompressor {
        private final BlockCompressor inner =
                Objects.requireNonNull(Compressors.of(Compression.ZSTD));
        int compressions;
        int trainings;

        @Override
        public byte id() {
            return inner.id();
        }

        @Override
        public int compress(byte[] source, int sourceBytes, byte[] target) {
            compressions++;
            return inner.compress(source, sourceBytes, target);
        }

        @Override
        public void decompress(byte[] source, int sourceBytes, byte[] target, int targetBytes) {
            inner.decompress(source, sourceBytes, target, targetBytes);
        }

        @Override
        public byte @Nullable [] train(List<byte[]> samples, int bytesMax) {
            trainings++;
            return null;
        }

        @Override
        public byte[] pad(byte[] content, int paddingBytes) {
            throw new AssertionError();
        }

        @Override
        public Dictionary load(byte[] content, boolean compresses) {
            throw new AssertionError();
        }

        @Override
        public void initialize() {}

        @Override
        public long nativeBytes() {
            return 0;
        }

        @Override
        public void trim() {}
    }
}
