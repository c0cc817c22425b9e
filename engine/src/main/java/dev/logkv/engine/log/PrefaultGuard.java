package dev.logkv.engine.log;

import dev.logkv.engine.codec.Layouts;
import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps two apart who store to one segment: its writer, and whoever gets the pages ready that he
 * comes to next. Each says where he is about to store before he looks where the other one is. So at
 * least one of them sees the other: the writer waits then, and the other one leaves the page to
 * him.
 */
final class PrefaultGuard {

    /** The writer takes at least so much at a time, so that he seldom has to look. */
    private static final long STEP_BYTES = 64 << 10;

    private static final long NOWHERE = Long.MAX_VALUE;

    /** So long a writer waits between two looks. */
    private static final long WAIT_NANOS = 50_000;

    /** The writer stores to nothing from here on. Written under the write lock. */
    private volatile long taken;

    /** Where pages are being made ready from, by one thread at a time. */
    private volatile long touched = NOWHERE;

    /**
     * @param taken where the segment has been stored to
     */
    PrefaultGuard(long taken) {
        this.taken = taken;
    }

    /**
     * Has the writer store up to a place, and a little further. Under the write lock.
     *
     * @return how far, at least to the end that he needs
     */
    long take(long end) {
        long next = pageFrom(end + STEP_BYTES);
        taken = next;
        while (touched < next) {
            LockSupport.parkNanos(WAIT_NANOS); // the pages would make him wait as long
        }
        return next;
    }

    /**
     * Writes zeros between two places, as far as that is not the writer's yet: what lies there
     * counts for nothing. Then stores one to each page, so that the mapping has it too.
     *
     * <p>The call waits where pages are locked, and needs none that others have taken; it holds up
     * nobody. A store that waits holds up every garbage collection.
     *
     * <p>Does nothing more if the device refuses, or nobody writes here any more.
     *
     * @return where to go on: the beginning of a page, or the end of the file. A page that is
     *     written in part would have to be read first.
     */
    long touch(StoreFile file, MemorySegment bytes, long from, long to) {
        long last = Math.min(pageFrom(Math.min(to, bytes.byteSize())), bytes.byteSize());
        long piece = STEP_BYTES; // the first ones are short: the writer may be close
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
            MappedReads.takeFault(); // whoever stores there is told
        } finally {
            touched = NOWHERE;
        }
        return last;
    }

    /**
     * Has nobody get pages ready any more, and waits for who does. Before the file is closed: it
     * may become another segment, which knows nothing of this.
     */
    void end() {
        taken = Long.MAX_VALUE;
        while (touched != NOWHERE) {
            LockSupport.parkNanos(WAIT_NANOS);
        }
    }

    /** Returns where the first page begins from a place on. */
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
