package dev.logkv.server.search.aggregate;

import dev.logkv.server.search.value.Column;
import java.util.List;

/** A parsed step of {@code FT.AGGREGATE}, whose names are not resolved yet. */
public sealed interface Step {

    /** {@code LOAD} with columns. */
    record Load(List<Column> columns) implements Step {}

    /** {@code LOAD *}. */
    record LoadAll() implements Step {}

    record Apply(String expression, String name) implements Step {}

    record Filter(String expression) implements Step {}

    record Group(List<String> names, List<Reducer> reducers) implements Step {}

    /**
     * {@code SORTBY}, {@code LIMIT}, or both.
     *
     * @param count {@link #UNLIMITED} if there is no limit
     */
    record Arrange(List<Order> orders, long offset, long count) implements Step {
        static final long UNLIMITED = Integer.MAX_VALUE;
    }

    /** One key of {@code SORTBY}. */
    record Order(String name, boolean isDescending) {}
}
