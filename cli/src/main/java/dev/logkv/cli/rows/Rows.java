package dev.logkv.cli.rows;

import dev.logkv.cli.record.BadRecordException;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A reader of one format. Not thread-safe.
 *
 * @param <R> a row: a {@link CsvRow}, a {@link JsonRow}, or an {@code Entry} of another store
 */
public interface Rows<R> {

    /**
     * Returns the next row, or null at the end of the file.
     *
     * @throws BadRecordException if the row is malformed; unless {@link BadRecordException#isFinal}
     *     is true, the next call continues with the following row
     */
    @Nullable R next() throws IOException, BadRecordException;

    /** Returns the position of the current row, for messages. */
    String place();

    /** Returns what the header says if the file is a table, or else null. */
    default @Nullable Table table() {
        return null;
    }

    /** Returns the database that a dump names for the current row, or null. */
    default @Nullable String database() {
        return null;
    }

    /** Returns whether the format says that a later row replaces an earlier one with its key. */
    default boolean isLog() {
        return false;
    }

    /** Describes anything unusual that was detected in the file. */
    default List<String> remarks() {
        return List.of();
    }

    /** Returns warnings about data that was dropped or may have been misread so far. */
    default List<String> warnings() {
        return List.of();
    }
}
