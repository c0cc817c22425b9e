package dev.logkv.cli.plan;

import dev.logkv.cli.record.Excerpt;
import dev.logkv.cli.record.Json;
import dev.logkv.cli.rows.ColumnNames;
import dev.logkv.cli.time.TimeParser;
import dev.logkv.engine.tool.StoredCodecs;
import java.util.List;
import java.util.Locale;
import java.util.Set;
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

    private final NumberParser numbers;
    private final TimeParser times;

    CellParser(NumberParser numbers, TimeParser times) {
        this.numbers = numbers;
        this.times = times;
    }

    static boolean isNumber(StoredCodecs.Type type) {
        String kind = type.scalarKind();
        return INTEGERS.contains(kind) || FRACTIONS.contains(kind);
    }

    /** Returns whether a type takes any text or bytes, and so has an empty value. */
    static boolean holdsText(StoredCodecs.Type type) {
        String kind = type.scalarKind();
        return type.constants().isEmpty()
                && (List.of("string", "bytes", "uri").contains(kind) || kind.startsWith("custom"));
    }

    TimeParser times() {
        return times;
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
        return isNumber(type) ? withPoint(type, cell) : cell;
    }

    /**
     * Rewrites a number with a decimal point and no grouping. Without a type, it may have decimals.
     */
    String withPoint(StoredCodecs.@Nullable Type type, String number) {
        return numbers.normalize(number, type != null && INTEGERS.contains(type.scalarKind()));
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
            case "duration" -> TimeParser.duration(text);
            case "date", "dateTime", "instant", "offsetDateTime", "zonedDateTime" ->
                    times.normalize(column, type, text);
            default -> text;
        };
    }

    private static String constant(String text, List<String> constants) {
        int index = constants.contains(text) ? -1 : ColumnNames.indexOf(text, constants);
        return index < 0 ? text : constants.get(index);
    }
}
