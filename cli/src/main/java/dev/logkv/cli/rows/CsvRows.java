package dev.logkv.cli.rows;

import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.Excerpt;
import dev.logkv.cli.record.RecordLimits;
import dev.logkv.cli.record.SpreadsheetText;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads a CSV file with any separator. Title lines above the header are skipped. */
public final class CsvRows implements Rows<CsvRow> {

    private final ReadOptions options;
    private final CsvLayout layout;
    private final QuoteCheck quotes;
    private final ReadAhead ahead;
    private final CsvHeader header;
    private final Table table;
    private final List<String> warnings = new ArrayList<>();

    /** Whether the file begins with a byte order mark, as an export for spreadsheets does. */
    private final boolean isMarked;

    /** The cells of the current row. */
    private List<String> current = List.of();

    private boolean hasUnnamedValues;

    /** Whether it is unknown if backslashes are text or begin escapes. */
    private boolean areBackslashesInDoubt;

    /**
     * Creates a reader, and reads the file's header.
     *
     * @param isMarked whether the file has had a byte order mark
     * @param key the key columns; if there are none, the header must be that of an export
     * @throws IllegalArgumentException if the key columns are not found
     * @throws BadRecordException if there is no valid header
     */
    public CsvRows(InputStream in, boolean isMarked, List<String> key, ReadOptions options)
            throws IOException, BadRecordException {
        this.options = options;
        this.isMarked = isMarked;
        // A database writes no byte order mark.
        areBackslashesInDoubt = !isMarked && !options.hasEscapes && !options.hasNoEscapes;
        Beginning start = Beginning.of(in);
        var beginning = new CsvBeginning(start, isMarked, options, key);
        layout = notEmpty(beginning.layout());
        warnings.addAll(beginning.warnings());
        quotes = new QuoteCheck(layout, options.hasShortRows);
        var text = new CsvText(start.all(), RecordLimits.TEXT_RECORD_BYTES_MAX, layout.dialect());
        var parser = new CsvParser(text, layout, quotes);
        ahead = new ReadAhead(parser);

        boolean hasHeader = !options.hasNoHeader;
        CsvRow first = parser.peek();
        header =
                hasHeader
                        ? readHeader(parser, notEmpty(first), key)
                        : CsvHeader.numbered(first == null ? 0 : first.size());
        table =
                new Table(
                        header.requiredNames(),
                        header.find(key, hasHeader),
                        hasHeader && parser.line() > 1 ? parser.place() : "the first line",
                        layout.separator(),
                        hasHeader && notEmpty(first).isQuoted(0));
    }

    private static <T> T notEmpty(@Nullable T found) throws BadRecordException {
        if (found == null) {
            throw BadRecordException.finalAt(
                    "line 1", "the file is empty; the first line must name the columns");
        }
        return found;
    }

    private CsvHeader readHeader(CsvParser parser, CsvRow row, List<String> key)
            throws IOException, BadRecordException {
        parser.next();
        quotes.header(row);
        List<String> fields = decode(row, true);
        warnings.addAll(CsvHeader.doubts(fields, key, place()));
        return CsvHeader.of(fields, parser.line()).requiring(key);
    }

    @Override
    public Table table() {
        return table;
    }

    /** Returns the next row, which may be blank. It is valid until the next call or search. */
    @Override
    public @Nullable CsvRow next() throws IOException, BadRecordException {
        return ahead.next();
    }

    /**
     * Checks the quoting and the width of the current row, and returns its cells.
     *
     * @param takesUnnamed whether the header's trailing unnamed columns may have values
     * @param unprotects whether to undo {@link SpreadsheetText} in a file with a byte order mark
     */
    public List<String> cells(CsvRow row, boolean takesUnnamed, boolean unprotects)
            throws BadRecordException {
        quotes.check(row, this::place, header);
        checkWidth(row, takesUnnamed);
        current = decode(row, unprotects);
        return current;
    }

    /**
     * Refuses the current row if its backslashes may be escapes, and the file does not show that
     * they are text. May read ahead.
     */
    public void checkBackslashes() throws BadRecordException {
        for (int i = 0; areBackslashesInDoubt && i < current.size(); i++) {
            String cell = current.get(i);
            if (Escapes.areRuledOutBy(cell)) {
                areBackslashesInDoubt = false;
            } else if (Escapes.mayOccurIn(cell, layout.separator())) {
                if (!anyCell(
                        IntStream.range(0, header.required()).boxed().toList(),
                        Escapes::areRuledOutBy)) {
                    throw BadRecordException.finalAt(
                            place(),
                            "the backslashes in '%s' may be the escapes of PostgreSQL or MySQL; --escapes decodes them, and --no-escapes stores them as they are"
                                    .formatted(Excerpt.of(cell)));
                }
                areBackslashesInDoubt = false;
            }
        }
    }

    /**
     * Trims a row's surplus empty fields, pads a short row if that is allowed, and rejects the row
     * if its width is still wrong. Values in the header's trailing unnamed columns are accepted
     * only if the untrimmed row is no wider than the header, because a wider row suggests a stray
     * separator.
     */
    private void checkWidth(CsvRow row, boolean takesUnnamed) throws BadRecordException {
        int columns = header.required();
        boolean mayHaveUnnamed = takesUnnamed && row.size() <= header.names().size();
        row.shorten(columns);
        if (options.hasShortRows) {
            row.pad(columns);
        }
        if (row.size() == columns || (row.size() > columns && mayHaveUnnamed)) {
            return;
        }
        String problem =
                "%s columns, but %s names %s".formatted(row.size(), table.headerPlace(), columns);
        boolean isShort = row.size() < columns;
        if (row.hasQuotes() && quotes.mayBeText()) {
            throw quotes.bad(place(), isShort ? problem + " (--short-rows accepts that)" : problem);
        }
        throw isShort
                ? BadRecordException.shortRow(place(), problem)
                : BadRecordException.at(place(), problem);
    }

    private List<String> decode(CsvRow row, boolean unprotects) throws BadRecordException {
        List<String> fields = row.fields();
        if (fields == null) {
            throw BadRecordException.notText(place(), row.invalidField());
        }
        if (isMarked && unprotects) {
            fields.replaceAll(SpreadsheetText::unprotect);
        }
        if (options.hasEscapes) {
            fields.replaceAll(field -> Escapes.decode(field, layout.separator()));
        }
        return fields;
    }

    /** Returns the names of the current row's cells. The first unnamed column gets a warning. */
    public List<String> names() {
        List<String> names = header.names().subList(0, current.size());
        if (names.size() > header.required() && !hasUnnamedValues) {
            hasUnnamedValues = true;
            warnings.add(
                    "%s has a value in a column without a name, which is stored as '%s'"
                            .formatted(place(), names.getLast()));
        }
        return names;
    }

    /**
     * Returns the current row's cell in a column.
     *
     * @throws IllegalArgumentException if there is no such column
     */
    public String cell(String name) {
        int index = ColumnNames.indexOf(name, table.columns());
        if (index < 0) {
            throw new IllegalArgumentException("there is no column '" + name + "'");
        }
        return current.get(index);
    }

    /**
     * Returns whether a cell of some columns passes a test, from the current row on. The search is
     * limited; see {@link ReadAhead}.
     */
    public boolean anyCell(List<Integer> columns, Predicate<String> test) {
        Predicate<@Nullable List<String>> inRow =
                cells ->
                        cells != null
                                && cells.size() >= header.required()
                                && columns.stream().anyMatch(i -> test.test(cells.get(i).strip()));
        return inRow.test(current) || ahead.anyMatch(row -> inRow.test(row.fields()));
    }

    @Override
    public String place() {
        return ahead.place();
    }

    @Override
    public List<String> remarks() {
        return layout.remarks();
    }

    @Override
    public List<String> warnings() {
        return Stream.concat(warnings.stream(), quotes.warnings().stream()).toList();
    }
}
