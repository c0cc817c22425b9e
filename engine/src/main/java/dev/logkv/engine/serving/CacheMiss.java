package dev.logkv.engine.serving;

import java.io.Serial;

/**
 * Thrown inside {@link CacheOnly#run} by a read that would wait for the disk. It is a signal rather
 * than a failure: the read has had no effect, and there is no stack trace.
 *
 * <p>A read may need several blocks, and a block may be evicted before the retry. So limit the
 * retries, and then read outside {@code CacheOnly}, which also reports any I/O error.
 */
public final class CacheMiss extends RuntimeException {
    @Serial private static final long serialVersionUID = 1;

    private final transient Runnable load;

    /**
     * For the engine, and for tests that simulate a miss.
     *
     * @param load must not use a mapping, which may be closed at any time
     */
    public CacheMiss(Runnable load) {
        super("the data is not in memory", null, false, false);
        this.load = load;
    }

    /**
     * Reads the missing data into memory, and waits for it. Any thread may call this, at any time.
     * It does nothing if the data cannot be read or is gone, or the store is closed.
     */
    public void load() {
        load.run();
    }
}
