package dev.logkv.engine.log.tailing;

import dev.logkv.LogKVException;
import dev.logkv.engine.fs.Cleanup;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.log.LogFiles;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.log.RecordFormat;
import dev.logkv.engine.log.retention.LogGap;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.UUID;

/**
 * Reads the committed batches of a log, whole and in order, none twice and none left out. Somebody
 * else may be writing to the log meanwhile.
 *
 * <p>Only what is durable is a batch here. What is not may be lost with the power, and other
 * batches get its numbers. The records themselves say how far the log was durable when they were
 * appended, so this looks ahead of what it gives out; {@link #durableTo} is for who knows more.
 *
 * <p>Files must not be recycled while they are read: that takes a {@code Hold}. For one engine
 * thread at a time.
 */
public final class BatchReader implements AutoCloseable {

    /** A {@link #stamp} that is not known. */
    public static final int NO_STAMP = 0;

    /** A writer that knows of a hold syncs within a second, and appends a mark within another. */
    private static final long WITNESS_MILLIS_MAX = 3_000;

    private final LogFiles files;
    private final LogWalk batches;

    /** Looks for what records say of those before them. */
    private final LogWalk ahead;

    /** Log position up to where the log is known to be durable. */
    private long durablePosition;

    /** Where there was something that is no whole record, the last time. */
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
     * Begins to read.
     *
     * @param from a {@link #position} of an earlier reader, or another end of a batch
     * @throws LogGap if that part of the log is gone
     * @throws LogKVException.Corruption if the log has no such file, but one of another store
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
     * Says that the log is durable up to somewhere.
     *
     * @param logPosition where a record ends, or {@link Long#MAX_VALUE} for all there is, if nobody
     *     writes to it
     */
    public void durableTo(long logPosition) {
        durablePosition = Math.max(durablePosition, logPosition);
    }

    /** Returns the log position up to which the log is known to be durable. */
    public long durablePosition() {
        return durablePosition;
    }

    /**
     * Notices a segment that was deleted or replaced under its name. Call it before each round of
     * {@link #next}; the present batch can no longer be read afterwards.
     *
     * @return whether that happened. The caller then checks the manifest: a restored store can have
     *     the same log so far
     * @throws LogGap if the present files do not continue what was read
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
     * <p>A running writer is given time to do that itself, since it takes back a group of synced
     * writes that finds the disk full.
     *
     * @return whether more is durable than was known
     */
    public boolean syncAbandonedTail(Directory store, long nowMillis) throws IOException {
        long before = durablePosition;
        if (tailPosition <= durablePosition) {
            tailPosition = lastBatchEnd(Long.MAX_VALUE);
            tailSeenMillis = nowMillis;
        }
        if (tailPosition > durablePosition) {
            if (!store.hasWriter()) {
                syncTo(Long.MAX_VALUE);
            } else if (Math.abs(nowMillis - tailSeenMillis) >= WITNESS_MILLIS_MAX) {
                syncTo(tailPosition);
            }
        }
        return durablePosition > before;
    }

    private void syncTo(long limit) throws IOException {
        long end = lastBatchEnd(limit);
        for (long number = batches.number(); number <= ahead.number(); number++) {
            files.force(number);
        }
        durableTo(end);
        tailPosition = 0;
    }

    /** Returns where the last unread batch up to a log position ends, or 0; notes all witnesses. */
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
     * @return false if no more is durable yet; to be asked again later
     * @throws LogGap if what follows is gone
     * @throws LogKVException.Corruption if bytes are damaged that were durable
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
                throw batches.damage(batches.record().stop());
            } else if (durablePosition == Long.MAX_VALUE) {
                return false;
            } else if (batches.endPosition() < durablePosition) {
                throw batches.damage("there is no record, but the log was durable here");
            }
        }
        return false;
    }

    /** Moves back before the present batch, which {@link #next} then returns again. */
    public void unread() throws IOException {
        long offset = operationsFrom() - RecordFormat.HEADER_BYTES;
        position = new LogPosition(batches.number(), offset, firstSequence());
        batches.moveTo(position);
    }

    /** Looks for a record that knows that what comes next is durable. */
    private boolean isMoreDurable() throws IOException {
        if (batches.isBeforeLoad()) {
            return true; // all is in tables
        }
        ahead.moveTo(batches.position());
        while (ahead.next() || isWholeByNow()) {
            durablePosition = Math.max(durablePosition, ahead.record().durablePosition());
            if (durablePosition > batches.endPosition()) {
                return true;
            }
        }
        if (!ahead.isBeforeLoad()) {
            return false;
        }
        durablePosition = Math.max(durablePosition, ahead.endPosition()); // all is in tables
        return true; // also if the batches have come as far: they have to find that out
    }

    /**
     * Returns when the first batch was written that {@link #next} has not come to, in milliseconds
     * since the epoch, or {@link Long#MAX_VALUE} if the log has none. It need not be durable.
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
     * Returns whether a bulk load comes next, which is not in the log. Then {@link #next} returns
     * false until {@link #passLoad}.
     */
    public boolean isBeforeLoad() {
        return batches.isBeforeLoad();
    }

    /** Returns the sequence number of everything that was loaded then. */
    public long loadedSequence() {
        return batches.loadedSequence();
    }

    /**
     * Returns the last segment of the log before that, by which it is called in {@code
     * LoadedFiles}.
     */
    public long segmentBeforeLoad() {
        return batches.segmentBeforeLoad();
    }

    /** Returns when that was, in milliseconds since the epoch. */
    public long loadedMillis() {
        return batches.loadedMillis();
    }

    /** Returns what is missing if nobody has kept what was loaded. */
    public LogGap loadIsGone() {
        return LogGap.ofLoad(position, batches.loadedSequence());
    }

    /** Goes on after the bulk load. */
    public void passLoad() throws IOException {
        batches.passLoad();
        position = batches.position();
    }

    /**
     * A record that is being written is whole the next time, or when later ones are found; one that
     * is damaged stays so.
     */
    private boolean isWholeByNow() throws IOException {
        if (ahead.record().stoppedAtBlank()) {
            stuckPosition = -1;
        } else if (stuckPosition != ahead.endPosition()) {
            stuckPosition = ahead.endPosition();
        } else if (ahead.isConvicted()) {
            if (ahead.next()) {
                return true;
            }
            throw ahead.damage(ahead.record().stop());
        }
        return false;
    }

    /** Returns where the batches go on after the last one. */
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
     * Returns the bytes that the operations are in, for {@link
     * dev.logkv.engine.entry.Operation#at}. To be read before the next call of {@link #next}.
     */
    public MemorySegment bytes() {
        return batches.bytes();
    }

    /**
     * Returns whether the writer has begun to reuse the batch's file, so that what was copied from
     * it may be wrong. Only a reader that has lost its lock and its hold meets that.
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
