package dev.logkv.cli.rows;

import dev.logkv.cli.record.Excerpt;
import java.util.ArrayList;
import java.util.List;

/** Looks up columns by name, falling back to a case-insensitive match. */
public final class ColumnNames {

    private ColumnNames() {}

    /** Returns the index of a column, or -1 if there is none or the name is ambiguous. */
    public static int indexOf(String name, List<String> columns) {
        int exact = columns.indexOf(name);
        if (exact >= 0) {
            return exact;
        }
        int found = -1;
        for (int i = 0; i < columns.size(); i++) {
            if (columns.get(i).equalsIgnoreCase(name.strip())) {
                if (found >= 0) {
                    return -1;
                }
                found = i;
            }
        }
        return found >= 0 ? found : unnamed(name, columns);
    }

    /** Returns the index of the unnamed column with the given 1-based number, or -1. */
    private static int unnamed(String number, List<String> columns) {
        int index = number.matches("\\d{1,9}") ? Integer.parseInt(number) - 1 : -1;
        return index >= 0 && index < columns.size() && columns.get(index).isEmpty() ? index : -1;
    }

    /** Returns whether two lists of names are equal, ignoring case. */
    static boolean areSame(List<String> columns, List<String> names) {
        return String.join("\n", columns).equalsIgnoreCase(String.join("\n", names));
    }

    /**
     * Returns the indexes of the key columns.
     *
     * @throws IllegalArgumentException if one is missing or named twice
     */
    static List<Integer> find(List<String> names, List<String> columns) {
        var found = new ArrayList<Integer>();
        for (String name : names) {
            int index = indexOf(name, columns);
            if (index < 0) {
                throw new IllegalArgumentException(
                        "there is no column '%s' for the key; the columns are: %s"
                                .formatted(name, Excerpt.list(columns)));
            }
            if (found.contains(index)) {
                throw new IllegalArgumentException(
                        "'%s' and '%s' are the same column; name it only once"
                                .formatted(names.get(found.indexOf(index)), name));
            }
            found.add(index);
        }
        return found;
    }
}
