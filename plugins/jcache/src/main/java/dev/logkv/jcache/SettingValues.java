package dev.logkv.jcache;

import dev.logkv.Compression;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parsers for the values of settings. Each throws {@link IllegalArgumentException} for invalid
 * text.
 */
final class SettingValues {

    /**
     * The smallest allowed size bound, in bytes. A smaller value was probably meant as a number of
     * entries, or lacks its unit.
     */
    private static final long BOUND_MIN = 1 << 20;

    private static final Pattern SIZE = Pattern.compile("\\+?(\\d+) *(?:([kmgt])(?:i?b)?|b)?");
    private static final Pattern TIME = Pattern.compile("(\\d{1,12}) *(ms|s|m|h|d)");

    private SettingValues() {}

    /** Parses {@code 268435456} or {@code 256MB}. Units are powers of 1,024, as in Spring. */
    static long bytes(String text) {
        String expected = "must be a number of bytes, such as 268435456 or 256MB";
        Matcher size = SIZE.matcher(text.toLowerCase(Locale.ROOT));
        if (!size.matches()) {
            throw new IllegalArgumentException(expected);
        }
        int power = size.group(2) == null ? 0 : 1 + "kmgt".indexOf(size.group(2));
        try {
            return Math.multiplyExact(Long.parseLong(size.group(1)), 1L << (10 * power));
        } catch (ArithmeticException | NumberFormatException e) {
            throw new IllegalArgumentException(expected, e);
        }
    }

    /** Parses a size, or {@code none} as {@link Long#MAX_VALUE}. */
    static long bound(String text) {
        long bytes = text.equalsIgnoreCase("none") ? Long.MAX_VALUE : bytes(text);
        if (bytes < BOUND_MIN) {
            throw new IllegalArgumentException("must be at least 1MB, or none");
        }
        return bytes;
    }

    /** Parses {@code 10m} or {@code PT10M}, or {@code none} as null. */
    static @Nullable Duration timeToLive(String text) {
        if (text.equalsIgnoreCase("none")) {
            return null;
        }
        String expected =
                "must be a positive duration, such as 500ms, 30s, 10m, 2h, 7d or PT10M, or none";
        Matcher time = TIME.matcher(text);
        try {
            Duration duration =
                    time.matches()
                            ? Duration.of(Long.parseLong(time.group(1)), unit(time.group(2)))
                            : Duration.parse(text);
            if (duration.toMillis() <= 0) {
                throw new IllegalArgumentException(expected);
            }
            return duration;
        } catch (ArithmeticException | DateTimeParseException e) {
            throw new IllegalArgumentException(expected, e);
        }
    }

    private static ChronoUnit unit(String symbol) {
        return switch (symbol) {
            case "ms" -> ChronoUnit.MILLIS;
            case "s" -> ChronoUnit.SECONDS;
            case "m" -> ChronoUnit.MINUTES;
            case "h" -> ChronoUnit.HOURS;
            default -> ChronoUnit.DAYS;
        };
    }

    /** Parses the name of a compression, ignoring case. */
    static Compression compression(String text) {
        try {
            return Compression.valueOf(text.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("must be auto, none, lz4 or zstd", e);
        }
    }

    /**
     * Parses a version. Rejects an unexpanded placeholder, which would be the same in every
     * release.
     */
    static String version(String text) {
        if (text.isEmpty() || text.matches(".*\\$\\{.*|@.*@")) {
            throw new IllegalArgumentException(
                    "must be text that changes with each release; placeholders are not expanded");
        }
        return text;
    }

    /**
     * Returns true if the text is {@code first}, and false if it is {@code second}, ignoring case.
     */
    static boolean isFirst(String text, String first, String second) {
        if (!text.equalsIgnoreCase(first) && !text.equalsIgnoreCase(second)) {
            throw new IllegalArgumentException("must be " + first + " or " + second);
        }
        return text.equalsIgnoreCase(first);
    }
}
