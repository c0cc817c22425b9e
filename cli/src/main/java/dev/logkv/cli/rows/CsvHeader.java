package dev.logkv.cli.rows;

import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.BytesName;
import dev.logkv.cli.record.Excerpt;
import dev.logkv.cli.record.TypedColumns;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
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

    /** The accepted headers if no key columns are named: a key column, then a value column. */
    private static final List<List<String>> PAIRS =
            BytesName.spellings(BytesName.KEY).stream()
                    .flatMap(key ->
                            BytesName.spellings(BytesName.VALUE).stream()
                                    .map(value -> List.of(key, value)))
                    .toList();

    /** Returns whether names include the key columns or, if none are named, those of an export. */
    static boolean hasKey(List<String> names, List<String> key) {
        Predicate<String> isThere = name -> ColumnNames.indexOf(name, names) >= 0;
        return key.isEmpty()
                ? TypedColumns.hasKey(names)
                        || PAIRS.stream().anyMatch(pair -> pair.stream().allMatch(isThere))
                : key.stream().allMatch(isThere);
    }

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

    /**
     * Returns the indexes of the key columns.
     *
     * @param isRead whether the names were read from the file, which may then lack a header
     * @throws IllegalArgumentException if a column is missing, or the table needs key columns and
     *     none are named
     */
    List<Integer> find(List<String> key, boolean isRead) {
        List<String> columns = requiredNames();
        String advice =
                isRead && (areNumbers(key) || looksLikeValues(columns)) ? "; " + NO_HEADER : "";
        if (key.isEmpty()
                && !TypedColumns.hasKey(columns)
                && PAIRS.stream().noneMatch(pair -> ColumnNames.areSame(columns, pair))) {
            throw new IllegalArgumentException(
                    "use --key to name the key columns; the columns are: "
                            + Excerpt.list(columns)
                            + advice);
        }
        try {
            return ColumnNames.find(key, columns);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(e.getMessage() + advice, e);
        }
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
