package dev.logkv.testkit.fs;

/** A callback that the simulated file system invokes at every crash point. */
@FunctionalInterface
public interface CrashListener {

    /**
     * Inspects a crash point. Runs on the thread that made the file system call, with the file
     * system's lock held. Any images must be taken before this method returns.
     */
    void atBoundary(Boundary boundary);
}
