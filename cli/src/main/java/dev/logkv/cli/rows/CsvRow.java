package dev.logkv.cli.rows;

import de.siegmar.fastcsv.reader.AbstractBaseCsvCallbackHandler;
import dev.logkv.cli.console.KeyText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The current row of a CSV parser, which reuses one instance for all rows. The parser reads each
 * byte as one character, so that invalid UTF-8 spoils only its row.
 */
public final class CsvRow extends AbstractBaseCsvCallbackHandler<CsvRow> {

    /** The heap bytes of an empty string in a list. */
    private static final long STRING_BYTES = 48;

    private final CsvText text;
    private final CsvLayout layout;
    private final List<String> raw = new ArrayList<>();
    private long line;

    /**
     * The line feeds that {@link EscapeMask} has hidden, so that the parser has not counted them.
     */
    private long hiddenLines;

    private final BitSet quoted = new BitSet();

    /** The bitwise OR of the row's bytes, which shows whether it is ASCII and needs no decoding. */
    private int allBits;

    /**
     * Creates the row that a parser fills.
     *
     * @param text notified at the end of each row
     */
    CsvRow(CsvText text, CsvLayout layout) {
        this.text = text;
        this.layout = layout;
    }

    /** Prepares for a new parser, which counts its lines from 1. */
    void restart() {
        hiddenLines = 0;
    }

    /** Returns a copy that the parser does not reuse. */
    CsvRow copy() {
        var copy = new CsvRow(text, layout);
        copy.raw.addAll(raw);
        copy.line = line;
        copy.allBits = allBits;
        copy.quoted.or(quoted);
        return copy;
    }

    /** Estimates the size of the row on the heap. */
    long heapBytes() {
        return raw.stream().mapToLong(field -> STRING_BYTES + field.length()).sum();
    }

    @Override
    protected void handleBegin(long startingLineNumber) {
        line = startingLineNumber + hiddenLines;
        raw.clear();

        quoted.clear();
        allBits = 0;
    }

    @Override
    protected void handleField(int index, char[] buffer, int offset, int length, boolean isQuoted) {
        int from = offset;
        int to = offset + length;
        if (layout.dialect().hasEscapes()) {
            hiddenLines += EscapeMask.reveal(buffer, from, to);
        }
        while (layout.isPadded() && from < to && buffer[from] == ' ') {
            from++;
        }
        while (layout.isPadded() && from < to && buffer[to - 1] == ' ') {
            to--;
        }
        for (int i = from; i < to; i++) {
            allBits |= buffer[i];
        }
        raw.add(new String(buffer, from, to - from));
        quoted.set(index, isQuoted);
    }

    @Override
    protected CsvRow buildRecord() {
        text.rowDone();
        return this;
    }

    /** Returns the row's first line number, counted from where the parser started. */
    long line() {
        return line;
    }

    /** Returns the number of fields. */
    public int size() {
        return raw.size();
    }

    /** Whether some field was enclosed in quotes. */
    boolean hasQuotes() {
        return !quoted.isEmpty();
    }

    /** Whether a field was enclosed in quotes. */
    public boolean isQuoted(int index) {
        return quoted.get(index);
    }

    /** Whether some field in quotes has text, but none of the given characters. */
    boolean hasQuotedTextWithout(String characters) {
        return quoted.stream()
                .filter(index -> index < raw.size())
                .mapToObj(raw::get)
                .anyMatch(text ->
                        !text.isEmpty() && text.chars().allMatch(c -> characters.indexOf(c) < 0));
    }

    /**
     * Counts the lines of this row that would be valid rows themselves if quotes were ordinary
     * text.
     *
     * @param fits tests whether a field count is valid
     */
    int linesWithFields(IntPredicate fits) {
        int lines = 0;
        int fields = 0;
        for (String field : raw) {
            fields++;
            for (int i = 0; i < field.length(); i++) {
                char c = field.charAt(i);
                if (c == '\n' || c == '\r') {
                    lines += fits.test(fields) ? 1 : 0;
                    fields = 1;
                } else if (c == layout.separator()) {
                    fields++;
                }
            }
        }
        return lines + (fits.test(fields) ? 1 : 0);
    }

    /** Appends empty fields, up to the given size. */
    void pad(int size) {
        while (raw.size() < size) {
            raw.add("");
        }
    }

    /** Drops trailing empty fields, down to the given size. */
    void shorten(int size) {
        while (raw.size() > size && raw.getLast().isEmpty()) {
            raw.removeLast();
        }
    }

    /** Whether there is nothing but spaces and tabs in any field. */
    public boolean isBlank() {
        for (String field : raw) {
            for (int i = 0; i < field.length(); i++) {
                if (field.charAt(i) != ' ' && field.charAt(i) != '\t') {
                    return false;
                }
            }
        }
        return true;
    }

    /** Returns all fields, or null when one is not UTF-8. */
    @Nullable List<String> fields() {
        if (allBits < 0x80) {
            return new ArrayList<>(raw);
        }
        var fields = new ArrayList<String>(raw.size());
        for (String bytes : raw) {
            String field = KeyText.utf8(bytes.getBytes(StandardCharsets.ISO_8859_1));
            if (field == null) {
                return null;
            }
            fields.add(field);
        }
        return fields;
    }

    /** Returns the first field that is not UTF-8. The row must have one. */
    byte[] invalidField() {
        return raw.stream()
                .map(field -> field.getBytes(StandardCharsets.ISO_8859_1))
                .filter(bytes -> !KeyText.isUtf8(bytes))
                .findFirst()
                .orElseThrow();
    }
}
