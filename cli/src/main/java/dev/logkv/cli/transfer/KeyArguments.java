package dev.logkv.cli.transfer;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.record.CellOptions;
import dev.logkv.cli.record.ColumnForm;
import dev.logkv.cli.record.DecimalMark;
import dev.logkv.cli.record.KeyParts;
import dev.logkv.cli.record.KeyRule;
import dev.logkv.engine.tool.StoredCodecs;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that define how an import builds keys and typed records from columns. */
final class KeyArguments {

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
    private List<String> numbers = List.of();

    @Option(
            names = "--time-key",
            paramLabel = "COLUMN",
            split = ",",
            description =
                    "Key columns that hold times: dates, or seconds or milliseconds since"
                            + " 1970. They are stored in UTC, like 2026-03-01T14:30:00.000000000Z. A"
                            + " column that is not in --key is appended to the key.")
    private List<String> times = List.of();

    @Option(
            names = "--time-format",
            paramLabel = "FORMAT",
            converter = TimeFormatConverter.class,
            description =
                    "Format of the --time-key columns, and of the times in a typed bucket: seconds, milliseconds, microseconds or"
                            + " nanoseconds since 1970, or a pattern such as yyyyMMddHH or 'dd.MM.yyyy"
                            + " HH:mm:ss'. Default: ISO 8601, or a count since 1970 of 10, 13, 16 or 19"
                            + " digits.")
    private @Nullable TimeFormat timeFormat;

    @Option(
            names = "--century-start",
            paramLabel = "YEAR",
            description =
                    "The earliest year that two digits in a --time-format can mean: with 1930, 85 is"
                            + " 1985 and 29 is 2029. Default: such a year is refused.")
    private @Nullable Integer centuryStart;

    @Option(
            names = "--decimal",
            paramLabel = "MARK",
            converter = MarkConverter.class,
            description =
                    "The decimal mark of --number-key columns and of the numbers in a typed bucket:"
                            + " point (1,234.50) or comma (1.234,50). Default: a point without"
                            + " grouping; a number like 25.000 is refused unless the file settles it.")
    private @Nullable DecimalMark decimalMark;

    @Option(
            names = "--key-as-listed",
            description =
                    "Typed bucket: the --key columns are the parts of the key in this order, even if"
                            + " their names suggest another.")
    private boolean isAsListed;

    @Option(
            names = "--key-separator",
            paramLabel = "TEXT",
            defaultValue = KeyRule.SEPARATOR,
            description =
                    "Separator between the columns of a key. Default: ${DEFAULT-VALUE}. Only"
                            + " the first key column may contain it.")
    private String separator;

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            description =
                    "Typed bucket: the time zone of times that have none, such as UTC or"
                            + " Europe/Berlin, or an ambiguous one, such as CST. Repeat it for further ambiguous ones. Default: such a time is refused.")
    private List<ZoneId> zones = new ArrayList<>();

    @Option(
            names = "--null",
            paramLabel = "TEXT",
            description =
                    "Typed bucket: an unquoted cell with this text is null, such as NULL or NA.")
    private @Nullable String nullText;

    @Option(
            names = "--empty-text",
            description =
                    "Typed bucket: an empty cell of a string or of bytes is empty. Default: it is null.")
    private boolean hasEmptyText;

    @Option(
            names = "--ignore-columns",
            paramLabel = "COLUMN",
            split = ",",
            description = "Typed bucket: columns or members that are not part of the records.")
    private List<String> ignored = List.of();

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

    /**
     * Refuses key columns whose names suggest that they would swap the parts of a composite key.
     */
    void checkOrder(StoredCodecs.Type keys) {
        List<String> given = rule().columns();
        List<String> named = isAsListed ? given : KeyParts.inOrderOfNames(given, keys);
        if (!named.equals(given)) {
            throw CommandFailure.usage(
                    "the parts of this bucket's key have another order; use --key %s, or --key-as-listed if your order is intended"
                            .formatted(String.join(",", named)));
        }
    }

    boolean hasColumns() {
        return !rule().columns().isEmpty();
    }

    /**
     * Refuses the options that would have no effect on a file.
     *
     * @param isTyped whether the bucket is typed
     * @param splitsRows whether each column becomes a part of a typed value
     */
    void checkEffect(boolean isTyped, boolean splitsRows) {
        boolean parsesTimes = splitsRows || (isTyped && hasColumns());
        if (!parsesTimes && timeFormat != null && times.isEmpty()) {
            throw CommandFailure.usage(
                    "--time-format needs --time-key, or the table of a typed bucket");
        }
        if (!isTyped && decimalMark != null && numbers.isEmpty()) {
            throw CommandFailure.usage(
                    "--decimal needs --number-key, or a typed bucket; other cells are stored as text");
        }
        if ((!parsesTimes && !zones.isEmpty() && !hasZoneNames())
                || (!splitsRows && (nullText != null || hasEmptyText || !ignored.isEmpty()))) {
            throw CommandFailure.usage(
                    "--zone, --null, --empty-text and --ignore-columns need a table, and a bucket that a program has opened with the codecs of its records");
        }
    }

    /** Returns the options for the cells of a table. */
    CellOptions cells() {
        if (!zones.isEmpty() && !times.isEmpty() && !hasZoneNames()) {
            throw CommandFailure.usage(
                    "--time-key reads UTC; with --zone, name the column in --key instead");
        }
        TimeFormat format = timeFormat();
        return new CellOptions(
                zones.isEmpty() ? null : zones.getFirst(),
                format == null ? null : format::fields,
                () -> new TimeKey(null, Instant.now()),
                decimalMark,
                nullText,
                hasEmptyText,
                ignored);
    }

    private boolean hasZoneNames() {
        return timeFormat instanceof TimePattern pattern && pattern.hasZoneName();
    }

    private @Nullable TimeFormat timeFormat() {
        if (centuryStart != null) {
            if (!(timeFormat instanceof TimePattern pattern && pattern.hasShortYear())) {
                throw CommandFailure.usage(
                        "--century-start needs a --time-format with a year of two digits, such as MM/dd/yy");
            }
            if (centuryStart < 1000 || centuryStart > 9900) {
                throw CommandFailure.usage(
                        "--century-start is %s; must be between 1000 and 9900"
                                .formatted(centuryStart));
            }
        }
        return timeFormat instanceof TimePattern pattern
                ? pattern.with(centuryStart, zones)
                : timeFormat;
    }

    /**
     * Returns a new key rule for one file.
     *
     * @throws CommandFailure if the options are invalid
     */
    KeyRule rule() {
        if (separator.isEmpty()) {
            throw CommandFailure.usage(
                    "--key-separator must not be empty; different rows could get the same key");
        }

        Map<String, ColumnForm> forms = new HashMap<>();
        numbers.forEach(column -> forms.put(column, new KeyForms()));
        TimeFormat format = timeFormat();
        for (String column : times) {
            if (forms.put(column, new TimeKey(format, Instant.now())) != null) {
                throw CommandFailure.usage(
                        "column '" + column + "' is both a --number-key and a --time-key");
            }
        }
        var all = new LinkedHashSet<>(columns);
        all.addAll(numbers);
        all.addAll(times);
        return new KeyRule(List.copyOf(all), separator, forms);
    }
}
