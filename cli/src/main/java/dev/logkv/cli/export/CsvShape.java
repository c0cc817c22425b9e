package dev.logkv.cli.export;

import java.util.List;

/** The columns that a CSV export needs to represent a set of records without loss. */
sealed interface CsvShape {

    /**
     * Every value is a row of one table, and the key can be rebuilt from its columns. Rows may lack
     * columns.
     *
     * @param names all columns
     * @param key the key columns, or none if only the values are written
     */
    record Table(List<String> names, List<String> key) implements CsvShape {}

    /** Keys and values are text. */
    record Text() implements CsvShape {}

    /** Some key or value is not text. */
    record Hex() implements CsvShape {}
}
