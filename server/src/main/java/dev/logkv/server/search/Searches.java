package dev.logkv.server.search;

import dev.logkv.server.search.match.Formula;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;

/** A server's search cursors, unfinished index drops and default options. Thread-safe. */
public final class Searches {
    private final Cursors cursors = new Cursors();

    /** The id of the index that each unfinished {@code FT.DROPINDEX} request has begun to drop. */
    @SuppressWarnings("UndefinedEquals") // a request is known by its identity
    private final Map<byte[][], Long> drops = Collections.synchronizedMap(new WeakHashMap<>());

    private volatile int defaultDialect = 1;
    private volatile Formula defaultFormula = Formula.BM25STD;
    private volatile long defaultTimeoutMillis;

    public int defaultDialect() {
        return defaultDialect;
    }

    public void setDefaultDialect(int dialect) {
        defaultDialect = dialect;
    }

    public Formula defaultFormula() {
        return defaultFormula;
    }

    public void setDefaultFormula(Formula formula) {
        defaultFormula = formula;
    }

    /** Returns the timeout of a search that names none, or 0. */
    public long defaultTimeoutMillis() {
        return defaultTimeoutMillis;
    }

    public void setDefaultTimeoutMillis(long millis) {
        defaultTimeoutMillis = millis;
    }

    Cursors cursors() {
        return cursors;
    }

    Map<byte[][], Long> drops() {
        return drops;
    }
}
