package dev.logkv.cli.record;

import java.util.List;

/** Which columns a CSV file needs to hold certain records, so that none loses anything. */
public sealed interface CsvShape {

    /**
     * Every value is a line of one table, and certain columns of it make the key. Some lines may
     * lack columns.
     *
     * @param names of all columns
     * @param key names of those that make the key, or none if only the values are written
     */
    record Table(List<String> names, List<String> key) implements CsvShape {}

    /** Keys and values are text. */
    record Text() implements CsvShape {}

    /** Some key or value is not text. */
    record Hex() implements CsvShape {}
}
