package dev.logkv.cli.transfer;

import dev.logkv.cli.transfer.TimeFormat.Epoch;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads the argument of {@code --time-format}. */
final class TimeFormatConverter implements ITypeConverter<TimeFormat> {

    /**
     * The time with which a pattern is tested. Its fields all differ and its hour is after noon, so
     * a pattern that loses information fails the round trip.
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
     * Compiles a pattern. Returns null if it is invalid or loses information, as {@code hh} does
     * without AM or PM.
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
