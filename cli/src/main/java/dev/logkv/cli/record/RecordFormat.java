package dev.logkv.cli.record;

import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The file formats of import and export. */
public enum RecordFormat {
    /** Comma-separated values, or with another separator; see {@link CsvRecords}. */
    CSV("csv"),
    /** Values separated by tabs; see {@link CsvRecords}. */
    TSV("tsv"),
    /** JSON lines; see {@link JsonlRecords}. */
    JSONL("jsonl"),
    /** An array of JSON objects, or objects of several lines; see {@link JsonlRecords}. */
    JSON("json"),
    /** The output of RocksDB's ldb; see {@link LdbRecords}. */
    LDB("ldb"),
    /** The output of {@code ldb scan}: like {@link #LDB}, but without the final key count. */
    LDB_SCAN("ldb-scan"),
    /** The output of LMDB's mdb_dump; see {@link MdbRecords}. */
    MDB("mdb"),
    /** The log of the Elixir LogKV; see {@link ElixirLogRecords}. */
    ELIXIR_LOG("elixir-log");

    private final String label;

    RecordFormat(String label) {
        this.label = label;
    }

    /** Returns the name that is used on the command line. */
    @Override
    public String toString() {
        return label;
    }

    /** Returns the format that a file's extension implies; the default is CSV. */
    public static RecordFormat ofFile(@Nullable Path file) {
        String name = file == null ? "" : file.toString().toLowerCase(Locale.ROOT);
        return name.endsWith(".jsonl") || name.endsWith(".ndjson") ? JSONL : CSV;
    }
}
