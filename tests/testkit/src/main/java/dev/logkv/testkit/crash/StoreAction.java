package dev.logkv.testkit.crash;

import dev.logkv.Compression;
import dev.logkv.Durability;
import java.util.List;

/**
 * One step of a crash workload. Steps are values, so that a failing workload can be printed and
 * shrunk.
 */
public sealed interface StoreAction {

    /** One atomic write. Missing buckets are created first. */
    record Write(List<Change> changes, Durability durability) implements StoreAction {}

    /** Synced writes of several threads in a group commit, in queue order. */
    record Group(List<List<Change>> writes) implements StoreAction {}

    /** Creates a bucket if it does not exist. */
    record Create(String bucket) implements StoreAction {}

    /** Drops a bucket if it exists. */
    record Drop(String bucket) implements StoreAction {}

    /** Syncs the log explicitly. */
    record Sync() implements StoreAction {}

    /** Flushes all memtables. */
    record Flush() implements StoreAction {}

    /** Runs a full compaction. */
    record Compact() implements StoreAction {}

    /** Takes a snapshot and keeps it open. */
    record Hold() implements StoreAction {}

    /** Compares the full contents of the store and of all open snapshots with the history. */
    record Scan() implements StoreAction {}

    /** Creates a checkpoint in a sibling directory. Allowed once per workload. */
    record Copy() implements StoreAction {}

    /** Checks all open snapshots against the history and closes them. */
    record Release() implements StoreAction {}

    /** Releases all snapshots, then closes and reopens the store. */
    record Reopen() implements StoreAction {}

    /** Sets the compression with which the store is opened from now on. */
    record Configure(Compression compression) implements StoreAction {}

    /** Advances virtual time and runs the background work that becomes due. */
    record Pass(long millis) implements StoreAction {}

    /** Returns a write of one change. */
    static StoreAction write(Change change, Durability durability) {
        return new Write(List.of(change), durability);
    }
}
