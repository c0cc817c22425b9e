package dev.logkv.engine.serving;

import java.io.Serial;

/**
 * Thrown inside {@link CacheOnly#run} by a read that would wait for the disk. It is a signal rather
 * than a failure: the read has had no effect, and there is no stack trace.
 *
 * <p>A read may need several blocks, and a block may be evicted before the retry. So limit the
 * retries, and then read outside {@code CacheOnly}, which also reports any I/O error.
 */
public abstract class CacheMiss extends RuntimeException {
    @Serial private static final long serialVersionUID = 1;

    /** For the engine, and for tests that simulate a miss. */
    protected CacheMiss() {
        super("the data is not in memory", null, false, false);
    }

    /**
     * Reads the missing data into memory, and waits for it. Any thread may call this, at any time.
     * It does nothing if the data cannot be read or is gone, or the store is closed.
     */
    public abstract void load();
}
