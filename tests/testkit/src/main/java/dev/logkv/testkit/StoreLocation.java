package dev.logkv.testkit;

import dev.logkv.engine.base.fs.FileSystem;
import java.nio.file.Path;

/**
 * The location of a store in a crash test, on a simulated or a real file system. Both run the same
 * workloads and oracle, so the simulation can be checked against the real thing.
 */
public interface StoreLocation extends AutoCloseable {

    FileSystem fileSystem();

    /** Returns the store's directory. */
    Path path();

    /** Marks a crash point. */
    void boundary(String label);

    /**
     * Returns a separate location with the files that a crash would leave now. The store that is
     * open here is not affected.
     *
     * @param powerLoss whether to keep only durable data, if this location can simulate that;
     *     otherwise the result is that of a process crash
     */
    StoreLocation afterCrash(boolean powerLoss);

    /**
     * Fails if a file or a mapping is still open.
     *
     * @throws AssertionError listing the leaks
     */
    void assertNothingLeaked();

    /** Frees the memory or disk space of the files. */
    @Override
    void close();
}
