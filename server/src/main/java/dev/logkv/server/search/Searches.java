package dev.logkv.server.search;

import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;

/** A server's search cursors, unfinished index drops and default dialect. Thread-safe. */
public final class Searches {
    private final Cursors cursors = new Cursors();

    /** The id of the index that each unfinished {@code FT.DROPINDEX} request has begun to drop. */
    @SuppressWarnings("UndefinedEquals") // a request is known by its identity
    private final Map<byte[][], Long> drops = Collections.synchronizedMap(new WeakHashMap<>());

    private volatile int defaultDialect = 1;

    public int defaultDialect() {
        return defaultDialect;
    }

    public void setDefaultDialect(int dialect) {
        defaultDialect = dialect;
    }

    Cursors cursors() {
        return cursors;
    }

    Map<byte[][], Long> drops() {
        return drops;
    }
}
