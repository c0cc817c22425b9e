package dev.logkv.engine.backup.restore;

/** The point in time to which a store is restored. */
public sealed interface RestorePoint {

    /**
     * A timeline number that means none was chosen: use the timeline that contains the restore
     * point.
     */
    int ANY_LINE = 0;

    /** The end of the newest backup. */
    record Newest() implements RestorePoint {}

    /** The end of a backup. */
    record OfBackup(long number) implements RestorePoint {}

    /** The last batch written at or before a time, in milliseconds since the epoch. */
    record AtTime(long millis) implements RestorePoint {}

    /** The last batch that ends at or before a sequence number. */
    record AtSequence(long sequence) implements RestorePoint {}
}
