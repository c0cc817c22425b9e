package dev.logkv.cli.time;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.time.TimeFormat.Epoch;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options of an import for times. */
public final class TimeOptions {

    @Option(
            names = "--time-format",
            paramLabel = "FORMAT",
            converter = FormatParser.class,
            description =
                    "Format of the --time-key columns, and of the times in a typed bucket: seconds, milliseconds, microseconds or"
                            + " nanoseconds since 1970, or a pattern such as yyyyMMddHH or 'dd.MM.yyyy"
                            + " HH:mm:ss'. Default: ISO 8601, or a count since 1970 of 10, 13, 16 or 19"
                            + " digits.")
    private @Nullable TimeFormat format;

    @Option(
            names = "--century-start",
            paramLabel = "YEAR",
            description =
                    "The earliest year that two digits in a --time-format can mean: with 1930, 85 is"
                            + " 1985 and 29 is 2029. Default: such a year is refused.")
    private @Nullable Integer centuryStart;

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            description =
                    "Typed bucket: the time zone of times that have none, such as UTC or"
                            + " Europe/Berlin, or an ambiguous one, such as CST. Repeat it for further ambiguous ones. Default: such a time is refused.")
    private List<ZoneId> zones = new ArrayList<>();

    /** Reads the argument of {@code --time-format}. */
    static final class FormatParser implements ITypeConverter<TimeFormat> {

        /**
         * The time with which a pattern is tested. Its fields all differ and its hour is after
         * noon, so a pattern that loses information fails the round trip.
         */
        private static final Instant SAMPLE = Instant.parse("2026-11-23T15:47:38.123456789Z");

        @Override
        public TimeFormat convert(String text) {
            for (Epoch unit : Epoch.values()) {
                if (unit.toString().equalsIgnoreCase(text)) {
                    return unit;
                }
            }
            TimePattern format = patterned(text);
            if (format == null) {
                throw new TypeConversionException(
                        "'%s' is not seconds, milliseconds, microseconds, nanoseconds or the pattern"
                                        .formatted(text)
                                + " of a complete date, such as yyyyMMddHH or 'dd.MM.yyyy HH:mm:ss';"
                                + " letter case matters");
            }
            return format;
        }

        /**
         * Compiles a pattern. Returns null if it is invalid or loses information, as {@code hh}
         * does without AM or PM.
         */
        private static @Nullable TimePattern patterned(String pattern) {
            try {
                var format = new TimePattern(pattern, 2000, List.of());
                DateTimeFormatter printer = format.printer();
                String sample = printer.format(SAMPLE);
                return printer.format(format.parse(sample)).equals(sample)
                        ? new TimePattern(pattern, null, List.of())
                        : null;
            } catch (IllegalArgumentException | DateTimeException e) {
                return null;
            }
        }
    }

    public boolean hasFormat() {
        return format != null;
    }

    /** Returns whether a {@code --zone} is given, and not to settle the zone names of a pattern. */
    public boolean hasDefaultZone() {
        return !zones.isEmpty()
                && !(format instanceof TimePattern pattern && pattern.hasZoneName());
    }

    /** Refuses invalid options. */
    public void check() {
        if (centuryStart == null) {
            return;
        }
        if (!(format instanceof TimePattern pattern && pattern.hasShortYear())) {
            throw CommandFailure.usage(
                    "--century-start needs a --time-format with a year of two digits, such as MM/dd/yy");
        }
        if (centuryStart < 1000 || centuryStart > 9900) {
            throw CommandFailure.usage(
                    "--century-start is %s; must be between 1000 and 9900".formatted(centuryStart));
        }
    }

    /** Returns the rule that these options give. */
    public TimeRule rule() {
        return new TimeRule(
                format instanceof TimePattern pattern ? pattern.with(centuryStart, zones) : format,
                zones.isEmpty() ? null : zones.getFirst());
    }
}
