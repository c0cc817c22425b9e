package dev.logkv.testkit.fs;

/**
 * The fsync semantics of an operating system: what syncing a file makes durable without a separate
 * sync of its mappings.
 */
public enum FsyncReach {
    /** Both write calls and memory-mapped stores, as on Linux. */
    STORED,

    /** Only write calls, as on macOS, Windows and any system without a stronger guarantee. */
    WRITTEN;

    /** Returns the two values alternately for consecutive numbers. */
    public static FsyncReach inTurn(long number) {
        return (number & 1) == 0 ? STORED : WRITTEN;
    }
}
