package dev.logkv.cli.time;

import dev.logkv.cli.record.AmbiguousValue;
import dev.logkv.cli.record.Excerpt;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalField;
import java.time.temporal.TemporalQueries;
import java.time.temporal.WeekFields;
import java.util.List;
import java.util.Locale;
import java.util.TimeZone;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A pattern of a date with an optional time and zone, which default to midnight and UTC. A year of
 * two digits needs a century, and a zone name that several regions use needs a zone. Immutable.
 */
final class TimePattern implements TimeFormat {

    /**
     * The century of two-digit years if the user has given none, by which they are recognized. As a
     * multiple of 400, it has the leap years of 2000.
     */
    private static final int UNKNOWN_CENTURY = 1_000_000;

    /** Matches quoted text, or the letters of a year that may have two digits. */
    private static final Pattern SHORT_YEAR = Pattern.compile("'[^']*'|([yuY])(?:\\1{2,}+|(\\1?))");

    /** Abbreviations of several offsets. CST, for example, is used in Chicago, China and Cuba. */
    private static final Pattern SHARED_ZONE_NAME =
            Pattern.compile(
                    "(?i)(?<![\\p{L}/])(AMT|AST|BST|CDT|CST|GST|IST|PST|SST)(?![\\p{L}\\d])");

    private static final Pattern NOT_A_LETTER = Pattern.compile("\\P{L}+");
    private static final DateTimeFormatter ZONE_NAME = DateTimeFormatter.ofPattern("z", Locale.US);

    private final String pattern;
    private final @Nullable Integer centuryStart;
    private final List<ZoneId> zones;
    private final DateTimeFormatter formatter;
    private final boolean hasShortYear;
    private final boolean hasZoneName;

    /**
     * Compiles a pattern.
     *
     * @param centuryStart the first of the hundred years that two digits can mean, or null
     * @param zones the zones that ambiguous zone names can mean
     * @throws IllegalArgumentException if the pattern is invalid
     */
    TimePattern(String pattern, @Nullable Integer centuryStart, List<ZoneId> zones) {
        this.pattern = pattern;
        this.centuryStart = centuryStart;
        this.zones = List.copyOf(zones);
        var builder = new DateTimeFormatterBuilder().parseCaseInsensitive();
        int end = 0;
        for (Matcher year = SHORT_YEAR.matcher(pattern); year.find(); ) {
            if (year.group(2) != null) {
                builder.appendPattern(pattern.substring(end, year.start()))
                        .appendValueReduced(
                                yearField(year.group(1)),
                                2,
                                year.group(2).isEmpty() ? 4 : 2,
                                centuryStart == null ? UNKNOWN_CENTURY : centuryStart);
                end = year.end();
            }
        }
        hasShortYear = end > 0;
        hasZoneName = pattern.replaceAll("'[^']*'", "").matches(".*[zv].*");
        formatter =
                builder.appendPattern(pattern.substring(end))
                        .parseDefaulting(ChronoField.ERA, 1)
                        .toFormatter(Locale.US)
                        .withResolverStyle(ResolverStyle.STRICT);
    }

    private static TemporalField yearField(String letter) {
        return switch (letter) {
            case "y" -> ChronoField.YEAR_OF_ERA;
            case "u" -> ChronoField.YEAR;
            default -> WeekFields.of(Locale.US).weekBasedYear();
        };
    }

    /** Returns this pattern with the options that settle its ambiguous values. */
    TimePattern with(@Nullable Integer centuryStart, List<ZoneId> zones) {
        return new TimePattern(pattern, centuryStart, zones);
    }

    boolean hasShortYear() {
        return hasShortYear;
    }

    boolean hasZoneName() {
        return hasZoneName;
    }

    /** Returns a formatter that prints an instant in UTC. */
    DateTimeFormatter printer() {
        return formatter.withZone(ZoneId.of("UTC"));
    }

    @Override
    public TemporalAccessor fields(String text) {
        TemporalAccessor fields;
        try {
            fields = formatter.parse(text);
        } catch (DateTimeException e) {
            // A weekday contradicts the date in the wrong century.
            boolean lacksCentury = hasShortYear && centuryStart == null;
            throw TimeFormat.refusal(
                    text,
                    "is not a time of the form "
                            + pattern
                            + (lacksCentury ? ", or needs --century-start" : ""));
        }
        if (hasShortYear
                && centuryStart == null
                && local(fields).getYear() >= UNKNOWN_CENTURY - 1) {
            throw new AmbiguousValue(
                    "'%s' has a year of two digits; give the earliest year that it can mean, like --century-start 1930 for 1930 to 2029"
                            .formatted(Excerpt.of(text)));
        }
        return hasZoneName ? inNamedZone(text, fields) : fields;
    }

    /**
     * Settles a zone name by the user's zones if several regions use it, or it is out of season.
     */
    private TemporalAccessor inNamedZone(String text, TemporalAccessor fields) {
        Matcher shared = SHARED_ZONE_NAME.matcher(text);
        boolean isShared = shared.find();
        String name = isShared ? shared.group() : nameOutOfSeason(text, fields);
        if (name == null) {
            return fields;
        }
        ZonedDateTime time = firstWithName(zones, local(fields), name);
        if (time != null) {
            return time;
        }
        String problem =
                isShared
                        ? "several zones are called %s; give one that has this name at that time, like --zone America/Chicago for CST"
                                .formatted(name)
                        : outOfSeason(name, fields);
        throw new AmbiguousValue("'" + Excerpt.of(text) + "': " + problem);
    }

    /**
     * Returns the text's zone name if it belongs to the other season of the parsed zone. The parser
     * reads MST in July as Denver's MDT, an hour from Phoenix's MST.
     */
    private static @Nullable String nameOutOfSeason(String text, TemporalAccessor fields) {
        ZoneId parsed = fields.query(TemporalQueries.zoneId());
        if (parsed == null || parsed.getRules().isFixedOffset()) {
            return null;
        }
        boolean isSummer = parsed.getRules().isDaylightSavings(instant(fields));
        String other =
                TimeZone.getTimeZone(parsed).getDisplayName(!isSummer, TimeZone.SHORT, Locale.US);
        return NOT_A_LETTER.splitAsStream(text).anyMatch(other::equalsIgnoreCase) ? other : null;
    }

    /**
     * Describes a name that is out of season, with a zone that has it at that time if there is one.
     */
    private static String outOfSeason(String name, TemporalAccessor fields) {
        List<ZoneId> regions =
                ZoneId.getAvailableZoneIds().stream().sorted().map(ZoneId::of).toList();
        ZonedDateTime example = firstWithName(regions, local(fields), name);
        return "at that time, zones that change their clocks have %s, not %s; correct the name%s"
                .formatted(
                        ZONE_NAME.format(instant(fields).atZone(ZoneId.from(fields))),
                        name,
                        example == null
                                ? ""
                                : ", or give a zone that keeps it, like --zone "
                                        + example.getZone());
    }

    /** Returns a time in the first zone that has a name at that time, or null if none has. */
    private static @Nullable ZonedDateTime firstWithName(
            List<ZoneId> candidates, LocalDateTime local, String name) {
        return candidates.stream()
                .map(local::atZone)
                .flatMap(time -> Stream.of(time, time.withLaterOffsetAtOverlap()))
                .filter(time -> ZONE_NAME.format(time).equalsIgnoreCase(name))
                .findFirst()
                .orElse(null);
    }

    @Override
    public Instant parse(String text) {
        return instant(fields(text));
    }

    private static Instant instant(TemporalAccessor fields) {
        if (fields.isSupported(ChronoField.INSTANT_SECONDS)) {
            return Instant.from(fields);
        }
        ZoneId own = fields.query(TemporalQueries.zone());
        return local(fields).atZone(own == null ? ZoneOffset.UTC : own).toInstant();
    }

    /** Returns the date and time. Every accepted format has a date. */
    static LocalDateTime local(TemporalAccessor fields) {
        LocalTime time = fields.query(TemporalQueries.localTime());
        return LocalDate.from(fields).atTime(time == null ? LocalTime.MIDNIGHT : time);
    }
}
