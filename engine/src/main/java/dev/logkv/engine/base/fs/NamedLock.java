package dev.logkv.engine.base.fs;

import java.io.IOException;

/** A lock from {@link Directory#tryLock}, held until it is closed or its process ends. */
@FunctionalInterface
public interface NamedLock extends Directory.Exclusion {

    /** Any number of shared holders, or one exclusive holder. */
    enum Mode {
        SHARED,
        EXCLUSIVE
    }

    /** Releases the lock, on any thread. Closing twice does nothing. */
    @Override
    void close() throws IOException;
}
