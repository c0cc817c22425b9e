package dev.logkv.server.storage;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.spi.Postponed;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Locale;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What a command on an {@link Overlay} may use: memory, writes and reads. One that exceeds a limit
 * fails, or is {@link Postponed} if another thread would allow it more. Not thread-safe.
 */
public final class Budget {
    private static final long METER_STEP_BYTES = 64 << 10;

    private final long commandBytesMax;
    private long commitBytesMax;
    private long allowedBytes = Long.MAX_VALUE;
    private long undoCountMax = Long.MAX_VALUE;
    private long readsLeft = Long.MAX_VALUE;

    /** Null if a command that needs more than it is allowed is postponed. */
    private @Nullable LongConsumer memoryMeter;

    private long workingBytes;
    private long retainedBytes;
    private long eventBytes;
    private boolean hasOverflowed;

    Budget(long commandBytesMax, long commitBytesMax) {
        this.commandBytesMax = commandBytesMax;
        this.commitBytesMax = commitBytesMax;
    }

    /** Reports the memory of a command to a meter, in steps, before the command takes it. */
    public void meterMemory(LongConsumer meter) {
        memoryMeter = meter;
        allowedBytes = METER_STEP_BYTES;
    }

    /** Aborts the command that reads more than this many stored entries from now on. */
    public void limitReads(long count) {
        readsLeft = count;
    }

    /** Sets what a commit takes of the writes of an outermost savepoint. */
    public void limitCommits(long bytesMax) {
        commitBytesMax = bytesMax;
    }

    /** Makes a command throw {@link Postponed} if its writes or its memory exceed a size. */
    public void postponeAbove(long size) {
        allowedBytes = size;
    }

    /** Returns whether a command that lacks something here could be postponed to get it. */
    public boolean mayPostpone() {
        return allowedBytes < commandBytesMax;
    }

    /** Returns the limit for a command's working memory. */
    public long commandBytesMax() {
        return commandBytesMax;
    }

    /** Returns whether writes have exceeded their limit since a savepoint was last opened. */
    public boolean hasOverflowed() {
        return hasOverflowed;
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

    /** Counts an event of the outermost savepoint. Events become output, and have that limit. */
    public void retainEvent(long moreBytes) {
        eventBytes += moreBytes;
        if (eventBytes / 2 > allowedBytes && memoryMeter == null) {
            throw new Postponed();
        }
        if (eventBytes / 2 > commandBytesMax) {
            throw CommandException.tooLarge(
                    "the memory for keyspace notifications and invalidations", 2 * commandBytesMax);
        }
    }

    /** Learns that a savepoint opens. */
    void begin(boolean isOutermost) {
        if (isOutermost) {
            retainedBytes = 0;
            eventBytes = 0;
        }
        undoCountMax = Long.MAX_VALUE;
        hasOverflowed = false;
        workingBytes = retainedBytes;
    }

    /** Makes the writes overflow when the undo log has more entries, until a savepoint opens. */
    void limitUndoCount(long count) {
        undoCountMax = count;
    }

    void checkUndoCount(long count) {
        if (count > undoCountMax) {
            hasOverflowed = true;
            throw new Postponed();
        }
    }

    void checkWrites(long size) {
        hasOverflowed |= size > writeBytesMax();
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

    /** Returns the same for the event loop, where it is highest. */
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
            throw new Postponed();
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
