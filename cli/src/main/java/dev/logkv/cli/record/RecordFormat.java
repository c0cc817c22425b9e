package dev.logkv.cli.record;

import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The file formats of import and export. */
public enum RecordFormat {
    /** Comma-separated values, or with another separator. */
    CSV,
    /** Values separated by tabs. */
    TSV,
    /** JSON lines. */
    JSONL,
    /** An array of JSON objects, or objects of several lines. */
    JSON,
    /** The output of RocksDB's ldb. */
    LDB,
    /** The output of {@code ldb scan}: like {@link #LDB}, but without the final key count. */
    LDB_SCAN,
    /** The output of LMDB's mdb_dump. */
    MDB,
    /** The log of the Elixir LogKV. */
    ELIXIR_LOG;

    /** Returns the name that is used on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the format that a file's extension implies; the default is CSV. */
    public static RecordFormat ofFile(@Nullable Path file) {
        String name = file == null ? "" : file.toString().toLowerCase(Locale.ROOT);
        return name.endsWith(".jsonl") || name.endsWith(".ndjson") ? JSONL : CSV;
    }
}
