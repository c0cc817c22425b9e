package dev.logkv.cli.record;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The column names of a table.
 *
 * <p>An unnamed column is named by its number. As an exception, if exactly one unnamed column
 * precedes the last named column, it keeps the empty name, for compatibility with rows already
 * stored. Unnamed columns at the end usually come from trailing separators, so a row includes them
 * only if they hold a value.
 *
 * @param names the names of all columns
 * @param required the number of leading columns that every row has
 */
record CsvHeader(List<String> names, int required) {

    private static final Pattern DIGITS = Pattern.compile("\\d+");
    private static final Pattern NUMBER_OR_TIME = Pattern.compile("[-+]?\\d[-+\\d.,:/ TZ]*");
    private static final String NO_HEADER =
            "if the table has no header, use --no-header, which names the columns 1, 2, 3";

    /** Returns the names of a table without a header. */
    static CsvHeader numbered(int columns) {
        return new CsvHeader(
                IntStream.rangeClosed(1, columns).mapToObj(Integer::toString).toList(), columns);
    }

    /**
     * Creates a header from the fields of a line.
     *
     * @throws BadRecordException if two names are equal
     */
    static CsvHeader of(List<String> fields, long line) throws BadRecordException {
        List<String> names = new ArrayList<>(fields);
        names.replaceAll(String::strip);
        int required = names.size();
        while (required > 1 && names.get(required - 1).isEmpty()) {
            required--;
        }
        Set<String> taken = distinct(names, line);
        boolean keepsEmpty = names.stream().limit(required).filter(String::isEmpty).count() == 1;
        for (int i = keepsEmpty ? required : 0; i < names.size(); i++) {
            if (names.get(i).isEmpty()) {
                String name = Integer.toString(i + 1);
                while (!taken.add(name)) {
                    name = "_" + name;
                }
                names.set(i, name);
            }
        }
        return new CsvHeader(names, required);
    }

    private static Set<String> distinct(List<String> names, long line) throws BadRecordException {
        var taken = new HashSet<String>();
        for (String name : names) {
            if (!name.isEmpty() && !taken.add(name)) {
                throw BadRecordException.finalAt(
                        "line " + line,
                        "two columns have the same name, '%s'; %s"
                                .formatted(
                                        Excerpt.of(name),
                                        looksLikeValues(names)
                                                ? NO_HEADER
                                                : "rename one of them, or use --no-header --skip-lines "
                                                        + line));
            }
        }
        return taken;
    }

    /** Returns whether all names are numbers, like the names that {@code --no-header} assigns. */
    static boolean areNumbers(List<String> names) {
        return !names.isEmpty() && names.stream().allMatch(DIGITS.asMatchPredicate());
    }

    private static boolean looksLikeValues(List<String> names) {
        return names.stream().anyMatch(NUMBER_OR_TIME.asMatchPredicate());
    }

    /**
     * Returns a copy of this header in which all columns up to the last key column are required.
     */
    CsvHeader requiring(List<String> key) {
        int last = key.stream().mapToInt(name -> ColumnNames.indexOf(name, names)).max().orElse(-1);
        return new CsvHeader(names, Math.max(required, last + 1));
    }

    /** Returns the columns that every row has. */
    List<String> requiredNames() {
        return names.subList(0, required);
    }

    /** Returns advice to append to the message about missing key columns. */
    String advice(List<String> key) {
        return areNumbers(key) || looksLikeValues(requiredNames()) ? "; " + NO_HEADER : "";
    }

    /**
     * Returns a warning if a data row was probably mistaken for the header. For example, {@code
     * --key 1} matches the first field of the row {@code 1,Ada} as if it were a column name.
     */
    static List<String> doubts(List<String> fields, List<String> key, String place) {
        boolean isSuspect =
                areNumbers(key)
                        && key.stream().anyMatch(fields::contains)
                        && !fields.equals(numbered(fields.size()).names());
        return isSuspect ? List.of(place + " was read as the header; " + NO_HEADER) : List.of();
    }
}
