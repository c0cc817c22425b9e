package dev.logkv.cli.time;

import dev.logkv.cli.option.TimeConverter;
import dev.logkv.cli.record.AmbiguousValue;
import dev.logkv.cli.time.TimeFormat.Epoch;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.TypeConversionException;

/**
 * Writes the times of one column in UTC with nine decimals, so that they sort in time order.
 *
 * <p>Without a format, a time is an ISO 8601 date or a count since 1970 whose number of digits
 * gives the unit. Many real counts also read as dates, so a column is refused only if all its
 * counts do, and that is unlikely to be chance. A first count is refused at once if it reads as a
 * date with the full year first, such as 2024010122, and would otherwise be a time over a year in
 * the future. Not thread-safe.
 */
final class TimeKey {

    private static final Pattern ISO_DATE = Pattern.compile("\\d{4}-.{0,100}", Pattern.DOTALL);
    private static final Pattern COMPACT_DATE =
            Pattern.compile(
                    "(19|20)\\d\\d(0[1-9]|1[0-2])(0[1-9]|[12]\\d|3[01])(([01]\\d|2[0-4])\\d{0,13})?([.,]\\d+)?");
    private static final String COMPACT_PATTERN = "yyyyMMddHHmmssSSSSSSSSS";

    private static final String DAY = "(0[1-9]|[12]\\d|3[01])";
    private static final String MONTH = "(0[1-9]|1[0-2])";
    private static final String HOUR = "([01]\\d|2[0-3])";

    /** Date patterns of ten digits, which can be mistaken for seconds since 1970. */
    private static final List<Lookalike> LOOKALIKES =
            Stream.of("yyMMddHHmm", "ddMMyyyyHH", "MMddyyyyHH", "ddMMyyHHmm", "MMddyyHHmm")
                    .map(Lookalike::of)
                    .toList();

    private record Lookalike(String pattern, Pattern digits) {

        static Lookalike of(String pattern) {
            String regex =
                    pattern.replace("dd", DAY)
                            .replace("MM", MONTH)
                            .replace("yyyy", "(19|20)yy")
                            .replace("yy", "\\d\\d")
                            .replace("HH", HOUR)
                            .replace("mm", "[0-5]\\d");
            return new Lookalike(pattern, Pattern.compile(regex));
        }
    }

    /** The unit by number of integer digits; valid for times from 2001 to 2286. */
    private static final Map<Integer, Epoch> UNITS =
            Map.of(
                    10, Epoch.SECONDS,
                    13, Epoch.MILLISECONDS,
                    16, Epoch.MICROSECONDS,
                    19, Epoch.NANOSECONDS);

    /** So many different counts do not all read as dates by chance. */
    private static final int DATES_CERTAIN = 200;

    /** The same, for counts that span more than a day. */
    private static final int DATES_OVER_A_DAY = 10;

    private static final Duration YEAR = Duration.ofDays(366);

    private static final DateTimeFormatter KEY =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.nnnnnnnnn'Z'")
                    .withZone(ZoneOffset.UTC);

    private final @Nullable TimeFormat format;

    private final Instant now;

    /** The date patterns that have matched every count in the column so far. */
    private final List<Lookalike> lookalikes = new ArrayList<>(LOOKALIKES);

    /** The first different counts, while all of them also read as dates. */
    private final TreeSet<Instant> doubtful = new TreeSet<>();

    /** How the first count was read, or null if there has been none. */
    private @Nullable String remark;

    private @Nullable Epoch lastUnit;
    private Instant lastTime = Instant.EPOCH;

    /**
     * Creates the converter for one column.
     *
     * @param format the format that the user has given, or null to detect it
     */
    TimeKey(@Nullable TimeFormat format, Instant now) {
        this.now = now;
        this.format = format;
    }

    /**
     * Returns a time in its sortable form.
     *
     * @throws IllegalArgumentException if the time is not understood
     */
    String apply(String value) {
        String text = value.strip();
        String key = KEY.format(format == null ? detect(text) : format.parse(text));
        if (!Character.isDigit(key.charAt(0))) {
            throw TimeFormat.refusal(text, "is outside the years 0 to 9999");
        }
        return key;
    }

    private Instant detect(String text) {
        if (ISO_DATE.matcher(text).matches()) {
            try {
                return new TimeConverter().convert(text);
            } catch (TypeConversionException e) {
                throw new IllegalArgumentException(e.getMessage() + ", or --time-format", e);
            }
        }
        Epoch unit = unitOf(text);
        if (unit == null) {
            throw TimeFormat.refusal(
                    text,
                    "is not an unambiguous time; use 2026-03-01T14:30:00Z, or " + advice(text));
        }
        Instant time = unit.parse(text);
        if (remark == null) {
            if (COMPACT_DATE.matcher(text).matches() && time.isAfter(now.plus(YEAR))) {
                throw new AmbiguousValue(
                        "'%s' could be a date, or %s since 1970 (%s); use --time-format %s or --time-format %s"
                                .formatted(text, unit, time, compactPattern(text), unit));
            }
            lookalikes.addFirst(new Lookalike(compactPattern(text), COMPACT_DATE));
            remark = "%s since 1970 (%s is %s)".formatted(unit, text, time);
        }
        checkUnit(text, unit, time);
        lookalikes.removeIf(lookalike -> !lookalike.digits().matcher(text).matches());
        if (!lookalikes.isEmpty() && doubtful.size() < DATES_CERTAIN) {
            doubtful.add(time);
        }
        return time;
    }

    /**
     * Refuses a change of the unit, unless the times continue, as when a source adds precision.
     * Milliseconds of early 1970 have as many digits as today's seconds.
     */
    private void checkUnit(String text, Epoch unit, Instant time) {
        if (lastUnit != null
                && unit != lastUnit
                && Duration.between(lastTime, time).abs().toDays() > YEAR.toDays()) {
            throw new AmbiguousValue(
                    "'%s' looks like %s since 1970, but the previous time is in %s; give the unit with --time-format"
                            .formatted(text, unit, lastUnit));
        }
        lastUnit = unit;
        lastTime = time;
    }

    /** Returns the unit of a count. Leading zeros count as digits, unless no unit then fits. */
    private static @Nullable Epoch unitOf(String text) {
        BigDecimal count = Epoch.number(text);
        if (count == null || text.startsWith("-")) {
            return null;
        }
        Epoch written = UNITS.get(leadingDigits(text));
        boolean hasExponent = text.indexOf('e') >= 0 || text.indexOf('E') >= 0;
        return written == null || hasExponent
                ? UNITS.get(count.precision() - count.scale())
                : written;
    }

    private static int leadingDigits(String text) {
        return (int) text.chars().takeWhile(Character::isDigit).count();
    }

    private static String advice(String text) {
        return COMPACT_DATE.matcher(text).matches()
                ? "--time-format " + compactPattern(text) + " if it is a date"
                : "--time-format with a unit such as seconds or a pattern such as dd/MM/yyyy";
    }

    private static String compactPattern(String text) {
        return COMPACT_PATTERN.substring(
                0, Math.min(leadingDigits(text), COMPACT_PATTERN.length()));
    }

    /** Describes the unit that was assumed for the counts so far, or returns null. */
    @Nullable String remark() {
        return remark;
    }

    /**
     * Returns whether all counts so far read as dates, and are too many or too far ahead for
     * chance.
     */
    boolean areProbablyDates() {
        return !lookalikes.isEmpty()
                && !doubtful.isEmpty()
                && (doubtful.last().isAfter(now.plus(YEAR))
                        || doubtful.size() >= DATES_CERTAIN
                        || (doubtful.size() >= DATES_OVER_A_DAY
                                && Duration.between(doubtful.first(), doubtful.last()).toDays()
                                        > 0));
    }

    /** Describes both readings of counts that all read as dates. */
    String doubt() {
        return "every value could be a date, or %s; choose with %s".formatted(remark, choices());
    }

    /** Returns a warning if the counts so far may have been misread, or null. */
    @Nullable String warning() {
        return remark == null || lookalikes.isEmpty() || areProbablyDates()
                ? null
                : "was read as %s, but every value could also be a date; choose with %s"
                        .formatted(remark, choices());
    }

    private String choices() {
        return Stream.concat(Stream.of(lastUnit), lookalikes.stream().map(Lookalike::pattern))
                .map(choice -> "--time-format " + choice)
                .collect(Collectors.joining(" or "));
    }
}
