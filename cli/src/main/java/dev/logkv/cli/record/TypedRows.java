package dev.logkv.cli.record;

import static java.util.Objects.requireNonNull;

import dev.logkv.engine.tool.StoredCodecs;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the rows of one file, or its JSON objects, for a typed bucket. A row changes only the
 * components that it has. Methods throw {@link IllegalArgumentException} for input that does not
 * fit. Not thread-safe.
 */
final class TypedRows {
    /**
     * The text of a column.
     *
     * @param isQuoted whether the file marks it as text, so that it is neither null nor {@link
     *     Columns#ABSENT}
     */
    record Cell(String text, boolean isQuoted) {
        static final Cell ABSENT = new Cell(Columns.ABSENT, false);

        boolean is(@Nullable String marker) {
            return !isQuoted && text.equals(marker);
        }
    }

    /** The kinds of values that hold a whole row, as its JSON or as a map. */
    private static final Pattern HOLDS_ROW = Pattern.compile("string|bytes|map|custom.*");

    private final BucketText text;
    private final StoredCodecs codecs;
    private final CellParser parser;
    private final TypedColumns columns;
    private final Map<String, StoredCodecs.Type> types = new HashMap<>();

    /** The names of the last row's columns, and the component that each one sets. */
    private List<String> names = List.of();

    private Map<String, String> components = Map.of();
    private boolean hasNullAsText;

    /** Whether the file is an export of a typed bucket, in which text may be protected. */
    private final boolean isOwnTable;

    TypedRows(BucketText text, StoredCodecs codecs, CellParser parser, boolean isOwnTable) {
        this.isOwnTable = isOwnTable;
        this.text = text;
        this.codecs = codecs;
        this.parser = parser;
        columns = TypedColumns.of(codecs);
        StoredCodecs.Type values = codecs.values();
        for (StoredCodecs.Type type : values.isRecord() ? values.components() : List.of(values)) {
            types.put(columns.valueNames().get(types.size()), type);
        }
    }

    /**
     * Returns whether a row's columns are parts of the value, which otherwise holds the whole row.
     */
    static boolean splits(StoredCodecs codecs, List<String> header) {
        return header.contains("_value")
                || !codecs.values().constants().isEmpty()
                || !HOLDS_ROW.matcher(codecs.values().kind()).matches();
    }

    /** Returns whether an unquoted NULL, which is how MySQL writes null, was taken for a string. */
    boolean hasNullAsText() {
        return hasNullAsText;
    }

    /**
     * Matches columns with components by name. Letter case, spaces and underscores count only where
     * they decide.
     *
     * @param others the columns that need not be components, such as those of the key
     */
    void bind(List<String> header, Collection<String> others) {
        if (header.equals(names)) {
            return;
        }
        var left = new ArrayList<>(header);
        parser.ignored().forEach(name -> left.remove(find(name, header)));
        var found = new LinkedHashMap<String, String>();
        List<String> known = columns.valueNames();
        left.stream().filter(known::contains).forEach(name -> found.put(name, name));
        for (String name : left) {
            String component = find(codecs.values().currentName(name), known);
            if (component != null
                    && !found.containsValue(component)
                    && !(name.startsWith("_") && others.contains(name))) {
                found.put(name, component);
            }
        }
        left.removeIf(name -> found.containsKey(name) || others.contains(name));
        if (found.isEmpty() && left.size() == 1 && !codecs.values().isRecord()) {
            found.put(left.removeFirst(), known.getFirst());
        }
        if (!left.isEmpty()) {
            left.replaceAll(name -> name.isEmpty() ? "" + (header.indexOf(name) + 1) : name);
            String advice =
                    found.isEmpty()
                            ? "Give the columns these names in a header line"
                            : "Rename the columns, or omit them with --ignore-columns '%s'"
                                    .formatted(Excerpt.of(String.join(",", left), 400));
            throw new IllegalArgumentException(
                    "the bucket has no component for these columns: %s. Its components are: %s. %s"
                            .formatted(Excerpt.list(left), Excerpt.list(known), advice));
        }
        names = header;
        components = found;
    }

    /** Returns the name in a list that matches a name, or null if none or several do. */
    static @Nullable String find(String name, List<String> names) {
        UnaryOperator<String> plain = each -> each.replaceAll("[-_ ]", "");
        int index =
                names.contains(name)
                        ? names.indexOf(name)
                        : ColumnNames.indexOf(
                                plain.apply(name), names.stream().map(plain).toList());
        return index < 0 ? null : names.get(index);
    }

    /** Encodes the key in the columns of {@link TypedColumns#keyNames}. */
    byte[] key(Map<String, @Nullable Object> row) {
        var parts = new ArrayList<@Nullable Object>();
        var literal = new ArrayList<@Nullable Object>();
        for (StoredCodecs.Type type : columns.keyParts()) {
            String name = columns.keyNames().get(parts.size());
            Cell cell = row.get(name) instanceof Cell given ? given : new Cell("", false);
            if (cell.text().isEmpty() && !cell.isQuoted()) {
                throw new IllegalArgumentException(
                        "the key column '%s' is empty; write it like %s"
                                .formatted(name, type.example()));
            }
            parts.add(cell.is(Columns.ABSENT) ? null : parse(name, type, cell, null));
            boolean isString = type.scalarKind().equals("string") && holdsText(type);
            literal.add(isString && parts.getLast() != null ? cell.text() : parts.getLast());
        }
        // A spreadsheet saves the key ="007" just as an export protects the key 007.
        if (!literal.equals(parts) && text.stored(encodeKey(literal)) != null) {
            throw new AmbiguousValue(
                    "the key %s is also the spreadsheet form of another key; change this record with 'logkv put'"
                            .formatted(Excerpt.of(literal.toString())));
        }
        return encodeKey(parts);
    }

    private byte[] encodeKey(List<@Nullable Object> parts) {
        Object only = parts.getFirst();
        return codecs.keys()
                .encode(only == null || codecs.keys().isCompositeKey() ? parts : only, true);
    }

    /** Returns the expiry time of a row, or null if it has none. */
    @Nullable Instant expiry(Map<String, @Nullable Object> row) {
        Cell cell =
                parser.ignored().stream()
                                .anyMatch(name -> columns.expiryName().equals(find(name, names)))
                        ? null
                        : (Cell) row.get(columns.expiryName());
        try {
            return cell == null
                            || cell.text().isBlank()
                            || cell.is(Columns.ABSENT)
                            || cell.is(parser.nullText())
                    ? null
                    : Instant.parse(
                            parser.time("instant", SpreadsheetText.unprotect(cell.text()).strip()));
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(
                    "the expiry is not a time; write it like 2026-03-01T14:30:00Z", e);
        }
    }

    /**
     * Encodes the value of a row, after {@link #bind}.
     *
     * @param row a {@link Cell}, a JSON value or null for each column that the row has
     * @param quotesAll whether the file quotes every field, so that an empty one may mean null
     */
    byte[] value(byte[] key, Map<String, @Nullable Object> row, boolean quotesAll) {
        Map<?, ?> stored = text.storedRecord(key);
        var tree = new LinkedHashMap<String, @Nullable Object>();
        var omitted = new HashSet<String>();
        for (Map.Entry<String, String> column : components.entrySet()) {
            String component = column.getValue();
            Object old = stored == null ? null : stored.get(component);
            Object given = row.getOrDefault(column.getKey(), Cell.ABSENT);
            if (given instanceof Cell cell
                    && cell.is(parser.nullText())
                    && row.containsKey(column.getKey())) {
                given = null;
            } else if (given instanceof Cell cell
                    && stored != null
                    && old == null
                    && (quotesAll ? cell.text().isEmpty() : cell.is(""))) {
                given = stored.containsKey(component) ? null : Cell.ABSENT;
            }
            if (Cell.ABSENT.equals(given)) {
                omitted.add(component);
            } else {
                tree.put(
                        component,
                        parse(column.getKey(), requireNonNull(types.get(component)), given, old));
            }
        }
        // A positional record can lack only its last components, so a gap becomes null.
        boolean isGap = false;
        for (String component : columns.valueNames().reversed()) {
            boolean isStored = stored != null && stored.containsKey(component);
            if (isGap && !isStored && omitted.contains(component)) {
                tree.put(component, null);
            }
            isGap |= codecs.values().kind().equals("record") && tree.containsKey(component);
        }
        if (codecs.values().isRecord()) {
            return text.merged(key, tree, !omitted.isEmpty());
        }
        Object value = tree.get(columns.valueNames().getFirst());
        if (value == null) {
            throw new IllegalArgumentException(
                    "the row has no value; write it like "
                            + (holdsText(codecs.values()) ? "\"\"" : codecs.values().example()));
        }
        return text.merged(key, value, false);
    }

    private @Nullable Object parse(
            String column,
            StoredCodecs.Type type,
            @Nullable Object given,
            @Nullable Object stored) {
        try {
            Object value =
                    switch (given) {
                        case Cell cell -> parse(type, cell, stored);
                        case Number number when !holdsText(type) ->
                                parser.parse(type, number.toString());
                        case null, default -> given;
                    };
            if (value == null && type.isRequired()) {
                throw new IllegalArgumentException("it must have a value, like " + type.example());
            }
            return value;
        } catch (AmbiguousValue e) {
            throw e;
        } catch (IllegalArgumentException e) {
            boolean lacksFormat =
                    parser.timeFormat() == null
                            && !String.valueOf(e.getMessage()).contains(CellParser.CLOCK_CHANGE)
                            && type.scalarKind().matches("instant|date|.*ateTime");
            throw new IllegalArgumentException(
                    "column '%s': %s%s"
                            .formatted(
                                    Excerpt.of(column),
                                    Excerpt.of("" + e.getMessage(), 400),
                                    lacksFormat ? ", or give its --time-format" : ""),
                    e);
        }
    }

    private @Nullable Object parse(StoredCodecs.Type type, Cell cell, @Nullable Object stored) {
        // A spreadsheet saves empty text like null.
        if (stored != null && cell.text().equals(TreeText.cell(stored))) {
            return stored;
        }
        String given = isOwnTable ? SpreadsheetText.unprotect(cell.text()) : cell.text();
        if (holdsText(type)) {
            if (given.isEmpty()) {
                return cell.isQuoted() ? "" : null;
            }
        } else if (given.isEmpty() || (given.isBlank() && !type.scalarKind().equals("char"))) {
            return null;
        }
        if (cell.is("NULL") && !type.constants().contains(given)) {
            if (!holdsText(type) || !type.scalarKind().equals("string")) {
                return null;
            }
            hasNullAsText = true;
        }
        Object value = parser.parse(type, given);
        // A spreadsheet saves 24.90 as 24.9.
        return value instanceof BigDecimal number
                        && stored instanceof BigDecimal old
                        && number.compareTo(old) == 0
                        && number.scale() < old.scale()
                ? old
                : value;
    }

    /** Returns whether a type takes any text or bytes, and so has an empty value. */
    static boolean holdsText(StoredCodecs.Type type) {
        String kind = type.scalarKind();
        return type.constants().isEmpty()
                && (List.of("string", "bytes", "uri").contains(kind) || kind.startsWith("custom"));
    }
}
