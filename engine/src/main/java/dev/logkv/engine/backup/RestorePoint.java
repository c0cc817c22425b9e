package dev.logkv.engine.backup;

/** Up to where a store is to be restored. */
public sealed interface RestorePoint {

    /** The end of the newest backup. */
    record Newest() implements RestorePoint {}

    /** The end of a backup. */
    record OfBackup(long number) implements RestorePoint {}

    /** The last batch with a time, in milliseconds since the epoch, or an earlier one. */
    record AtTime(long millis) implements RestorePoint {}

    /** The last batch without an operation after a sequence number. */
    record AtSequence(long sequence) implements RestorePoint {}
}
