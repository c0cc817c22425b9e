package dev.logkv.testkit.model;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.testkit.VirtualClock;

/**
 * The environment of a store in a model test: its file system, scheduler and clock, simulated or
 * real.
 */
public interface ModelEnvironment extends AutoCloseable {

    /** The options of the store. */
    Options options();

    /** Returns the store's wall clock, which only {@link #advance} and the test move. */
    VirtualClock clock();

    /** Opens the store, which must be closed or have {@linkplain #kill crashed}. */
    LogKV open();

    /** Opens the store read-only alongside its writer. */
    LogKV openReadOnly();

    /** Advances time. */
    void advance(long millis);

    /** Runs some passes of the background tasks, if this environment controls their scheduling. */
    void runPasses(int passes);

    /**
     * Runs store work, and performs reads in the middle of it.
     *
     * @param boundary the number of mutating file system calls before the reads; if there are
     *     fewer, the reads run at the end
     * @param readings the reads, run once
     */
    void runWith(Runnable work, int boundary, Runnable readings);

    /**
     * Simulates a crash of the process that has the store open.
     *
     * @param work the work in progress
     * @param boundary the number of mutating file system calls before the crash; if there are
     *     fewer, it happens at the end
     */
    void kill(LogKV open, Runnable work, int boundary);

    /**
     * Simulates a power loss while the store is open.
     *
     * @param work the work in progress
     * @param boundary the number of mutating file system calls before the crash; if there are
     *     fewer, it happens at the end
     * @param choice selects one of the possible crash images
     */
    void losePower(LogKV open, Runnable work, int boundary, int choice);

    /** Fails if the closed store leaked a resource. */
    @Override
    void close();
}
