package dev.logkv.cli.export;

import dev.logkv.LogKV;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.feed.AppliedChanges;
import dev.logkv.cli.record.RecordFormat;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The notices that an export prints on standard error: what it omitted, and how to read the file
 * back.
 */
final class ExportNotices {

    private static final int BUCKETS_LISTED_MAX = 5;

    /** Suffixes of formats that no export writes. */
    private static final List<String> OTHER_FORMATS =
            List.of(".json", ".gz", ".zip", ".xlsx", ".xls", ".ods");

    private final Streams streams;

    ExportNotices(Streams streams) {
        this.streams = streams;
    }

    /** Warns if no format was given and the file name suggests a different one. */
    void misleadingName(Path file, RecordFormat format) {
        String name = file.toString().toLowerCase(Locale.ROOT);
        if (format == RecordFormat.CSV && name.endsWith(".tsv")) {
            streams.say(file + " will be plain CSV; --format tsv writes tabs");
        } else if (format == RecordFormat.CSV && OTHER_FORMATS.stream().anyMatch(name::endsWith)) {
            streams.say(file + " will be plain CSV; --format jsonl writes JSON lines");
        } else if (format == RecordFormat.JSONL
                && Stream.of(".gz", ".zip", ".csv", ".tsv").anyMatch(name::endsWith)) {
            streams.say(file + " will be plain JSON lines");
        }
    }

    /** Reports the named buckets, which an export of the default bucket leaves out. */
    void otherBuckets(LogKV db) {
        List<String> names =
                db.bucketNames().stream()
                        .filter(name -> !name.equals(AppliedChanges.BUCKET))
                        .toList();
        if (!names.isEmpty()) {
            int more = names.size() - BUCKETS_LISTED_MAX;
            streams.say(
                    "only the default bucket was exported, not "
                            + names.stream()
                                    .limit(BUCKETS_LISTED_MAX)
                                    .collect(Collectors.joining("', '", "'", "'"))
                            + (more > 0 ? " and " + Humanize.count(more) + " more" : "")
                            + "; --bucket selects one, 'export --all' writes the whole store");
        }
    }

    void storedBytes() {
        streams.say(
                "the records were written as their stored bytes; --table writes a column for each component");
    }

    void cells(CsvRecordWriter written) {
        if (written.formulaLikeCells() > 0) {
            streams.say(
                    "a spreadsheet may evaluate cells that begin with =, +, -, @, a tab or a carriage return as formulas (cells: %s); --spreadsheet keeps them as text"
                            .formatted(Humanize.count(written.formulaLikeCells())));
        }
        if (written.prefixedCells() > 0) {
            streams.say(
                    "text that is too long for a spreadsheet formula got a leading apostrophe instead (cells: %s)"
                            .formatted(Humanize.count(written.prefixedCells())));
        }
        if (written.numbersAsText() > 0) {
            streams.say(
                    "numbers with three decimal places were written as text, which a spreadsheet's sums omit (cells: %s), because with a decimal comma it reads 0.415 as 415; if its decimal mark is a point, add --decimal-point"
                            .formatted(Humanize.count(written.numbersAsText())));
        }
    }

    void keyToImportWith(CsvShape.Table table, boolean hasBackslashes) {
        String list = String.join(",", table.key());
        streams.say(
                "to import this, use "
                        + (hasBackslashes ? "--no-escapes " : "")
                        + "--key "
                        + (list.matches("[\\w.,:/@%+-]+")
                                ? list
                                : "'" + list.replace("'", "'\\''") + "'"));
    }

    void keysAreNoColumns() {
        streams.say(
                "the columns are key and value, because the keys cannot be rebuilt from"
                        + " the columns, or the column order varies; for the table alone, use"
                        + " --values --format csv");
    }
}
