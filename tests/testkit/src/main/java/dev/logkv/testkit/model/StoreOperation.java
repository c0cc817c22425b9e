package dev.logkv.testkit.model;

import dev.logkv.Durability;
import java.util.List;

/**
 * One step of a model test: a public API call or an external event. Buckets, snapshots and cursors
 * are identified by slot, keys by their index in {@link RandomKeys}, and values by length and seed.
 * An operation is therefore valid whatever precedes it, and shrinking may remove any of them.
 */
sealed interface StoreOperation {

    /** Several operations in a row. */
    record Steps(List<? extends StoreOperation> steps) implements StoreOperation {}

    // Writes.

    /** An operation that changes entries or buckets. */
    sealed interface Writing extends StoreOperation {}

    /** A change that can be written alone or in a batch. */
    sealed interface Change extends Writing {
        int bucket();

        Safety safety();
    }

    record Put(int bucket, int key, int valueBytes, long valueSeed, Safety safety)
            implements Change {}

    record PutExpiring(
            int bucket, int key, int valueBytes, long valueSeed, long ttlMillis, Safety safety)
            implements Change {}

    record Delete(int bucket, int key, Safety safety) implements Change {}

    /** A range deletion. The store must reject it if the range has a limit. */
    record DeleteRange(int bucket, RangeShape range, Safety safety) implements Change {}

    record Write(List<Change> changes, Safety safety) implements Writing {}

    /** A bulk load of puts into one bucket. */
    record LoadAll(int bucket, List<Change> puts) implements Writing {}

    /** Takes the first entry of a range, up to {@code count} times or until there is none. */
    record TakeFirst(int bucket, RangeShape range, int count) implements Writing {}

    record CreateBucket(int bucket) implements Writing {}

    record DropBucket(int bucket) implements Writing {}

    // Reads.

    /**
     * An operation that does not modify the store, and so can run during a flush or a compaction.
     */
    sealed interface Reading extends StoreOperation {}

    record Get(int bucket, int key) implements Reading {}

    record Read(int bucket, int key) implements Reading {}

    record GetAll(int bucket, List<Integer> keys) implements Reading {}

    record Scan(int bucket, RangeShape range) implements Reading {}

    record ListBuckets() implements Reading {}

    /**
     * The clock jumps forward, reads happen, and the clock returns. No compaction sees the later
     * time, so every entry that expired in between must be live again. Only for a {@link
     * SimulatedEnvironment}, whose background tasks do not run during reads.
     */
    record ReadLater(long millis, List<Reading> readings) implements Reading {}

    /** An operation on a long-lived snapshot or cursor. */
    sealed interface Viewing extends Reading {}

    record TakeSnapshot(int snapshot) implements Viewing {}

    record SnapshotGet(int snapshot, int bucket, int key) implements Viewing {}

    record SnapshotRead(int snapshot, int bucket, int key) implements Viewing {}

    record SnapshotGetAll(int snapshot, int bucket, List<Integer> keys) implements Viewing {}

    record SnapshotScan(int snapshot, int bucket, RangeShape range) implements Viewing {}

    record CloseSnapshot(int snapshot) implements Viewing {}

    /**
     * Opens a cursor and leaves it open.
     *
     * @param snapshot the slot of the snapshot to scan, or -1 for the latest state
     */
    record OpenCursor(int cursor, int snapshot, int bucket, RangeShape range) implements Viewing {}

    record MoveCursor(int cursor, int steps) implements Viewing {}

    record CloseCursor(int cursor) implements Viewing {}

    /** An operation of the read-only follower. */
    sealed interface Following extends StoreOperation {}

    /** Opens or refreshes the follower, and may replace its snapshot. */
    record Refresh(boolean takesSnapshot) implements Following {}

    record FollowerScan(boolean ofSnapshot, int bucket, RangeShape range) implements Following {}

    // Store-wide events.

    record Sync() implements StoreOperation {}

    /** A flush or a compaction with no concurrent reads. */
    record Run(Work work) implements StoreOperation {}

    /**
     * A flush or a compaction with reads in the middle of it.
     *
     * @param boundary the number of mutating file system calls before the reads
     */
    record RunWith(Work work, int boundary, List<Reading> readings) implements StoreOperation {}

    /** Runs some passes of the background tasks, which may leave their work unfinished. */
    record RunPasses(int passes) implements StoreOperation {}

    record ReadStats() implements StoreOperation {}

    /** The wall clock jumps, forwards or back. */
    record ClockJump(long millis) implements StoreOperation {}

    /** Time passes. */
    record Advance(long millis) implements StoreOperation {}

    record Reopen() implements StoreOperation {}

    /**
     * A process crash, after which the store is reopened.
     *
     * @param work the work in progress
     * @param boundary the number of mutating file system calls before the crash; if there are
     *     fewer, it happens at the end
     */
    record Kill(Work work, int boundary) implements StoreOperation {}

    /**
     * A power loss, after which the store is reopened.
     *
     * @param work the work in progress
     * @param boundary the number of mutating file system calls before the crash; if there are
     *     fewer, it happens at the end
     * @param choice selects one of the possible crash images
     */
    record PowerLoss(Work work, int boundary, int choice) implements StoreOperation {}

    /** The maintenance call that an operation runs. */
    enum Work {
        NOTHING,
        FLUSH,
        COMPACT
    }

    /** The durability that a write requests. */
    enum Safety {
        /** Uses the store's default durability. */
        DEFAULT,
        BUFFERED,
        SYNC;

        Durability or(Durability ofStore) {
            return switch (this) {
                case DEFAULT -> ofStore;
                case BUFFERED -> Durability.BUFFERED;
                case SYNC -> Durability.SYNC;
            };
        }
    }
}
