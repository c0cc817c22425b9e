package dev.logkv.cli.time;

import dev.logkv.cli.record.AmbiguousValue;
import dev.logkv.cli.record.Excerpt;
import dev.logkv.engine.tool.StoredCodecs;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses the times of one file, in the forms that databases and spreadsheets write. Throws {@link
 * AmbiguousValue} for a time with two readings that no option settles. Not thread-safe.
 */
public final class TimeParser {

    /** Matches a time that only the type's parser knows, such as one with a region. */
    private static final Pattern OTHER_ISO = Pattern.compile("[+-]?\\d{4,}-\\d\\d-\\d\\d([Tt].*)?");

    /** The forms that need no rewriting, by scalar kind. Parsing a time is slow. */
    private static final Map<String, Pattern> USUAL_TIMES =
            Map.of(
                    "date", Pattern.compile("\\d{4}-\\d\\d-\\d\\d"),
                    "instant", Pattern.compile("[\\d-]{10}T\\d\\d:\\d\\d:[\\d.]+Z"));

    private static final Pattern COUNT = Pattern.compile("\\d+([.,][\\deE+]+)?");
    private static final Pattern TIME =
            Pattern.compile(
                    "(\\d{4}-\\d\\d-\\d\\d)(?:[ T](\\d\\d?:[\\d:.]+) ?(Z|UTC|[+-][\\d:]+)?)?");
    private static final Pattern INTERVAL =
            Pattern.compile("(?:(-?\\d+) days? ?)?(?:([+-]?)(\\d+):(\\d\\d):([\\d.]+))?");

    private final @Nullable TimeFormat format;
    private final @Nullable ZoneId zone;
    private final TimeColumns keyColumns;

    /** The columns of a typed bucket that have had counts since 1970. */
    private final TimeColumns countColumns = new TimeColumns(null);

    public TimeParser(TimeRule rule) {
        format = rule.format();
        zone = rule.zone();
        keyColumns = new TimeColumns(format);
    }

    /** Returns the {@code --time-key} columns. */
    public TimeColumns keyColumns() {
        return keyColumns;
    }

    /** Returns the other columns whose unit had to be detected. */
    public TimeColumns countColumns() {
        return countColumns;
    }

    /** Parses the expiry time of a row. */
    public Instant expiry(String column, String text) {
        try {
            return Instant.parse(
                    Objects.requireNonNullElse(rewrite(column, "instant", text), text));
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(
                    "the expiry is not a time; write it like 2026-03-01T14:30:00Z", e);
        }
    }

    /** Rewrites an interval of PostgreSQL, such as {@code 2 days 01:30:00}, in ISO 8601. */
    public static String duration(String text) {
        Matcher parts = INTERVAL.matcher(text);
        if (text.isEmpty() || !parts.matches()) {
            return text;
        }
        String time =
                parts.group(3) == null
                        ? ""
                        : "T%1$s%2$sH%1$s%3$sM%1$s%4$sS"
                                .formatted(
                                        parts.group(2),
                                        parts.group(3),
                                        parts.group(4),
                                        parts.group(5));
        return "P" + Objects.requireNonNullElse(parts.group(1), "0") + "D" + time;
    }

    /** Rewrites a date or a time in the form that its type parses. */
    public String normalize(String column, StoredCodecs.Type type, String text) {
        Pattern usual = USUAL_TIMES.get(type.scalarKind());
        if (usual != null && format == null && usual.matcher(text).matches()) {
            return text;
        }
        String iso = rewrite(column, type.scalarKind(), text);
        if (iso == null && !OTHER_ISO.matcher(text).matches()) {
            throw new IllegalArgumentException(
                    "'%s' is in no known form; write it like %s, or give its --time-format"
                            .formatted(Excerpt.of(text), type.example()));
        }
        return iso == null ? text : iso;
    }

    /** Rewrites a date or a time in the form of a scalar kind. Returns null for an unknown form. */
    private @Nullable String rewrite(String column, String kind, String text) {
        try {
            TemporalAccessor fields = fields(text);
            if (fields == null) {
                boolean isCount = !kind.startsWith("date") && COUNT.matcher(text).matches();
                return isCount ? countColumns.sortable(column, text) : null;
            }
            LocalDateTime local = TimePattern.local(fields);
            ZoneId own = fields.query(TemporalQueries.zone());
            return switch (kind) {
                case "date" ->
                        own == null && local.toLocalTime().equals(LocalTime.MIDNIGHT)
                                ? local.toLocalDate().toString()
                                : text;
                case "dateTime" -> own == null ? local.toString() : text;
                case "instant" -> zoned(local, own, text).toInstant().toString();
                case "offsetDateTime" -> zoned(local, own, text).toOffsetDateTime().toString();
                default -> zoned(local, own, text).toString();
            };
        } catch (DateTimeException e) {
            return text; // the type's parser refuses it, with an example
        }
    }

    private @Nullable TemporalAccessor fields(String text) {

        Matcher iso = TIME.matcher(text);
        try {
            if (format != null) {
                return format.fields(text);
            }
        } catch (IllegalArgumentException e) {
            if (!iso.matches()) {
                throw e;
            } // other columns may be in ISO 8601
        }
        if (!iso.matches()) {
            return null;
        }
        String time = Objects.requireNonNullElse(iso.group(2), "00:00");
        var local = LocalDateTime.parse(iso.group(1) + (time.charAt(1) == ':' ? "T0" : "T") + time);
        return iso.group(3) == null
                ? local
                : local.atOffset(ZoneOffset.of(iso.group(3).replace("UTC", "Z")));
    }

    private ZonedDateTime zoned(LocalDateTime local, @Nullable ZoneId own, String text) {
        ZoneId known = own == null ? zone : own;
        if (known == null) {
            throw new AmbiguousValue(
                    "'%s' has no time zone; give the zone of such times, like --zone UTC or --zone Europe/Berlin"
                            .formatted(text));
        }
        if (known.getRules().getValidOffsets(local).size() != 1) {
            throw new IllegalArgumentException(
                    "'%s' is skipped or repeated by a clock change in %s; add its offset, like %s%s"
                            .formatted(text, known, local, known.getRules().getOffset(local)));
        }
        return local.atZone(known);
    }
}
