package dev.logkv.engine.table;

import static dev.logkv.build.Utf8.bytes;

import dev.logkv.Compression;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.table.format.Compressors;
import dev.logkv.engine.table.lz4.Lz4;
import dev.logkv.engine.table.write.TableSettings;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.crash.Change;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/** A Zstandard table of records that is just large enough for a dictionary. */
final class RecordTable {

    static final long NUMBER = 7;
    static final TableSettings SETTINGS =
            TableFixture.settings(256, Compressors.of(Compression.ZSTD));

    private RecordTable() {}

    /** Writes the golden files of the current format version into a directory. */
    public static void main(String[] args) throws IOException {
        TableSettings lz4 = TableFixture.settings(256, Lz4.PLAIN);
        List<Entry> small = SmallTable.entries();
        write(
                Path.of(args[0], "table-v5.table"),
                TableFixture.settings(256, null),
                small,
                SmallTable.deletions());
        write(Path.of(args[0], "table-v5-lz4.table"), lz4, small, SmallTable.deletions());
        write(Path.of(args[0], "table-v5-zstd.table"), SETTINGS, small, SmallTable.deletions());
        write(Path.of(args[0], "table-v5-zstd-dictionary.table"), SETTINGS, entries(), List.of());
        write(
                Path.of(args[0], "table-v5-lz4-dictionary.table"),
                TableFixture.settings(1024, Lz4.PLAIN),
                entries(1_000),
                List.of());
    }

    private static void write(
            Path file, TableSettings settings, List<Entry> entries, List<RangeDeletion> deletions)
            throws IOException {
        try (TableFixture tables = new TableFixture()) {
            tables.write(NUMBER, settings, entries, deletions);
            Files.write(file, tables.read(NUMBER));
        }
    }

    static List<Entry> entries() {
        return entries(200);
    }

    static List<Entry> entries(int count) {
        return IntStream.range(0, count).mapToObj(i -> entry(i, Compressed.record(i))).toList();
    }

    static Entry entry(int number, String value) {
        return Entry.put(1, bytes("order/" + (100_000 + number)), number, Change.bytes(value));
    }

    /** Returns the golden file with the {@link #entries}. */
    static byte[] golden() throws IOException {
        return golden("table-v5-zstd-dictionary.table");
    }

    static byte[] golden(String name) throws IOException {
        try (InputStream in = RecordTable.class.getResourceAsStream("/golden/" + name)) {
            return Objects.requireNonNull(in).readAllBytes();
        }
    }
}
