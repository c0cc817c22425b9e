package dev.logkv.cli.plan;

import dev.logkv.Entry;
import dev.logkv.cli.record.BadRecordException;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The part of a {@link Conversion} that depends on the kind of rows. */
@FunctionalInterface
interface Converter {

    /**
     * Converts the next row, or returns null at the end of the file.
     *
     * @throws IllegalArgumentException if a cell does not fit the plan
     */
    @Nullable Entry next() throws IOException, BadRecordException;

    /** Returns warnings about data that was dropped or may have been misread so far. */
    default List<String> warnings() {
        return List.of();
    }
}
