package dev.logkv.cli.option;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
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

    /** Refuses a time without a zone where its writer may mean the machine's local time. */
    public static final class Unambiguous implements ITypeConverter<Instant> {
        @Override
        public Instant convert(String text) {
            return new TimeConverter(InstantSource.system(), ZoneId.systemDefault()).convert(text);
        }
    }

    private final InstantSource clock;
    private final ZoneId localZone;

    public TimeConverter() {
        this(InstantSource.system(), ZoneOffset.UTC);
    }

    /**
     * Creates a converter.
     *
     * @param localZone a time without a zone is refused unless it is the same here as in UTC
     */
    public TimeConverter(InstantSource clock, ZoneId localZone) {
        this.localZone = localZone;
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
                LocalDate today = LocalDate.ofInstant(clock.instant(), localZone);
                return inUtc(text, today.minusDays(time.length() == 5 ? 0 : 1).atStartOfDay());
            }
            if (DATE.matcher(time).matches()) {
                return inUtc(text, LocalDate.parse(time).atStartOfDay());
            }
            String iso =
                    time.replaceFirst("(?i) *(z|utc|gmt)$", "Z")
                            .replaceFirst("(?<=^\\d{4}-\\d{2}-\\d{2})[ Tt]+", "T")
                            .replaceFirst("T(?=\\d:)", "T0")
                            .replaceFirst(" (?=[+-])", "");
            int clockTime = iso.indexOf('T') + 1;
            return clockTime > 0 && ZONE.matcher(iso.substring(clockTime)).matches()
                    ? ZonedDateTime.parse(withColon(iso)).toInstant()
                    : inUtc(text, LocalDateTime.parse(iso));
        } catch (DateTimeException e) {
            throw new TypeConversionException(
                    "'%s' is not a time%s; use 2026-03-01T14:30:00Z, 2026-03-01 14:30 UTC,"
                                    .formatted(text, reason(time))
                            + " 2026-03-01 14:30+01:00 or '10m ago'");
        }
    }

    private Instant inUtc(String text, LocalDateTime time) {
        if (!localZone.getRules().getValidOffsets(time).equals(List.of(ZoneOffset.UTC))) {
            throw new TypeConversionException(
                    "'%s' has no time zone; write %s for the local time in %s, or %s for UTC"
                            .formatted(
                                    text,
                                    time.atZone(localZone).toOffsetDateTime(),
                                    localZone,
                                    time.atOffset(ZoneOffset.UTC)));
        }
        return time.toInstant(ZoneOffset.UTC);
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
