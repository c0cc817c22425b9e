package dev.logkv.cli.rows;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The detected layout of a CSV file.
 *
 * @param separator the field separator
 * @param linesBefore the number of lines to skip before the table
 * @param isPadded whether each separator is followed by a space that is not part of the field
 */
record CsvLayout(char separator, int linesBefore, boolean isPadded, CsvDialect dialect) {

    /** Returns the name of a separator. */
    static String name(char separator) {
        return switch (separator) {
            case ',' -> "commas";
            case ';' -> "semicolons";
            case '\t' -> "tabs";
            case '|' -> "bars";
            default -> String.format(Locale.ROOT, "'%c'", separator);
        };
    }

    /** Describes what differs from plain CSV. */
    List<String> remarks() {
        var remarks = new ArrayList<String>();
        if (separator != ',') {
            remarks.add("separated by " + name(separator));
        }
        if (linesBefore > 0) {
            remarks.add("starting at line " + (linesBefore + 1));
        }
        if (isPadded) {
            remarks.add("without the blanks around fields");
        }
        return remarks;
    }
}
