package dev.logkv.cli.rows;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.CsvRecordHandler;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import dev.logkv.cli.record.BadRecordException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Detects the layout of a CSV file from its first bytes: separator, dialect, title lines and
 * padding. The right separator is the one that yields a header with the key columns.
 */
final class CsvBeginning {

    private static final int ROWS_MAX = 100;
    private static final List<Character> SEPARATORS = List.of(',', ';', '\t', '|');

    private static final Pattern LINE_BREAK = Pattern.compile("\r\n|\r|\n");
    private static final Pattern OUTER_QUOTES = Pattern.compile("^\"|\"$");

    /** Excel's {@code sep=} directive, which some programs write as the first line. */
    private static final Pattern SEPARATOR_LINE =
            Pattern.compile("\"?sep=(.)\"?[,;\t|]*(\r\n|\r|\n|$)", Pattern.CASE_INSENSITIVE);

    /**
     * The sample as parsed with one candidate separator.
     *
     * @param header index of the header row, or -1
     */
    private record Reading(char separator, CsvDialect dialect, List<CsvRecord> rows, int header) {

        /** Returns the header row, or the most likely one. */
        CsvRecord top() {
            return header >= 0
                    ? rows.get(header)
                    : rows.stream()
                            .max(Comparator.comparingInt(CsvBeginning::filled))
                            .orElseThrow();
        }

        /** Returns whether no header was found and the likely one seems to be below a title. */
        boolean isBelowTitle() {
            CsvRecord top = top();
            int index = rows.indexOf(top);
            if (header >= 0 || index == 0) {
                return false;
            }
            long lineAbove = rows.get(index - 1).getStartingLineNumber();
            return 2 * filled(rows.getFirst()) <= filled(top)
                    || lineAbove + 1 < top.getStartingLineNumber();
        }

        long rowsAsWide() {
            int width = width();
            return rows.stream().filter(row -> row.getFieldCount() == width).count();
        }

        int width() {
            return top().getFieldCount();
        }

        /**
         * Returns the layout of a table that begins with the given row. A database pads no field.
         */
        CsvLayout layout(int linesBefore, CsvRecord first) {
            return new CsvLayout(
                    separator, linesBefore, !dialect.hasEscapes() && isPadded(first), dialect);
        }
    }

    private final String text;
    private final boolean isComplete;
    private final boolean isMarked;
    private final ReadOptions options;
    private final List<String> key;
    private final @Nullable Character told;
    private final int linesToSkip;

    /** The index in the text after the skipped lines. */
    private final int tableStart;

    private List<String> warnings = List.of();

    /**
     * Prepares the detection.
     *
     * @param start the first bytes of the file
     * @param isMarked whether the file has had a byte order mark
     * @param key the key columns, which the header must contain; empty if the rows have their own
     *     keys
     */
    CsvBeginning(Beginning start, boolean isMarked, ReadOptions options, List<String> key) {
        this.isMarked = isMarked;
        this.options = options;
        this.key = key;
        text = new String(start.bytes(), StandardCharsets.ISO_8859_1);
        isComplete = start.isComplete();
        Matcher line = SEPARATOR_LINE.matcher(text);
        boolean isTold = options.linesToSkip == 0 && line.lookingAt();
        Character separator = options.separator();
        told = separator == null && isTold ? Character.valueOf(line.group(1).charAt(0)) : separator;
        linesToSkip = isTold ? 1 : options.linesToSkip;
        tableStart =
                LINE_BREAK
                        .matcher(text)
                        .results()
                        .limit(linesToSkip)
                        .mapToInt(MatchResult::end)
                        .max()
                        .orElse(0);
    }

    /**
     * Returns the layout, or null if there are no rows.
     *
     * @throws BadRecordException if the layout is ambiguous
     */
    @Nullable CsvLayout layout() throws BadRecordException {
        var readings = new ArrayList<Reading>();
        for (char separator : told == null ? SEPARATORS : List.of(told)) {
            CsvDialect dialect = dialect(separator);
            List<CsvRecord> rows = rows(separator, dialect);
            if (rows.isEmpty()) {
                continue; // the quoting is invalid with this separator
            }
            var reading = new Reading(separator, dialect, rows, header(rows));
            readings.add(reading);
            if (!options.hasNoHeader && reading.header() == 0 && reading.width() > 1) {
                break; // the names matched exactly, so no other separator can find them
            }
        }
        if (readings.isEmpty()) {
            char separator = told == null ? ',' : told;
            return text.isBlank()
                    ? null
                    : new CsvLayout(separator, linesToSkip, false, dialect(separator));
        }
        if (options.hasNoHeader) {
            Reading reading = unnamed(readings);
            return reading.layout(linesToSkip, reading.rows().getFirst());
        }
        if (readings.stream().allMatch(reading -> reading.header() < 0)) {
            checkLaterNames(readings);
        }
        Reading reading = named(readings);
        CsvRecord top = reading.top();
        boolean hasTitle = reading.header() > 0 || reading.isBelowTitle();
        int linesBefore = hasTitle ? (int) top.getStartingLineNumber() - 1 : linesToSkip;
        return reading.layout(linesBefore, top);
    }

    /** Returns warnings about uncertain guesses that {@link #layout} has made. */
    List<String> warnings() {
        return warnings;
    }

    /**
     * Rejects a file in which a later row has the key column names, but the rows above it look like
     * table rows rather than a title. The user must then say where the table starts.
     */
    private void checkLaterNames(List<Reading> readings) throws BadRecordException {
        for (Reading reading : readings) {
            for (CsvRecord row : reading.rows()) {
                if (isHeader(row)) {
                    long line = row.getStartingLineNumber();
                    throw BadRecordException.finalAt(
                            "line " + reading.rows().getFirst().getStartingLineNumber(),
                            "the key columns are not in this line; if line %s is the header, use --skip-lines %s"
                                            .formatted(line, line - 1)
                                    + (CsvHeader.areNumbers(key)
                                            ? "; if the table has no header, use --no-header"
                                            : ""));
                }
            }
        }
    }

    private CsvDialect dialect(char separator) {
        return CsvDialect.of(text.substring(tableStart), separator, isMarked, options);
    }

    private List<CsvRecord> rows(char separator, CsvDialect dialect) {
        char[] masked = text.toCharArray();
        new EscapeMask(dialect).hide(masked, tableStart, masked.length);
        var rows = new ArrayList<CsvRecord>();
        try (CsvReader<CsvRecord> csv =
                CsvReader.builder()
                        .fieldSeparator(separator)
                        .quoteCharacter(dialect.quote())
                        .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
                        .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
                        .build(
                                CsvRecordHandler.of(limits -> limits.maxFields(text.length() + 1)),
                                String.valueOf(masked))) {
            csv.skipLines(linesToSkip);
            for (CsvRecord row : csv) {
                if (rows.size() == ROWS_MAX) {
                    break;
                }
                if (filled(row) > 0) {
                    rows.add(row);
                }
            }
        } catch (IOException | CsvParseException e) {
            return rows;
        }
        return rows;
    }

    /** Returns the index of the header row, or -1. Only narrower title rows may precede it. */
    private int header(List<CsvRecord> rows) {
        int widest = 0;
        for (int i = 0; i < rows.size(); i++) {
            CsvRecord row = rows.get(i);
            int filled = filled(row);
            if (filled > widest && isHeader(row)) {
                return i;
            }
            widest = Math.max(widest, filled);
        }
        return -1;
    }

    private boolean isHeader(CsvRecord row) {
        List<String> names =
                row.getFields().stream()
                        .map(name -> name.getBytes(StandardCharsets.ISO_8859_1))
                        .map(bytes -> new String(bytes, StandardCharsets.UTF_8))
                        .map(name -> OUTER_QUOTES.matcher(name.strip()).replaceAll(""))
                        .toList();
        return CsvHeader.hasKey(names, key);
    }

    private static int filled(CsvRecord row) {
        return (int) row.getFields().stream().filter(field -> !field.isBlank()).count();
    }

    private static boolean isPadded(CsvRecord row) {
        return row.getFieldCount() > 1
                && row.getFields().stream().skip(1).allMatch(field -> field.startsWith(" "));
    }

    /** Returns the reading that has the key columns, or else the one with the most columns. */
    private static Reading named(List<Reading> readings) throws BadRecordException {
        List<Reading> named = readings.stream().filter(reading -> reading.header() >= 0).toList();
        return only(named.isEmpty() ? readings : named, !named.isEmpty());
    }

    /** Returns the reading of a table without a header. */
    private Reading unnamed(List<Reading> readings) throws BadRecordException {
        var tables = new LinkedHashMap<Character, List<CsvRecord>>();
        for (Reading reading : readings) {
            List<CsvRecord> rows = reading.rows();
            boolean mayBeCut = !isComplete && rows.size() > 1;
            tables.put(reading.separator(), mayBeCut ? rows.subList(0, rows.size() - 1) : rows);
        }
        SeparatorChoice choice = SeparatorChoice.among(tables);
        warnings = choice.warnings();
        char separator = choice.separator();
        return readings.stream().filter(r -> r.separator() == separator).findFirst().orElseThrow();
    }

    private static Reading only(List<Reading> readings, boolean isSure) throws BadRecordException {
        int width = readings.stream().mapToInt(Reading::width).max().orElseThrow();
        List<Reading> widest = readings.stream().filter(r -> r.width() == width).toList();
        if (widest.size() > 1 && width > 1 && isSure) {
            throw SeparatorChoice.ambiguous(
                    widest.getFirst().top(), widest.get(0).separator(), widest.get(1).separator());
        }
        // Prefer consistent widths, so that decimal commas are not taken for separators.
        return widest.stream().max(Comparator.comparingLong(Reading::rowsAsWide)).orElseThrow();
    }
}
