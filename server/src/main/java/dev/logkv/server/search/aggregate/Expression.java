package dev.logkv.server.search.aggregate;

import dev.logkv.server.search.value.Source;
import dev.logkv.server.search.value.Value;
import org.jspecify.annotations.Nullable;

/** A value that is read or computed for each row. It keeps no state, so a cursor may hold it. */
public interface Expression {
    /** Returns the value, or null if it is a field that the row's document lacks. */
    @Nullable Value of(Row row, Source source);
}
