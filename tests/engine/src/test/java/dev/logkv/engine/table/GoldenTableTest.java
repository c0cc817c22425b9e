package dev.logkv.engine.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.table.write.TableSettings;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Compares the table formats with their golden files. Those never change after a release, so a
 * failure here means that the format has changed.
 */
@Tag("text")
class GoldenTableTest {

    private final TableFixture tables = new TableFixture();

    @AfterEach
    void close() throws IOException {
        tables.close();
    }

    /** Not with LZ4, whose encoder is free to choose other matches. */
    @Test
    void write_theSameEntries_givesTheSameBytes() throws IOException {
        TableSettings settings = TableFixture.settings(256, null);
        tables.write(SmallTable.NUMBER, settings, SmallTable.entries(), SmallTable.deletions());

        assertThat(hex(tables.read(SmallTable.NUMBER))).isEqualTo(hex(SampleTable.V5.bytes()));
    }

    @ParameterizedTest
    @EnumSource
    void open_goldenFile_readsWhatWasWritten(SampleTable sample) throws IOException {
        restore(sample);
        Table table = tables.open(SmallTable.NUMBER);
        table.verify();
        assertThat(table.hashSeed()).isEqualTo(TableFixture.HASH_SEED);
        assertThat(TableFixture.all(table.cursor(null, null, false)))
                .isEqualTo(SmallTable.entries());
        assertThat(table.rangeDeletions().all())
                .containsExactlyInAnyOrderElementsOf(SmallTable.deletions());
        for (Entry entry : SmallTable.entries()) {
            assertThat(TableFixture.find(table, entry.place(), entry.sequence())).contains(entry);
        }
    }

    @Test
    void dump_goldenFile_saysItInWords() throws IOException {
        assertThat(dump(SampleTable.V1))
                .contains("000000000007.table: table 7, format version 1")
                .contains("entries          44, of which tombstones 1, expiring 20")
                .contains("expiry           2023-11-14T22:13:20Z to 2023-11-14T22:13:20.019Z")
                .contains("sequence         2 to 61")
                .contains("64  piece 0, ")
                .contains("31: put bucket 1, key \"btc\", value of 7 bytes \"4411.31\"")
                .contains("5: delete bucket 1, key \"eth\"")
                .contains("expires 2023-11-14T22:13:20Z")
                .contains("60: delete from bucket 2, key \"xrp-eth/05\" to bucket 2, key \"xrp-")
                .contains("locator, 4 lines, 24 slots used")
                .endsWith("every part is intact\n");
    }

    @Test
    void dump_compressedGoldenFile_saysItInWords() throws IOException {
        assertThat(dump(SampleTable.V2_LZ4))
                .contains("000000000007.table: table 7, format version 2")
                .contains("31: put bucket 1, key \"btc\", value of 7 bytes \"4411.31\"")
                .contains("5: delete bucket 1, key \"eth\"")
                .contains("expires 2023-11-14T22:13:20Z")
                .contains("locator, 2 lines, 24 slots used")
                .endsWith("every part is intact\n");
    }

    private String dump(SampleTable sample) throws IOException {
        restore(sample);
        StringBuilder out = new StringBuilder();
        try (StoreFile file = tables.directory.open(TableFiles.name(SmallTable.NUMBER))) {
            TableDump.dump(file, out);
        }
        return out.toString();
    }

    @Test
    void number_isInTheNameOfTablesOnly() {
        assertThat(TableFiles.number("000000000007.table")).hasValue(7);
        assertThat(TableFiles.number("000000000007.log")).isEmpty();
        assertThat(TableFiles.number("7.table")).isEmpty();
        assertThat(TableFiles.number("000000000007.table.tmp")).isEmpty();
    }

    private void restore(SampleTable sample) throws IOException {
        byte[] golden = sample.bytes();
        try (StoreFile file = tables.directory.create(TableFiles.name(SmallTable.NUMBER))) {
            MemorySegment bytes = tables.arena.allocate(golden.length);
            MemorySegment.copy(golden, 0, bytes, ValueLayout.JAVA_BYTE, 0, golden.length);
            file.write(0, bytes);
        }
    }

    /** Formats bytes as hex lines of 16 bytes, for readable diffs. */
    private static List<String> hex(byte[] bytes) {
        List<String> lines = new ArrayList<>();
        for (int at = 0; at < bytes.length; at += 16) {
            String line = HexFormat.of().formatHex(bytes, at, Math.min(at + 16, bytes.length));
            lines.add("%04x %s".formatted(at, line));
        }
        return lines;
    }
}
