package dev.logkv.engine.log;

import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.locks.LockSupport;

/**
 * Stops a segment's writer and the prefault thread from writing the same page.
 *
 * <p>Each side publishes the range that it is about to write before it reads the other side's
 * range, so at least one of them sees a conflict. The writer then waits, and the prefault thread
 * skips the page.
 */
final class PrefaultGuard {

    /** Minimum bytes that the writer claims at a time, so that it rarely has to check. */
    private static final long STEP_BYTES = 64 << 10;

    private static final long NOWHERE = Long.MAX_VALUE;

    /** Pause between two checks for a conflict. */
    private static final long WAIT_NANOS = 50_000;

    /** End of the writer's range; it writes nothing from here on. Written under the write lock. */
    private volatile long taken;

    /** Start of the range that is being prefaulted. Written by one thread at a time. */
    private volatile long touched = NOWHERE;

    /**
     * @param taken the end of the bytes already written to the segment
     */
    PrefaultGuard(long taken) {
        this.taken = taken;
    }

    /**
     * Extends the writer's range to {@code end} and a little further, waiting for a prefault in
     * that range. Requires the write lock.
     *
     * @return the new end of the range, at least {@code end}
     */
    long take(long end) {
        long next = pageFrom(end + STEP_BYTES);
        taken = next;
        while (touched < next) {
            // Waiting costs nothing: faulting these pages in here would take just as long.
            LockSupport.parkNanos(WAIT_NANOS);
        }
        return next;
    }

    /**
     * Prefaults the part of a range that the writer has not claimed. That part holds no live data,
     * so this method zeros it with write calls, then writes one byte per page through the mapping.
     *
     * <p>The write calls go first because they do the waiting, for example for locked pages,
     * without blocking other threads. A thread that waits in a page fault delays every garbage
     * collection.
     *
     * <p>Gives up silently after an I/O error or after {@link #end}.
     *
     * @return the offset for the next call: a page boundary or the end of the file, because a
     *     partly written page would have to be read first
     */
    long touch(StoreFile file, MemorySegment bytes, long from, long to) {
        long last = Math.min(pageFrom(Math.min(to, bytes.byteSize())), bytes.byteSize());
        long piece = STEP_BYTES; // start small: the writer may be close
        try {
            for (long at = from; at < last; ) {
                long call = (at & -StoreFile.CALL_BYTES) + StoreFile.CALL_BYTES;
                long next = Math.min(Math.min(at + piece, call), last);
                touched = at;
                long begin = Math.max(at, taken);
                if (begin < next) {
                    file.clear(begin, next);
                    touchPages(bytes, begin, next);
                }
                at = next;
                piece = Math.min(2 * piece, StoreFile.CALL_BYTES);
            }
        } catch (IOException | InternalError | IllegalStateException e) {
            MappedReads.takeFault(); // the writer's own write reports the error
        } finally {
            touched = NOWHERE;
        }
        return last;
    }

    /**
     * Disables prefaulting and waits for a call in progress. Call this before closing the file,
     * because it may be recycled as a segment with a different guard.
     */
    void end() {
        taken = Long.MAX_VALUE;
        while (touched != NOWHERE) {
            LockSupport.parkNanos(WAIT_NANOS);
        }
    }

    /** Rounds an offset up to a page boundary. */
    private static long pageFrom(long place) {
        return (place + MappedStores.PAGE_BYTES - 1) & -MappedStores.PAGE_BYTES;
    }

    private static void touchPages(MemorySegment bytes, long from, long to) {
        for (long at = from; at < to; at += MappedStores.PAGE_BYTES) {
            bytes.set(Layouts.U8, at, (byte) 0);
        }
        MappedReads.settle();
    }
}
