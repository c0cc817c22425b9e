package dev.logkv.cli.time;

import dev.logkv.cli.record.Excerpt;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.TemporalAccessor;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The format of a time column: a count since 1970, or a date pattern. */
interface TimeFormat {

    /**
     * Reads a time.
     *
     * @throws IllegalArgumentException if it does not have this format
     */
    Instant parse(String text);

    /** Reads a time like {@link #parse}, without supplying a zone that it lacks. */
    default TemporalAccessor fields(String text) {
        return parse(text).atZone(ZoneOffset.UTC);
    }

    /** A decimal count since 1970. Each unit is a thousandth of the one before. */
    enum Epoch implements TimeFormat {
        SECONDS,
        MILLISECONDS,
        MICROSECONDS,
        NANOSECONDS;

        private static final Pattern NUMBER =
                Pattern.compile("-?\\d{1,21}([.,]\\d{1,30}([eE]\\+?\\d{1,2})?)?");

        /**
         * Returns the exact number, or null if the text is not a number or a spreadsheet has
         * replaced its last digits with an exponent.
         */
        static @Nullable BigDecimal number(String text) {
            if (!NUMBER.matcher(text).matches()) {
                return null;
            }
            var number = new BigDecimal(text.replace(',', '.'));
            return number.scale() < 0 ? null : number;
        }

        @Override
        public Instant parse(String text) {
            BigDecimal count = number(text);
            // Reject a comma among the first five characters: it may be a thousands separator
            // instead of a decimal comma.
            if (count == null || (text.indexOf(',') >= 0 && text.indexOf(',') < 5)) {
                throw refusal(text, "is not a number of " + this + " since 1970");
            }
            BigDecimal[] parts =
                    count.movePointLeft(3 * exponent()).divideAndRemainder(BigDecimal.ONE);
            try {
                return Instant.ofEpochSecond(
                        parts[0].longValueExact(), parts[1].movePointRight(9).longValueExact());
            } catch (ArithmeticException | DateTimeException e) {
                throw refusal(text, "in " + this + " is out of range, or finer than a nanosecond");
            }
        }

        private int exponent() {
            return switch (this) {
                case SECONDS -> 0;
                case MILLISECONDS -> 1;
                case MICROSECONDS -> 2;
                case NANOSECONDS -> 3;
            };
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns the failure for text that does not have a format. */
    static IllegalArgumentException refusal(String text, String problem) {
        return new IllegalArgumentException("'" + Excerpt.of(text) + "' " + problem);
    }
}
