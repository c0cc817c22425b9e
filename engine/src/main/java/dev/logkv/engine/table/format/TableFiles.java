package dev.logkv.engine.table.format;

import dev.logkv.engine.base.encoding.NumberedName;
import java.util.OptionalLong;

/**
 * The names of table files: a number, zero-padded so that names sort in order, and {@code .table}.
 */
public final class TableFiles {

    private static final String KIND = ".table";

    private TableFiles() {}

    public static String name(long number) {
        return NumberedName.of(number, KIND);
    }

    /** Returns the number in a table's name, or empty for any other file. */
    public static OptionalLong number(String name) {
        return NumberedName.number(name, KIND);
    }
}
