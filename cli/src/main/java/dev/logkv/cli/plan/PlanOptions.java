package dev.logkv.cli.plan;

import dev.logkv.LogKV;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.option.JsonArgument;
import dev.logkv.cli.record.BucketText;
import dev.logkv.cli.record.Columns;
import dev.logkv.cli.time.TimeOptions;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that define what the rows of an import become. */
public final class PlanOptions {

    @Option(
            names = "--key",
            paramLabel = "COLUMN",
            split = ",",
            description = "Columns or members whose values make up the key, in this order.")
    private List<String> columns = List.of();

    @Option(
            names = "--number-key",
            paramLabel = "COLUMN",
            split = ",",
            description =
                    "Key columns that hold numbers. They are zero-padded to 20 digits so that"
                            + " they sort numerically. A column that is not in --key is appended to the"
                            + " key.")
    List<String> numberKeys = List.of();

    @Option(
            names = "--time-key",
            paramLabel = "COLUMN",
            split = ",",
            description =
                    "Key columns that hold times: dates, or seconds or milliseconds since"
                            + " 1970. They are stored in UTC, like 2026-03-01T14:30:00.000000000Z. A"
                            + " column that is not in --key is appended to the key.")
    List<String> timeKeys = List.of();

    @Option(
            names = "--decimal",
            paramLabel = "MARK",
            converter = MarkConverter.class,
            description =
                    "The decimal mark of --number-key columns and of the numbers in a typed bucket:"
                            + " point (1,234.50) or comma (1.234,50). Default: a point without"
                            + " grouping; a number like 25.000 is refused unless the file settles it.")
    @Nullable DecimalMark decimalMark;

    @Option(
            names = "--key-as-listed",
            description =
                    "Typed bucket: the --key columns are the parts of the key in this order, even if"
                            + " their names suggest another.")
    boolean isAsListed;

    @Option(
            names = "--key-separator",
            paramLabel = "TEXT",
            description =
                    "Separator between the columns of a key. Default: ${DEFAULT-VALUE}. Only"
                            + " the first key column may contain it.")
    String separator = Columns.KEY_SEPARATOR;

    @Option(
            names = "--null",
            paramLabel = "TEXT",
            description =
                    "Typed bucket: an unquoted cell with this text is null, such as NULL or NA.")
    @Nullable String nullText;

    @Option(
            names = "--empty-text",
            description =
                    "Typed bucket: an empty cell of a string or of bytes is empty. Default: it is null.")
    boolean hasEmptyText;

    @Option(
            names = "--ignore-columns",
            paramLabel = "COLUMN",
            split = ",",
            description = "Typed bucket: columns or members that are not part of the records.")
    List<String> ignored = List.of();

    @Option(
            names = "--on-duplicate",
            paramLabel = "RULE",
            description = {
                "What to do with a record whose key is already in the store or in an"
                        + " earlier record. Default: replace a stored entry, but stop at different records with one key.",
                "replace: overwrite the existing entry, so that the last record wins.",
                "first: keep the existing entry and skip the record.",
                "refuse: stop the import; all earlier records are stored.",
                "number: append the key separator and a number, starting at 2, to the"
                        + " key. Repeating the import stores its records again.",
                "ordered: like number, but with ten digits, so that duplicates sort in"
                        + " file order."
            })
    private @Nullable OnDuplicate onDuplicate;

    @Option(names = "--raw", description = "Store text as its bytes, even in a typed bucket.")
    private boolean raw;

    @Mixin JsonArgument json = new JsonArgument();
    @Mixin TimeOptions times = new TimeOptions();

    /** Parses a decimal mark: its name, or the character. */
    static final class MarkConverter implements ITypeConverter<DecimalMark> {

        @Override
        public DecimalMark convert(String text) {
            return switch (text.toLowerCase(Locale.ROOT)) {
                case "point", "." -> DecimalMark.POINT;
                case "comma", "," -> DecimalMark.COMMA;
                default ->
                        throw new TypeConversionException("'" + text + "' is not point or comma");
            };
        }
    }

    /** Returns the default options, with {@code --key}. */
    public static PlanOptions withKey(List<String> columns) {
        var options = new PlanOptions();
        options.columns = columns;
        return options;
    }

    /** Returns the key columns in order, or none if the rows have their own keys. */
    public List<String> keyColumns() {
        return Stream.of(columns, numberKeys, timeKeys).flatMap(List::stream).distinct().toList();
    }

    public String separator() {
        return separator;
    }

    public boolean hasDuplicateRule() {
        return onDuplicate != null;
    }

    public OnDuplicate duplicateRule() {
        return onDuplicate == null ? OnDuplicate.REPLACE : onDuplicate;
    }

    public JsonArgument json() {
        return json;
    }

    /** Refuses the options that contradict each other, or that need a bucket and have none. */
    public void checkUse(boolean hasBucket) {
        if (raw && json.isSet()) {
            throw CommandFailure.usage("--json cannot be used with --raw");
        }
        checkEffect(hasBucket, hasBucket);
    }

    /**
     * Refuses the options that would have no effect on a file.
     *
     * @param isTyped whether the bucket is typed
     * @param splitsRows whether each column becomes a part of a typed value
     */
    void checkEffect(boolean isTyped, boolean splitsRows) {
        boolean parsesTimes = splitsRows || (isTyped && !keyColumns().isEmpty());
        if (!parsesTimes && times.hasFormat() && timeKeys.isEmpty()) {
            throw CommandFailure.usage(
                    "--time-format needs --time-key, or the table of a typed bucket");
        }
        if (!isTyped && decimalMark != null && numberKeys.isEmpty()) {
            throw CommandFailure.usage(
                    "--decimal needs --number-key, or a typed bucket; other cells are stored as text");
        }
        if ((!parsesTimes && times.hasDefaultZone())
                || (!splitsRows && (nullText != null || hasEmptyText || !ignored.isEmpty()))) {
            throw CommandFailure.usage(
                    "--zone, --null, --empty-text and --ignore-columns need a table, and a bucket that a program has opened with the codecs of its records");
        }
    }

    /** Refuses invalid options for the key. */
    public void checkKey() {
        if (separator.isEmpty()) {
            throw CommandFailure.usage(
                    "--key-separator must not be empty; different rows could get the same key");
        }
        times.check();
        var converted = new HashSet<>(numberKeys);
        for (String column : timeKeys) {
            if (!converted.add(column)) {
                throw CommandFailure.usage(
                        "column '" + column + "' is both a --number-key and a --time-key");
            }
        }
    }

    /**
     * Returns the converter from text to the stored bytes of a bucket.
     *
     * @param db the store, or null for a dry run without one
     */
    public BucketText text(@Nullable LogKV db, String bucket) {
        boolean hasKey = !keyColumns().isEmpty();
        var text = new BucketText(db, bucket, hasKey ? "" : "--raw, or key_hex and value_hex");
        if (raw && hasKey && text.hasRecords()) {
            throw CommandFailure.usage(
                    "--raw would store rows that the program of this typed bucket cannot read; omit it");
        }
        return raw ? BucketText.RAW : text;
    }
}
