package dev.logkv.cli.record;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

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
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
     * @param isQuoted whether the cell has quotes, so that its text is neither null nor {@link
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

    /** What a quoted list of columns on the command line cannot contain, and therefore omits. */
    private static final Pattern UNTYPABLE = Pattern.compile("[,'\"\\p{Cntrl}]");

    private static final Pattern WORD_BREAKS = Pattern.compile("[-_ ]");

    /** The name of a component that repeats the record's composite key. */
    private static final String KEY_COMPONENT = "key";

    private final BucketText text;
    private final StoredCodecs codecs;
    private final CellParser parser;
    private final CellOptions options;
    private final MappingNotes notes;
    private final TypedColumns columns;
    private final Map<String, StoredCodecs.Type> types = new HashMap<>();

    /** The names of the last row's columns, and the component that each one sets. */
    private List<String> names = List.of();

    private Map<String, String> components = Map.of();

    /**
     * Whether the records repeat their key, in a component for which the last row has no column.
     */
    private boolean fillsKey;

    /** Whether the file is an export of a typed bucket, in which text may be protected. */
    private final boolean isOwnTable;

    /**
     * Whether the file's writer quotes all text or every cell. A quoted cell may then still be a
     * missing value; see {@link #meant}.
     */
    private final boolean quotesAll;

    TypedRows(
            BucketText text,
            StoredCodecs codecs,
            CellParser parser,
            boolean isOwnTable,
            boolean quotesAll) {
        this.isOwnTable = isOwnTable;
        this.quotesAll = quotesAll;
        this.text = text;
        this.codecs = codecs;
        this.parser = parser;
        options = parser.options();
        columns = TypedColumns.of(codecs);
        notes = new MappingNotes(columns.valueNames());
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

    /** Describes how the columns so far have become records. */
    List<String> mapping() {
        return Stream.concat(parser.remarks().stream(), notes.summary().stream()).toList();
    }

    List<String> warnings() {
        return notes.warnings();
    }

    /** Returns the columns that set numeric components, after {@link #bind}. */
    List<String> numberColumns() {
        return components.keySet().stream()
                .filter(
                        name ->
                                CellParser.isNumber(
                                        requireNonNull(types.get(components.get(name)))))
                .toList();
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
        options.ignored().forEach(name -> left.remove(find(name, header)));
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
                                    .formatted(
                                            left.stream()
                                                    .map(
                                                            name ->
                                                                    UNTYPABLE
                                                                            .matcher(name)
                                                                            .replaceAll(""))
                                                    .collect(Collectors.joining(",")));
            throw new IllegalArgumentException(
                    "the bucket has no component for these columns: %s. Its components are: %s. %s"
                            .formatted(Excerpt.list(left), Excerpt.list(known), advice));
        }
        names = header;
        components = found;
        notes.filled(found.values());
        fillsKey = !found.containsValue(KEY_COMPONENT) && isKeyRecord(types.get(KEY_COMPONENT));
        if (fillsKey) {
            notes.filledFromKey(KEY_COMPONENT);
        }
    }

    /** Returns whether a type is a record with the same components as the bucket's key. */
    private boolean isKeyRecord(StoredCodecs.@Nullable Type type) {
        return type != null
                && type.isRecord()
                && codecs.keys().isCompositeKey()
                && shape(type).equals(shape(codecs.keys()));
    }

    private static Set<String> shape(StoredCodecs.Type record) {
        return record.components().stream()
                .map(part -> part.name() + " " + part.scalarKind().replace("decimalKey", "decimal"))
                .collect(Collectors.toSet());
    }

    /** Returns the name in a list that matches a name, or null if none or several do. */
    static @Nullable String find(String name, List<String> names) {
        int index = names.indexOf(name);
        for (Pattern ignored : List.of(UNTYPABLE, WORD_BREAKS)) {
            UnaryOperator<String> plain = each -> ignored.matcher(each).replaceAll("");
            if (index < 0) {
                index = ColumnNames.indexOf(plain.apply(name), names.stream().map(plain).toList());
            }
        }
        return index < 0 ? null : names.get(index);
    }

    /** Encodes the key in the columns of {@link TypedColumns#keyNames}. */
    byte[] key(Map<String, @Nullable Object> row) {
        var parts = new ArrayList<@Nullable Object>();
        var literal = new ArrayList<@Nullable Object>();
        for (StoredCodecs.Type type : columns.keyParts()) {
            String name = columns.keyNames().get(parts.size());
            Cell cell =
                    row.get(name) instanceof Cell given ? meant(given, type) : new Cell("", false);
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
        String name = columns.expiryName();
        if (!(row.get(name) instanceof Cell given)
                || options.ignored().stream().anyMatch(each -> name.equals(find(each, names)))) {
            return null;
        }
        var cell = new Cell(given.text(), given.isQuoted() && !quotesAll);
        if (cell.text().isBlank() || cell.is(Columns.ABSENT) || cell.is(options.nullText())) {
            return null;
        }
        try {
            String time = SpreadsheetText.unprotect(cell.text()).strip();
            return Instant.parse(requireNonNullElse(parser.time(name, "instant", time), time));
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(
                    "the expiry is not a time; write it like 2026-03-01T14:30:00Z", e);
        }
    }

    /**
     * Encodes the value of a row, after {@link #bind}.
     *
     * @param row a {@link Cell}, a JSON value or null for each column that the row has
     */
    byte[] value(byte[] key, Map<String, @Nullable Object> row) {
        Map<?, ?> stored = text.storedRecord(key);
        var tree = new LinkedHashMap<String, @Nullable Object>();
        var omitted = new HashSet<String>();
        for (Map.Entry<String, String> column : components.entrySet()) {
            String component = column.getValue();
            StoredCodecs.Type type = requireNonNull(types.get(component));
            Object old = stored == null ? null : stored.get(component);
            Object given = row.getOrDefault(column.getKey(), Cell.ABSENT);
            boolean isEmpty = false;
            if (given instanceof Cell written && row.containsKey(column.getKey())) {
                Cell cell = meant(written, type);
                isEmpty = cell.text().isEmpty() && !cell.is(options.nullText());
                noteQuotedMarker(cell);
                if (cell.is(options.nullText())) {
                    given = null;
                } else if (isEmpty && options.hasEmptyText() && hasEmptyText(type)) {
                    given = new Cell("", true);
                } else if (isEmpty
                        && stored != null
                        && old == null
                        && (quotesAll || !cell.isQuoted())) {
                    given = stored.containsKey(component) ? null : Cell.ABSENT;
                } else {
                    given = cell;
                }
            }
            if (Cell.ABSENT.equals(given)) {
                omitted.add(component);
                continue;
            }
            Object value = parse(column.getKey(), type, given, old);
            tree.put(component, value);
            boolean isNewNull = value == null && (old != null || stored == null);
            if (isNewNull && codecs.values().isRecord() && hasEmptyText(type)) {
                // In LogKV's own export, an unquoted empty cell is always null, so it needs no
                // warning.
                notes.gotNull(column.getKey(), isEmpty && !isOwnTable);
            }
        }
        if (fillsKey && (stored == null || stored.get(KEY_COMPONENT) == null)) {
            tree.put(KEY_COMPONENT, codecs.keys().decode(key));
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

    /**
     * Returns a cell without quotes that mean nothing. If a file quotes all text, they protect only
     * a value that the type can hold. A spreadsheet also quotes an export's {@link Columns#ABSENT}.
     */
    private Cell meant(Cell cell, StoredCodecs.Type type) {
        if (!quotesAll || !cell.isQuoted() || cell.text().isEmpty()) {
            return cell;
        }
        boolean isValue =
                switch (type.scalarKind()) {
                    case "string", "uri" ->
                            type.constants().isEmpty() || type.constants().contains(cell.text());
                    case "char" -> cell.text().length() == 1;
                    default -> false;
                };
        boolean isMarker = isOwnTable && cell.text().equals(Columns.ABSENT);
        return isValue && !isMarker ? cell : new Cell(cell.text(), false);
    }

    private void noteQuotedMarker(Cell cell) {
        if (quotesAll
                && cell.isQuoted()
                && (cell.text().equals(options.nullText()) || cell.text().equals(Columns.ABSENT))) {
            notes.quotedMarker(cell.text());
        }
    }

    private @Nullable Object parse(
            String column,
            StoredCodecs.Type type,
            @Nullable Object given,
            @Nullable Object stored) {
        try {
            Object value =
                    switch (given) {
                        case Cell cell -> parseCell(column, type, cell, stored);
                        case Number number when !holdsText(type) ->
                                parser.parse(column, type, number.toString(), true);
                        case null, default -> given;
                    };
            if (value == null && type.isRequired()) {
                throw new IllegalArgumentException("it must have a value, like " + type.example());
            }
            return value;
        } catch (IllegalArgumentException e) {
            throw AmbiguousValue.reworded(
                    "column '%s': %s"
                            .formatted(Excerpt.of(column), Excerpt.of("" + e.getMessage(), 400)),
                    e);
        }
    }

    private @Nullable Object parseCell(
            String column, StoredCodecs.Type type, Cell cell, @Nullable Object stored) {
        if (stored != null && isUnchanged(type, cell.text(), stored)) {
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
            notes.nullAsText();
        }
        Object value = parser.parse(column, type, given, !given.equals(cell.text()));
        // A spreadsheet saves 24.90 as 24.9.
        return value instanceof BigDecimal number
                        && stored instanceof BigDecimal old
                        && number.compareTo(old) == 0
                        && number.scale() < old.scale()
                ? old
                : value;
    }

    /**
     * Returns whether a cell is a stored value as a spreadsheet saves it: empty text like null, and
     * 1.1250 as 1.125. In another program's file, the same digits may be another number.
     */
    private boolean isUnchanged(StoredCodecs.Type type, String cell, Object stored) {
        if (!isOwnTable && CellParser.isNumber(type)) {
            return false;
        }
        return cell.equals(TreeText.cell(stored))
                || (stored instanceof BigDecimal number
                        && cell.indexOf('.') >= 0
                        && cell.equals(TreeText.cell(number.stripTrailingZeros())));
    }

    /** Returns whether a type is a string or bytes, for which an empty cell has two meanings. */
    private static boolean hasEmptyText(StoredCodecs.Type type) {
        return type.constants().isEmpty()
                && (type.kind().equals("string") || type.kind().equals("bytes"));
    }

    /** Returns whether a type takes any text or bytes, and so has an empty value. */
    static boolean holdsText(StoredCodecs.Type type) {
        String kind = type.scalarKind();
        return type.constants().isEmpty()
                && (List.of("string", "bytes", "uri").contains(kind) || kind.startsWith("custom"));
    }
}
