package dev.logkv.engine.log;

import dev.logkv.LogKVException;
import dev.logkv.engine.codec.Envelope;
import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;

/**
 * Detects that a writer has recycled a segment under a reader that lost its lock. Thread-safe.
 *
 * <p>A writer overwrites the header before any record, and never reuses a segment number. So, as
 * with a seqlock, a read is valid if the header still has its number <em>after</em> the read.
 */
public final class RecycleGuard {

    private final Segment[] log;

    public RecycleGuard(Segment[] log) {
        this.log = log;
    }

    /**
     * Validates everything that this thread has read from the log so far.
     *
     * @throws LogKVException.Io if a segment was recycled
     */
    public void check() {
        for (Segment segment : log) {
            check(segment.bytes(), segment.header().number());
        }
    }

    /** Does the same for one mapped segment. */
    public static void check(MemorySegment bytes, long number) {
        if (isRecycled(bytes, number)) {
            throw recycled(number, "call refresh() and read again, with a new snapshot or cursor");
        }
    }

    /** Does the same for a segment that was copied from an open file. Engine threads only. */
    public static void check(StoreFile file, long number) throws IOException {
        MemorySegment header = MemorySegment.ofArray(new byte[SegmentHeader.BYTES]);
        file.read(0, header);
        // A wrong number alone may be corruption.
        if (isRecycled(header, number) && (SegmentHeader.isRecycled(header) || !file.isCurrent())) {
            throw recycled(number, "try again");
        }
    }

    public static boolean isRecycled(MemorySegment bytes, long number) {
        VarHandle.loadLoadFence();
        long found = Envelope.fileNumber(bytes);
        MappedReads.settle();
        return found != number;
    }

    private static LogKVException.Io recycled(long number, String advice) {
        return new LogKVException.Io(
                SegmentFiles.name(number)
                        + " was recycled by the writer, because this process lost its lock on the file"
                        + " READERS (it copied that file, or the file was deleted): "
                        + advice,
                null);
    }
}
