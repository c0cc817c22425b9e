package dev.logkv;

import java.util.List;
import java.util.Optional;

/**
 * The metrics of an open store at one point in time. Counters start at zero when the store is
 * opened. The store does not modify a result after returning it, so threads can share it safely.
 *
 * @param sequence the sequence number of the newest visible operation; each operation has its own
 *     number
 * @param buckets the number of named buckets
 * @param segments the log segments, oldest first; the last one is the active segment
 * @param logBytes the size of all records in the log, in bytes
 * @param diskBytes the size of the store's files, in bytes, including preallocated and obsolete
 *     ones, and the log that is kept for feeds and backups
 * @param freeBytes the free disk space, in bytes; 0 if it cannot be determined, as when the
 *     directory is gone, or {@link Long#MAX_VALUE} if the disk has no fixed size
 * @param entries the number of operations in the memtables, including those that were later
 *     overwritten or deleted
 * @param indexBytes the memory used by memtables, in bytes, excluding the page cache
 * @param memoryBudget the limit for {@code indexBytes}; see {@link Options#memoryBudget}
 * @param unsyncedBytes the amount of log that is not yet fsynced, which a power loss could undo, in
 *     bytes
 * @param syncs the number of fsyncs of the log
 * @param syncedWrites the number of writes acknowledged as durable; divided by {@code syncs}, this
 *     approximates the mean size of a group commit
 * @param rollStallMicrosMax the longest wait of a writer for the next segment, in microseconds
 * @param snapshots the number of open snapshots and open transactions from {@link LogKV#begin}
 * @param oldestSnapshotAgeMillis the age of the oldest of them, in milliseconds; 0 if none is open
 * @param cursors the number of open cursors, which pin the files that they read
 * @param oldestCursorAgeMillis the age of the oldest open cursor, in milliseconds; 0 if none is
 *     open
 * @param tree the metrics of the LSM tree
 * @param tasks the background tasks
 * @param readOnlyReason a human-readable reason why a failure has made the store read-only; empty
 *     if none has
 * @param corruptFiles the tables and value segments in which a read or a compaction has found
 *     corruption; {@link LogKV#compact} checks all files
 * @param refusedWrites the number of writes and bulk loads that failed because of a full disk or
 *     the {@link Options#stallTimeout}; these failures leave the store writable
 * @param reclaimableBytes the part of {@code diskBytes} that overwritten, deleted and expired data
 *     takes, flushed or not, unless a snapshot can see it. It includes the parts of value segments
 *     whose small values were flushed to tables. It is measured by sampling, about once a second
 *     during writes, and is usually within 3% of the store's size
 * @param cache the block cache and the disk reads
 */
public record Stats(
        long sequence,
        int buckets,
        List<SegmentStats> segments,
        long logBytes,
        long diskBytes,
        long freeBytes,
        long entries,
        long indexBytes,
        long memoryBudget,
        long unsyncedBytes,
        long syncs,
        long syncedWrites,
        long rollStallMicrosMax,
        int snapshots,
        long oldestSnapshotAgeMillis,
        int cursors,
        long oldestCursorAgeMillis,
        TreeStats tree,
        List<TaskStats> tasks,
        Optional<String> readOnlyReason,
        List<CorruptFile> corruptFiles,
        long refusedWrites,
        long reclaimableBytes,
        Cache cache) {

    /**
     * The metrics of the block cache, which has hot and decompressed blocks, and blocks and values
     * of stores that exceed memory. All stores with the same {@link Resources} share it and report
     * the same figures, so do not add them up. The counters start at zero when the resources are
     * created.
     *
     * @param hits the reads of a block or value that the cache has served
     * @param misses the reads that the cache has not served; the page cache may have served them
     * @param bytes the memory in use, in bytes
     * @param capacityBytes the current limit for {@code bytes}
     * @param diskReadsInFlight the number of {@code diskReads} in progress
     * @param diskReads the reads for misses that the page cache could not serve either. Compactions
     *     are not included, nor are long scans that may wait for the disk
     * @param compressorBytes the estimated native memory of Zstandard's dictionaries and contexts
     *     in the whole process; not part of {@code bytes}
     */
    public record Cache(
            long hits,
            long misses,
            long bytes,
            long capacityBytes,
            int diskReadsInFlight,
            Latencies.Latency diskReads,
            long compressorBytes) {}

    /**
     * A table or value segment that does not match its checksums. The store stays writable. It
     * rewrites the file, keeping all other entries, once all its ranges have been deleted with
     * {@link Bucket#deleteRange} or {@link LogKV#dropBucket} and no older snapshot is open.
     *
     * @param file the file name
     * @param offset the byte offset at which the first corrupt part starts
     * @param problem what was expected at that offset and what was found
     * @param ranges the key ranges that have lost data and are not deleted yet. For a value
     *     segment, they are determined in the background, and only by a writable store
     */
    public record CorruptFile(
            String file, long offset, String problem, List<CorruptRange> ranges) {}

    /**
     * A key range in which reads may throw {@link LogKVException.Corruption}. It can also contain
     * intact keys. Gets still return those, and deleting the range deletes them too.
     *
     * @param bucket the bucket name; empty for the default bucket
     * @param range the affected keys
     */
    public record CorruptRange(String bucket, Range range) {}

    /**
     * The metrics of one log segment and its memtable.
     *
     * @param file the file name
     * @param capacityBytes the file size, in bytes
     * @param usedBytes the used part of the file, up to the end of the last record, in bytes
     * @param entries the number of operations in the segment
     * @param indexBytes the memory used by the memtable, in bytes
     */
    public record SegmentStats(
            String file, long capacityBytes, long usedBytes, long entries, long indexBytes) {}

    /**
     * The metrics of the LSM tree: its tables, flushes, compactions and write stalls. In the names
     * of the components, "merge" means compaction.
     *
     * @param levels the non-empty levels, from newest to oldest
     * @param valueSegments the value log: the segments with large values that tables point to
     * @param releasableBytes the size of obsolete files, in bytes; they are deleted once no reader,
     *     such as an open cursor, pins them, no feed or backup needs them, and no other program
     *     forbids it
     * @param flushes the number of memtables flushed
     * @param flushedBytes the number of bytes that flushes wrote to tables and value segments
     * @param mergeSteps the number of compaction steps, each of which rewrites, moves or drops
     *     tables
     * @param mergeWrittenBytes the number of bytes that compactions wrote to tables and value
     *     segments
     * @param appendedBytes the number of bytes appended to the log
     * @param debt the flush and compaction backlog: 0 in normal operation, and below 1 under a
     *     heavy write load that lasts more than a few seconds. The higher it is, the more writers
     *     are throttled
     * @param pausedMicros the total time for which writers were throttled, in microseconds
     * @param stoppedMicros the total time for which writers were stalled, in microseconds. They
     *     stall when the memory budget is exhausted, on a full disk until compaction has reclaimed
     *     space, and while a bulk load is installed
     * @param stopMicrosMax the longest of these stalls, in microseconds
     */
    public record TreeStats(
            List<LevelStats> levels,
            List<ValueSegmentStats> valueSegments,
            long releasableBytes,
            long flushes,
            long flushedBytes,
            long mergeSteps,
            long mergeWrittenBytes,
            long appendedBytes,
            double debt,
            long pausedMicros,
            long stoppedMicros,
            long stopMicrosMax) {
        /** Returns the size of all tables, in bytes. */
        public long bytes() {
            return levels.stream().mapToLong(LevelStats::bytes).sum();
        }

        /** Returns the size of the entries in all tables before compression, in bytes. */
        public long uncompressedBytes() {
            return levels.stream().mapToLong(LevelStats::uncompressedBytes).sum();
        }

        /**
         * Returns the compression ratio: {@link #uncompressedBytes} divided by {@link #bytes}, or 0
         * if there is no table. Without compression it is below 1, because a table also stores its
         * index. The log and the value log do not count.
         */
        public double compressionRatio() {
            return levels.isEmpty() ? 0 : (double) uncompressedBytes() / bytes();
        }

        /** Returns the size of all value segments, in bytes, including dead values. */
        public long valueBytes() {
            return valueSegments.stream().mapToLong(ValueSegmentStats::bytes).sum();
        }

        /**
         * Returns the write amplification: the total bytes written by the log, flushes and
         * compactions per log byte. Returns 0 if nothing has been appended to the log.
         */
        public double writeAmplification() {
            return appendedBytes == 0
                    ? 0
                    : (double) (appendedBytes + flushedBytes + mergeWrittenBytes) / appendedBytes;
        }
    }

    /**
     * The metrics of one level of the LSM tree.
     *
     * @param level the level number; level 0 has the newest tables, which flushes write
     * @param bottom whether this is the bottom level, which is a single sorted run and the final
     *     target of compaction. Only quarantined tables are below it: corrupt ones, and the older
     *     ones that they overlap
     * @param runs the number of sorted runs; a read may have to search each of them
     * @param tables the number of tables in these runs
     * @param bytes the size of the tables, in bytes
     * @param liveBytes the part of that size that is still in use; the rest has been compacted into
     *     the level below
     * @param entries the number of operations that are still in use
     * @param tombstones the number of tombstones in the tables
     * @param uncompressedBytes the size of the tables' entries before compression, in bytes; like
     *     {@code bytes}, it includes those that are no longer in use
     */
    public record LevelStats(
            int level,
            boolean bottom,
            int runs,
            int tables,
            long bytes,
            long liveBytes,
            long entries,
            long tombstones,
            long uncompressedBytes) {}

    /**
     * The metrics of one value segment: a file of the value log. It is retained until no table
     * points to a value in it.
     *
     * @param file the file name. It ends with {@code .log} if the values are still where they were
     *     first written, and with {@code .values} if a flush or a compaction has moved them
     * @param bytes the file size, in bytes
     * @param liveBytes the size of the records that tables point to, in bytes, including their keys
     *     and headers
     * @param values the number of values that tables point to
     */
    public record ValueSegmentStats(String file, long bytes, long liveBytes, long values) {}

    /**
     * The status of one background task.
     *
     * @param name the task name
     * @param state {@code idle}, {@code running}, {@code backing off} (it failed and will be
     *     retried) or {@code given up} (it failed too often and will not be retried)
     * @param runs the number of runs
     * @param failures the number of failed runs
     * @param lastFailure a description of the last failure; empty if there was none
     */
    public record TaskStats(
            String name, String state, long runs, long failures, Optional<String> lastFailure) {}
}
