package dev.logkv.engine.store.write;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FullDevice;
import dev.logkv.engine.base.measure.Measures;
import dev.logkv.engine.base.measure.Recorded;
import dev.logkv.engine.base.task.OutOfMemory;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.log.BlankSegment;
import dev.logkv.engine.log.Log;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.store.read.Health;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes and fsyncs the log, and decides whether a failure only rejects the current write or
 * poisons the log, which makes the store read-only.
 *
 * <p>A segment's space is preallocated, but a copy-on-write file system needs new space for every
 * rewritten page. On a full disk, a write to the mapping or the file can therefore fail partway.
 * The disk is healthy in that case, and the write can be rolled back:
 *
 * <ul>
 *   <li>A buffered record is never complete in the file unless all its pages have space. A partial
 *       record is erased.
 *   <li>A group of synced writes may be partly in the file. It is erased and the erasure is fsynced
 *       before any writer gets the error. Otherwise a power loss could bring back a rejected write.
 * </ul>
 *
 * <p>In both cases the write was not yet indexed or visible, so the log ends where it did, and the
 * next write tries again. However, another process that reads the log files may already have seen
 * the group's records, so no group is rolled back while such a process has the store open.
 *
 * <p>A failed fsync always poisons the log, even if the cause is a full disk. The kernel reports a
 * writeback error once and then marks the pages clean, and they may contain buffered writes that
 * were acknowledged and read. Writes that were acknowledged as durable were fsynced earlier and are
 * safe. Any other failure, and any write that cannot be rolled back, also poisons the log. The
 * exception is a {@linkplain OutOfMemory shortage of memory}, which is rethrown, so that {@link
 * ActiveMemtable} completes the interrupted write later.
 *
 * <p>Callers hold the write lock, except for {@link #fsync} and {@link #fsyncSealed}.
 */
public final class Appender {

    private final Log log;
    private final Directory directory;
    private final Health health;
    private final Scheduler scheduler;
    private final Measures measures;
    private final AtomicLong syncs = new AtomicLong();
    private final AtomicLong syncedWrites = new AtomicLong();

    /** The end of the log before the current or most recent group; the rollback target. */
    private Log.End beforeGroup;

    public Appender(
            Log log, Directory directory, Health health, Scheduler scheduler, Measures measures) {
        this.log = log;
        this.directory = directory;
        this.health = health;
        this.scheduler = scheduler;
        this.measures = measures;
        this.beforeGroup = log.end();
    }

    /**
     * Returns the exception for a buffered record that could not be appended.
     *
     * @return {@link LogKVException.OutOfSpace} if the disk is full and the log is unchanged;
     *     {@link LogKVException.Io} if the log is now poisoned
     */
    LogKVException refused(Throwable failure) {
        return refusedOr("a buffered write to the log failed", failure, log::tryRoom);
    }

    /**
     * Continues the log in a blank segment.
     *
     * @throws LogKVException as described at {@link #refused}; if the disk is full, the segment
     *     stays blank
     */
    Segment roll(BlankSegment blank, LogAnchor next, long nowMillis) {
        try {
            return log.roll(blank, next, nowMillis);
        } catch (Throwable t) {
            throw refusedOr(
                    "the header of the next log segment could not be written", t, blank::tryHeader);
        }
    }

    /** Starts a group of staged records. A group never spans segments. */
    void startGroup() {
        beforeGroup = log.end();
    }

    /**
     * Adds the record that the caller has started in the {@link Log} to the staging buffer of the
     * current group. {@link #fsyncStaged} ends the group.
     *
     * @return the segment offset of the record's first operation
     * @throws LogKVException.OutOfSpace if the disk is full; the whole group is rolled back
     * @throws LogKVException.Io if the log is now poisoned
     */
    long stage(int operations, long nowMillis) {
        try {
            return log.stage(operations, nowMillis);
        } catch (Throwable t) {
            throw rollBackOrPoison("a write to the log failed", t);
        }
    }

    /**
     * Writes the staged records without an fsync, so that they can be read. A later rollback keeps
     * these records. Throws like {@link #stage}.
     */
    void writeStaged() {
        try {
            log.writeStaged();
        } catch (Throwable t) {
            throw rollBackOrPoison("a write could not be synced to disk", t);
        }
        startGroup();
    }

    /**
     * Finishes a group of synced writes that an error has interrupted: writes and fsyncs the staged
     * records, or rolls them back if the disk is full.
     */
    void completeGroup() {
        try {
            scheduler.call(
                    "write",
                    () -> {
                        fsyncStaged();
                        return true;
                    });
        } catch (LogKVException.OutOfSpace rolledBack) {
            // Nothing to report: the group's writers were already told that the outcome is unknown.
        } catch (Exception e) {
            throw Faults.rethrow(e);
        }
    }

    /** Writes and fsyncs the staged group, or rolls it back. Throws like {@link #stage}. */
    void fsyncStaged() {
        writeStaged();
        long bytes = log.unsyncedBytes();
        Recorded event = measures.sync("write");
        try {
            log.fsync();
        } catch (Throwable t) {
            throw poison("a write could not be synced to disk", t);
        }
        syncs.incrementAndGet();
        event.ended(bytes, 0);
    }

    /**
     * Opens the active segment so that buffered records can be appended with write system calls, as
     * well as through the memory mapping. The calls serve only to make the next fsync cheaper, so a
     * segment that is never fsynced does not need them. Engine threads only.
     */
    void prepareCalls() {
        try {
            log.active().openUnsynced(directory);
        } catch (IOException e) {
            // Ignored: records are still appended through the memory mapping, and this method is
            // called again at the next fsync.
        }
    }

    /**
     * Opens the active segment for the synchronous writes of {@link #appendAlone}. Called after an
     * fsync, on engine threads only.
     */
    void prepareAlone() {
        try {
            log.active().openSynced(directory);
        } catch (IOException e) {
            // Ignored: without this fast path, synced writes keep using group commit.
        }
    }

    /**
     * Appends the started record and makes it durable with one synchronous write on the calling
     * thread. Requires {@link Log#takesSynced}.
     *
     * @return the segment offset of the record's first operation
     * @throws LogKVException like {@link #stage}
     */
    long appendAlone(int operations, long nowMillis) {
        startGroup();
        Recorded event = measures.sync("write");
        try {
            long from = log.stage(operations, nowMillis);
            if (log.writeSynced()) {
                syncs.incrementAndGet();
            } else {
                scheduler.call(
                        "write",
                        () -> {
                            fsync();
                            return true;
                        });
            }
            event.ended(log.active().usedBytes() - beforeGroup.usedBytes(), 0);
            return from;
        } catch (Throwable t) {
            throw rollBackAlone(t);
        }
    }

    private static void rethrowShortage(Throwable cause) {
        if (OutOfMemory.caused(cause)) {
            throw Faults.rethrow(cause);
        }
    }

    private LogKVException rollBackAlone(Throwable cause) {
        rethrowShortage(cause);
        String reason = "a write could not be synced to disk";
        try {
            return scheduler.call("write", () -> rollBackOrPoison(reason, cause));
        } catch (Throwable t) {
            cause.addSuppressed(t);
            return poison(reason, cause);
        }
    }

    private LogKVException rollBackOrPoison(String reason, Throwable cause) {
        if (!isOutOfSpace(cause, log::tryRoom)) {
            return poison(reason, cause);
        }
        try (Directory.Exclusion alone = directory.exclude()) {
            if (alone == null) {
                return poison(
                        reason
                                + ", and could not be rolled back because another process was reading the store",
                        cause);
            }
            log.rollBack(beforeGroup);
        } catch (Throwable t) {
            cause.addSuppressed(t);
            return poison(reason, cause);
        }
        return outOfSpace(cause);
    }

    private LogKVException refusedOr(String reason, Throwable cause, Attempt attempt) {
        return isOutOfSpace(cause, attempt) ? outOfSpace(cause) : poison(reason, cause);
    }

    /**
     * A probe for a full disk: uses system calls to write the pages on which a memory-mapped write
     * has failed.
     */
    @FunctionalInterface
    private interface Attempt {
        void run() throws IOException;
    }

    /**
     * Returns whether a write failed because the disk is full.
     *
     * <p>A fault in a mapping has no error code, and free space is unreliable: btrfs rejects writes
     * while it still reports some. So this writes to the same pages with system calls, on an engine
     * thread because a writer's thread may be interrupted. If the probe succeeds, the disk is
     * assumed to have been full a moment ago.
     */
    private boolean isOutOfSpace(Throwable failure, Attempt attempt) {
        if (failure instanceof IOException) {
            return FullDevice.isReasonOf(failure);
        }
        if (!Health.isFaultInMapping(failure)) {
            return false;
        }
        try {
            scheduler.call(
                    "write",
                    () -> {
                        attempt.run();
                        return true;
                    });
            return true;
        } catch (Exception e) {
            failure.addSuppressed(e);
            return FullDevice.isReasonOf(e);
        }
    }

    private LogKVException.OutOfSpace outOfSpace(Throwable cause) {
        return new LogKVException.OutOfSpace(
                "the disk has no space for this write, although the log was preallocated: free some disk space",
                cause);
    }

    LogKVException.Io poison(String reason, Throwable cause) {
        rethrowShortage(cause);
        health.poison(reason, cause);
        return new LogKVException.Io(reason + "; the store is read-only from now on", cause);
    }

    /**
     * Fsyncs the log, and poisons it on failure.
     *
     * @throws LogKVException.Io if the fsync fails
     */
    void fsync() {
        long bytes = log.unsyncedBytes();
        Recorded event = measures.sync("interval");
        try {
            log.fsync();
            syncs.incrementAndGet();
        } catch (Throwable t) {
            throw poison("an fsync of the log failed", t);
        }
        event.ended(bytes, 0);
    }

    /**
     * Fsyncs a sealed segment that stays as part of the value log, and poisons the log on failure.
     *
     * @throws LogKVException.Io if the fsync fails
     */
    void fsyncSealed(Segment segment) {
        Recorded event = measures.sync("flush");
        try {
            log.fsyncSealed(segment);
        } catch (Throwable t) {
            throw poison("a log segment could not be synced to disk", t);
        }
        event.ended(segment.usedBytes(), 0);
    }

    /**
     * Appends a mark, an empty record that stores the log's durable position, unless another record
     * already stores that position. Without this evidence, recovery would mistake corruption of
     * fsynced data for a torn tail. The mark is omitted if the disk is full.
     *
     * @return whether a mark was appended
     */
    boolean mark(long nowMillis) {
        try {
            return log.appendMark(nowMillis);
        } catch (IOException | InternalError e) {
            if (isOutOfSpace(e, log::tryRoom)) {
                return false;
            }
            throw poison("a write to the log failed", e);
        }
    }

    /**
     * Fsyncs the log, and then appends and fsyncs a {@linkplain #mark mark}, which records how far
     * the log is durable. Call this method after the last write.
     *
     * @throws IOException if an fsync fails
     */
    void endLog(long nowMillis) throws IOException {
        if (log.unsyncedBytes() > 0) {
            log.fsync();
        }
        if (mark(nowMillis)) {
            log.fsync();
        }
    }

    /** Counts writes that are about to be acknowledged as durable. */
    void addSyncedWrites(int writes) {
        syncedWrites.addAndGet(writes);
    }

    /** Returns how many writes were acknowledged as durable. */
    long syncedWrites() {
        return syncedWrites.get();
    }

    /** Returns the number of log fsyncs. */
    long syncs() {
        return syncs.get();
    }
}
