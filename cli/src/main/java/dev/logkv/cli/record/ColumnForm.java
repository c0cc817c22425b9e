package dev.logkv.cli.record;

import org.jspecify.annotations.Nullable;

/** Rewrites the values of one column of one file. */
@FunctionalInterface
public interface ColumnForm {

    /**
     * Converts a column value to the text that represents it in a key or a record.
     *
     * @param later the column's following values
     * @throws IllegalArgumentException if the value is not understood
     */
    String apply(String value, LaterValues later);

    /** Returns whether the values are numbers, which arrive with a decimal point. */
    default boolean isNumber() {
        return false;
    }

    /** Describes the format that was assumed for the values so far, or returns null. */
    default @Nullable String remark() {
        return null;
    }
}
