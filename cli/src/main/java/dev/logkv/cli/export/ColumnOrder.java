package dev.logkv.cli.export;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Merges the column lists of differing rows into one order, by topological sort. An import stores
 * columns in file order, so the result must preserve the order within every row. Ties go to the
 * column seen first. Not thread-safe.
 */
final class ColumnOrder {

    /** With more distinct names than this, the names are probably data rather than columns. */
    private static final int COLUMNS_MAX = 1_000;

    /** For each column, the columns that directly follow it in some row. */
    private final Map<String, Set<String>> followers = new LinkedHashMap<>();

    /** Adds the columns of a row, and returns false if the table becomes too wide. */
    boolean add(List<String> names) {
        for (int i = 0; i < names.size(); i++) {
            Set<String> next = followers.computeIfAbsent(names.get(i), name -> new HashSet<>());
            if (i + 1 < names.size()) {
                next.add(names.get(i + 1));
            }
        }
        return followers.size() <= Math.max(COLUMNS_MAX, names.size());
    }

    /** Returns all columns, or null if the orders of the rows conflict. */
    @Nullable List<String> columns() {
        var left = new LinkedHashMap<String, Integer>(); // in-degrees
        followers.keySet().forEach(name -> left.put(name, 0));
        followers.values().forEach(next -> next.forEach(name -> left.merge(name, 1, Integer::sum)));
        var columns = new ArrayList<String>();
        while (!left.isEmpty()) {
            String first = firstWithout(left);
            if (first == null) {
                return null;
            }
            left.remove(first);
            columns.add(first);
            followers
                    .getOrDefault(first, Set.of())
                    .forEach(name -> left.merge(name, -1, Integer::sum));
        }
        return columns;
    }

    /** Returns all columns in order of first appearance. */
    List<String> firstSeen() {
        return List.copyOf(followers.keySet());
    }

    private static @Nullable String firstWithout(Map<String, Integer> left) {
        for (Map.Entry<String, Integer> column : left.entrySet()) {
            if (column.getValue() == 0) {
                return column.getKey();
            }
        }
        return null;
    }
}
