package dev.logkv.cli.record;

import java.time.ZoneId;
import java.time.temporal.TemporalAccessor;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The user's options for the cells of a table.
 *
 * @param zone the zone of times that have none, or null to refuse them
 * @param timeFormat parses the user's own format of times, or null
 * @param epochCounts creates the converter of one column's counts since 1970 to ISO 8601, or null
 *     to refuse such counts
 * @param decimalMark the mark of the numbers, or null if the user has not chosen one
 * @param nullText the text of a cell that means null, or null
 * @param hasEmptyText whether an empty cell of a string or of bytes is empty instead of null
 * @param ignored the columns that are not imported
 */
public record CellOptions(
        @Nullable ZoneId zone,
        @Nullable Function<String, TemporalAccessor> timeFormat,
        @Nullable Supplier<ColumnForm> epochCounts,
        @Nullable DecimalMark decimalMark,
        @Nullable String nullText,
        boolean hasEmptyText,
        List<String> ignored) {

    /** No options. */
    static final CellOptions NONE = new CellOptions(null, null, null, null, null, false, List.of());
}
