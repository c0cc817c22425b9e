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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses the cells of one file for a typed bucket, in the forms that databases and spreadsheets
 * write. Throws {@link AmbiguousValue} for a cell with two readings that neither the file nor an
 * option settles. Not thread-safe.
 */
final class CellParser {

    private static final Set<String> INTEGERS =
            Set.of("byte", "short", "int", "long", "counter", "bigInteger");
    private static final Set<String> FRACTIONS = Set.of("float", "double", "decimal", "decimalKey");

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

    private final CellOptions options;
    private final NumberParser numbers;

    /** The converters of the columns that have had counts since 1970. */
    private final Map<String, ColumnForm> epochCounts = new LinkedHashMap<>();

    /**
     * Creates a parser.
     *
     * @param laterNumbers the cells of all numeric columns, from the current row on
     */
    CellParser(CellOptions options, NumberParser.Origin origin, LaterValues laterNumbers) {
        this.options = options;
        numbers = new NumberParser(options.decimalMark(), origin, laterNumbers);
    }

    static boolean isNumber(StoredCodecs.Type type) {
        String kind = type.scalarKind();
        return INTEGERS.contains(kind) || FRACTIONS.contains(kind);
    }

    CellOptions options() {
        return options;
    }

    /** Describes the formats that were detected in the cells so far. */
    List<String> remarks() {
        return epochCounts.entrySet().stream()
                .filter(each -> each.getValue().remark() != null)
                .map(
                        each ->
                                "column '%s' has %s"
                                        .formatted(each.getKey(), each.getValue().remark()))
                .toList();
    }

    /** Returns the warnings about the formats that were detected in the cells so far. */
    List<String> warnings() {
        return ColumnForm.warnings(epochCounts);
    }

    /**
     * Converts a key column's value by a form that the user has chosen.
     *
     * @param type the type of that part of the key, or null if the bucket has no types
     */
    String apply(
            ColumnForm form, StoredCodecs.@Nullable Type type, String value, boolean isLiteral) {
        boolean isInteger = type != null && INTEGERS.contains(type.scalarKind());
        boolean isLocal = form.isNumber() && !isLiteral;
        return form.apply(isLocal ? numbers.normalize(value.strip(), isInteger) : value);
    }

    /** Returns a cell as a node of a tree for the type's codec; see {@link #normalize}. */
    Object parse(String column, StoredCodecs.Type type, String text, boolean isLiteral) {
        if (!type.scalarKind().isEmpty()) {
            return type.parse(normalize(column, type, text, isLiteral));
        }
        if (text.startsWith("{") && (type.kind().equals("list") || type.kind().equals("set"))) {
            throw new IllegalArgumentException(
                    "'%s' is not a JSON array; export an array of PostgreSQL with to_json(%s)"
                            .formatted(Excerpt.of(text), Excerpt.of(column)));
        }
        try {
            return Json.tree(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "%s; write it like %s".formatted(e.getMessage(), type.example()), e);
        }
    }

    /** Rewrites the decimal mark and the grouping if the type is a number. */
    String number(StoredCodecs.Type type, String cell) {
        return isNumber(type)
                ? numbers.normalize(cell, INTEGERS.contains(type.scalarKind()))
                : cell;
    }

    /**
     * Rewrites a scalar in the form that its type parses. Text in no known form stays as it is.
     *
     * @param isLiteral whether a number has a decimal point in every locale, as in JSON
     */
    String normalize(String column, StoredCodecs.Type type, String cell, boolean isLiteral) {
        String text = isLiteral ? cell.strip() : number(type, cell.strip());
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
                    time(column, type, text);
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

    private String time(String column, StoredCodecs.Type type, String text) {
        Pattern usual = USUAL_TIMES.get(type.scalarKind());
        if (usual != null && options.timeFormat() == null && usual.matcher(text).matches()) {
            return text;
        }
        String iso = time(column, type.scalarKind(), text);
        if (iso == null && !OTHER_ISO.matcher(text).matches()) {
            throw new IllegalArgumentException(
                    "'%s' is in no known form; write it like %s, or give its --time-format"
                            .formatted(Excerpt.of(text), type.example()));
        }
        return iso == null ? text : iso;
    }

    /** Rewrites a date or a time in the form of a scalar kind. Returns null for an unknown form. */
    @Nullable String time(String column, String kind, String text) {
        try {
            TemporalAccessor fields = fields(text);
            if (fields == null) {
                return kind.startsWith("date") ? null : epochCount(column, text);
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

    private @Nullable String epochCount(String column, String text) {
        Supplier<ColumnForm> forms = options.epochCounts();
        return forms == null || !COUNT.matcher(text).matches()
                ? null
                : epochCounts.computeIfAbsent(column, _ -> forms.get()).apply(text);
    }

    private @Nullable TemporalAccessor fields(String text) {
        Function<String, TemporalAccessor> timeFormat = options.timeFormat();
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
        ZoneId known = own == null ? options.zone() : own;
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
