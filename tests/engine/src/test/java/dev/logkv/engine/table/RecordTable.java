package dev.logkv.engine.table;

import static dev.logkv.build.Utf8.bytes;

import dev.logkv.Compression;
import dev.logkv.engine.table.lz4.Lz4;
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

    /** Writes the golden files of format version 3 into a directory. */
    public static void main(String[] args) throws IOException {
        try (TableFixture tables = new TableFixture()) {
            tables.write(NUMBER, SETTINGS, entries(), List.of());
            Files.write(Path.of(args[0], "table-v3-dictionary.table"), tables.read(NUMBER));
        }
        try (TableFixture tables = new TableFixture()) {
            tables.write(NUMBER, SETTINGS, SmallTable.entries(), SmallTable.deletions());
            Files.write(Path.of(args[0], "table-v3.table"), tables.read(NUMBER));
        }
        try (TableFixture tables = new TableFixture()) {
            tables.write(
                    NUMBER,
                    TableFixture.settings(256, Lz4.PLAIN),
                    SmallTable.entries(),
                    SmallTable.deletions());
            Files.write(Path.of(args[0], "table-v4-lz4.table"), tables.read(NUMBER));
        }
        try (TableFixture tables = new TableFixture()) {
            tables.write(
                    NUMBER,
                    TableFixture.settings(256, null),
                    SmallTable.entries(),
                    SmallTable.deletions());
            Files.write(Path.of(args[0], "table-v4.table"), tables.read(NUMBER));
        }
        try (TableFixture tables = new TableFixture()) {
            tables.write(NUMBER, TableFixture.settings(1024, Lz4.PLAIN), entries(1_000), List.of());
            Files.write(Path.of(args[0], "table-v4-dictionary.table"), tables.read(NUMBER));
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
        try (InputStream in =
                RecordTable.class.getResourceAsStream("/golden/table-v3-dictionary.table")) {
            return Objects.requireNonNull(in).readAllBytes();
        }
    }
}
