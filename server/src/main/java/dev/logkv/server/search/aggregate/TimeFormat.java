package dev.logkv.server.search.aggregate;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.value.Value;
import java.text.ParsePosition;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.time.temporal.IsoFields;
import java.time.temporal.TemporalAccessor;
import java.util.Locale;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/** Formats and parses times in UTC with the directives of C's {@code strftime}. */
final class TimeFormat {
    private static final int FORMAT_BYTES_MAX = 1024;

    private record Compiled(String format, DateTimeFormatter formatter) {}

    /**
     * The latest format, which the next row usually has too. Threads may race, because it is
     * immutable.
     */
    private static volatile @Nullable Compiled latest;

    private TimeFormat() {}

    static Value print(long seconds, String format) {
        return new Value.Str(
                formatter(format).format(Instant.ofEpochSecond(seconds).atOffset(ZoneOffset.UTC)));
    }

    /** Returns the seconds since 1970, or nil if the text does not start with such a time. */
    static Value parse(String text, String format) {
        try {
            TemporalAccessor parsed = formatter(format).parseUnresolved(text, new ParsePosition(0));
            return parsed == null ? new Value.Nil() : new Value.Num((double) seconds(parsed));
        } catch (DateTimeException _) {
            return new Value.Nil();
        }
    }

    private static long seconds(TemporalAccessor parsed) {
        // The defaults are those of Redis: the day before January 1, 1900. It ignores an offset.
        ToLongBiFunction<ChronoField, Integer> read =
                (field, absent) ->
                        parsed.isSupported(field)
                                ? field.checkValidValue(parsed.getLong(field))
                                : absent;
        LocalDateTime time =
                LocalDateTime.of(
                                (int) read.applyAsLong(ChronoField.YEAR, 1900),
                                (int) read.applyAsLong(ChronoField.MONTH_OF_YEAR, 1),
                                1,
                                0,
                                0)
                        .plusDays(
                                read.applyAsLong(ChronoField.DAY_OF_MONTH, 0)
                                        + read.applyAsLong(ChronoField.DAY_OF_YEAR, 0)
                                        - 1)
                        .plusHours(
                                read.applyAsLong(ChronoField.HOUR_OF_DAY, 0)
                                        + read.applyAsLong(ChronoField.CLOCK_HOUR_OF_AMPM, 0) % 12
                                        + 12 * read.applyAsLong(ChronoField.AMPM_OF_DAY, 0))
                        .plusMinutes(read.applyAsLong(ChronoField.MINUTE_OF_HOUR, 0))
                        .plusSeconds(read.applyAsLong(ChronoField.SECOND_OF_MINUTE, 0));
        return parsed.isSupported(ChronoField.INSTANT_SECONDS)
                ? parsed.getLong(ChronoField.INSTANT_SECONDS)
                : time.toEpochSecond(ZoneOffset.UTC);
    }

    private static DateTimeFormatter formatter(String format) {
        Compiled known = latest;
        if (known == null || !known.format.equals(format)) {
            known = new Compiled(format, compile(format));
            latest = known;
        }
        return known.formatter;
    }

    private static DateTimeFormatter compile(String format) {
        if (format.length() > FORMAT_BYTES_MAX) {
            throw new CommandException(
                    "ERR the format of a time can have at most " + FORMAT_BYTES_MAX + " bytes");
        }
        var builder = new DateTimeFormatterBuilder().parseLenient().parseCaseInsensitive();
        for (int i = 0; i < format.length(); i++) {
            if (format.charAt(i) != '%' || i + 1 == format.length()) {
                builder.appendLiteral(format.charAt(i));
            } else {
                append(builder, format.charAt(++i));
            }
        }
        return builder.toFormatter(Locale.US);
    }

    private static void append(DateTimeFormatterBuilder builder, char directive) {
        var _ =
                switch (directive) {
                    case 's' -> builder.appendValue(ChronoField.INSTANT_SECONDS);
                    case 'u' -> builder.appendValue(ChronoField.DAY_OF_WEEK);
                    case 'V' -> builder.appendValue(IsoFields.WEEK_OF_WEEK_BASED_YEAR, 2);
                    case 'G' -> builder.appendValue(IsoFields.WEEK_BASED_YEAR);
                    case 'e' -> builder.append(DateTimeFormatter.ofPattern("ppd"));
                    case 'y' -> builder.appendValueReduced(ChronoField.YEAR, 2, 2, 1969);
                    default -> builder.appendPattern(pattern(directive));
                };
    }

    private static String pattern(char directive) {
        return switch (directive) {
            case 'Y' -> "uuuu";
            case 'm' -> "MM";
            case 'b', 'h' -> "MMM";
            case 'B' -> "MMMM";
            case 'd' -> "dd";
            case 'j' -> "DDD";
            case 'a' -> "EEE";
            case 'A' -> "EEEE";
            case 'H' -> "HH";
            case 'I' -> "hh";
            case 'p' -> "a";
            case 'M' -> "mm";
            case 'S' -> "ss";
            case 'F' -> "uuuu-MM-dd";
            case 'T' -> "HH:mm:ss";
            case 'R' -> "HH:mm";
            case 'z' -> "xx";
            case 'Z' -> "'GMT'";
            case '%' -> "'%'";
            default ->
                    throw Arguments.unsupported(
                            "the directive " + Arguments.quote("%" + directive));
        };
    }
}
