package dev.logkv.cli.rows;

import dev.logkv.cli.record.BytesName;
import java.util.List;

/**
 * What the beginning of a CSV file says about its rows.
 *
 * @param columns the names of the columns that every row has
 * @param keyColumns the indexes of the key columns that the user has named
 * @param headerPlace the position of the header, for messages
 * @param hasQuotedHeader whether the first name is enclosed in quotes
 */
public record Table(
        List<String> columns,
        List<Integer> keyColumns,
        String headerPlace,
        char separator,
        boolean hasQuotedHeader) {

    /**
     * Returns whether a column of a {@code key,value} file has text, and not hexadecimal digits.
     */
    public boolean hasText(int column) {
        return columns.get(column).equalsIgnoreCase(column == 0 ? BytesName.KEY : BytesName.VALUE);
    }
}
