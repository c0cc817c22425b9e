package dev.logkv.cli.transfer;

import dev.logkv.LogKV;
import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.DiskStores;
import dev.logkv.cli.command.InputFile;
import dev.logkv.cli.command.NodeLayout;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.ProgressBar;
import dev.logkv.cli.option.BucketArguments;
import dev.logkv.cli.option.CompressionArgument;
import dev.logkv.cli.option.StoreArguments;
import dev.logkv.cli.plan.PlanOptions;
import dev.logkv.cli.rows.ReadOptions;
import dev.logkv.cli.rows.RowFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * The {@code import} command: stores the records of CSV files, JSON files and dumps of other
 * stores.
 */
@Command(
        name = "import",
        header = "Import records from CSV, JSON, or dumps of other stores.",
        description = {
            "Creates the store if it does not exist. You can repeat an import: a record replaces"
                    + " the entry that has the same key.",
            "",
            "Tables (csv, tsv): a header line names the columns. The key is the"
                    + " values of the --key columns, joined by '/'. The value is the row as a"
                    + " JSON object. Keys sort as text; --number-key and --time-key make"
                    + " numbers and times sort in their natural order.",
            "JSON (jsonl, json): one object per line, an array of objects, or"
                    + " multi-line objects. The key is built from the --key members. The value"
                    + " is the object, on one line.",
            "Other stores (ldb, mdb): the output of RocksDB's 'ldb dump --hex' or 'ldb scan --hex',"
                    + " and of LMDB's mdb_dump. Without --bucket, a named LMDB database goes into the"
                    + " bucket of its name. ldb-scan is ldb without the check for a complete dump.",
            "elixir-log: a log whose"
                    + " entries are timestamp_ms u64 | key_size u16 | value_size u32 | key |"
                    + " value, big-endian. An incomplete last entry is skipped.",
            "",
            "Separator, gzip and format are detected, and the summary"
                    + " reports anything unusual. If a file is ambiguous, the import names the"
                    + " option that decides.",
            "In a typed bucket, columns are the components of its records, and a record"
                    + " keeps those that the input omits. An empty cell is null, and \"\" is empty text.",
            "A file that 'logkv export' wrote needs --key only if export said so."
        },
        footer = {
            "",
            "Examples:",
            "  logkv import data trades.csv -b trades --key symbol,timestamp_ms,trade_id",
            "  logkv import data events.jsonl --key id --skip-bad",
            "  logkv import data 2026-*.csv.gz --key city,day --time-key day",
            "  logkv import data prices.txt --key id --separator ';' --encoding windows-1250",
            "  logkv import data prices.csv -b prices --key id --decimal comma --dry-run",
            "  logkv import data all.csv.gz --key id --bulk",
            "  ldb --db=rocks dump --hex | logkv import data -",
            "  logkv import data old.log --format elixir-log"
        })
public final class ImportCommand implements Callable<Integer> {

    @ParentCommand private CommandContext context;
    @Mixin private StoreArguments store;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "FILE",
            description =
                    "Files to read, or patterns like '*.csv', or '-' for standard input. Each"
                            + " table has its own header.")
    private List<InputFile> files;

    @Mixin private ReadOptions read;
    @Mixin private PlanOptions plan;
    @Mixin private WriteOptions write;
    @Mixin private BucketArguments bucket;
    @Mixin private CompressionArgument compression;

    @Override
    public Integer call() throws IOException {
        write.check(plan.duplicateRule());
        plan.checkUse(bucket.isGiven());
        var inputs = new ArrayList<InputFile>();
        for (InputFile file : files) {
            inputs.addAll(file.expand());
        }
        long total = 0;
        for (InputFile input : inputs) {
            long bytes = input.bytes();
            total = bytes < 0 || total < 0 ? ProgressBar.UNKNOWN : total + bytes;
        }
        plan.checkKey();
        read.check();
        // Read the headers before opening the store, so that a typo in --key creates no store.
        List<InputFile> others = inputs.subList(1, inputs.size());
        for (InputFile input : others) {
            if (input.isReadableAgain()) {
                open(input).close();
            }
        }
        try (RowFile first = open(inputs.getFirst());
                Stores.Session session = openStore()) {
            LogKV db = session == null ? null : session.db();
            if (db != null && plan.json().isSet()) {
                plan.json().of(db, bucket);
            }
            var importer =
                    new Importer(
                            db, bucket, first.rows().database(), plan, write, context.streams());
            long bytes = total;
            return importer.run(() -> importAll(importer, first, others, bytes));
        }
    }

    private RowFile open(InputFile input) throws IOException {
        return new RowFile(
                input, context.streams(), plan.keyColumns(), plan.hasDuplicateRule(), read);
    }

    /** Opens the store. Returns null for a dry run of an import that would create it. */
    private Stores.@Nullable Session openStore() {
        if (!write.isDryRun) {
            return store.open(compression.applyTo(context.stores()));
        }
        Path directory = store.directory();
        NodeLayout.checkWritable(directory);
        boolean isNew = !Files.isRegularFile(directory) && !DiskStores.holdsStore(directory);
        return isNew && !plan.json().isSet() ? null : store.openToRead();
    }

    private void importAll(Importer importer, RowFile first, List<InputFile> others, long total) {
        // The progress bar is hidden with --ack, because the two would interleave.
        try (ProgressBar progress =
                write.acknowledge
                        ? ProgressBar.none()
                        : ProgressBar.on(context.streams(), "import", total, Humanize::bytes)) {
            importer.add(first, progress);
            for (InputFile other : others) {
                try (RowFile next = open(other)) {
                    importer.add(next, progress);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
