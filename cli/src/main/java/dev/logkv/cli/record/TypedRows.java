package dev.logkv.cli.record;

import static java.util.Objects.requireNonNull;

import dev.logkv.engine.tool.StoredCodecs;
import dev.logkv.engine.tool.StoredCodecs.Type;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
    private final Map<String, Type> types = new HashMap<>();

    /** The names of the last row's columns, and the component that each one sets. */
    private List<String> names = List.of();

    private Map<String, String> components = Map.of();
    private boolean hasNullAsText;

    TypedRows(BucketText text, StoredCodecs codecs, CellParser parser) {
        this.text = text;
        this.codecs = codecs;
        this.parser = parser;
        columns = new TypedColumns(codecs);
        Type values = codecs.values();
        for (Type type : values.isRecord() ? values.components() : List.of(values)) {
            types.put(columns.valueNames().get(types.size()), type);
        }
    }

    /**
     * Returns whether a row's columns are parts of the value, which otherwise holds the whole row.
     */
    static boolean splits(StoredCodecs codecs, List<String> header) {
        return header.contains("_value") || !HOLDS_ROW.matcher(codecs.values().kind()).matches();
    }

    TypedColumns columns() {
        return columns;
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
        var found = new LinkedHashMap<String, String>();
        var extra = new ArrayList<String>();
        List<String> known = columns.valueNames();
        List<String> plain = known.stream().map(TypedRows::plain).toList();
        for (int i = 0; i < header.size(); i++) {
            String name = header.get(i);
            int position = i;
            if (parser.ignored().stream()
                    .anyMatch(each -> ColumnNames.indexOf(each, header) == position)) {
                continue;
            }
            int index = known.indexOf(codecs.values().currentName(name));
            if (index < 0 && !(name.startsWith("_") && others.contains(name))) {
                index =
                        codecs.values().isRecord() || others.contains(name)
                                ? ColumnNames.indexOf(plain(name), plain)
                                : 0;
            }
            if (index >= 0 && !found.containsValue(known.get(index))) {
                found.put(name, known.get(index));
            } else if (index >= 0 || !others.contains(name)) {
                extra.add(name.isEmpty() ? "" + (i + 1) : name);
            }
        }
        if (!extra.isEmpty()) {
            throw new IllegalArgumentException(
                    "the bucket has no component for these columns: %s. Its components are: %s. Rename the columns, or omit them with --ignore-columns '%s'"
                            .formatted(
                                    Excerpt.list(extra),
                                    Excerpt.list(known),
                                    Excerpt.of(String.join(",", extra), 400)));
        }
        names = header;
        components = found;
    }

    private static String plain(String name) {
        return name.replaceAll("[-_ ]", "");
    }

    /** Encodes the key in the columns of {@link TypedColumns#keyNames}. */
    byte[] key(Map<String, Cell> row) {
        var parts = new ArrayList<@Nullable Object>();
        for (Type type : columns.keyParts()) {
            String name = columns.keyNames().get(parts.size());
            Cell cell = row.getOrDefault(name, new Cell("", false));
            if (cell.text().isEmpty() && !cell.isQuoted()) {
                throw new IllegalArgumentException(
                        "the key column '%s' is empty; write it like %s"
                                .formatted(name, type.example()));
            }
            parts.add(cell.is(Columns.ABSENT) ? null : parse(name, type, cell, null));
        }
        Object only = parts.getFirst();
        return codecs.keys()
                .encode(only == null || codecs.keys().isCompositeKey() ? parts : only, true);
    }

    /** Returns the expiry time of a row, or null if it has none. */
    @Nullable Instant expiry(Map<String, Cell> row) {
        Cell cell = row.get(columns.expiryName());
        try {
            return cell == null
                            || cell.text().isBlank()
                            || cell.is(Columns.ABSENT)
                            || cell.is(parser.nullText())
                    ? null
                    : Instant.parse(parser.time("instant", cell.text().strip()));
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
    byte[] value(byte[] key, Map<String, ?> row, boolean quotesAll) {
        Map<?, ?> stored = text.storedRecord(key);
        var tree = new LinkedHashMap<String, @Nullable Object>();
        for (Map.Entry<String, String> column : components.entrySet()) {
            String component = column.getValue();
            Object given = row.get(column.getKey());
            boolean isOmitted = !row.containsKey(column.getKey());
            if (given instanceof Cell cell && cell.is(parser.nullText())) {
                given = null;
            } else if (given instanceof Cell cell
                    && stored != null
                    && (quotesAll ? cell.text().isEmpty() : cell.is(""))) {
                given = new Cell("", false);
                isOmitted = !stored.containsKey(component);
            } else if (given instanceof Cell cell) {
                isOmitted = cell.is(Columns.ABSENT);
            }
            if (!isOmitted) {
                Object old = stored == null ? null : stored.get(component);
                tree.put(
                        component,
                        parse(column.getKey(), requireNonNull(types.get(component)), given, old));
            }
        }
        if (codecs.values().isRecord()) {
            return text.merged(key, tree);
        }
        Object value = tree.get(columns.valueNames().getFirst());
        if (value == null) {
            throw new IllegalArgumentException(
                    "the row has no value; write it like " + codecs.values().example());
        }
        return text.merged(key, value);
    }

    private @Nullable Object parse(
            String column, Type type, @Nullable Object given, @Nullable Object stored) {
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
        } catch (KeyRule.AmbiguousValue e) {
            throw e;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "column '%s': %s"
                            .formatted(Excerpt.of(column), Excerpt.of("" + e.getMessage(), 400)),
                    e);
        }
    }

    private @Nullable Object parse(Type type, Cell cell, @Nullable Object stored) {
        String given = cell.text();

        // A spreadsheet saves empty text like null, and keeps the apostrophe before long text.
        if (stored != null && SpreadsheetText.unprotect(given).equals(TreeText.cell(stored))) {
            return stored;
        }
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
    static boolean holdsText(Type type) {
        String kind = type.scalarKind();
        return type.constants().isEmpty()
                && (List.of("string", "bytes", "uri").contains(kind) || kind.startsWith("custom"));
    }
}
