package dev.logkv.server.storage;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.spi.Postponed;
import dev.logkv.server.spi.Postponed.Reason;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Locale;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory, writes and reads of a command on an {@link Overlay}. A command that exceeds a
 * limit fails, or is {@link Postponed} if a retry would get a higher limit. An <i>outermost
 * savepoint</i> spans one top-level request, such as a whole transaction. Not thread-safe.
 */
public final class Budget {
    private static final long METER_STEP_BYTES = 64 << 10;

    private final long commandBytesMax;
    private long commitBytesMax;
    private long allowedBytes = Long.MAX_VALUE;
    private long undoCountMax = Long.MAX_VALUE;
    private long readsLeft = Long.MAX_VALUE;

    /**
     * The callback for memory use beyond {@link #allowedBytes}. If it is null, such a command is
     * postponed instead.
     */
    private @Nullable LongConsumer memoryMeter;

    private long workingBytes;
    private long retainedBytes;
    private long eventBytes;
    private boolean maySpill;

    Budget(long commandBytesMax, long commitBytesMax) {
        this.commandBytesMax = commandBytesMax;
        this.commitBytesMax = commitBytesMax;
    }

    /**
     * Sets a callback that receives a command's total memory need before the command allocates, in
     * steps of at least 64 KiB.
     */
    public void meterMemory(LongConsumer meter) {
        memoryMeter = meter;
        allowedBytes = METER_STEP_BYTES;
    }

    /** Aborts the command that reads more than this many stored entries from now on. */
    public void limitReads(long count) {
        readsLeft = count;
    }

    /** Sets the most bytes that one top-level request may add to a commit. */
    public void limitCommits(long bytesMax) {
        commitBytesMax = bytesMax;
    }

    /** Makes a command throw {@link Postponed} if its writes or its memory exceed a size. */
    public void postponeAbove(long size) {
        allowedBytes = size;
    }

    /**
     * Returns whether the command runs with a reduced limit, so that postponing it would give it
     * more memory.
     */
    public boolean mayPostpone() {
        return allowedBytes < commandBytesMax;
    }

    /** Returns the limit for a command's working memory. */
    public long commandBytesMax() {
        return commandBytesMax;
    }

    /** Counts heap memory that the current command is about to use, and fails it past the limit. */
    public void reserve(long moreBytes) {
        workingBytes += moreBytes;
        checkFits(workingBytes, "the memory that the command needs");
    }

    /** Returns the memory that the current command has reserved. */
    public long reservedBytes() {
        return workingBytes - retainedBytes;
    }

    /** Stops counting memory that the current command has {@linkplain #reserve reserved}. */
    public void unreserve(long fewerBytes) {
        workingBytes -= fewerBytes;
    }

    /** Like {@link #reserve}, for memory that is in use until the outermost savepoint closes. */
    public void retain(long moreBytes) {
        retainedBytes += moreBytes;
        reserve(moreBytes);
    }

    /**
     * Counts the memory of a keyspace notification or invalidation. These events become client
     * output, so their total is limited like output, to twice the command limit.
     */
    public void retainEvent(long moreBytes) {
        eventBytes += moreBytes;
        if (eventBytes / 2 > allowedBytes && memoryMeter == null) {
            throw new Postponed(Reason.LOOP);
        }
        if (eventBytes / 2 > commandBytesMax) {
            throw CommandException.tooLarge(
                    "the memory for keyspace notifications and invalidations", 2 * commandBytesMax);
        }
    }

    /** Resets the per-command counters when a savepoint opens. */
    void begin(boolean isOutermost) {
        if (isOutermost) {
            retainedBytes = 0;
            eventBytes = 0;
        }
        undoCountMax = Long.MAX_VALUE;
        maySpill = false;
        workingBytes = retainedBytes;
    }

    /**
     * Until the next savepoint opens, throws {@link Reason#SPILL} if the writes exceed their limit,
     * or the undo log exceeds {@code count} entries.
     */
    void allowSpill(long count) {
        maySpill = true;
        undoCountMax = count;
    }

    void checkUndoCount(long count) {
        if (count > undoCountMax) {
            throw new Postponed(Reason.SPILL);
        }
    }

    void checkWrites(long size) {
        if (maySpill && size > writeBytesMax()) {
            throw new Postponed(Reason.SPILL);
        }
        if (size > commitBytesMax && commitBytesMax < commandBytesMax) {
            throw CommandException.abort(
                    String.format(
                            Locale.ROOT,
                            "OOM the data that the command writes exceeds the limit of %,d bytes for one commit; nothing was changed. Work in smaller parts",
                            commitBytesMax));
        }
        checkFits(size, "the data that the command writes");
    }

    /** Returns the limit for the writes of an outermost savepoint on this thread. */
    long writeBytesMax() {
        return Math.min(allowedBytes, loopWriteBytesMax());
    }

    /**
     * Returns the write limit of an outermost savepoint on the event loop. No other thread has a
     * higher limit.
     */
    long loopWriteBytesMax() {
        return Math.min(commitBytesMax, commandBytesMax);
    }

    long commitBytesMax() {
        return commitBytesMax;
    }

    void countRead() {
        if (--readsLeft < 0) {
            throw CommandException.abort("ERR the command reads too many entries");
        }
    }

    /** Copies a stored value, unless it is too large for the heap. */
    byte[] copy(MemorySegment value) {
        checkFits(value.byteSize(), "a stored value");
        return value.toArray(ValueLayout.JAVA_BYTE);
    }

    /** Copies a stored value up to a length. */
    byte[] copyStart(MemorySegment value, long length) {
        return copy(length < value.byteSize() ? value.asSlice(0, length) : value);
    }

    private void checkFits(long size, String subject) {
        if (size > allowedBytes && memoryMeter == null) {
            throw new Postponed(Reason.LOOP);
        }
        if (size > commandBytesMax) {
            throw CommandException.tooLarge(subject, commandBytesMax);
        }
        if (size > allowedBytes && memoryMeter != null) {
            allowedBytes = size + METER_STEP_BYTES;
            memoryMeter.accept(allowedBytes);
        }
    }
}
