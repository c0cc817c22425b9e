package dev.logkv.cli.record;

import dev.logkv.cli.record.BucketText.Field;
import dev.logkv.cli.record.BucketText.Source;
import dev.logkv.engine.tool.StoredCodecs;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads records from CSV with any separator. Blank rows, and title lines above the header, are
 * skipped.
 *
 * <p>If the user names key columns, the key is their joined values, and the value is the whole row
 * as a JSON object of strings. Otherwise the columns must be {@code key,value}, or their
 * hexadecimal variants such as {@code key_hex}; see {@link BytesName}. A typed bucket takes the
 * columns as the components of its records ({@link TypedRows}), and its own table ({@link
 * TypedColumns}) needs no key columns to be named.
 */
public final class CsvRecords implements RecordReader {

    static final List<String> TEXT_HEADER = List.of("key", "value");
    static final List<String> HEX_HEADER = List.of("key_hex", "value_hex");

    /** The accepted headers if no key columns are named: a key column, then a value column. */
    private static final List<List<String>> PAIR_HEADERS =
            BytesName.spellings(JsonlRecords.KEY).stream()
                    .flatMap(
                            key ->
                                    BytesName.spellings(JsonlRecords.VALUE).stream()
                                            .map(value -> List.of(key, value)))
                    .toList();

    private final CsvLayout layout;
    private final QuoteCheck quotes;
    private final CsvRows rows;
    private final ReadAhead<CsvRow> ahead;
    private final EscapeCheck escapes;
    private final KeyRule rule;

    /** Whether rows with too few fields are padded instead of rejected. */
    private final boolean hasShortRows;

    private final CsvHeader header;
    private final String headerPlace;
    private final List<String> columns;
    private final int[] keyColumns;

    private final List<String> warnings = new ArrayList<>();

    /** Whether the file begins with a byte order mark, as an export for spreadsheets does. */
    private final boolean isMarked;

    private BucketText text = BucketText.RAW;
    private CellParser cells;

    /** The columns whose cells are read as numbers. */
    private final List<String> numberColumns = new ArrayList<>();

    /** The type of the values if the bucket maps a whole row's columns to numbers, or else null. */
    private StoredCodecs.@Nullable Type mappedNumbers;

    /** The fields of the current row. */
    private List<String> current = List.of();

    /** Encodes rows for a typed bucket; null if they are stored as JSON, or are pairs. */
    private @Nullable TypedRows typed;

    /** Whether the key columns are those of {@link TypedColumns}. */
    private boolean isOwnTable;

    private boolean hasQuotedHeader;
    private @Nullable Instant expiry;
    private boolean hasUnnamedValues;
    private byte[] key = {};
    private byte[] value = {};

    /** Creates a reader with default options that builds keys from the named columns. */
    CsvRecords(InputStream in, List<String> keyColumns) throws IOException, BadRecordException {
        this(in, KeyRule.of(keyColumns), ReadOptions.NONE);
    }

    /**
     * Creates a reader, and reads the file's header.
     *
     * @param in UTF-8 text
     * @param rule how keys are built
     * @throws IllegalArgumentException if the key columns are not found
     * @throws BadRecordException if there is no valid header
     */
    public CsvRecords(InputStream in, KeyRule rule, ReadOptions options)
            throws IOException, BadRecordException {
        this.rule = rule;
        hasShortRows = options.hasShortRows();
        boolean hasKey = !rule.columns().isEmpty();
        List<List<String>> headers = hasKey ? List.of(rule.columns()) : PAIR_HEADERS;
        Beginning marked = Beginning.of(in);
        isMarked = ByteOrderMark.begins(marked.bytes());
        Beginning start = Beginning.of(ByteOrderMark.skip(marked.all()));
        var beginning = new CsvBeginning(start, options, headers, !hasKey);
        CsvLayout found = beginning.layout();
        warnings.addAll(beginning.warnings());
        if (found == null) {
            throw empty();
        }
        layout = found;
        quotes = new QuoteCheck(options, layout.separator());
        var input = new CsvText(start.all(), RecordLimits.TEXT_RECORD_BYTES_MAX);
        rows = new CsvRows(input, layout, options.quote(), quotes);
        ahead = new ReadAhead<>(rows::next, rows::place, CsvRow::copy, CsvRow::heapBytes);
        escapes = new EscapeCheck(layout.separator());
        cells = parser(CellOptions.NONE);
        header = options.hasHeader() ? readHeader() : countColumns();
        headerPlace = options.hasHeader() && rows.line() > 1 ? rows.place() : "the first line";
        columns = header.requiredNames();
        try {
            keyColumns = findKey();
        } catch (IllegalArgumentException e) {
            String advice = options.hasHeader() ? header.advice(rule.columns()) : "";
            throw new IllegalArgumentException(e.getMessage() + advice, e);
        }
    }

    private int[] findKey() {
        if (rule.columns().isEmpty()
                && !TypedColumns.hasKey(columns)
                && PAIR_HEADERS.stream().noneMatch(pair -> ColumnNames.areSame(columns, pair))) {
            throw new IllegalArgumentException(
                    "use --key to name the key columns; the columns are: " + Excerpt.list(columns));
        }
        return ColumnNames.find(rule.columns(), columns);
    }

    private static BadRecordException empty() {
        return BadRecordException.finalAt(
                "line 1", "the file is empty; the first line must name the columns");
    }

    private CsvHeader readHeader() throws IOException, BadRecordException {
        CsvRow row = rows.peek();
        if (row == null) {
            throw empty();
        }
        rows.next();
        quotes.header(row);
        hasQuotedHeader = row.isQuoted(0);
        List<String> fields = fields(row);
        warnings.addAll(CsvHeader.doubts(fields, rule.columns(), place()));
        return CsvHeader.of(fields, rows.line()).requiring(rule.columns());
    }

    /**
     * Returns a header with numbered columns, for a file that has no header. The first row gives
     * the column count, and is not consumed.
     */
    private CsvHeader countColumns() throws IOException, BadRecordException {
        CsvRow row = rows.peek();
        return CsvHeader.numbered(row == null ? 0 : row.size());
    }

    @Override
    public boolean next() throws IOException, BadRecordException {
        CsvRow row;
        do {
            row = ahead.next();
            if (row == null) {
                return false;
            }
        } while (isNothing(row));
        quotes.check(row, ahead::place, header);
        int width = row.size();
        checkWidth(row);
        List<String> fields = fields(row);
        current = fields;
        // Copy the cells first, because a conversion may read ahead, which reuses the row.
        Map<String, @Nullable Object> byName =
                typed == null ? Map.of() : byName(row, fields, Math.min(width, fields.size()));
        try {
            if (keyColumns.length > 0 && !isOwnTable) {
                escapes.check(fields);
                key = rule.convert(ahead::place, keyParts(fields), _ -> false, text, cells);
            }
            if (typed != null) {
                key = isOwnTable ? typed.key(byName) : key;
                expiry = typed.expiry(byName);
                value = typed.value(key, byName);
            } else if (keyColumns.length > 0) {
                value = text.merged(key, new Field(Source.CELL, value(fields)));
            } else {
                key = text.key(field(fields, 0), true);
                value = text.merged(key, field(fields, 1));
            }
        } catch (IllegalArgumentException e) {
            throw BadRecordException.of(place(), e);
        }
        return true;
    }

    @Override
    public boolean convertWith(BucketText text, CellOptions options, boolean isJson)
            throws BadRecordException {
        this.text = text;
        cells = parser(options);
        boolean needsCodecs = keyColumns.length == 0 && TypedColumns.hasKey(columns);
        StoredCodecs codecs = needsCodecs || keyColumns.length > 0 ? text.codecs() : null;
        numberColumns.addAll(rule.numberColumns(codecs));
        if (!needsCodecs && keyColumns.length == 0) {
            columns.stream()
                    .filter(name -> numberType(columns.indexOf(name)) != null)
                    .forEach(numberColumns::add);
        }
        if (codecs == null) {
            check(
                    !needsCodecs,
                    "this is the table of a typed bucket; --bucket must name one that a program has opened with its codecs. Any other table needs --key");
            return false;
        }
        TypedColumns own = TypedColumns.of(codecs);
        var others =
                new ArrayList<>(
                        needsCodecs
                                ? own.keyNames()
                                : IntStream.of(keyColumns).mapToObj(columns::get).toList());
        if (!needsCodecs && !TypedRows.splits(codecs, columns)) {
            if (codecs.values().kind().equals("map")
                    && CellParser.isNumber(codecs.values().components().getLast())) {
                mappedNumbers = codecs.values().components().getLast();
                numberColumns.addAll(columns);
            }
            return false;
        }
        isOwnTable = others.equals(own.keyNames()) && rule.forms().isEmpty();
        check(
                columns.containsAll(others),
                "the key of this bucket needs the columns " + Excerpt.list(others));
        for (String name : options.ignored()) {
            check(
                    TypedRows.find(name, columns) != null,
                    "there is no column '%s' to ignore; the columns are: %s"
                            .formatted(name, Excerpt.list(columns)));
        }
        others.add(own.expiryName());
        // A quoted header suggests that all text is quoted. An export with tabs is the exception.
        boolean quotesAll = hasQuotedHeader && (layout.separator() != '\t' || !isOwnTable);
        cells = parser(options); // again, since an export has other rules for numbers
        typed = new TypedRows(text, codecs, cells, isOwnTable, quotesAll);
        try {
            typed.bind(columns, others);
        } catch (IllegalArgumentException e) {
            check(false, String.valueOf(e.getMessage()));
        }
        numberColumns.addAll(typed.numberColumns());
        return true;
    }

    private CellParser parser(CellOptions options) {
        return new CellParser(
                options,
                NumberParser.Origin.ofTable(layout.separator(), isOwnTable),
                this::anyNumber);
    }

    /** Returns whether a cell of a numeric column passes a test, from the current row on. */
    private boolean anyNumber(Predicate<String> test) {
        List<Integer> indexes = numberColumns.stream().map(this::indexOf).toList();
        Predicate<@Nullable List<String>> inRow =
                fields ->
                        fields != null
                                && fields.size() >= columns.size()
                                && indexes.stream().anyMatch(i -> test.test(fields.get(i).strip()));
        return inRow.test(current) || ahead.anyMatch(row -> inRow.test(row.fields()));
    }

    private void check(boolean headerFits, String problem) throws BadRecordException {
        if (!headerFits) {
            throw BadRecordException.finalAt(headerPlace, problem);
        }
    }

    /** Returns a row's cells by column. The columns from {@code width} on only pad a short row. */
    private Map<String, @Nullable Object> byName(CsvRow row, List<String> fields, int width) {
        var byName = new HashMap<String, @Nullable Object>();
        for (int i = 0; i < width; i++) {
            byName.put(columns.get(i), new TypedRows.Cell(fields.get(i), row.isQuoted(i)));
        }
        return byName;
    }

    /**
     * Trims a row's surplus empty fields, pads a short row if that is allowed, and rejects the row
     * if its width is still wrong. Values in the header's trailing unnamed columns are accepted
     * only if the untrimmed row is no wider than the header, because a wider row suggests a stray
     * separator.
     */
    private void checkWidth(CsvRow row) throws BadRecordException {
        boolean mayHaveUnnamed =
                keyColumns.length > 0 && typed == null && row.size() <= header.names().size();
        row.shorten(columns.size());
        if (hasShortRows) {
            row.pad(columns.size());
        }
        if (row.size() == columns.size() || (row.size() > columns.size() && mayHaveUnnamed)) {
            return;
        }
        String problem =
                "%s columns, but %s names %s".formatted(row.size(), headerPlace, columns.size());
        boolean isShort = row.size() < columns.size();
        if (row.hasQuotes() && quotes.isInDoubt()) {
            throw quotes.bad(place(), isShort ? problem + " (--short-rows accepts that)" : problem);
        }
        throw isShort
                ? BadRecordException.shortRow(place(), problem)
                : BadRecordException.at(place(), problem);
    }

    private byte[] value(List<String> fields) {
        StoredCodecs.Type numbers = mappedNumbers;
        if (numbers != null) {
            current = List.copyOf(fields);
            fields.replaceAll(field -> cells.number(numbers, field));
        }
        if (fields.size() == columns.size()) {
            return Columns.encode(columns, fields);
        }
        List<String> names = header.names().subList(0, fields.size());
        fields.subList(columns.size(), fields.size())
                .replaceAll(field -> field.isEmpty() ? Columns.ABSENT : field);
        if (!hasUnnamedValues) {
            hasUnnamedValues = true;
            warnings.add(
                    "%s has a value in a column without a name, which is stored as '%s'"
                            .formatted(place(), names.getLast()));
        }
        return Columns.encode(names, fields);
    }

    /**
     * Returns whether to skip a row as blank. A row of only separators is skipped if there are key
     * columns; in a {@code key,value} file it counts as an entry.
     */
    private boolean isNothing(CsvRow row) {
        boolean hasKeyColumns = isOwnTable ? !row.isQuoted(0) : keyColumns.length > 0;
        return (hasKeyColumns || (row.size() == 1 && columns.size() > 1)) && row.isBlank();
    }

    private List<String> keyParts(List<String> fields) {
        var parts = new ArrayList<String>(keyColumns.length);
        for (int column : keyColumns) {
            String part = fields.get(column);
            parts.add(part.equals(Columns.ABSENT) ? "" : part.strip());
        }
        return parts;
    }

    private List<String> fields(CsvRow row) throws BadRecordException {
        List<String> fields = row.fields();
        if (fields == null) {
            throw BadRecordException.notText(place());
        }
        if (isMarked && !isOwnTable) {
            fields.replaceAll(SpreadsheetText::unprotect);
        }
        return fields;
    }

    private Field field(List<String> fields, int column) throws BadRecordException {
        String field = fields.get(column);
        if (columns.get(column).equalsIgnoreCase(TEXT_HEADER.get(column))) {
            StoredCodecs.Type type = numberColumns.isEmpty() ? null : numberType(column);
            return Field.of(Source.CELL, type == null ? field : cells.number(type, field));
        }
        try {
            return new Field(Source.BYTES, HexFormat.of().parseHex(field));
        } catch (IllegalArgumentException e) {
            throw BadRecordException.at(place(), "not hexadecimal: " + e.getMessage());
        }
    }

    /** Returns the type of a column of a {@code key,value} file if it has numbers, or else null. */
    private StoredCodecs.@Nullable Type numberType(int column) {
        boolean isText = columns.get(column).equalsIgnoreCase(TEXT_HEADER.get(column));
        StoredCodecs codecs = isText ? text.codecs() : null;
        if (codecs == null) {
            return null;
        }
        StoredCodecs.Type type = column == 0 ? codecs.keys() : codecs.values();
        return CellParser.isNumber(type) ? type : null;
    }

    /**
     * Returns the current row's fields in the named columns.
     *
     * @throws IllegalArgumentException if there is no such column
     */
    public List<String> select(List<String> names) {
        return names.stream().map(name -> current.get(indexOf(name))).toList();
    }

    private int indexOf(String name) {
        int index = ColumnNames.indexOf(name, columns);
        if (index < 0) {
            throw new IllegalArgumentException("there is no column '" + name + "'");
        }
        return index;
    }

    @Override
    public List<String> remarks() {
        return layout.remarks();
    }

    @Override
    public List<String> mapping() {
        return typed == null ? cells.remarks() : typed.mapping();
    }

    @Override
    public List<String> warnings() {
        var all = new ArrayList<>(warnings);
        all.addAll(quotes.warnings());
        all.addAll(cells.warnings());
        all.addAll(typed == null ? List.of() : typed.warnings());
        all.addAll(escapes.warnings());
        return all;
    }

    @Override
    public @Nullable Instant expiry() {
        return expiry;
    }

    @Override
    public String place() {
        return ahead.place();
    }

    @Override
    public byte[] key() {
        return key;
    }

    @Override
    public byte[] value() {
        return value;
    }

    @Override
    public void close() throws IOException {
        rows.close();
    }
}
