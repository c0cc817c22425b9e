package dev.logkv.cli.record;

import dev.logkv.cli.console.KeyText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether all records are rows of one table, as a CSV import stores them, and infers the key
 * columns. Not thread-safe.
 */
final class TableFinder {

    private static final char SEPARATOR = KeyColumns.SEPARATOR.charAt(0);

    private final ColumnCutter line = new ColumnCutter();
    private final ColumnOrder order = new ColumnOrder();
    private @Nullable List<String> names;
    private boolean isAtLine;

    /** The candidate key columns: their names, and their indexes in the current row. */
    private List<List<String>> keys = List.of();

    private List<int[]> positions = List.of();

    /** Whether the last value was a table row. */
    boolean isAtLine() {
        return isAtLine;
    }

    /** Inspects a record, and returns false once the records cannot form such a table. */
    boolean observe(byte[] key, byte[] value) {
        isAtLine = line.cut(value);
        if (!isAtLine || hasAbsenceAsText()) {
            return false;
        }
        if (names != line.names()) {
            if (names == null) {
                guess(key);
            }
            names = line.names();
            if (!names.stream().allMatch(TableFinder::isHeader) || !order.add(names)) {
                return false;
            }
            locateKeys(names);
        }
        for (int i = keys.size() - 1; i >= 0; i--) {
            if (!isKey(positions.get(i), key)) {
                keys.remove(i);
                positions.remove(i);
            }
        }
        return !keys.isEmpty();
    }

    /** Whether a column has the literal text that marks an absent column. */
    private boolean hasAbsenceAsText() {
        byte[] texts = line.texts();
        for (int i = 0; i < line.count(); i++) {
            int start = line.start(i);
            if (line.end(i) - start == 2 && texts[start] == '\\' && texts[start + 1] == 'N') {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether an import would rebuild this key from these columns. It rejects empty values, strips
     * surrounding spaces, and rejects values with the separator, which could make keys collide.
     */
    private boolean isKey(int[] columns, byte[] key) {
        int matched = 0;
        for (int i = 0; i < columns.length; i++) {
            if (i > 0 && (matched == key.length || key[matched++] != SEPARATOR)) {
                return false;
            }
            int start = line.start(columns[i]);
            int end = line.end(columns[i]);
            int keyEnd = matched + end - start;
            if (keyEnd > key.length
                    || !Arrays.equals(key, matched, keyEnd, line.texts(), start, end)
                    || !isWhole(key, matched, keyEnd)
                    || (columns.length > 1 && hasSeparator(key, matched, keyEnd))) {
                return false;
            }
            matched = keyEnd;
        }
        return matched == key.length;
    }

    /** Whether a part of a key is not empty, and has no blanks around it. */
    private static boolean isWhole(byte[] key, int start, int end) {
        if (start == end || (key[start] > ' ' && key[end - 1] > ' ')) {
            return start < end;
        }
        String text = new String(key, start, end - start, StandardCharsets.UTF_8);
        return text.equals(text.strip());
    }

    private static boolean hasSeparator(byte[] key, int start, int end) {
        for (int i = start; i < end; i++) {
            if (key[i] == SEPARATOR) {
                return true;
            }
        }
        return false;
    }

    private void guess(byte[] key) {
        List<String> columns = line.names();
        List<String> values = IntStream.range(0, columns.size()).mapToObj(line::text).toList();
        String text = KeyText.utf8(key);
        keys = new ArrayList<>();
        for (int[] guess : text == null ? List.<int[]>of() : KeyColumns.guess(text, values)) {
            List<String> chosen = IntStream.of(guess).mapToObj(columns::get).toList();
            if (chosen.stream().allMatch(TableFinder::isNameable)) {
                keys.add(chosen);
            }
        }
    }

    /** Whether a name survives a round trip through a header line. */
    private static boolean isHeader(String name) {
        return !name.isEmpty() && name.equals(name.strip());
    }

    /** Whether a name can be passed in the comma-separated list of --key. */
    private static boolean isNameable(String name) {
        return !name.contains(",") && !name.contains("\"");
    }

    /**
     * Locates the candidate keys after the columns have changed, dropping those with a missing
     * column.
     */
    private void locateKeys(List<String> columns) {
        keys.removeIf(key -> !columns.containsAll(key));
        positions = new ArrayList<>();
        keys.forEach(key -> positions.add(key.stream().mapToInt(columns::indexOf).toArray()));
    }

    /** Returns the table, or null if the records do not form one. */
    CsvShape.@Nullable Table found() {
        List<String> columns = order.columns();
        // In a one-column table, an empty row would be skipped on import.
        return columns == null || columns.size() < 2 || !areReadBack(columns)
                ? null
                : new CsvShape.Table(columns, keys.getFirst());
    }

    /**
     * Returns whether an import would read these column names back unchanged. It strips spaces
     * around names, and drops an unnamed last column.
     */
    private static boolean areReadBack(List<String> columns) {
        return !columns.getLast().isEmpty()
                && columns.stream().allMatch(name -> name.equals(name.strip()));
    }
}
