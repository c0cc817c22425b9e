package dev.logkv.cli.export;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import de.siegmar.fastcsv.writer.CsvWriter;
import de.siegmar.fastcsv.writer.LineDelimiter;
import de.siegmar.fastcsv.writer.QuoteStrategy;
import dev.logkv.cli.record.Columns;
import dev.logkv.cli.record.FlatJson;
import dev.logkv.cli.record.SpreadsheetText;
import dev.logkv.cli.record.TreeText;
import dev.logkv.cli.record.TypedColumns;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes records as CSV with a header line, in a form that an import reads. */
final class CsvRecordWriter implements Closeable {

    /**
     * The CSV dialect of the output.
     *
     * @param absent the text for a column that a row lacks, or null for the default. If this text
     *     is empty, empty strings are quoted, which is how databases tell them from missing values
     * @param isForSpreadsheet whether text is protected by {@link SpreadsheetText}
     * @param hasDecimalPoint whether the spreadsheet's decimal mark is known to be a point
     */
    record Dialect(
            char separator,
            @Nullable String absent,
            boolean isForSpreadsheet,
            boolean hasDecimalPoint) {}

    private final CsvWriter csv;
    private final CsvShape shape;
    private final Dialect dialect;
    private final String absent;

    /** The fields of the current line, and those among them that get quotes in any case. */
    private final List<String> line = new ArrayList<>();

    private final BitSet quoted = new BitSet();

    private long formulaLikeCells;
    private long prefixedCells;
    private long numbersAsText;

    /** Writes the header. The writer takes ownership of the stream. */
    CsvRecordWriter(OutputStream out, CsvShape shape, Dialect dialect) throws IOException {
        this.shape = shape;
        this.dialect = dialect;
        absent =
                requireNonNullElse(
                        dialect.absent(), dialect.isForSpreadsheet() ? "" : Columns.ABSENT);
        var text = new OutputStreamWriter(new BufferedOutputStream(out, 64 << 10), UTF_8);
        if (dialect.isForSpreadsheet()) {
            text.write('\ufeff'); // without this byte order mark, Excel assumes a legacy code page
        }
        csv =
                CsvWriter.builder()
                        .fieldSeparator(dialect.separator())
                        .lineDelimiter(LineDelimiter.LF)
                        .quoteStrategy(new Quotes())
                        .build(text);
        List<String> header =
                switch (shape) {
                    case CsvShape.Table table -> table.names();
                    case CsvShape.Text _ -> List.of("key", "value");
                    case CsvShape.Hex _ -> List.of("key_hex", "value_hex");
                };
        // A quoted header tells an import that the file uses quoting.
        quoted.set(0, header.size(), dialect.separator() == '\t' && !dialect.isForSpreadsheet());
        header.forEach(name -> cell(name, false));
        endLine();
    }

    /** Writes a record, which must fit the shape. */
    void write(byte[] key, byte[] value) {
        switch (shape) {
            case CsvShape.Table table -> members(table.names(), FlatJson.members(value));
            case CsvShape.Text _ -> {
                cell(new String(key, UTF_8), false);
                cell(new String(value, UTF_8), false);
            }
            case CsvShape.Hex _ -> {
                cell(HexFormat.of().formatHex(key), false);
                cell(HexFormat.of().formatHex(value), false);
            }
        }
        endLine();
    }

    /**
     * Writes a row of a typed bucket, from {@link TypedColumns#cells}. Null is an empty cell. Text
     * that an import would take for null, for an absent component or for protected text is marked
     * as text.
     */
    @SuppressWarnings("ReferenceEquality") // identity is meant
    void write(List<@Nullable Object> cells) {
        for (Object cell : cells) {
            if (cell == null || cell == TypedColumns.ABSENT) {
                line.add(requireNonNullElse(dialect.absent(), cell == null ? "" : Columns.ABSENT));
                continue;
            }
            String text = TreeText.cell(cell);
            quoted.set(
                    line.size(),
                    text.isBlank() || List.of(Columns.ABSENT, "NULL", absent).contains(text));
            if (text.length() == 1 && Character.isSurrogate(text.charAt(0))) {
                text = "\\u%04x".formatted((int) text.charAt(0)); // UTF-8 cannot encode this char
            }
            boolean isPlain =
                    dialect.isForSpreadsheet() || SpreadsheetText.unprotect(text).equals(text);
            cell(isPlain ? text : SpreadsheetText.protect(text), !(cell instanceof Number));
        }
        endLine();
    }

    private void members(List<String> names, Map<String, @Nullable String> members) {
        for (String name : names) {
            String text = members.get(name);
            if (text == null) {
                line.add(absent);
            } else {
                // Quote an empty string if it would otherwise look like a missing value, or like a
                // blank line, which readers skip.
                quoted.set(line.size(), text.isEmpty() && (absent.isEmpty() || names.size() == 1));
                cell(text, false);
            }
        }
    }

    private void cell(String text, boolean isText) {
        boolean protects =
                dialect.isForSpreadsheet() && SpreadsheetText.needsProtection(text, isText);
        if (!protects
                && dialect.isForSpreadsheet()
                && !dialect.hasDecimalPoint()
                && SpreadsheetText.looksGrouped(text)) {
            protects = true;
            numbersAsText++;
        }
        line.add(protects ? SpreadsheetText.protect(text) : text);
        prefixedCells += protects && !line.getLast().startsWith("=") ? 1 : 0;
        formulaLikeCells +=
                !dialect.isForSpreadsheet() && SpreadsheetText.isFormulaLike(text) ? 1 : 0;
    }

    private void endLine() {
        csv.writeRecord(line);
        line.clear();
        quoted.clear();
    }

    /** Adds quotes beyond those of RFC 4180. */
    private final class Quotes implements QuoteStrategy {
        @Override
        public boolean quoteEmpty(int lineNumber, int field) {
            return quoted.get(field);
        }

        /** Also quotes what could be taken for a byte order mark, or for another separator. */
        @Override
        public boolean quoteValue(int lineNumber, int field, String text) {
            return quoted.get(field)
                    || (field == 0 && text.charAt(0) >= '\uf000')
                    || (dialect.isForSpreadsheet()
                            && text.chars().anyMatch(c -> ",;\t".indexOf(c) >= 0));
        }
    }

    /** Returns how many cells that begin like a formula were written unprotected. */
    long formulaLikeCells() {
        return formulaLikeCells;
    }

    /**
     * Returns how many cells were protected with a leading apostrophe, because they were too long
     * for the usual {@code ="text"} form.
     */
    long prefixedCells() {
        return prefixedCells;
    }

    /**
     * Returns how many numbers with three decimal places, such as 0.415, were protected as text
     * because the spreadsheet may have a decimal comma.
     */
    long numbersAsText() {
        return numbersAsText;
    }

    @Override
    public void close() throws IOException {
        csv.close();
    }
}
