package dev.logkv.engine.write;

import dev.logkv.LogKVException;
import dev.logkv.engine.log.Log;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.memtable.MemoryAllocator;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.read.Health;
import dev.logkv.engine.read.ReadState;
import dev.logkv.engine.task.Scheduler;
import dev.logkv.engine.task.Signal;
import dev.logkv.engine.task.Task;
import dev.logkv.engine.write.SegmentSupply.Purpose;
import java.io.IOException;
import java.time.InstantSource;

/**
 * What writers write to: the active segment with its memtable, and how both are sealed and replaced
 * by the next ones. Under the write lock; what takes it itself says so.
 */
public final class ActiveSegment {

    /** No single memtable takes more than such a part of the memory budget. */
    private static final long MEMTABLES_IN_BUDGET = 8;

    /** Where several stores share memory and it runs short, one takes less than such a part. */
    private static final long SHARES_IN_BUDGET = 64;

    /** When a store that rests keeps less. Whoever writes in bursts is not to begin small again. */
    private static final long SHRINK_MILLIS = 60_000;

    private static final long RETRY_MILLIS = 1_000;

    /** Segments of stores that have little in them are not longer. */
    private static final long RESTING_BYTES_MAX = 1 << 20;

    /** So often a writer looks after his segment, in bytes. */
    private static final long LOOK_BYTES = 16 << 10;

    private final WriteLock lock;
    private final Log log;
    private final Appender appender;
    private final ReadState state;
    private final Health health;
    private final SegmentSupply supply;
    private final Throttle throttle;
    private final InstantSource clock;
    private final long hashSeed;
    private final int longFrom;
    private final long memoryBudget;
    private final MemoryAllocator memory;
    private final Signal sync;
    private final Signal flush;
    private final Signal merges;
    private final Signal ahead;

    /**
     * Set before the log or the view changes, cleared when log, index and published sequence agree
     * again. A plain field, because it must work when neither heap nor stack is left to report
     * anything: the next writer that finds it set does.
     */
    boolean inDoubt;

    /** Whether a buffered write was broken off that {@link #mend} can settle. */
    boolean isBrokenOff;

    /** Has log, index and published sequence agree again after that. */
    Runnable mend = () -> {};

    /** The index over the segment. */
    Memtable memtable;

    /** When so much of the segment is used, the writer has to {@link #look} after it. */
    long lookAt;

    /** Whether the next record must go into another segment, because the index is too large. */
    boolean isIndexFull;

    /** Whether compaction may be asleep, and would not notice a range deletion. */
    boolean isCompactionIdle;

    /** Whether nobody looks for something to sync. */
    private boolean isResting;

    private long prepareAt;
    private long paceAt;
    private long aheadAt;
    private long syncedWritesBefore;
    private long syncedWritesAhead;

    /** Written under the lock, read by statistics. */
    private volatile long rollStallNanosMax;

    /**
     * @param lock the write lock
     * @param sync sent when there is something to sync after a {@link #rest}
     * @param flush sent when there is something to flush
     * @param merges sent when there is enough in the segment for {@link #tidyAtRest}
     * @param ahead has {@link PagePrefaulter} run
     */
    public ActiveSegment(
            WriteLock lock,
            Log log,
            Appender appender,
            ReadState state,
            Health health,
            SegmentSupply supply,
            Throttle throttle,
            InstantSource clock,
            long hashSeed,
            int longFrom,
            long memoryBudget,
            MemoryAllocator memory,
            Signal sync,
            Signal flush,
            Signal merges,
            Signal ahead) {
        this.lock = lock;
        this.log = log;
        this.appender = appender;
        this.state = state;
        this.health = health;
        this.supply = supply;
        this.throttle = throttle;
        this.clock = clock;
        this.hashSeed = hashSeed;
        this.longFrom = longFrom;
        this.memoryBudget = memoryBudget;
        this.memory = memory;
        this.sync = sync;
        this.flush = flush;
        this.merges = merges;
        this.ahead = ahead;
        this.memtable = state.view().active();
        this.prepareAt = prepareAt(log.active());
        this.paceAt = log.active().usedBytes() + Throttle.PACE_BYTES;
        this.aheadAt = log.active().usedBytes() + PagePrefaulter.STEP_BYTES;
    }

    /**
     * Returns how much memory the index over one segment takes at most.
     *
     * @param memoryBudget for the indexes of a store
     */
    public static long indexBytesMax(long memoryBudget) {
        return memoryBudget / MEMTABLES_IN_BUDGET;
    }

    /**
     * Looks whether the next segment is to be prepared, whether the index takes too much memory,
     * and whether the writer is to be slowed.
     *
     * @param syncedWrites how many writes were synced so far
     * @return how much of the segment is used, from 0 to 1, if the writer may have to wait for
     *     those who prepare, flush and merge; else 0
     */
    double look(long syncedWrites) {
        Segment active = log.active();
        long used = active.usedBytes();
        // A range deletion can make a flush worthwhile however little was written.
        boolean mustWakeCompaction = isCompactionIdle && memtable.hasRangeDeletions();
        if (isResting
                || mustWakeCompaction
                || used >= Math.min(prepareAt, Math.min(paceAt, aheadAt))) {
            StackHeadroom.check(); // a task that is only half woken would never run
        }
        if (mustWakeCompaction) {
            merges.send();
            isCompactionIdle = false;
        }
        if (isResting) {
            sync.send();
            isResting = false;
        }
        if (used >= prepareAt) {
            prepareAt = Long.MAX_VALUE;
            supply.expectEntries(memtable.entries(), used);
            supply.prepareAhead(syncedWrites > syncedWritesBefore);
            syncedWritesBefore = syncedWrites;
            merges.send();
        }
        long parts = memory.debt() < 1 ? MEMTABLES_IN_BUDGET : SHARES_IN_BUDGET;
        isIndexFull = memtable.memoryBytes() > memoryBudget / parts && memtable.entries() > 0;
        double filled = 0;
        if (used >= paceAt) {
            paceAt = used + Throttle.PACE_BYTES;
            filled = (double) used / active.capacity();
        }
        if (used >= aheadAt) {
            aheadAt = used + PagePrefaulter.STEP_BYTES;
            if (syncedWrites == syncedWritesAhead) {
                ahead.send();
            }
            syncedWritesAhead = syncedWrites;
        }
        lookAt = Math.min(prepareAt, Math.min(paceAt, used + LOOK_BYTES));
        return filled;
    }

    /**
     * Has the next writer say that there is something to sync. A small segment keeps no pages in
     * the memory of the process meanwhile: they come back at once when somebody reads.
     */
    void rest() {
        isResting = true;
        lookAt = 0;
        if (log.active().capacity() <= RESTING_BYTES_MAX) {
            log.active().unload();
        }
    }

    void checkWritable() {
        health.checkOpen(); // first: a store that is closed mends nothing any more
        poisonIfInDoubt();
        health.checkWritable();
    }

    /** Refuses writes for good if an error broke off one, and it cannot be mended. */
    void poisonIfInDoubt() {
        if (isBrokenOff) {
            mend.run();
        }
        if (inDoubt) {
            health.poison(
                    "an error interrupted a write after it reached the log and before it was indexed",
                    null);
        }
    }

    /** Replaces an index that has failed by one that was built again. */
    void replaceIndex(Memtable rebuilt) {
        Memtable failed = memtable;
        try {
            state.update(view -> view.replacing(failed, rebuilt));
        } finally {
            memtable = state.view().active(); // that of the readers, whatever failed
        }
    }

    /**
     * Seals the segment with its memtable, if there is anything in it, so that they can be flushed.
     * Takes the lock.
     *
     * @return number of the first segment that is not sealed
     */
    public long seal() {
        lock.lock();
        try {
            checkWritable();
            if (memtable.entries() > 0) {
                roll(Purpose.FLUSH, clock.millis());
            }
            return log.active().header().number();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Does what pays although nobody asks for it, because nobody writes. Not if somebody does at
     * this moment.
     *
     * <p>Seals the segment as above if there is enough in it: what is in tables is read faster, and
     * need not be read by the next open. Later it continues in a short segment with a small index,
     * if there is nothing in a long one.
     *
     * @param restMillis for how long nobody has written
     * @return in how many milliseconds to do it again, see {@link Task#run}
     */
    public long tidyAtRest(long restMillis) {
        if (lock.isHeldByCurrentThread() || !lock.tryLock()) {
            return RETRY_MILLIS;
        }
        try {
            if (inDoubt || !health.takesWrites()) {
                return Scheduler.UNTIL_WOKEN;
            }
            isCompactionIdle = restMillis >= RETRY_MILLIS;
            return prepareAt == Long.MAX_VALUE ? sealAtRest() : shrink(restMillis);
        } catch (LogKVException.OutOfSpace e) {
            return Scheduler.UNTIL_WOKEN; // whoever writes next is told
        } finally {
            lock.unlock();
        }
    }

    private long sealAtRest() {
        if (!supply.isReady()) {
            return RETRY_MILLIS;
        }
        roll(Purpose.FLUSH, clock.millis());
        return Scheduler.UNTIL_WOKEN;
    }

    private long shrink(long restMillis) {
        boolean isWorthIt = memtable.entries() == 0 && log.active().capacity() > RESTING_BYTES_MAX;
        if (!isWorthIt || supply.isReady()) {
            return Scheduler.UNTIL_WOKEN;
        }
        if (restMillis < SHRINK_MILLIS) {
            return SHRINK_MILLIS - restMillis;
        }
        roll(Purpose.REST, clock.millis());
        sync.send(); // who syncs in the background has its header to sync, and rests then
        return Scheduler.UNTIL_WOKEN;
    }

    /**
     * Seals the segment as above because there is no space for a writer: what it replaces and
     * deletes can only go when it is in a table.
     *
     * @return whether to look again soon: there is something to flush now, or somebody writes
     */
    public boolean sealForSpace() {
        if (lock.isHeldByCurrentThread() || !lock.tryLock()) {
            return true;
        }
        try {
            if (memtable.entries() == 0 || inDoubt || !health.takesWrites()) {
                return false;
            }
            SegmentSupply.Sealing sealing = supply.prepareToSeal();
            if (sealing == SegmentSupply.Sealing.POSSIBLE) {
                roll(Purpose.FLUSH, clock.millis());
            }
            return sealing != SegmentSupply.Sealing.WITHOUT_SPACE;
        } catch (LogKVException.OutOfSpace e) {
            return false;
        } finally {
            lock.unlock();
        }
    }

    /** Makes a bulk load part of the store. */
    @FunctionalInterface
    public interface Installation {

        /**
         * Does that, in one edit.
         *
         * @param next where the log begins after it
         * @throws IOException if it could not: nothing has changed
         */
        void install(LogAnchor next) throws IOException;
    }

    /**
     * Installs a bulk load, and continues after it in the next segment. That is possible only where
     * all of the log is in tables: they are older than what was loaded, and would be newer if they
     * were flushed later. Takes the lock.
     *
     * @param sequence of everything that was loaded
     * @return whether that was possible; else the log has to be flushed first
     */
    public boolean install(long sequence, Installation load) throws IOException {
        lock.lock();
        try {
            checkWritable();
            if (memtable.entries() > 0 || state.view().hasSealed()) {
                return false;
            }
            if (log.nextSequence() > sequence) {
                throw new IllegalStateException("too much was written during the load: try again");
            }
            appender.force(); // whoever reads the log comes past the end of this segment
            SegmentSupply.Ready next = supply.take(SegmentHeader.BYTES, Purpose.FLUSH);
            LogAnchor anchor = log.nextAfterLoad(sequence + 1);
            Memtable index = index(next, anchor);
            load.install(anchor);
            try {
                begin(next, index, anchor, clock.millis());
            } catch (Throwable t) {
                throw appender.poison("the log could not go on after a bulk load", t);
            }
            state.publish(sequence);
            return true;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Continues in the next segment.
     *
     * @param purpose whether for the record that was started, or only to flush this one
     */
    void roll(Purpose purpose, long now) {
        long began = System.nanoTime();
        supply.expectEntries(memtable.entries(), log.active().usedBytes());
        SegmentSupply.Ready next =
                supply.take(
                        purpose == Purpose.FLUSH || purpose == Purpose.REST
                                ? SegmentHeader.BYTES
                                : log.capacityNeeded(),
                        purpose);
        LogAnchor anchor = log.next();
        begin(next, index(next, anchor), anchor, now);
        rollStallNanosMax = Math.max(rollStallNanosMax, System.nanoTime() - began);
    }

    private Memtable index(SegmentSupply.Ready next, LogAnchor anchor) {
        return new Memtable(
                next.memory(), next.segment().bytes(), anchor.firstSequence(), hashSeed, longFrom);
    }

    private void begin(SegmentSupply.Ready next, Memtable index, LogAnchor anchor, long now) {
        long unpaced = paceAt - log.active().usedBytes();
        long unready = aheadAt - log.active().usedBytes();
        inDoubt = true;
        Segment started;
        try {
            started = appender.roll(next.segment(), anchor, now);
        } catch (LogKVException.OutOfSpace e) {
            inDoubt = false;
            throw e;
        }
        supply.used();
        try {
            state.update(view -> view.withActive(started, index));
        } catch (Throwable t) {
            index.close();
            throw appender.poison("the next segment could not be shown to readers", t);
        }
        memtable = index;
        isIndexFull = false;
        prepareAt = prepareAt(started);
        paceAt = started.usedBytes() + Math.max(0, unpaced);
        aheadAt = started.usedBytes() + Math.max(0, unready);
        lookAt = 0;
        inDoubt = false;
        throttle.look();
        flush.send();
    }

    /**
     * Early enough to have the next one in time, late enough that a small store never prepares one.
     */
    private static long prepareAt(Segment segment) {
        return (long) (segment.capacity() * SegmentSupply.AHEAD_FROM);
    }

    /** Returns the longest wait of a writer for the next segment, in nanoseconds. Any thread. */
    public long rollStallNanosMax() {
        return rollStallNanosMax;
    }
}
