package dev.logkv.cli.export;

import dev.logkv.cli.record.Columns;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/**
 * Infers which columns of a row, joined by {@value #SEPARATOR}, form its key. Only values that an
 * import accepts in a key qualify.
 */
final class KeyColumns {

    private static final String SEPARATOR = Columns.KEY_SEPARATOR;

    /** The most candidates to keep. A typical table has one, or a few in its first row. */
    private static final int GUESSES_MAX = 64;

    /** Bounds the search, which is exponential for a row of equal values. */
    private static final int SEARCH_STEPS_MAX = 100_000;

    private KeyColumns() {}

    /**
     * Returns whether these columns of a row form a key. In a key of several columns, no value may
     * contain the separator.
     */
    static boolean form(String key, List<String> columns, Columns row) {
        var joined = new StringJoiner(SEPARATOR);
        for (String column : columns) {
            int index = row.names().indexOf(column);
            if (index < 0 || !isPart(row.values().get(index), columns.size() > 1)) {
                return false;
            }
            joined.add(row.values().get(index));
        }
        return key.equals(joined.toString());
    }

    private static boolean isPart(String value, boolean refusesSeparator) {
        return !value.isEmpty()
                && value.equals(value.strip())
                && !(refusesSeparator && value.contains(SEPARATOR));
    }

    /** Returns up to {@value #GUESSES_MAX} column sequences that produce this key. */
    static List<int[]> guess(String key, List<String> values) {
        var search = new Search(key, values);
        search.from(0);
        return search.found;
    }

    private static final class Search {

        private final String key;
        private final List<String> values;
        private final List<Integer> chosen = new ArrayList<>();
        private final List<int[]> found = new ArrayList<>();
        private int stepsLeft = SEARCH_STEPS_MAX;

        Search(String key, List<String> values) {
            this.key = key;
            this.values = values;
        }

        /** Tries every column for the part of the key that begins here. */
        void from(int start) {
            for (int i = 0; i < values.size() && found.size() < GUESSES_MAX; i++) {
                String value = values.get(i);
                if (stepsLeft-- <= 0) {
                    return;
                }
                if (chosen.contains(i)
                        || !key.startsWith(value, start)
                        || !isPart(value, start > 0)) {
                    continue;
                }
                int end = start + value.length();
                chosen.addLast(i);
                if (end == key.length()) {
                    found.add(chosen.stream().mapToInt(Integer::intValue).toArray());
                } else if (key.startsWith(SEPARATOR, end)) {
                    from(end + SEPARATOR.length());
                }
                chosen.removeLast();
            }
        }
    }
}
