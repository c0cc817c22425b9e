package dev.logkv.cli.record;

import java.io.IOException;
import java.io.InputStream;

/** Creates the {@link RecordReader} for a format, after checking that the options apply to it. */
public final class RecordReaders {

    private RecordReaders() {}

    /**
     * Returns a reader of a format.
     *
     * @param in text in UTF-8, or the bytes of a log
     * @param key how keys are made
     * @throws IllegalArgumentException if the key or the options do not fit the file
     */
    public static RecordReader create(
            RecordFormat format, InputStream in, KeyRule key, ReadOptions options)
            throws IOException, BadRecordException {
        if (format != RecordFormat.CSV && format != RecordFormat.TSV && options.isOfTable()) {
            throw new IllegalArgumentException(
                    "--separator, --no-header, --skip-lines, --short-rows and --quotes are for tables, and this is "
                            + format);
        }
        if (options.ldbTtl() != null
                && format != RecordFormat.LDB
                && format != RecordFormat.LDB_SCAN) {
            throw new IllegalArgumentException(
                    "--ldb-ttl is for the output of RocksDB's ldb, and this is " + format);
        }
        if (hasKeys(format) && !key.columns().isEmpty()) {
            throw new IllegalArgumentException(
                    "--key cannot be used with --format " + format + ", whose entries have keys");
        }
        return switch (format) {
            case CSV -> new CsvRecords(in, key, options);
            case TSV -> new CsvRecords(in, key, options.withTabs());
            case JSONL -> new JsonlRecords(in, key, true);
            case JSON -> new JsonlRecords(in, key, false);
            case LDB, LDB_SCAN -> new LdbRecords(in, format == RecordFormat.LDB_SCAN, options);
            case MDB -> new MdbRecords(in, options);
            case ELIXIR_LOG -> new ElixirLogRecords(in);
        };
    }

    private static boolean hasKeys(RecordFormat format) {
        return format == RecordFormat.LDB
                || format == RecordFormat.LDB_SCAN
                || format == RecordFormat.MDB
                || format == RecordFormat.ELIXIR_LOG;
    }
}
