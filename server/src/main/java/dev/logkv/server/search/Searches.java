package dev.logkv.server.search;

/** What the searches of one server share. Thread-safe. */
public final class Searches {
    private final Cursors cursors = new Cursors();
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
}
