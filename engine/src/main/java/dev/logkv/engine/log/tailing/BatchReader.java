package dev.logkv.engine.log.tailing;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileFailure;
import dev.logkv.engine.log.LogFiles;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.log.RecordFormat;
import dev.logkv.engine.log.retention.LogGap;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.UUID;

/**
 * Reads the durable batches of a log in order, each exactly once and complete. Another thread or
 * process may be appending to the log.
 *
 * <p>An unsynced batch is not returned, because a power failure could lose it and its sequence
 * numbers would be reused. Each record stores the durable position at the time of its append, so
 * the reader looks ahead for a <em>witness</em>: a later record whose durable position covers the
 * batch. A caller with better information uses {@link #durableTo}.
 *
 * <p>The caller needs a {@code Hold}, so that files are not recycled while they are read. Not
 * thread-safe; engine threads only.
 */
public final class BatchReader implements AutoCloseable {

    /** An unknown {@link #stamp}. */
    public static final int NO_STAMP = 0;

    /**
     * How long to wait for a running writer to append a witness, before this reader fsyncs the log
     * itself. A writer that knows of a hold syncs within a second, and appends a witness within
     * another second.
     */
    private static final long WITNESS_MILLIS_MAX = 3_000;

    private final LogFiles files;
    private final LogWalk batches;

    /** Runs ahead of {@link #batches} to find witnesses. */
    private final LogWalk ahead;

    /** Log position up to which the log is known to be durable. */
    private long durablePosition;

    /** Log position at which the lookahead last found an invalid record, or -1. */
    private long stuckPosition = -1;

    private LogPosition position;

    /** Log position of the end of batches that had no witness when they were seen. */
    private long tailPosition;

    private long tailSeenMillis;

    private BatchReader(LogFiles files, LogWalk batches, LogWalk ahead) {
        this.files = files;
        this.batches = batches;
        this.ahead = ahead;
        this.position = batches.position();
    }

    /**
     * Opens a reader.
     *
     * @param from the {@link #position} of an earlier reader, or any other batch boundary
     * @throws LogGap if that part of the log no longer exists
     * @throws LogKVException.Corruption if the segment belongs to another store
     */
    public static BatchReader open(LogFiles files, UUID storeId, LogPosition from)
            throws IOException {
        LogWalk batches = new LogWalk(files, storeId, from);
        try {
            return new BatchReader(files, batches, new LogWalk(files, storeId, from));
        } catch (Throwable failure) {
            Cleanup.after(failure, batches::close);
            throw failure;
        }
    }

    /**
     * Declares that the log is durable up to a position.
     *
     * @param logPosition the end of a record, or {@link Long#MAX_VALUE} for all of a log that has
     *     no writer
     */
    public void durableTo(long logPosition) {
        durablePosition = Math.max(durablePosition, logPosition);
    }

    /** Returns the log position up to which the log is known to be durable. */
    public long durablePosition() {
        return durablePosition;
    }

    /**
     * Detects that the current segment's file was deleted or replaced. Call it before each sequence
     * of calls to {@link #next}; the current batch can no longer be read afterwards.
     *
     * @return whether that happened. The caller then checks the manifest, because the store may
     *     have been replaced by a restored one whose log is identical up to here
     * @throws LogGap if the current files do not continue what was read
     */
    public boolean refresh() throws IOException {
        boolean isChanged = batches.refresh(durablePosition);
        ahead.useFileOf(batches);
        durableTo(batches.flushedPosition());
        return isChanged;
    }

    /**
     * Fsyncs complete batches that have no witness, so that {@link #next} returns them. Recovery
     * keeps every complete record that is on disk, whichever process synced it.
     *
     * <p>A running writer is given time to sync them itself, because it may still roll them back,
     * as it does when a group commit finds the disk full. A user who may not sync the log keeps
     * waiting for that writer.
     *
     * @return whether the known durable position has advanced
     */
    public boolean syncAbandonedTail(Directory store, long nowMillis) throws IOException {
        long before = durablePosition;
        if (tailPosition <= durablePosition) {
            tailPosition = lastBatchEnd(Long.MAX_VALUE);
            tailSeenMillis = nowMillis;
        }
        if (tailPosition > durablePosition) {
            boolean hasWriter = store.hasWriter();
            try {
                if (!hasWriter) {
                    syncTo(Long.MAX_VALUE);
                } else if (Math.abs(nowMillis - tailSeenMillis) >= WITNESS_MILLIS_MAX) {
                    syncTo(tailPosition);
                }
            } catch (IOException e) {
                if (!FileFailure.isUnsyncable(e) || (!hasWriter && durablePosition == before)) {
                    throw e;
                }
                tailSeenMillis = nowMillis;
            }
        }
        return durablePosition > before;
    }

    /**
     * Fsyncs all complete batches without waiting for their writer, for a reader that is about to
     * stop.
     */
    public void syncTail() throws IOException {
        syncTo(Long.MAX_VALUE);
    }

    private void syncTo(long limit) throws IOException {
        long end = lastBatchEnd(limit);
        for (long number = batches.number(); number <= ahead.number(); number++) {
            files.fsync(number);
        }
        durableTo(end);
        tailPosition = 0;
    }

    /**
     * Returns the end position of the last unread batch that ends at or before {@code limit}, or 0
     * if there is none. Also advances the durable position from the witnesses on the way.
     */
    private long lastBatchEnd(long limit) throws IOException {
        long end = 0;
        if (!batches.isBeforeLoad()) {
            ahead.moveTo(batches.position());
            while (ahead.next() && ahead.endPosition() <= limit) {
                durableTo(ahead.record().durablePosition());
                end = ahead.record().operations() > 0 ? ahead.endPosition() : end;
            }
        }
        return end;
    }

    /**
     * Moves to the next batch.
     *
     * @return false if there is no further durable batch yet; the caller may retry later
     * @throws LogGap if the following part of the log no longer exists
     * @throws LogKVException.Corruption if durable bytes are corrupt
     */
    public boolean next() throws IOException {
        while (batches.endPosition() < durablePosition || isMoreDurable()) {
            if (batches.next()) {
                if (batches.record().operations() > 0) {
                    position = batches.position();
                    return true;
                }
            } else if (batches.isBeforeLoad()) {
                return false;
            } else if (!batches.record().stoppedAtBlank()) {
                throw batches.corruption(batches.record().stop());
            } else if (durablePosition == Long.MAX_VALUE) {
                return false;
            } else if (batches.endPosition() < durablePosition) {
                throw batches.corruption("there is no record, but the log was durable here");
            }
        }
        return false;
    }

    /** Moves back before the current batch, which {@link #next} then returns again. */
    public void unread() throws IOException {
        long offset = operationsFrom() - RecordFormat.HEADER_BYTES;
        position = new LogPosition(batches.number(), offset, firstSequence());
        batches.moveTo(position);
    }

    /** Looks ahead for a witness that the next record is durable. */
    private boolean isMoreDurable() throws IOException {
        if (batches.isBeforeLoad()) {
            return true; // everything before a bulk load is flushed, and thus durable
        }
        ahead.moveTo(batches.position());
        while (ahead.next() || isIntactByNow()) {
            durablePosition = Math.max(durablePosition, ahead.record().durablePosition());
            if (durablePosition > batches.endPosition()) {
                return true;
            }
        }
        if (!ahead.isBeforeLoad()) {
            return false;
        }
        durablePosition =
                // Everything before a bulk load is flushed, and thus durable.
                Math.max(durablePosition, ahead.endPosition());
        return true; // even at the end of the segment, so that next() detects the load
    }

    /**
     * Returns the write time of the next unread batch, durable or not, in milliseconds since the
     * epoch. Returns {@link Long#MAX_VALUE} if there is none.
     */
    public long nextMillis() throws IOException {
        ahead.moveTo(batches.position());
        while (ahead.next()) {
            if (ahead.record().operations() > 0) {
                return ahead.record().timeMillis();
            }
        }
        return ahead.isBeforeLoad() ? ahead.loadedMillis() : Long.MAX_VALUE;
    }

    /**
     * Returns whether a bulk load, which is not in the log, comes next. If so, {@link #next}
     * returns false until {@link #passLoad} is called.
     */
    public boolean isBeforeLoad() {
        return batches.isBeforeLoad();
    }

    /** Returns the sequence number that all entries of the upcoming bulk load share. */
    public long loadedSequence() {
        return batches.loadedSequence();
    }

    /**
     * Returns the last segment before the upcoming bulk load, which identifies the load in {@code
     * LoadedFiles}.
     */
    public long segmentBeforeLoad() {
        return batches.segmentBeforeLoad();
    }

    /** Returns the time of the upcoming bulk load, in milliseconds since the epoch. */
    public long loadedMillis() {
        return batches.loadedMillis();
    }

    /** Returns the gap to report if the files of the upcoming bulk load were not kept. */
    public LogGap loadIsGone() {
        return LogGap.ofLoad(position, batches.loadedSequence());
    }

    /** Moves past the bulk load. */
    public void passLoad() throws IOException {
        batches.passLoad();
        position = batches.position();
    }

    /**
     * Retries an invalid record, and returns whether it is now intact. A record that was being
     * written is complete by the time a witness for it exists; one that is still invalid is
     * corrupt.
     */
    private boolean isIntactByNow() throws IOException {
        if (ahead.record().stoppedAtBlank()) {
            stuckPosition = -1;
        } else if (stuckPosition != ahead.endPosition()) {
            stuckPosition = ahead.endPosition();
        } else if (ahead.isKnownDurable()) {
            if (ahead.next()) {
                return true;
            }
            throw ahead.corruption(ahead.record().stop());
        }
        return false;
    }

    /** Returns the position after the last returned batch, at which a reader can resume. */
    public LogPosition position() {
        return position;
    }

    /**
     * Returns a fingerprint of the log before {@link #position}, or {@link #NO_STAMP}. Call it
     * right after opening, after a batch or after {@link #passLoad}.
     *
     * @throws LogGap if the reader was opened where no record ends
     */
    public int stamp() throws IOException {
        return batches.stamp();
    }

    /** Returns the sequence number of the first operation of the batch. */
    public long firstSequence() {
        return batches.record().firstSequence();
    }

    /** Returns how many operations the batch has, at least one. */
    public int operations() {
        return batches.record().operations();
    }

    /** Returns when the batch was written, in milliseconds since the epoch. */
    public long timeMillis() {
        return batches.record().timeMillis();
    }

    /**
     * Returns the bytes that contain the operations, for {@link
     * dev.logkv.engine.base.entry.Operation#at}. Valid until the next call of {@link #next}.
     */
    public MemorySegment bytes() {
        return batches.bytes();
    }

    /**
     * Returns whether the writer has begun to recycle the batch's file, so that bytes copied from
     * it may be wrong. This happens only to a reader that has lost both its lock and its hold.
     */
    public boolean isRecycled() {
        return batches.isRecycled();
    }

    /** Returns where the first operation begins. */
    public long operationsFrom() {
        return batches.record().operationsFrom();
    }

    /** Returns where the last operation ends. */
    public long operationsTo() {
        return batches.record().end();
    }

    @Override
    public void close() throws IOException {
        try (ahead) {
            batches.close();
        }
    }
}
