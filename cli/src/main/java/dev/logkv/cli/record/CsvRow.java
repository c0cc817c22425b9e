package dev.logkv.cli.record;

import de.siegmar.fastcsv.reader.AbstractBaseCsvCallbackHandler;
import dev.logkv.cli.console.KeyText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The current row of a CSV parser. One instance is reused for all rows and keeps the fields as
 * bytes, to avoid allocation per row.
 */
final class CsvRow extends AbstractBaseCsvCallbackHandler<CsvRow> {

    private final CsvText text;
    private final boolean isPadded;
    private final char separator;
    private byte[] bytes = new byte[1 << 10];
    private int[] ends = new int[16];
    private int count;
    private long line;
    private boolean isAscii;
    private final BitSet quoted = new BitSet();
    private boolean hasNeedlessQuotes;

    /**
     * Creates the row that a parser fills.
     *
     * @param text notified at the end of each row
     */
    CsvRow(CsvText text, CsvLayout layout) {
        this.text = text;
        isPadded = layout.isPadded();
        separator = layout.separator();
    }

    @Override
    protected void handleBegin(long startingLineNumber) {
        line = startingLineNumber;
        count = 0;
        isAscii = true;

        quoted.clear();
        hasNeedlessQuotes = false;
    }

    @Override
    protected void handleField(int index, char[] buffer, int offset, int length, boolean isQuoted) {
        int from = offset;
        int to = offset + length;
        while (isPadded && from < to && buffer[from] == ' ') {
            from++;
        }
        while (isPadded && from < to && buffer[to - 1] == ' ') {
            to--;
        }
        add(buffer, from, to);
        quoted.set(index, isQuoted);
        hasNeedlessQuotes = hasNeedlessQuotes || (isQuoted && !needsQuotes(buffer, from, to));
    }

    private boolean needsQuotes(char[] buffer, int from, int to) {
        for (int i = from; i < to; i++) {
            char c = buffer[i];
            if (c == separator || c == '"' || c == '\n' || c == '\r') {
                return true;
            }
        }
        return false;
    }

    private void add(char[] buffer, int from, int to) {
        int start = count == 0 ? 0 : ends[count - 1];
        int end = start + to - from;
        if (end > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(end, 2 * bytes.length));
        }
        if (count == ends.length) {
            ends = Arrays.copyOf(ends, 2 * count);
        }
        int all = 0;

        byte[] target = bytes;
        for (int i = from, at = start; i < to; i++, at++) {
            char c = buffer[i];
            target[at] = (byte) c;
            all |= c;
        }

        isAscii &= all < 0x80;
        ends[count++] = end;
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
    int size() {
        return count;
    }

    /** Whether some field was enclosed in quotes. */
    boolean hasQuotes() {
        return !quoted.isEmpty();
    }

    /** Whether a field was enclosed in quotes. */
    boolean isQuoted(int index) {
        return quoted.get(index);
    }

    /** Whether some field was enclosed in quotes although nothing in it requires them. */
    boolean hasNeedlessQuotes() {
        return hasNeedlessQuotes;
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
        for (int field = 0; field < count; field++) {
            fields++;
            for (int i = start(field); i < ends[field]; i++) {
                if (bytes[i] == '\n' || bytes[i] == '\r') {
                    lines += fits.test(fields) ? 1 : 0;
                    fields = 1;
                } else if (bytes[i] == separator) {
                    fields++;
                }
            }
        }
        return lines + (fits.test(fields) ? 1 : 0);
    }

    /** Appends empty fields, up to the given size. */
    void pad(int size) {
        char[] empty = {};
        while (count < size) {
            add(empty, 0, 0);
        }
    }

    /** Drops trailing empty fields, down to the given size. */
    void shorten(int size) {
        while (count > size && start(count - 1) == ends[count - 1]) {
            count--;
        }
    }

    /** Whether there is nothing but white space in any field. */
    boolean isBlank() {
        for (int i = 0; count > 0 && i < ends[count - 1]; i++) {
            if (bytes[i] != ' ' && bytes[i] != '\t') {
                return false;
            }
        }
        return true;
    }

    /** Returns a field, or null when it is not UTF-8. */
    @Nullable String field(int index) {
        int start = start(index);
        return isAscii
                ? new String(bytes, start, ends[index] - start, StandardCharsets.ISO_8859_1)
                : KeyText.utf8(Arrays.copyOfRange(bytes, start, ends[index]));
    }

    /** Returns all fields, or null when one is not UTF-8. */
    @Nullable List<String> fields() {
        var fields = new ArrayList<String>(count);
        for (int i = 0; i < count; i++) {
            String field = field(i);
            if (field == null) {
                return null;
            }
            fields.add(field);
        }
        return fields;
    }

    private int start(int index) {
        return index == 0 ? 0 : ends[index - 1];
    }
}
