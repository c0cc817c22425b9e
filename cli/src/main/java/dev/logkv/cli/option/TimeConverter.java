package dev.logkv.cli.option;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses a point in time: ISO 8601 like {@code 2026-03-01T14:30:00Z}, {@code now}, or {@code 10m
 * ago}. A space may replace the T, and seconds and zone are optional. A date, {@code today} and
 * {@code yesterday} mean the start of the day. The default zone is UTC, as in all output.
 */
public final class TimeConverter implements ITypeConverter<Instant> {

    private static final String AGO = " ago";
    private static final Pattern DATE = Pattern.compile("\\d{4}-\\d{2}-\\d{2}");
    private static final Pattern ZONE = Pattern.compile(".*(Z|[+-]\\d{2}(:?\\d{2})?|])");
    private static final Pattern SHORT_OFFSET = Pattern.compile("(.*[+-]\\d{2})(\\d{2})?");

    private final InstantSource clock;

    public TimeConverter() {
        this(InstantSource.system());
    }

    public TimeConverter(InstantSource clock) {
        this.clock = clock;
    }

    @Override
    public Instant convert(String text) {
        String time = text.strip();
        try {
            if (time.endsWith(AGO)) {
                String span = time.substring(0, time.length() - AGO.length());
                return clock.instant().minus(new DurationConverter().convert(span.strip()));
            }
            if (time.equalsIgnoreCase("now")) {
                return clock.instant();
            }
            if (time.equalsIgnoreCase("today") || time.equalsIgnoreCase("yesterday")) {
                Instant today = clock.instant().truncatedTo(ChronoUnit.DAYS);
                return today.minus(time.length() == 5 ? 0 : 1, ChronoUnit.DAYS);
            }
            if (DATE.matcher(time).matches()) {
                return LocalDate.parse(time).atStartOfDay().toInstant(ZoneOffset.UTC);
            }
            String iso =
                    time.replaceFirst("(?i) *(z|utc|gmt)$", "Z")
                            .replaceFirst("(?<=^\\d{4}-\\d{2}-\\d{2})[ Tt]+", "T")
                            .replaceFirst("T(?=\\d:)", "T0")
                            .replaceFirst(" (?=[+-])", "");
            int clockTime = iso.indexOf('T') + 1;
            return clockTime > 0 && ZONE.matcher(iso.substring(clockTime)).matches()
                    ? ZonedDateTime.parse(withColon(iso)).toInstant()
                    : LocalDateTime.parse(iso).toInstant(ZoneOffset.UTC);
        } catch (DateTimeException e) {
            throw new TypeConversionException(
                    "'%s' is not a time%s; use 2026-03-01T14:30:00Z, 2026-03-01 14:30 (UTC),"
                                    .formatted(text, reason(time))
                            + " 2026-03-01 (midnight UTC) or '10m ago'");
        }
    }

    /** Normalizes an offset like +0100 or +01 to +01:00, the only form that the parser accepts. */
    private static String withColon(String iso) {
        var offset = SHORT_OFFSET.matcher(iso);
        if (!offset.matches() || iso.endsWith("]")) {
            return iso;
        }
        return offset.group(1) + ":" + (offset.group(2) == null ? "00" : offset.group(2));
    }

    private static String reason(String time) {
        if (time.matches("\\d{1,2}:\\d{2}.*")) {
            return ", because the day is missing";
        }
        if (time.matches("\\d{1,2}[./-]\\d{1,2}[./-]\\d{2,4}.*")) {
            return ", because the order of day and month is ambiguous";
        }
        return "";
    }
}
