package dev.logkv.engine.store.write;

import dev.logkv.Latencies.Cause;
import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.measure.Measures;
import dev.logkv.engine.base.measure.Stall;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.base.task.Signal;
import dev.logkv.engine.base.task.Task;
import dev.logkv.engine.log.BlankSegment;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.retention.FinishedSegments;
import dev.logkv.engine.log.retention.SegmentFactory;
import dev.logkv.engine.memtable.MemoryAllocator;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.memtable.MemtableMemory;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The background task that preallocates the next log segment, and the memory for its memtable,
 * before the active segment is full.
 *
 * <p>At most one segment is prepared ahead, and only at a writer's request, so a store that is only
 * read prepares none. A writer waits if the segment is not ready or is too short for its record. If
 * a new segment would leave too little free disk space, the write is rejected, and the next request
 * checks the space again. The state is guarded by this object's monitor.
 *
 * <p>The preparation begins once the active segment is an eighth full, and a writer that outruns it
 * is throttled in proportion to its lead. Writers of large values would otherwise stall for 400 to
 * 900 ms at the end of each segment. Starting earlier, or preparing two segments, only moves that
 * wait. The last preparation does not predict the next, which may take a millisecond or wait for a
 * commit of the file system's journal.
 */
public final class SegmentSupply implements Task {

    /** A blank segment and the memory for its memtable. */
    public record Ready(BlankSegment segment, MemtableMemory memory) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            memory.close();
            segment.close();
        }
    }

    /**
     * Why a segment is requested, which decides its length and the reserved space that it may use.
     */
    enum Purpose {

        /** For any write. */
        WRITES,

        /** For deletes, which remain possible when the disk is too full for puts. */
        DELETIONS,

        /**
         * For range deletions. They reclaim space without a compaction, so they may use the space
         * that is reserved for compactions.
         */
        RANGE_DELETIONS,

        /**
         * For an idle, compacted or closing store: a short segment with a small memtable is enough.
         * The segment gets a new file, and the files of earlier segments are no longer recycled.
         */
        IDLE,

        /**
         * For sealing and flushing the active segment. A tiny segment is enough, and it may use any
         * free space: if a flush had to wait for space, a store on a full disk could never reclaim
         * any.
         */
        FLUSH
    }

    /** The disk budget that sizes segments and reserves free space. Engine threads only. */
    public interface Space {

        /**
         * Returns the length of the next segment if the previous segment is full or will fill up.
         */
        long fullSegmentBytes(long previousBytes) throws IOException;

        /** Returns the length of a segment whose predecessor was sealed with little data. */
        long sealedSegmentBytes(long previousBytes) throws IOException;

        /** Returns the maximum length of a segment at a write rate. */
        long segmentBytesAt(long bytesPerSecond);

        /** Returns the minimum length of a segment that receives writes. */
        long leastSegmentBytes();

        /** Returns how many bytes must stay free after a segment for puts is created. */
        long leftByWriters(long capacity) throws IOException;

        /** Returns how many bytes must stay free after a segment for deletes is created. */
        long leftByDeletions(long capacity) throws IOException;

        /** Returns how many bytes must stay free after a segment for range deletions is created. */
        long leftByRangeDeletions(long capacity) throws IOException;
    }

    /** A waiting caller's request for a segment. */
    private record Demand(long capacity, Purpose purpose, Answer<Ready> answer) {}

    /** The next segment is prepared once this fraction of the active one is used. */
    static final double AHEAD_FROM = 1.0 / 8;

    /** The initial estimate of the log bytes per entry, used until the first measurement. */
    private static final double BYTES_PER_ENTRY = 256;

    private final SegmentFactory factory;
    private final FinishedSegments finished;

    private final SegmentMaker maker;
    private final Space space;
    private final SpaceWait spaceWait;
    private final Signal signal;
    private final Measures measures;

    // Guarded by this.
    private @Nullable Ready ready;
    private @Nullable Demand demand;
    private boolean aheadWanted;
    private Sealing sealing = Sealing.POSSIBLE;
    private boolean filled;

    /**
     * Whether the prepared segment is for an idle store. If so, later sizing ignores its length.
     */
    private boolean isForIdle;

    private long nextNumber;

    /**
     * The length of the latest segment of {@linkplain SegmentMaker#isUsual typical} size. The next
     * segment is sized from this length.
     */
    private long activeBytes;

    /** The average number of log bytes per entry. */
    private double bytesPerEntry = BYTES_PER_ENTRY;

    /** The average of {@link Memtable#heapBytes} per entry. */
    private double heapBytesPerEntry;

    /** The average write rate in the active segment; assumed to be high until it is measured. */
    private long bytesPerSecond = Integer.MAX_VALUE;

    private @Nullable Throwable abandoned;

    /**
     * Creates the task.
     *
     * @param finished the pool of obsolete segment files; this task sets the minimum length at
     *     which the pool recycles a file
     * @param spaceWait notified when a writer's request fails for lack of space, and when one
     *     succeeds
     * @param signal wakes this task
     * @param activeNumber the number of the active segment
     * @param activeBytes the length of the active segment
     * @param memtableBytesMax the memory limit of one memtable
     */
    public SegmentSupply(
            SegmentFactory factory,
            FinishedSegments finished,
            MemoryAllocator allocator,
            Space space,
            SpaceWait spaceWait,
            Signal signal,
            Measures measures,
            long activeNumber,
            long activeBytes,
            long memtableBytesMax) {
        this.factory = factory;
        this.finished = finished;

        this.maker = new SegmentMaker(factory, allocator, space, memtableBytesMax);
        this.space = space;
        this.spaceWait = spaceWait;
        this.signal = signal;
        this.measures = measures;
        this.nextNumber = activeNumber + 1;
        this.activeBytes = activeBytes;
        finished.wants(activeBytes);
    }

    /**
     * Requests that the next segment be prepared in the background.
     *
     * @param synced whether there have been recent synced writes
     */
    synchronized void prepareAhead(boolean synced) {
        aheadWanted = true;
        filled = synced;
        signal.send();
    }

    /**
     * Updates the average entry sizes and the write rate, from which the next segment and memtable
     * are sized.
     *
     * @param memtable the memtable of the active segment
     */
    synchronized void measure(Segment active, Memtable memtable, long nowMillis) {
        long logBytes = active.usedBytes();
        long entries = memtable.entries();
        if (entries > 0) {
            long millis = nowMillis - active.header().createdMillis();
            bytesPerSecond = millis > 0 ? logBytes * 1_000 / millis : Integer.MAX_VALUE;
            bytesPerEntry = (double) logBytes / entries;
            heapBytesPerEntry = (double) memtable.heapBytes() / entries;
        }
    }

    /**
     * Returns the next segment, waiting for it if necessary. The supply owns the segment until
     * {@link #used} is called, so that the next writer finds it if an error interrupts the caller.
     * The caller holds the write lock.
     *
     * @param capacity the minimum length in bytes, including the header
     * @throws LogKVException.OutOfSpace if there is not enough disk space
     * @throws LogKVException.Io if the segment cannot be created
     */
    Ready take(long capacity, Purpose purpose) {
        while (true) {
            Answer<Ready> own = new Answer<>();
            Answer<Ready> asked;
            synchronized (this) {
                if (abandoned != null) {
                    throw new LogKVException.Io(
                            "the next log segment cannot be created", abandoned);
                }
                if (demand == null && ready != null && fits(ready, capacity, purpose)) {
                    return ready;
                }
                if (demand == null) {
                    demand = new Demand(capacity, purpose, own);
                }
                asked = demand.answer();
                signal.send();
            }
            if (asked == own) {
                return isOfWriter(purpose) ? awaitAsWriter(own) : own.await(signal);
            }
            // The pending request is from a writer that has failed. Serving that request may
            // replace the prepared segment, so wait until it is done, and then try again.
            signal.await(asked.done());
        }
    }

    /**
     * Like {@link #take} for {@link Purpose#IDLE}, but creates the segment on the calling thread.
     * Call it on an engine thread, after the task has stopped.
     */
    Ready takeAtClose() throws IOException {
        Demand own = new Demand(SegmentHeader.BYTES, Purpose.IDLE, new Answer<>());
        meet(own);
        return own.answer().get();
    }

    private static boolean fits(Ready prepared, long capacity, Purpose purpose) {
        return purpose != Purpose.IDLE && prepared.segment().capacity() >= capacity;
    }

    private Ready awaitAsWriter(Answer<Ready> next) {
        try (Stall ignored = measures.stall(Cause.SEGMENT)) {
            return next.await(signal);
        }
    }

    /**
     * Returns how far the preparation of the next segment lags behind the writer: the writer's
     * progress minus the preparation's, but at least 0. The writer's progress runs from 0 at {@link
     * #AHEAD_FROM} to 1 at the end of the active segment.
     *
     * @param filled the used fraction of the active segment, from 0 to 1
     */
    double lag(double filled) {
        synchronized (this) {
            if (!aheadWanted || ready != null) {
                return 0;
            }
        }
        double writer = (filled - AHEAD_FROM) / (1 - AHEAD_FROM);
        return Math.max(0, writer - factory.progress());
    }

    /** Returns the prepared segment, or null if none is ready. */
    synchronized @Nullable BlankSegment next() {
        return ready == null ? null : ready.segment();
    }

    /** Returns whether a segment is ready, so that {@link #take} need not wait. */
    synchronized boolean isReady() {
        return ready != null && demand == null && abandoned == null;
    }

    /** Whether the active segment can be sealed without waiting. */
    enum Sealing {
        POSSIBLE,
        SOON,
        WITHOUT_SPACE
    }

    /**
     * Requests a segment so that the active one can be sealed, however little disk space is free.
     */
    synchronized Sealing prepareToSeal() {
        if (isReady()) {
            return Sealing.POSSIBLE;
        }
        if (sealing == Sealing.WITHOUT_SPACE) {
            sealing = Sealing.POSSIBLE; // the next call tries again
            return Sealing.WITHOUT_SPACE;
        }
        sealing = Sealing.SOON;
        aheadWanted = true;
        signal.send();
        return sealing;
    }

    /**
     * Gives up ownership of the segment that {@link #take} returned, which is now part of the log.
     */
    synchronized void used() {
        if (ready != null
                && !isForIdle
                && SegmentMaker.isUsual(ready.segment().capacity(), activeBytes)) {
            activeBytes = Math.max(ready.segment().capacity(), space.leastSegmentBytes());
            finished.wants(activeBytes);
        }
        ready = null;
        isForIdle = false;
        nextNumber++;
    }

    @Override
    public long run() throws IOException {
        Demand wanted;
        synchronized (this) {
            wanted = demand;
        }
        if (wanted != null) {
            meet(wanted);
        } else {
            prepareIfWanted();
        }
        synchronized (this) {
            if (demand != null) {
                return 0;
            }
        }
        return Scheduler.UNTIL_WOKEN;
    }

    /**
     * Answers a request with the prepared segment if that segment suits the requested length and
     * purpose, and otherwise with a new segment.
     */
    private void meet(Demand wanted) throws IOException {
        Ready prepared;
        long number;
        SegmentMaker.Usual usual;
        synchronized (this) {
            prepared = ready;
            number = nextNumber;
            usual = usual();
        }
        try {
            if (prepared != null && !fits(prepared, wanted.capacity(), wanted.purpose())) {
                Ready unfit = prepared;
                prepared = null;
                delete(unfit);
            }
            if (wanted.purpose() == Purpose.IDLE) {
                finished.stopRecyclingBefore(number);
            }
            Ready met =
                    prepared != null
                            ? prepared
                            : maker.make(number, wanted.capacity(), wanted.purpose(), usual);
            synchronized (this) {
                ready = met;
                isForIdle = wanted.purpose() == Purpose.IDLE;
                aheadWanted &= !isForIdle;
                demand = null;
            }
            if (isOfWriter(wanted.purpose())) {
                spaceWait.served();
            }
            wanted.answer().complete(met);
        } catch (LogKVException.OutOfSpace e) {
            if (wanted.purpose() != Purpose.IDLE) {
                spaceWait.refused(maker.shortage(wanted.capacity(), wanted.purpose(), usual));
            }
            refuse(wanted, e);
        } catch (Throwable t) {
            dropPrepared(prepared, t);
            refuse(
                    wanted,
                    t instanceof IOException
                            ? new LogKVException.Io("cannot create log segment " + number, t)
                            : t);
            throw t;
        }
    }

    private static boolean isOfWriter(Purpose purpose) {
        return purpose != Purpose.FLUSH && purpose != Purpose.IDLE;
    }

    /**
     * Deletes the prepared segment so that a segment with the same name and another length can
     * replace it. The reference is cleared first: if creating the replacement fails, the log must
     * not continue in the deleted file.
     */
    private void delete(Ready unfit) throws IOException {
        synchronized (this) {
            ready = null;
        }
        unfit.memory().close();
        factory.delete(unfit.segment());
    }

    /**
     * Discards the prepared segment after a failure that may have affected it. The next run
     * prepares another.
     */
    private void dropPrepared(@Nullable Ready prepared, Throwable failure) {
        synchronized (this) {
            ready = null;
            aheadWanted = true;
        }
        if (prepared != null) {
            Cleanup.after(failure, prepared::close);
        }
    }

    private void refuse(Demand wanted, Throwable reason) {
        synchronized (this) {
            demand = null;
        }
        wanted.answer().fail(reason);
    }

    private void prepareIfWanted() throws IOException {
        long number;
        SegmentMaker.Usual usual;
        boolean toSeal;
        synchronized (this) {
            if (!aheadWanted || ready != null || demand != null) {
                return;
            }
            number = nextNumber;
            usual = usual();
            toSeal = sealing == Sealing.SOON;
        }
        Ready made = null;
        try {
            made = maker.makeAhead(number, usual);
        } catch (LogKVException.OutOfSpace e) {
            // Do not report the full disk yet. The first writer that needs the segment will retry
            // and get the error.
            made = toSeal ? maker.makeToSeal(number) : null;
        }
        synchronized (this) {
            if (toSeal) {
                sealing = made == null ? Sealing.WITHOUT_SPACE : Sealing.POSSIBLE;
            }
            aheadWanted = false; // cleared last, so that a failed run is repeated
            assert ready == null : "at most one segment is prepared ahead";
            ready = made;
        }
    }

    /** Returns the current sizing inputs. The caller holds this object's monitor. */
    private SegmentMaker.Usual usual() {
        assert Thread.holdsLock(this) : "requires the monitor";
        return new SegmentMaker.Usual(
                activeBytes, bytesPerSecond, bytesPerEntry, heapBytesPerEntry, filled);
    }

    /** Returns the size in bytes of the prepared segment plus the spare file kept for recycling. */
    public synchronized long preparedBytes() {
        return (ready == null ? 0 : ready.segment().capacity()) + finished.spareBytes();
    }

    /** Fails the waiting request and all later ones. */
    public void abandon(Throwable cause) {
        Demand waiting;
        synchronized (this) {
            abandoned = cause;
            waiting = demand;
        }
        if (waiting != null) {
            refuse(waiting, new LogKVException.Io("the next log segment cannot be created", cause));
        }
    }

    /**
     * Hands the unused prepared segment to the caller. Call it after the task has stopped.
     *
     * @return the segment, or null if there is none
     */
    public synchronized @Nullable Ready surrender() {
        Ready unused = ready;
        ready = null;
        return unused;
    }
}
