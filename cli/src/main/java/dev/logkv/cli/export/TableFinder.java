package dev.logkv.cli.export;

import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.record.Columns;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether all records are rows of one table, as a CSV import stores them, and infers the key
 * columns. Not thread-safe.
 */
final class TableFinder {
    private final ColumnOrder order = new ColumnOrder();
    private @Nullable List<String> names;
    private boolean isAtLine;

    /** The candidate key columns. */
    private final List<List<String>> keys = new ArrayList<>();

    /** Whether the last value was a table row. */
    boolean isAtLine() {
        return isAtLine;
    }

    /** Inspects a record, and returns false once the records cannot form such a table. */
    boolean observe(byte[] key, byte[] value) {
        Columns row = Columns.decode(value);
        isAtLine = row != null;
        String text = KeyText.utf8(key);
        if (row == null || text == null) {
            return false;
        }
        if (!row.names().equals(names)) {
            if (names == null) {
                guess(text, row);
            }
            names = row.names();
            if (!names.stream().allMatch(TableFinder::isHeader) || !order.add(names)) {
                return false;
            }
        }
        keys.removeIf(columns -> !KeyColumns.form(text, columns, row));
        return !keys.isEmpty();
    }

    private void guess(String key, Columns row) {
        for (int[] guess : KeyColumns.guess(key, row.values())) {
            List<String> chosen = IntStream.of(guess).mapToObj(row.names()::get).toList();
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

    /** Returns the table, or null if the records do not form one. */
    CsvShape.@Nullable Table found() {
        List<String> columns = order.columns();
        // In a one-column table, an empty row would be skipped on import.
        return columns == null || columns.size() < 2
                ? null
                : new CsvShape.Table(columns, keys.getFirst());
    }
}
