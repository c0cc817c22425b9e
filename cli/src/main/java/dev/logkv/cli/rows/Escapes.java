package dev.logkv.cli.rows;

import dev.logkv.cli.record.AmbiguousValue;
import dev.logkv.cli.record.Columns;
import java.util.regex.Pattern;

/** Recognizes and decodes the backslash escapes that PostgreSQL and MySQL write in a cell. */
final class Escapes {

    /** What MySQL escapes in any file: a backslash, a line break or a tab. */
    private static final Pattern OF_MYSQL = Pattern.compile("\\\\[\\\\\n\t]");

    /**
     * Also the escapes of PostgreSQL's text format and of MySQL's client. In CSV, they are more
     * likely part of a Windows path.
     */
    private static final Pattern OF_TEXT_FORMATS = Pattern.compile("\\\\[\\\\\n\tbfnrtv]");

    /** The characters that can follow a backslash, and what each pair stands for. */
    private static final String WRITTEN = "bfnrtv0\\\n\r\t\",;|";

    private static final String MEANT = "\b\f\n\r\t\013\0\\\n\r\t\",;|";

    private Escapes() {}

    /** Returns whether a cell has what a database writes as an escape. */
    static boolean mayOccurIn(String cell, char separator) {
        boolean isCsv = separator == ',' || separator == ';';
        return cell.indexOf('\\') >= 0
                && !(isCsv && "[{".indexOf(cell.charAt(0)) >= 0) // JSON has escapes
                && (isCsv ? OF_MYSQL : OF_TEXT_FORMATS).matcher(cell).find();
    }

    /** Returns whether a cell has a backslash that no database would have written so. */
    static boolean areRuledOutBy(String cell) {
        for (int i = cell.indexOf('\\');
                i >= 0 && i + 1 < cell.length();
                i = cell.indexOf('\\', i + 2)) {
            if (WRITTEN.indexOf(cell.charAt(i + 1)) < 0) {
                return !cell.equals(Columns.ABSENT);
            }
        }
        return false;
    }

    /**
     * Returns the text that a cell stands for. The marker of null stays.
     *
     * @throws IllegalArgumentException if a backslash begins no escape
     */
    static String decode(String cell, char separator) {
        if (cell.indexOf('\\') < 0 || cell.equals(Columns.ABSENT)) {
            return cell;
        }
        var text = new StringBuilder();
        int from = 0;
        for (int at = cell.indexOf('\\'); at >= 0; at = cell.indexOf('\\', from)) {
            int next = at + 1 < cell.length() ? cell.charAt(at + 1) : -1;
            int known = WRITTEN.indexOf(next);
            if (known < 0 && next != separator) {
                throw new AmbiguousValue(
                        "a backslash begins no escape; use --no-escapes, or export the table as CSV without escapes");
            }
            text.append(cell, from, at).append(known < 0 ? separator : MEANT.charAt(known));
            from = at + 2;
        }
        String decoded = text.append(cell, from, cell.length()).toString();
        if (decoded.equals(Columns.ABSENT)) {
            throw new AmbiguousValue(
                    "the text \\N would be stored as null; export the table as JSON lines");
        }
        return decoded;
    }
}
