package dev.logkv.cli.transfer;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.record.CellParser;
import dev.logkv.cli.record.KeyRule;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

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
            converter = TimeFormat.Converter.class,
            description =
                    "Format of the --time-key columns, and of the times in a typed bucket: seconds, milliseconds, microseconds or"
                            + " nanoseconds since 1970, or a pattern such as yyyyMMddHH or 'dd.MM.yyyy"
                            + " HH:mm:ss'. Default: ISO 8601, or a count since 1970 of 10, 13, 16 or 19"
                            + " digits.")
    private @Nullable TimeFormat timeFormat;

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
                            + " Europe/Berlin. Default: such a time is refused.")
    private @Nullable ZoneId zone;

    @Option(
            names = "--null",
            paramLabel = "TEXT",
            description =
                    "Typed bucket: an unquoted cell with this text is null, such as NULL or NA.")
    private @Nullable String nullText;

    @Option(
            names = "--ignore-columns",
            paramLabel = "COLUMN",
            split = ",",
            description = "Typed bucket: columns or members that are not part of the records.")
    private List<String> ignored = List.of();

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
        if ((!parsesTimes && zone != null)
                || (!splitsRows && (nullText != null || !ignored.isEmpty()))) {
            throw CommandFailure.usage(
                    "--zone, --null and --ignore-columns need a table, and a bucket that a program has opened with the codecs of its records");
        }
    }

    /** Returns the parser for the columns of a typed bucket. */
    CellParser cells() {
        if (zone != null && !times.isEmpty()) {
            throw CommandFailure.usage(
                    "--time-key reads UTC; with --zone, name the column in --key instead");
        }
        return new CellParser(
                zone, timeFormat == null ? null : timeFormat::fields, nullText, ignored);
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

        Map<String, KeyRule.Form> forms = new HashMap<>();
        numbers.forEach(column -> forms.put(column, KeyForms::number));
        for (String column : times) {
            if (forms.put(column, new TimeKey(timeFormat)) != null) {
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
