package dev.logkv.cli.transfer;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.record.KeyRule;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** What the keys of an import are made of. */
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
                    "Columns of the key that are numbers. They get zeros in front, up to 20 digits, so"
                            + " that they sort as numbers. One that --key does not name is added at"
                            + " its end.")
    private List<String> numbers = List.of();

    @Option(
            names = "--time-key",
            paramLabel = "COLUMN",
            split = ",",
            description =
                    "Columns of the key that are times: dates, or seconds or milliseconds since 1970."
                            + " They are written like 2026-03-01T14:30:00.000000000Z, in UTC. One"
                            + " that --key does not name is added at its end.")
    private List<String> times = List.of();

    @Option(
            names = "--time-format",
            paramLabel = "FORMAT",
            converter = TimeFormat.Converter.class,
            description =
                    "How the --time-key columns are written: seconds, milliseconds, microseconds or"
                            + " nanoseconds since 1970, or a pattern such as yyyyMMddHH or"
                            + " 'dd.MM.yyyy HH:mm:ss'. Default: ISO 8601, or a count since 1970 of"
                            + " 10, 13, 16 or 19 digits.")
    private @Nullable TimeFormat timeFormat;

    @Option(
            names = "--key-separator",
            paramLabel = "TEXT",
            defaultValue = KeyRule.SEPARATOR,
            description =
                    "What stands between the values of a key. Default: ${DEFAULT-VALUE}. Only the"
                            + " first column of the key may have it in its values.")
    private String separator;

    /**
     * Returns how the keys of one file are made.
     *
     * @throws CommandFailure if the arguments make no sense
     */
    KeyRule rule() {
        if (separator.isEmpty()) {
            throw CommandFailure.usage("--key-separator is empty; different rows would be one");
        }
        if (timeFormat != null && times.isEmpty()) {
            throw CommandFailure.usage("--time-format needs --time-key");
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
