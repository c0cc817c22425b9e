package dev.logkv.server.search;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The named values that pass through an aggregation, in order. A group's value may be null. */
final class Row {
    private final Map<String, @Nullable Value> values = new LinkedHashMap<>();

    @Nullable Value get(String name) {
        return values.get(name);
    }

    void put(String name, @Nullable Value value) {
        values.put(name, value);
    }

    Map<String, @Nullable Value> values() {
        return values;
    }

    /** Estimates the heap size. */
    long bytes() {
        long bytes = 2L * Value.OVERHEAD_BYTES;
        for (Value value : values.values()) {
            bytes += Value.bytesOf(value);
        }
        return bytes;
    }
}
