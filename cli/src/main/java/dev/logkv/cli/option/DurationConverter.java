package dev.logkv.cli.option;

import java.time.DateTimeException;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses a positive duration: {@code 500ms}, {@code 30s}, {@code 10m}, {@code 2h}, {@code 7d}, a
 * combination of these, or ISO 8601. Units may be spelled out.
 */
public final class DurationConverter implements ITypeConverter<Duration> {

    private static final Pattern PART =
            Pattern.compile(
                    "(\\d+) *(ms|millis(?:econds?)?|s|secs?|seconds?|m|mins?|minutes?|h|hrs?|hours?"
                            + "|d|days?|w|weeks?)(?![a-z]) *");

    @Override
    public Duration convert(String text) {
        Duration duration = parse(text.toLowerCase(Locale.ROOT));
        if (!duration.isPositive()) {
            throw new TypeConversionException("'" + text + "' must be more than zero");
        }
        return duration;
    }

    private static Duration parse(String text) {
        try {
            Matcher part = PART.matcher(text);
            Duration sum = Duration.ZERO;
            int end = 0;
            while (part.find() && part.start() == end) {
                sum = sum.plus(unit(part.group(2)).multipliedBy(Long.parseLong(part.group(1))));
                end = part.end();
            }
            return end > 0 && end == text.length() ? sum : Duration.parse(text);
        } catch (DateTimeException | ArithmeticException | NumberFormatException e) {
            throw new TypeConversionException(
                    "'"
                            + text
                            + "' is not a duration; use 500ms, 30s, 10m, 2h, 7d, 1h30m or ISO 8601 like"
                            + " PT1H30M");
        }
    }

    /**
     * Formats a duration as {@link #convert} parses it: {@code 1d2h3m4s}, or milliseconds if it is
     * below a second.
     */
    public static String words(Duration time) {
        if (time.compareTo(Duration.ofSeconds(1)) < 0) {
            return Math.max(0, time.toMillis()) + "ms";
        }
        return part(time.toDays(), "d")
                + part(time.toHoursPart(), "h")
                + part(time.toMinutesPart(), "m")
                + part(time.toSecondsPart(), "s");
    }

    private static String part(long number, String unit) {
        return number == 0 ? "" : number + unit;
    }

    /** Returns the length of a unit, identified by its first letters. */
    private static Duration unit(String word) {
        if (word.startsWith("ms") || word.startsWith("mil")) {
            return Duration.ofMillis(1);
        }
        return switch (word.charAt(0)) {
            case 's' -> Duration.ofSeconds(1);
            case 'm' -> Duration.ofMinutes(1);
            case 'h' -> Duration.ofHours(1);
            case 'd' -> Duration.ofDays(1);
            default -> Duration.ofDays(7);
        };
    }
}
