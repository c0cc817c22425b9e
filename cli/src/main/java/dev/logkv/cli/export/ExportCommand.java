package dev.logkv.cli.export;

import static java.util.Objects.requireNonNull;

import dev.logkv.Change;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Snapshot;
import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.ProgressBar;
import dev.logkv.cli.feed.AppliedChanges;
import dev.logkv.cli.feed.BatchLineWriter;
import dev.logkv.cli.feed.SnapshotLines;
import dev.logkv.cli.option.BucketArguments;
import dev.logkv.cli.option.FormatConverter;
import dev.logkv.cli.option.HexArgument;
import dev.logkv.cli.option.JsonArgument;
import dev.logkv.cli.option.RangeArguments;
import dev.logkv.cli.option.StoreDirectory;
import dev.logkv.cli.option.TypedJson;
import dev.logkv.cli.record.BucketText;
import dev.logkv.cli.record.BucketText.Source;
import dev.logkv.cli.record.RecordFormat;
import dev.logkv.cli.record.TypedColumns;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** The {@code export} command: writes a snapshot of a bucket, or of the whole store, to a file. */
@Command(
        name = "export",
        header = "Export a bucket, or the whole store, to a file.",
        description = {
            "Writes a snapshot of one bucket in key order, for 'logkv import'. Other"
                    + " buckets are omitted, with a warning. --all writes the"
                    + " whole store, for 'logkv apply'.",
            "",
            "csv: if all values are rows of one table, as a CSV import stores them,"
                    + " the file has all columns of that table. A column that a row lacks is"
                    + " written as \\N, which an import omits. A message names the --key that"
                    + " an import needs. Otherwise the columns are key,value, or"
                    + " key_hex,value_hex if a key or value is not text. To choose the columns,"
                    + " export reads the entries twice.",
            "jsonl: each line is {\"key\":\"...\",\"value\":\"...\"}. A key or value"
                    + " that is not text is written in hexadecimal as key_hex or value_hex. An entry that expires has the member \"expires\".",
            "With --values, only the values are written, as stored. Each must be a"
                    + " JSON object. As csv they form a table without the keys, and their"
                    + " members must be strings, numbers, booleans or null. tsv is csv with"
                    + " tabs.",
            "The records of a typed bucket are written with --table as a table, and with"
                    + " --json as JSON lines, both with their expiry times. An import needs a bucket"
                    + " with the same codecs."
        },
        footer = {
            "",
            "Examples:",
            "  logkv export data --bucket trades > trades.csv",
            "  logkv export data --bucket trades --prefix xrp-eth/ --output xrp-eth.jsonl",
            "  logkv export data --bucket events --values | jq .user",
            "  logkv export data --bucket trades --values --format csv --spreadsheet",
            "  logkv export data --bucket orders --table --output orders.csv",
            "  logkv export data --bucket orders --json --output orders.jsonl",
            "  logkv export data --all --output all.jsonl && logkv apply new all.jsonl"
        })
public final class ExportCommand implements Callable<Integer> {

    /**
     * File names that mean standard output. They are not replaced like ordinary files, because
     * standard output may be redirected to a file that has other content.
     */
    private static final Set<String> STANDARD_OUTPUT = Set.of("-", "/dev/stdout", "/dev/fd/1");

    private static final Set<String> OPTIONS_OF_ALL = Set.of("--all", "--output", "--debug");

    @Spec private CommandSpec spec;
    @ParentCommand private CommandContext context;
    @Mixin private StoreDirectory store;

    @Option(
            names = "--all",
            description =
                    "The whole store: all buckets, with expiry times, as JSON lines for 'logkv"
                            + " apply', which detects a truncated file. Takes only --output.")
    private boolean all;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            converter = FormatConverter.ToExport.class,
            completionCandidates = FormatConverter.ToExport.class,
            description =
                    "${COMPLETION-CANDIDATES}. Default: jsonl if the name of the file ends with"
                            + " .jsonl or .ndjson, otherwise csv.")
    private @Nullable RecordFormat format;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description =
                    "File to write, or '-' for standard output. An existing file is replaced, and a new one is readable only by its owner."
                            + " Default: standard output.")
    private @Nullable Path output;

    @Option(
            names = "--values",
            description =
                    "Write only the values: one JSON object per line, or with csv their"
                            + " members as columns. The default format is then jsonl, also for standard"
                            + " output.")
    private boolean valuesOnly;

    @Option(
            names = "--table",
            description =
                    "The records of a typed bucket as csv or tsv, with a column for each part of"
                            + " the key and each component. Null is an empty cell, and empty text is \"\".")
    private boolean table;

    @Option(
            names = "--absent",
            paramLabel = "TEXT",
            description =
                    "csv: text for null and for a column that a row lacks. With '', empty"
                            + " fields are quoted. Default: \\N, which an import understands; '' with"
                            + " --spreadsheet. With --table, only a missing component is \\N.")
    private @Nullable String absent;

    @Option(
            names = "--spreadsheet",
            description =
                    "csv: for Excel and LibreOffice. Text that they would turn"
                            + " into a formula, a date or another number, such as =1+1, +49301234"
                            + " or 007, is written as =\"007\", which they show as text.")
    private boolean spreadsheet;

    @Option(
            names = "--decimal-point",
            description =
                    "With --spreadsheet: the spreadsheet's decimal mark is a point, so 0.415 stays a number. Default: it is written as text, because with a decimal comma it would become 415.")
    private boolean decimalPoint;

    @Option(
            names = "--no-expiry",
            description =
                    "Omit expiry times. Default: a format that cannot carry them is refused if an entry has one.")
    private boolean omitsExpiry;

    @Mixin private BucketArguments bucket;
    @Mixin private RangeArguments keys;
    @Mixin private HexArgument hex;
    @Mixin private JsonArgument json;

    private BucketText text = BucketText.RAW;

    @Override
    public Integer call() throws IOException {
        if (output != null && STANDARD_OUTPUT.contains(output.toString())) {
            output = null;
        }
        checkOptions();
        if (output != null && format == null) {
            notices().misleadingName(output, fileFormat());
        }
        RangeArguments.Selection selected = keys.select(bucket, hex, json, context.streams());
        try (Stores.Session session = store.openToRead();
                Snapshot snapshot = session.db().snapshot()) {
            text = bucket.text(session.db());
            if (all) {
                AppliedChanges.checkComplete(session.db(), snapshot);
                write(out -> writeStore(session.db(), snapshot, out));
                return ExitCodes.OK;
            }
            boolean isTyped = table || json.isSet(hex);
            boolean isJsonl = fileFormat() == RecordFormat.JSONL;
            AppliedChanges.warnIfIncomplete(session.db(), snapshot, context.streams());
            TypedJson records = isTyped ? json.of(session.db(), bucket) : null;
            Supplier<Cursor> source = selected.in(session.db(), snapshot);
            if (records != null) {
                write(
                        isJsonl
                                ? out -> writeRecords(source, records, out)
                                : out -> writeTable(source, out));
                return ExitCodes.OK;
            }
            write(isJsonl ? out -> writeLines(source, out) : out -> writeCsv(source, out));
            if (!isJsonl && !hex.isSet() && text.hasRecords()) {
                notices().storedBytes();
            }
            if (!spec.commandLine().getParseResult().hasMatchedOption("--bucket")) {
                notices().otherBuckets(session.db());
            }
        }
        return ExitCodes.OK;
    }

    private void checkOptions() {
        for (OptionSpec option : spec.commandLine().getParseResult().matchedOptions()) {
            if (all
                    && !OPTIONS_OF_ALL.contains(option.longestName())
                    && !(option.longestName().equals("--format") && format == RecordFormat.JSONL)) {
                throw CommandFailure.usage(
                        "--all writes the whole store as JSON lines, and cannot be used with "
                                + option.longestName());
            }
        }
        if (table && (hex.isSet() || fileFormat() == RecordFormat.JSONL)) {
            throw CommandFailure.usage(
                    "--table writes csv or tsv, without --hex; for JSON lines, use --json");
        }
        if (spreadsheet && fileFormat() == RecordFormat.JSONL) {
            throw CommandFailure.usage("--spreadsheet needs --format csv or tsv");
        }
        if (decimalPoint && !spreadsheet) {
            throw CommandFailure.usage("--decimal-point needs --spreadsheet");
        }
    }

    private void write(AtomicFile.Content content) throws IOException {
        if (output == null) {
            content.write(context.streams().out());
        } else {
            AtomicFile.write(output, content);
        }
    }

    private void writeStore(LogKV db, Snapshot snapshot, OutputStream target) throws IOException {
        try (var out = new BufferedOutputStream(target, 64 << 10);
                var progress = progress("export")) {
            BatchLineWriter lines = BatchLineWriter.splittingValues(out);
            var entries = new AtomicLong();
            SnapshotLines.write(
                    db,
                    snapshot,
                    lines,
                    /* isExport= */ true,
                    () -> {
                        progress.update(entries.incrementAndGet());
                        context.streams().checkInterrupted();
                    });
            // End by dropping the bucket in which 'logkv apply' records its progress. Applying the
            // export then creates an independent store, not a replica that a later apply could
            // replace.
            lines.change(new Change.DropBucket(AppliedChanges.BUCKET));
            lines.commit(snapshot.sequence(), snapshot.sequence(), false, db.storeId(), null);
        }
    }

    /** Writes the stored bytes as CSV. */
    private void writeCsv(Supplier<Cursor> source, OutputStream out) throws IOException {
        CsvRecordWriter csv = csvWriter(out, valuesOnly ? columns(source) : shape(source));
        try (csv) {
            export(source, (key, value, _) -> csv.write(key, value));
        }
        notices().cells(csv);
    }

    /** Like {@link #writeCsv}, as JSON lines. */
    private void writeLines(Supplier<Cursor> source, OutputStream out) throws IOException {
        try (var lines = new JsonLineWriter(out)) {
            export(
                    source,
                    (key, value, expiry) -> {
                        if (valuesOnly) {
                            lines.value(key, value);
                        } else {
                            lines.pair(
                                    key,
                                    value,
                                    expiry,
                                    hex.isSet() || !text.isImportable(key, value, Source.STRING));
                        }
                    });
        }
    }

    private void writeRecords(Supplier<Cursor> source, TypedJson records, OutputStream out)
            throws IOException {
        try (var lines = new JsonLineWriter(out)) {
            export(
                    source,
                    (key, value, expiry) -> {
                        String line =
                                valuesOnly
                                        ? records.value(key, value)
                                        : records.entry(key, value, expiry, true);
                        lines.line(line.getBytes(StandardCharsets.UTF_8));
                    });
        }
    }

    private void writeTable(Supplier<Cursor> source, OutputStream out) throws IOException {
        var columns = TypedColumns.of(requireNonNull(text.codecs()));
        boolean hasExpiry =
                !omitsExpiry && !visit("inspect", source, cursor -> cursor.expiry() == null);
        int from = valuesOnly ? columns.keyNames().size() : 0;
        int to = columns.names().size() - (hasExpiry ? 0 : 1);
        try (var csv =
                csvWriter(out, new CsvShape.Table(columns.names().subList(from, to), List.of()))) {
            export(
                    source,
                    (key, value, expiry) -> {
                        var cells =
                                TypedJson.decoding(key, () -> columns.cells(key, value, expiry));
                        csv.write(cells.subList(from, to));
                    });
            notices().cells(csv);
        }
    }

    private CsvRecordWriter csvWriter(OutputStream out, CsvShape shape) throws IOException {
        char separator = fileFormat() == RecordFormat.TSV ? '\t' : ',';
        return new CsvRecordWriter(
                out,
                shape,
                new CsvRecordWriter.Dialect(separator, absent, spreadsheet, decimalPoint));
    }

    private RecordFormat fileFormat() {
        if (format != null) {
            return format;
        }
        if (table || (spreadsheet && json.isSet())) {
            return RecordFormat.ofFile(output);
        }
        if (all || json.isSet(hex)) {
            return RecordFormat.JSONL;
        }
        return valuesOnly && (output == null ? !spreadsheet : output.toString().endsWith(".json"))
                ? RecordFormat.JSONL
                : RecordFormat.ofFile(output);
    }

    private CsvShape columns(Supplier<Cursor> source) throws IOException {
        var columns = new ValueColumns();
        visit(
                "inspect",
                source,
                cursor -> {
                    try {
                        columns.add(cursor.value());
                        return true;
                    } catch (IllegalArgumentException e) {
                        throw CommandFailure.unusable(
                                "the value of '%s' is not a table row: %s; use --format jsonl, or for a typed bucket --table"
                                        .formatted(hex.show(cursor.key()), e.getMessage()));
                    }
                });
        return columns.table();
    }

    private CsvShape shape(Supplier<Cursor> source) throws IOException {
        if (hex.isSet()) {
            return new CsvShape.Hex();
        }
        var finder = new CsvShapeFinder(text);
        visit("inspect", source, cursor -> finder.observe(cursor.key(), cursor.value()));
        CsvShape shape = finder.shape();
        if (shape instanceof CsvShape.Table table) {
            notices().keyToImportWith(table, finder.hasBackslashes());
        } else if (finder.hasColumns()) {
            notices().keysAreNoColumns();
        }
        return shape;
    }

    private ExportNotices notices() {
        return new ExportNotices(context.streams());
    }

    /** Handles one entry, and returns false to stop the scan. */
    private interface Visitor {
        boolean visit(Cursor cursor) throws IOException;
    }

    /** Writes one entry. */
    private interface EntryWriter {
        void write(byte[] key, byte[] value, @Nullable Instant expiry) throws IOException;
    }

    private void export(Supplier<Cursor> source, EntryWriter writer) throws IOException {
        visit(
                "export",
                source,
                cursor -> {
                    writer.write(
                            cursor.key(), cursor.value(), omitsExpiry ? null : cursor.expiry());
                    return true;
                });
    }

    /**
     * Scans the entries, and returns whether the visitor has accepted all.
     *
     * @throws CommandFailure if an entry has an expiry that the format would lose
     */
    private boolean visit(String label, Supplier<Cursor> source, Visitor visitor)
            throws IOException {
        boolean takesExpiry =
                omitsExpiry
                        || (fileFormat() == RecordFormat.JSONL
                                ? !valuesOnly
                                : table || json.isSet());
        try (Cursor cursor = source.get();
                var progress = progress(label)) {
            long entries = 0;
            while (cursor.next()) {
                if (!takesExpiry && cursor.expiry() != null) {
                    throw CommandFailure.usage(
                            "'%s' has an expiry time, which this format cannot carry; use --format jsonl without --values, or omit expiry times with --no-expiry"
                                    .formatted(hex.show(cursor.key())));
                }
                if (!visitor.visit(cursor)) {
                    return false;
                }
                progress.update(++entries);
                context.streams().checkInterrupted();
            }
        }
        return true;
    }

    /** Returns a progress bar, which is hidden if the entries go to the terminal. */
    private ProgressBar progress(String label) {
        return output == null && context.streams().isOutTerminal()
                ? ProgressBar.none()
                : ProgressBar.on(context.streams(), label, ProgressBar.UNKNOWN, Humanize::count);
    }
}
