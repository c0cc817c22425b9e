package dev.logkv.engine.write;

import dev.logkv.Latencies.Cause;
import dev.logkv.LogKVException;
import dev.logkv.engine.fs.Cleanup;
import dev.logkv.engine.log.BlankSegment;
import dev.logkv.engine.log.retention.FinishedSegments;
import dev.logkv.engine.log.retention.SegmentFactory;
import dev.logkv.engine.measure.Measures;
import dev.logkv.engine.measure.Stall;
import dev.logkv.engine.memtable.MemoryAllocator;
import dev.logkv.engine.memtable.MemtableMemory;
import dev.logkv.engine.task.Scheduler;
import dev.logkv.engine.task.Signal;
import dev.logkv.engine.task.Task;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Has the next segment ready before the active one is full: the file, and the memory for its index.
 *
 * <p>One segment is prepared ahead, once the writer asks for it, so that a store that is only read
 * prepares none. A writer that comes before it is ready, or needs a larger one, waits. When the
 * free-space floor does not allow a segment the writer is refused, and the next one that needs it
 * has the floor looked at again.
 */
public final class SegmentSupply implements Task {

    /** A blank segment, and memory for the index over it. */
    public record Ready(BlankSegment segment, MemtableMemory memory) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            memory.close();
            segment.close();
        }
    }

    /** What the next segment is for. */
    enum Purpose {

        /** To be written to. */
        WRITES,

        /** To be written to, at least for deletions: these are possible when nothing else is. */
        DELETIONS,

        /**
         * To be written to, at least for range deletions. Those give space back without a merge, so
         * they may take what merges need.
         */
        RANGE_DELETIONS,

        /** To be there while nobody writes: a short one with a small index will do. */
        REST,

        /**
         * For the active one to be sealed and flushed. A tiny one will do, whatever is free: if a
         * flush had to wait for space, a store that has filled its device could never make any.
         */
        FLUSH
    }

    /** Shares out the space on the device. Engine threads only. */
    public interface Space {

        /** Returns how long the segment is that follows one which is full, or will be. */
        long fullSegmentBytes(long previousBytes) throws IOException;

        /** Returns how long it is if the one before was sealed with little in it. */
        long sealedSegmentBytes(long previousBytes) throws IOException;

        /** Returns how long the shortest one is that is written to. */
        long leastSegmentBytes();

        /** Returns how much whoever makes a segment leaves free on the device. */
        long leftByWriters(long capacity) throws IOException;

        /** Returns how much one for deletions leaves free. */
        long leftByDeletions(long capacity) throws IOException;

        /** Returns how much one for range deletions leaves free. */
        long leftByRangeDeletions(long capacity) throws IOException;
    }

    /** What a writer waits for. */
    private record Demand(long capacity, Purpose purpose, CompletableFuture<Ready> future) {}

    /** The next one is prepared when so much of the active one is used. */
    static final double AHEAD_FROM = 1.0 / 8;

    /**
     * What the index of the first segments is expected to hold: small records, but not the
     * smallest.
     */
    private static final double BYTES_PER_ENTRY = 256;

    private final SegmentFactory factory;
    private final FinishedSegments finished;
    private final Scheduler scheduler;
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

    /** Whether the one that is ready is no measure for those that follow. */
    private boolean isForRest;

    private long nextNumber;

    /** Length of the active segment, or of one before it if it was made for a large record. */
    private long activeBytes;

    /** How many bytes of a segment there are for each entry. */
    private double bytesPerEntry = BYTES_PER_ENTRY;

    private @Nullable Throwable abandoned;

    /**
     * @param finished told how long a file has to be to be recycled
     * @param spaceWait told when there is no space for a writer, and when there is again
     * @param signal has this run
     * @param activeNumber number of the segment that is written to
     * @param activeBytes its length
     * @param indexBytesMax how much memory the index over one takes at most
     */
    public SegmentSupply(
            SegmentFactory factory,
            FinishedSegments finished,
            Scheduler scheduler,
            MemoryAllocator allocator,
            Space space,
            SpaceWait spaceWait,
            Signal signal,
            Measures measures,
            long activeNumber,
            long activeBytes,
            long indexBytesMax) {
        this.factory = factory;
        this.finished = finished;
        this.scheduler = scheduler;
        this.maker = new SegmentMaker(factory, allocator, space, indexBytesMax);
        this.space = space;
        this.spaceWait = spaceWait;
        this.signal = signal;
        this.measures = measures;
        this.nextNumber = activeNumber + 1;
        this.activeBytes = activeBytes;
        finished.wants(activeBytes);
    }

    /**
     * Has the next segment prepared in the background.
     *
     * @param synced whether writers wait for the device at present
     */
    synchronized void prepareAhead(boolean synced) {
        aheadWanted = true;
        filled = synced;
        signal.send();
    }

    /** Says how many entries there are in so much of a segment at present. */
    synchronized void expectEntries(long entries, long bytes) {
        if (entries > 0) {
            bytesPerEntry = (double) bytes / entries;
        }
    }

    /**
     * Returns the next segment, which stays here until it is {@link #used}: whatever breaks off a
     * writer in between, the next one finds it. Under the write lock, so for one caller at a time.
     *
     * @param capacity what it has to hold at least, its header included, in bytes
     * @throws LogKVException.OutOfSpace if there is no room for it
     * @throws LogKVException.Io if the operating system fails
     */
    Ready take(long capacity, Purpose purpose) {
        while (true) {
            CompletableFuture<Ready> own = new CompletableFuture<>();
            CompletableFuture<Ready> asked;
            synchronized (this) {
                if (abandoned != null) {
                    throw new LogKVException.Io(
                            "the next segment of the log cannot be created", abandoned);
                }
                if (demand == null && ready != null && ready.segment().capacity() >= capacity) {
                    return ready;
                }
                if (demand == null) {
                    demand = new Demand(capacity, purpose, own);
                }
                asked = demand.future();
                signal.send();
            }
            if (asked == own) {
                return isOfWriter(purpose) ? awaitAsWriter(own) : Faults.await(scheduler, own);
            }
            // Left by a writer that an error took away. It may replace what is ready: wait it out.
            scheduler.await(asked.handle((_, _) -> Boolean.TRUE));
        }
    }

    private Ready awaitAsWriter(CompletableFuture<Ready> next) {
        try (Stall _ = measures.stall(Cause.SEGMENT)) {
            return Faults.await(scheduler, next);
        }
    }

    /**
     * Returns how much further the writer is than the segment that is being prepared for him, from
     * 0 to 1: both have one way to go, he from where it is begun to the end of his segment.
     *
     * @param filled how much of the active segment is used, from 0 to 1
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

    /** Returns the segment that comes after the active one, if it is ready. */
    synchronized @Nullable BlankSegment next() {
        return ready == null ? null : ready.segment();
    }

    /** Returns whether {@link #take} would have to wait for nothing. */
    synchronized boolean isReady() {
        return ready != null && demand == null && abandoned == null;
    }

    /** Whether the active segment can be sealed without waiting. */
    enum Sealing {
        POSSIBLE,
        SOON,
        WITHOUT_SPACE
    }

    /** Has what is needed to seal the active segment prepared, however little space there is. */
    synchronized Sealing prepareToSeal() {
        if (isReady()) {
            return Sealing.POSSIBLE;
        }
        if (sealing == Sealing.WITHOUT_SPACE) {
            sealing = Sealing.POSSIBLE; // it is tried again the next time
            return Sealing.WITHOUT_SPACE;
        }
        sealing = Sealing.SOON;
        aheadWanted = true;
        signal.send();
        return sealing;
    }

    /** Hands over what {@link #take} returned: it is part of the log now. */
    synchronized void used() {
        if (ready != null
                && !isForRest
                && SegmentMaker.isUsual(ready.segment().capacity(), activeBytes)) {
            activeBytes = Math.max(ready.segment().capacity(), space.leastSegmentBytes());
            finished.wants(activeBytes);
        }
        ready = null;
        isForRest = false;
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
            if (prepared != null && prepared.segment().capacity() < wanted.capacity()) {
                Ready tooShort = prepared;
                prepared = null;
                delete(tooShort);
            }
            if (wanted.purpose() == Purpose.REST) {
                // A file that is recycled may be as long as the one that is to be left.
                finished.wants(Long.MAX_VALUE);
                finished.deleteSpare();
            }
            Ready met =
                    prepared != null
                            ? prepared
                            : maker.make(number, wanted.capacity(), wanted.purpose(), usual);
            synchronized (this) {
                ready = met;
                isForRest = wanted.purpose() == Purpose.REST;
                demand = null;
            }
            if (isOfWriter(wanted.purpose())) {
                spaceWait.served();
            }
            wanted.future().complete(met);
        } catch (LogKVException.OutOfSpace e) {
            if (wanted.purpose() != Purpose.REST) {
                spaceWait.refused(maker.shortage(wanted.capacity(), wanted.purpose(), usual));
            }
            refuse(wanted, e);
        } catch (Throwable t) {
            dropPrepared(prepared, t);
            refuse(
                    wanted,
                    t instanceof IOException
                            ? new LogKVException.Io(
                                    "cannot create segment " + number + " of the log", t)
                            : t);
            throw t;
        }
    }

    private static boolean isOfWriter(Purpose purpose) {
        return purpose != Purpose.FLUSH && purpose != Purpose.REST;
    }

    /**
     * Deletes the segment that was prepared, because a longer one of the same name takes its place.
     * It is forgotten first: if no longer one can be made, there must be none at all, or the log
     * would go on in a file that is deleted.
     */
    private void delete(Ready tooShort) throws IOException {
        synchronized (this) {
            ready = null;
        }
        tooShort.memory().close();
        factory.delete(tooShort.segment());
    }

    /**
     * Forgets the segment that was prepared, and has the next run prepare another: something has
     * failed that may concern it.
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
        wanted.future().completeExceptionally(reason);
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
            // Nobody needs it yet. Whoever does will have it tried again, and is told.
            made = toSeal ? maker.makeToSeal(number) : null;
        }
        synchronized (this) {
            if (toSeal) {
                sealing = made == null ? Sealing.WITHOUT_SPACE : Sealing.POSSIBLE;
            }
            aheadWanted = false; // only now: a run that fails is repeated
            ready = made;
        }
    }

    /** Returns what segments are like at present. Under the lock of this. */
    private SegmentMaker.Usual usual() {
        return new SegmentMaker.Usual(activeBytes, bytesPerEntry, filled);
    }

    /** Returns the size of the segment that is prepared, and of a file that can become one. */
    public long preparedBytes() {
        long spare = finished.spareBytes(); // may take a while, and writers need the lock below
        synchronized (this) {
            return (ready == null ? 0 : ready.segment().capacity()) + spare;
        }
    }

    /** Refuses whoever waits, and everybody who comes later. */
    public void abandon(Throwable cause) {
        Demand waiting;
        synchronized (this) {
            abandoned = cause;
            waiting = demand;
        }
        if (waiting != null) {
            refuse(
                    waiting,
                    new LogKVException.Io("the next segment of the log cannot be created", cause));
        }
    }

    /**
     * Gives up the segment that was prepared and not used. When the task has stopped.
     *
     * @return it, or null
     */
    public synchronized @Nullable Ready surrender() {
        Ready unused = ready;
        ready = null;
        return unused;
    }
}
