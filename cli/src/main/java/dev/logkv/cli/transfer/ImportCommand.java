package dev.logkv.cli.transfer;

import static java.util.Objects.requireNonNull;

import dev.logkv.LogKV;
import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.DiskStores;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.InputFile;
import dev.logkv.cli.command.InterruptReporter;
import dev.logkv.cli.command.NodeLayout;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.ProgressBar;
import dev.logkv.cli.option.BucketArguments;
import dev.logkv.cli.option.CompressionArgument;
import dev.logkv.cli.option.JsonArgument;
import dev.logkv.cli.option.KeepTtlArgument;
import dev.logkv.cli.option.QuietArgument;
import dev.logkv.cli.option.StoreArguments;
import dev.logkv.cli.option.SyncArgument;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.BucketText;
import dev.logkv.cli.record.KeyParts;
import dev.logkv.cli.record.KeyRule;
import dev.logkv.cli.record.Overwrites;
import dev.logkv.cli.transfer.ImportReport.Mode;
import dev.logkv.engine.tool.StoredCodecs;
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
import picocli.CommandLine.Option;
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
            "Separator, encoding, gzip and format are detected, and the summary"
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

    @Mixin private KeyArguments key;
    @Mixin private ReadArguments read;

    @Option(
            names = "--skip-bad",
            description = "Skip malformed records and count them. Default: stop at the first one.")
    private boolean skipBad;

    @Option(
            names = "--on-duplicate",
            paramLabel = "RULE",
            description = {
                "What to do with a record whose key is already in the store or in an"
                        + " earlier record. Default: replace.",
                "replace: overwrite the existing entry.",
                "first: keep the existing entry and skip the record.",
                "refuse: stop the import; all earlier records are stored.",
                "number: append the key separator and a number, starting at 2, to the"
                        + " key. Repeating the import stores its records again.",
                "ordered: like number, but with ten digits, so that duplicates sort in"
                        + " file order."
            })
    private @Nullable OnDuplicate onDuplicate;

    @Option(
            names = "--bulk",
            description =
                    "Use an atomic bulk load: all records are stored at the end, or none."
                            + " Faster for millions of records sorted by key, slower for others."
                            + " Existing entries are overwritten.")
    private boolean bulk;

    @Option(
            names = "--ack",
            description =
                    "Print 'ack N' on standard output as soon as the first N records are stored.")
    private boolean acknowledge;

    @Option(
            names = "--dry-run",
            description =
                    "Check the files, print the first records and the summary, and write nothing."
                            + " Works while another process has the store open.")
    private boolean isDryRun;

    @Option(names = "--raw", description = "Store text as its bytes, even in a typed bucket.")
    private boolean raw;

    @Option(
            names = "--no-merge",
            description = "Replace typed records entirely, without keeping omitted components.")
    private boolean noMerge;

    @Mixin private KeepTtlArgument keepTtl;
    @Mixin private JsonArgument json;
    @Mixin private BucketArguments bucket;
    @Mixin private CompressionArgument compression;
    @Mixin private SyncArgument sync;
    @Mixin private QuietArgument quiet;

    private BucketText text = BucketText.RAW;

    @Override
    public Integer call() throws IOException {
        if (bulk && (acknowledge || duplicateRule() != OnDuplicate.REPLACE)) {
            throw CommandFailure.usage(
                    "--bulk stores everything at the end; omit "
                            + (acknowledge ? "--ack" : "--on-duplicate"));
        }
        if (isDryRun && acknowledge) {
            throw CommandFailure.usage("--dry-run stores nothing; omit --ack");
        }
        if (raw && json.isSet()) {
            throw CommandFailure.usage("--json cannot be used with --raw");
        }
        key.checkEffect(bucket.isGiven(), bucket.isGiven());
        var inputs = new ArrayList<InputFile>();
        for (InputFile file : files) {
            inputs.addAll(file.expand());
        }
        long total = 0;
        for (InputFile input : inputs) {
            long bytes = input.bytes();
            total = bytes < 0 || total < 0 ? ProgressBar.UNKNOWN : total + bytes;
        }
        // Read the headers before opening the store, so that a typo in --key creates no store.
        for (InputFile input : inputs.subList(1, inputs.size())) {
            if (input.isReadableAgain()) {
                open(input).close();
            }
        }
        try (ImportedFile first = open(inputs.getFirst());
                Stores.Session session = openStore()) {
            return run(
                    first,
                    inputs.subList(1, inputs.size()),
                    session == null ? null : session.db(),
                    total);
        }
    }

    /** Opens the store. Returns null for a dry run of an import that would create it. */
    private Stores.@Nullable Session openStore() {
        if (!isDryRun) {
            return store.open(compression.applyTo(context.stores()));
        }
        Path directory = store.directory();
        NodeLayout.checkWritable(directory);
        boolean isNew = !Files.isRegularFile(directory) && !DiskStores.holdsStore(directory);
        return isNew && !json.isSet() ? null : store.openToRead();
    }

    private ImportedFile open(InputFile input) throws IOException {
        return ImportedFile.open(
                input, context.streams(), key.rule(), read.options(onDuplicate != null));
    }

    private OnDuplicate duplicateRule() {
        return onDuplicate == null ? OnDuplicate.REPLACE : onDuplicate;
    }

    private int run(ImportedFile first, List<InputFile> others, @Nullable LogKV db, long total) {
        if (json.isSet() && db != null) {
            json.of(db, bucket);
        }
        var overwrites = new Overwrites(db, keepTtl.isSet());
        boolean merges = !noMerge && duplicateRule() == OnDuplicate.REPLACE;
        if (raw && key.hasColumns() && new BucketText(db, bucket.name(), "").hasRecords()) {
            throw CommandFailure.usage(
                    "--raw would store rows that the program of this typed bucket cannot read; omit it");
        }
        if (!raw) {
            text =
                    new BucketText(
                            db,
                            bucket.name(),
                            key.hasColumns() ? "" : "--raw, or key_hex and value_hex");
            text.mergingWith(merges ? overwrites.in(bucket.name())::value : _ -> null);
        }

        checkNumbering();
        KeyRule rule = key.rule();
        StoredCodecs codecs = rule.columns().isEmpty() ? null : text.codecs();
        if (codecs != null && rule.columns().size() > 1) {
            key.checkOrder(codecs.keys());
        }
        var buckets = new ImportBuckets(db, bucket, bulk, isDryRun, first.content().records());
        var load =
                new BulkImport(
                        buckets::current,
                        context.streams(),
                        merges && text.hasRecords() ? text::wasPartial : null);
        if (bulk) {
            overwrites.ignoreEarlierLines();
        }
        boolean loads = bulk && !isDryRun;
        Importer.Target target =
                isDryRun
                        ? new DryRun(bulk ? load : null, text, context.streams())
                        : bulk
                                ? load
                                : Importer.Target.batches(
                                        requireNonNull(db), buckets::current, sync.durability());
        var importer =
                new Importer(
                        buckets,
                        target,
                        overwrites,
                        loads
                                ? null
                                : waiting ->
                                        new KeyGuard(
                                                buckets.existing(),
                                                duplicateRule(),
                                                rule.separator(),
                                                waiting,
                                                isDryRun),
                        skipBad,
                        stored -> {
                            acknowledge(stored);
                            context.streams().checkInterrupted();
                        });
        Mode mode = isDryRun ? Mode.NEVER : bulk ? Mode.AT_THE_END : Mode.IN_BATCHES;
        var report = new ImportReport(context.streams(), importer, mode, quiet.isSet());
        if (codecs != null) {
            report.addMapping(KeyParts.describe(rule, codecs.keys()));
        }
        int exitCode;
        try (var end =
                new InterruptReporter(
                        context.streams(),
                        () ->
                                mode != Mode.IN_BATCHES
                                        ? report.stored()
                                        : "records stored: " + Humanize.count(importer.stored()))) {
            Runnable work = () -> storeAll(importer, first, others, total, report);
            Runnable loading =
                    () -> {
                        load.run(work);
                        overwrites.report(report::say);
                    };
            exitCode = end.run(loads ? loading : work);
        } finally {
            if (!loads) { // a bulk load reports its overwrites above, and only if it commits
                overwrites.report(report::say);
            }
        }
        if (exitCode == ExitCodes.OK) {
            if (merges) {
                text.warnIfIncomplete(report::say);
            }
            report.end();
        }
        return exitCode;
    }

    /**
     * Rejects an {@code --on-duplicate} rule that appends a number to keys, unless the bucket's
     * keys are text or bytes.
     */
    private void checkNumbering() {
        boolean appends = onDuplicate == OnDuplicate.NUMBER || onDuplicate == OnDuplicate.ORDERED;
        StoredCodecs codecs = appends ? text.codecs() : null;
        if (codecs != null && !List.of("string", "bytes").contains(codecs.keys().toString())) {
            throw CommandFailure.usage(
                    "--on-duplicate cannot append a number to keys of the type %s"
                            .formatted(codecs.keys()));
        }
    }

    private void storeAll(
            Importer importer,
            ImportedFile first,
            List<InputFile> others,
            long total,
            ImportReport report) {
        try (var progress = progress(total)) {
            long done = store(importer, first, progress, 0, report);
            for (InputFile other : others) {
                try (ImportedFile next = open(other)) {
                    done = store(importer, next, progress, done, report);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Imports one file, and returns the total number of input bytes read so far. */
    private long store(
            Importer importer,
            ImportedFile file,
            ProgressBar progress,
            long done,
            ImportReport report)
            throws IOException {

        importer.onFirst(
                (key, value) -> {
                    if (!text.reads(key, value)) {
                        context.streams()
                                .say(
                                        file.name()
                                                + ": its raw bytes do not fit the codecs of the bucket, whose program will not be able to read them; they are stored anyway");
                    }
                });
        try {
            key.checkEffect(
                    text.isTyped(),
                    file.content().records().convertWith(text, key.cells(), json.isSet()));
            importer.run(
                    file.content().records(),
                    () -> {
                        progress.update(done + file.input().bytes());
                        context.streams().checkInterrupted();
                    });
        } catch (BadRecordException e) {
            throw report.failure(file, e);
        }
        report.fileEnd(file);
        return done + file.input().bytes();
    }

    /** Returns a progress bar, which is hidden with --ack because the two would interleave. */
    private ProgressBar progress(long total) {
        return acknowledge
                ? ProgressBar.none()
                : ProgressBar.on(context.streams(), "import", total, Humanize::bytes);
    }

    private void acknowledge(long stored) {
        if (acknowledge) {
            context.streams().out().line("ack " + stored);
            context.streams().out().flush();
        }
    }
}
