package dev.logkv.cli.export;

import dev.logkv.cli.record.FlatJson;
import java.util.List;

/**
 * Collects the columns of flat JSON values for {@code export --values}, regardless of keys and
 * column order. Not thread-safe.
 */
final class ValueColumns {

    private final ColumnOrder order = new ColumnOrder();
    private List<String> names = List.of();

    /**
     * Adds the columns of a value.
     *
     * @throws IllegalArgumentException with the cause, if it is not a flat JSON object
     */
    void add(byte[] value) {
        List<String> next = List.copyOf(FlatJson.members(value).keySet());
        if (!next.equals(names) && !order.add(next)) {
            throw new IllegalArgumentException("the values have too many different member names");
        }
        names = next;
    }

    /** Returns a table that has all columns, and no key. */
    CsvShape.Table table() {
        List<String> columns = order.columns();
        return new CsvShape.Table(columns == null ? order.firstSeen() : columns, List.of());
    }
}
