package dev.logkv.cli.plan;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.logkv.cli.record.AmbiguousValue;
import dev.logkv.cli.record.BucketText;
import dev.logkv.cli.record.Columns;
import dev.logkv.cli.record.Excerpt;
import dev.logkv.cli.record.SpreadsheetText;
import dev.logkv.cli.record.TreeText;
import dev.logkv.cli.record.TypedColumns;
import dev.logkv.engine.tool.StoredCodecs;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

    private final BucketText text;
    private final StoredCodecs codecs;
    private final CellParser parser;
    private final PlanOptions options;
    private final MappingNotes notes;
    private final TypedColumns columns;

    /** Whether the file is an export of a typed bucket, in which text may be protected. */
    private final boolean isOwnTable;

    /**
     * Whether the file's writer quotes all text or every cell. A quoted cell may then still be a
     * missing value; see {@link #meant}.
     */
    private final boolean quotesAll;

    private final boolean ignoresExpiry;

    /** Those of the table, or of the last JSON object. */
    private Components components;

    TypedRows(Plan plan, BucketText text, CellParser parser, MappingNotes notes) {
        this.text = text;
        this.parser = parser;
        this.notes = notes;
        options = plan.options();
        codecs = requireNonNull(plan.codecs());
        columns = TypedColumns.of(codecs);
        isOwnTable = plan.shape() == Plan.Shape.EXPORT;
        quotesAll = plan.quotesAll();
        components =
                requireNonNullElse(plan.components(), new Components(List.of(), List.of(), false));
        if (plan.components() != null) {
            notes.filled(columns.valueNames(), components);
        }
        ignoresExpiry =
                options.ignored.stream()
                        .anyMatch(name ->
                                columns.expiryName()
                                        .equals(Components.find(name, components.header())));
    }

    /**
     * Matches the members of a JSON object with components, unless the last object had the same.
     */
    void bind(List<String> members) {
        if (!members.equals(components.header())) {
            components = Components.bind(columns, members, options.keyColumns(), options.ignored);
            notes.filled(columns.valueNames(), components);
        }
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
            boolean isString = type.scalarKind().equals("string") && CellParser.holdsText(type);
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
        if (!(row.get(name) instanceof Cell given) || ignoresExpiry) {
            return null;
        }
        var cell = new Cell(given.text(), given.isQuoted() && !quotesAll);
        if (cell.text().isBlank() || cell.is(Columns.ABSENT) || cell.is(options.nullText)) {
            return null;
        }
        return parser.times().expiry(name, SpreadsheetText.unprotect(cell.text()).strip());
    }

    /**
     * Encodes the value of a row.
     *
     * @param row a {@link Cell}, a JSON value or null for each column that the row has
     */
    byte[] value(byte[] key, Map<String, @Nullable Object> row) {
        Map<?, ?> stored = text.storedRecord(key);
        var tree = new LinkedHashMap<String, @Nullable Object>();
        var omitted = new HashSet<String>();
        for (Components.Column column : components.columns()) {
            String component = column.component();
            StoredCodecs.Type type = column.type();
            Object old = stored == null ? null : stored.get(component);
            Object given = row.getOrDefault(column.name(), Cell.ABSENT);
            boolean isEmpty = false;
            if (given instanceof Cell written && row.containsKey(column.name())) {
                Cell cell = meant(written, type);
                isEmpty = cell.text().isEmpty() && !cell.is(options.nullText);
                noteQuotedMarker(cell);
                if (cell.is(options.nullText)) {
                    given = null;
                } else if (isEmpty && options.hasEmptyText && hasEmptyText(type)) {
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
            Object value = parse(column.name(), type, given, old);
            tree.put(component, value);
            boolean isNewNull = value == null && (old != null || stored == null);
            if (isNewNull && codecs.values().isRecord() && hasEmptyText(type)) {
                // In LogKV's own export, an unquoted empty cell is always null, so it needs no
                // warning.
                notes.gotNull(column.name(), isEmpty && !isOwnTable);
            }
        }
        if (components.fillsKey() && (stored == null || stored.get(Components.KEY) == null)) {
            tree.put(Components.KEY, codecs.keys().decode(key));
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
                            + (CellParser.holdsText(codecs.values())
                                    ? "\"\""
                                    : codecs.values().example()));
        }
        return text.merged(key, value, false);
    }

    /**
     * Returns a cell as unquoted if its quotes do not mark it as text. If a file quotes all text,
     * they protect only a value that the type can hold. A spreadsheet also quotes an export's
     * {@link Columns#ABSENT}.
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
                && (cell.text().equals(options.nullText) || cell.text().equals(Columns.ABSENT))) {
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
                        case Number number when !CellParser.holdsText(type) ->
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
        if (CellParser.holdsText(type)) {
            if (given.isEmpty()) {
                return cell.isQuoted() ? "" : null;
            }
        } else if (given.isEmpty() || (given.isBlank() && !type.scalarKind().equals("char"))) {
            return null;
        }
        if (cell.is("NULL") && !type.constants().contains(given)) {
            if (!CellParser.holdsText(type) || !type.scalarKind().equals("string")) {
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
     * Returns whether a cell equals a stored value after a spreadsheet has saved it. A spreadsheet
     * writes both empty text and null as an empty cell, and shortens 1.1250 to 1.125. In another
     * program's file, the same digits may be another number.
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
}
