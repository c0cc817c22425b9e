package dev.logkv.cli.record;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.logkv.cli.console.KeyText;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes records as CSV with a header line, in a form that {@link CsvRecords} reads. */
public final class CsvRecordWriter implements RecordWriter {

    /**
     * The CSV dialect of the output.
     *
     * @param absent the text for a column that a row lacks, or null for the default. If this text
     *     is empty, empty strings are quoted, which is how databases tell them from missing values
     * @param isForSpreadsheet whether text is protected by {@link SpreadsheetText}
     */
    public record Dialect(char separator, @Nullable String absent, boolean isForSpreadsheet) {}

    /**
     * The characters that a spreadsheet may treat as separators, and that therefore need quotes.
     */
    private static final String SPREADSHEET_SEPARATORS = ",;\t";

    private final CsvFields csv;
    private final CsvShape shape;
    private final byte[] absent;
    private final boolean hasAbsentText;
    private final boolean isForSpreadsheet;
    private long formulaLikeCells;
    private long prefixedCells;

    /** Writes the header in the default dialect. The writer takes ownership of the stream. */
    public CsvRecordWriter(OutputStream out, CsvShape shape) throws IOException {
        this(out, shape, new Dialect(',', null, false));
    }

    /** Writes the header. The writer takes ownership of the stream. */
    public CsvRecordWriter(OutputStream out, CsvShape shape, Dialect dialect) throws IOException {
        this.shape = shape;
        isForSpreadsheet = dialect.isForSpreadsheet();
        hasAbsentText = dialect.absent() != null;
        String usual = isForSpreadsheet ? "" : Columns.ABSENT;
        absent = (dialect.absent() == null ? usual : dialect.absent()).getBytes(UTF_8);
        csv =
                new CsvFields(
                        out, dialect.separator(), isForSpreadsheet ? SPREADSHEET_SEPARATORS : "");
        if (isForSpreadsheet) {
            csv.writeByteOrderMark(); // without it, Excel assumes a legacy code page
        }
        List<String> header =
                switch (shape) {
                    case CsvShape.Table table -> table.names();
                    case CsvShape.Text _ -> CsvRecords.TEXT_HEADER;
                    case CsvShape.Hex _ -> CsvRecords.HEX_HEADER;
                };
        // A quoted header tells an import that the file uses quoting; see QuoteCheck.
        csv.quoteAll(dialect.separator() == '\t' && !isForSpreadsheet);
        for (String name : header) {
            cell(name.getBytes(UTF_8));
        }
        csv.quoteAll(false);
        csv.endLine();
    }

    /** Writes a record, which must fit the shape. */
    @Override
    public void write(byte[] key, byte[] value) throws IOException {
        switch (shape) {
            case CsvShape.Table table -> writeMembers(table, FlatJson.members(value));
            case CsvShape.Text _ -> {
                cell(key);
                cell(value);
            }
            case CsvShape.Hex _ -> {
                cell(HexFormat.of().formatHex(key).getBytes(US_ASCII));
                cell(HexFormat.of().formatHex(value).getBytes(US_ASCII));
            }
        }
        csv.endLine();
    }

    /**
     * Writes a row of a typed bucket, from {@link TypedColumns#cells}. Null is an empty cell. Text
     * that an import would take for null or for an absent component is quoted.
     */
    public void write(List<@Nullable Object> cells) throws IOException {
        for (Object cell : cells) {
            if (cell == null || cell == TypedColumns.ABSENT) {
                String usual = cell == null ? "" : Columns.ABSENT;
                csv.write(hasAbsentText ? absent : usual.getBytes(UTF_8));
                continue;
            }
            String text = TreeText.cell(cell);
            byte[] bytes = KeyText.bytes(text);
            csv.quoteAll(
                    text.isBlank()
                            || text.equals(Columns.ABSENT)
                            || text.equals("NULL")
                            || Arrays.equals(bytes, absent));
            // Only a char can be an unpaired surrogate.
            cell(
                    bytes == null
                            ? "\\u%04x".formatted((int) text.charAt(0)).getBytes(UTF_8)
                            : bytes,
                    !(cell instanceof Number));
            csv.quoteAll(false);
        }
        csv.endLine();
    }

    private void writeMembers(CsvShape.Table table, Map<String, byte @Nullable []> members)
            throws IOException {
        for (String name : table.names()) {
            byte[] text = members.get(name);
            if (text == null) {
                csv.write(absent);
            } else {
                column(table, text);
            }
        }
    }

    private void column(CsvShape.Table table, byte[] text) throws IOException {
        // Quote an empty string if it would otherwise look like a missing value, or like a blank
        // line, which readers skip.
        if (text.length == 0 && (absent.length == 0 || table.names().size() == 1)) {
            csv.writeQuotes();
        } else {
            cell(text);
        }
    }

    private void cell(byte[] bytes) throws IOException {
        cell(bytes, false);
    }

    private void cell(byte[] bytes, boolean isText) throws IOException {
        if (isForSpreadsheet) {
            String text = new String(bytes, UTF_8);
            if (SpreadsheetText.needsProtection(text, isText)) {
                String field = SpreadsheetText.protect(text);
                prefixedCells += field.startsWith("=") ? 0 : 1;
                csv.write(field.getBytes(UTF_8));
                return;
            }
        } else if (SpreadsheetText.isFormulaLike(bytes)) {
            formulaLikeCells++;
        }
        csv.write(bytes);
    }

    /** Returns how many cells that begin like a formula were written unprotected. */
    public long formulaLikeCells() {
        return formulaLikeCells;
    }

    /**
     * Returns how many cells were protected with a leading apostrophe, because they were too long
     * for the usual {@code ="text"} form.
     */
    public long prefixedCells() {
        return prefixedCells;
    }

    @Override
    public void close() throws IOException {
        csv.close();
    }
}
