package dev.logkv.engine.log;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;

/**
 * Detects that a writer has recycled a segment that a reader still uses, which can happen if the
 * reader has lost its shared lock. Thread-safe.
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
     * Checks that no segment was recycled, which validates all reads of the log that this thread
     * has made so far.
     *
     * @throws LogKVException.Io if a segment was recycled
     */
    public void check() {
        for (Segment segment : log) {
            check(segment.bytes(), segment.header().number());
        }
    }

    /** Throws {@link LogKVException.Io} if a mapped segment was recycled. */
    public static void check(MemorySegment bytes, long number) {
        if (isRecycled(bytes, number)) {
            throw recycled(number, "call refresh() and read again, with a new snapshot or cursor");
        }
    }

    /**
     * Throws {@link LogKVException.Io} if an open segment file was recycled. Call it after copying
     * from the file. Engine threads only.
     */
    public static void check(StoreFile file, long number) throws IOException {
        MemorySegment header = MemorySegment.ofArray(new byte[SegmentHeader.BYTES]);
        file.read(0, header);
        // A wrong segment number alone may be corruption, so also require the marker of a recycled
        // file, or a rename.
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
