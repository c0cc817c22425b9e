package dev.logkv.cli.record;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * How the lines of a file make a table.
 *
 * @param separator between the fields
 * @param linesBefore the table, which are passed over
 * @param isPadded whether a blank follows each separator, which is no part of a field
 */
record CsvLayout(char separator, int linesBefore, boolean isPadded) {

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

    /** Says what is not as in most files. */
    List<String> remarks() {
        var remarks = new ArrayList<String>();
        if (separator != ',') {
            remarks.add("separated by " + name(separator));
        }
        if (linesBefore > 0) {
            remarks.add("begins at line " + (linesBefore + 1));
        }
        if (isPadded) {
            remarks.add("without the blanks around fields");
        }
        return remarks;
    }
}
