package dev.logkv.cli.plan;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Detects the backslash escapes of database dumps, which an import does not decode. Not
 * thread-safe.
 */
final class EscapeCheck {

    /** What MySQL escapes in any file: a backslash, a line break or a tab. */
    private static final Pattern OF_MYSQL = Pattern.compile("\\\\[\\\\\n\t]");

    /**
     * Also the escapes of PostgreSQL's text format and of MySQL's client. In CSV, they are more
     * likely part of a Windows path.
     */
    private static final Pattern OF_TEXT_FORMATS = Pattern.compile("\\\\[\\\\\n\tnrt]");

    private final boolean isCsv;
    private boolean hasEscapes;

    EscapeCheck(char separator) {
        isCsv = separator == ',' || separator == ';';
    }

    /** Inspects a row. */
    void check(List<String> fields) {
        for (String field : fields) {
            hasEscapes |=
                    field.indexOf('\\') >= 0
                            && !(isCsv && "[{".indexOf(field.charAt(0)) >= 0) // JSON has escapes
                            && (isCsv ? OF_MYSQL : OF_TEXT_FORMATS).matcher(field).find();
        }
    }

    List<String> warnings() {
        return hasEscapes
                ? List.of(
                        "backslashes were stored as they are; if they are the escapes of PostgreSQL or MySQL, export the table as CSV without escapes")
                : List.of();
    }
}
