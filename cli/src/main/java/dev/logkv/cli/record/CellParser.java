package dev.logkv.cli.record;

import dev.logkv.engine.tool.StoredCodecs;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The user's options for a typed bucket's table, and the parser of its cells, which takes the forms
 * that databases and spreadsheets write.
 *
 * @param zone the zone of times that have none, or null to refuse them
 * @param timeFormat parses the user's own format of times, or null
 * @param nullText the text of a cell that means null, or null
 * @param ignored the columns that are not imported
 */
public record CellParser(
        @Nullable ZoneId zone,
        @Nullable Function<String, TemporalAccessor> timeFormat,
        @Nullable String nullText,
        List<String> ignored) {
    /** The parser without options. */
    public static final CellParser DEFAULT = new CellParser(null, null, null, List.of());

    /** Part of the message for a local time that no format can make unambiguous. */
    static final String CLOCK_CHANGE = "is skipped or repeated by a clock change";

    private static final Pattern TIME =
            Pattern.compile(
                    "(\\d{4}-\\d\\d-\\d\\d)(?:[ T](\\d\\d?:[\\d:.]+) ?(Z|UTC|[+-][\\d:]+)?)?");
    private static final Pattern INTERVAL =
            Pattern.compile("(?:(-?\\d+) days? ?)?(?:([+-]?)(\\d+):(\\d\\d):([\\d.]+))?");

    /** Returns a cell as a node of a tree for the type's codec. */
    Object parse(StoredCodecs.Type type, String text) {
        if (!type.scalarKind().isEmpty()) {
            return type.parse(normalize(type, text));
        }
        try {
            return Json.tree(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "%s; write it like %s".formatted(e.getMessage(), type.example()), e);
        }
    }

    /** Rewrites a scalar in the form that its type parses. Text in no known form stays as it is. */
    String normalize(StoredCodecs.Type type, String cell) {
        String text = cell.strip();
        return switch (type.scalarKind()) {
            case "string" -> type.constants().isEmpty() ? cell : constant(text, type.constants());
            case "char" ->
                    cell.matches("\\\\u\\p{XDigit}{4}")
                            ? Character.toString(Integer.parseInt(cell.substring(2), 16))
                            : cell;
            case "boolean" ->
                    switch (text.toLowerCase(Locale.ROOT)) {
                        case "t", "1", "y", "yes" -> "true";
                        case "f", "0", "n", "no" -> "false";
                        default -> text;
                    };
            case "byte", "short", "int", "long", "counter", "bigInteger" ->
                    text.indexOf('.') < 0 ? text : text.replaceFirst("\\.0+$", "");
            case "float", "double" ->
                    text.indexOf('n') < 0
                            ? text
                            : text.replaceFirst("[Ii]nf$", "Infinity").replace("nan", "NaN");
            case "bytes" ->
                    text.startsWith("\\x") || text.startsWith("0x") ? text.substring(2) : text;
            case "time" -> text.indexOf(':') == 1 ? "0" + text : text;
            case "duration" -> duration(text);
            case "date", "dateTime", "instant", "offsetDateTime", "zonedDateTime" ->
                    time(type.scalarKind(), text);
            default -> text;
        };
    }

    private static String constant(String text, List<String> constants) {
        int index = constants.contains(text) ? -1 : ColumnNames.indexOf(text, constants);
        return index < 0 ? text : constants.get(index);
    }

    /** Rewrites an interval of PostgreSQL, such as {@code 2 days 01:30:00}, in ISO 8601. */
    private static String duration(String text) {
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

    /** Rewrites a date or a time in the form of a scalar kind. */
    String time(String kind, String text) {
        try {
            TemporalAccessor fields = fields(text);
            if (fields == null) {
                return text;
            }
            LocalTime time =
                    Objects.requireNonNullElse(
                            fields.query(TemporalQueries.localTime()), LocalTime.MIDNIGHT);
            LocalDateTime local = LocalDate.from(fields).atTime(time);
            ZoneId own = fields.query(TemporalQueries.zone());
            return switch (kind) {
                case "date" ->
                        own == null && time.equals(LocalTime.MIDNIGHT)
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
            if (timeFormat != null) {
                return timeFormat.apply(text);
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
                    "'%s' %s in %s; add its offset, like %s%s"
                            .formatted(
                                    text,
                                    CLOCK_CHANGE,
                                    known,
                                    local,
                                    known.getRules().getOffset(local)));
        }
        return local.atZone(known);
    }
}
