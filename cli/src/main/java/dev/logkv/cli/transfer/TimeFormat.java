package dev.logkv.cli.transfer;

import dev.logkv.cli.record.Excerpt;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The format of a time column: a count since 1970, or a date pattern. */
sealed interface TimeFormat {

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

    /** A date with an optional time and zone, which default to midnight and UTC. */
    record Patterned(String pattern, DateTimeFormatter formatter) implements TimeFormat {

        @Override
        public TemporalAccessor fields(String text) {
            try {
                return formatter.parse(text);
            } catch (DateTimeException e) {
                throw refusal(text, "is not a time of the form " + pattern);
            }
        }

        @Override
        public Instant parse(String text) {
            TemporalAccessor parsed = fields(text);
            if (parsed.isSupported(ChronoField.INSTANT_SECONDS)) {
                return Instant.from(parsed);
            }
            LocalTime time = parsed.query(TemporalQueries.localTime());
            ZoneId zone = parsed.query(TemporalQueries.zone());
            // The converter has checked that the pattern has a complete date.
            return ZonedDateTime.of(
                            LocalDate.from(parsed),
                            time == null ? LocalTime.MIDNIGHT : time,
                            zone == null ? ZoneOffset.UTC : zone)
                    .toInstant();
        }
    }

    private static IllegalArgumentException refusal(String text, String problem) {
        return new IllegalArgumentException("'" + Excerpt.of(text) + "' " + problem);
    }

    /** Reads the argument of {@code --time-format}. */
    final class Converter implements ITypeConverter<TimeFormat> {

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
            Patterned format = patterned(text);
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
        private static @Nullable Patterned patterned(String pattern) {
            try {
                DateTimeFormatter formatter =
                        new DateTimeFormatterBuilder()
                                .parseCaseInsensitive()
                                .appendPattern(pattern)
                                .parseDefaulting(ChronoField.ERA, 1)
                                .toFormatter(Locale.US)
                                .withResolverStyle(ResolverStyle.STRICT);
                var format = new Patterned(pattern, formatter);
                DateTimeFormatter printer = formatter.withZone(ZoneId.of("UTC"));
                String sample = printer.format(SAMPLE);
                return printer.format(format.parse(sample)).equals(sample) ? format : null;
            } catch (IllegalArgumentException | DateTimeException e) {
                return null;
            }
        }
    }
}
