package dev.logkv.engine.store.write;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.task.Signal;
import dev.logkv.engine.log.Log;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.SegmentSizes;
import dev.logkv.engine.memtable.MemoryAllocator;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.store.read.Health;
import dev.logkv.engine.store.read.ReadState;
import dev.logkv.engine.store.read.ScanSorter;
import dev.logkv.engine.store.write.SegmentSupply.Purpose;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Arrays;

/**
 * The log segment and memtable that currently receive writes. Seals both and rolls to the next pair
 * when they are full or must be flushed.
 *
 * <p>Callers hold the write lock, unless a method says that it takes the lock itself.
 */
public final class ActiveSegment {

    /** A memtable counts as full once it uses more than 1/8 of the memory budget. */
    private static final long MEMTABLES_IN_BUDGET = 8;

    /**
     * Replaces {@link #MEMTABLES_IN_BUDGET} while the memory shared by several stores is scarce. A
     * memtable then counts as full once it uses more than 1/64 of this store's budget.
     */
    private static final long SHARES_IN_BUDGET = 64;

    /** The maximum length of a segment that counts as small, in bytes. */
    private static final long SMALL_BYTES_MAX = 1 << 20;

    /** The number of log bytes written between two calls of {@link #check}. */
    private static final long CHECK_BYTES = 16 << 10;

    private final WriteLock lock;
    private final Log log;
    private final Appender appender;
    private final ActiveMemtable memtable;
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
    private final Signal compaction;
    private final Signal ahead;
    private final ScanSorter sorter;

    /** The segment offset at which the next {@link #check} is due. */
    private long checkAt;

    /** Whether the memtable is full, so that the next record must go into a new segment. */
    private boolean isMemtableFull;

    /** Whether the compaction task may be asleep, and must be woken at the next write. */
    private boolean isCompactionIdle;

    /** Whether the sync task is asleep until the next write. */
    private boolean isSyncIdle;

    /** The segment offset at which to request the next segment. */
    private long prepareAt;

    /** The segment offset at which a writer must next check for throttling; see {@link #pace}. */
    private long paceAt;

    /**
     * The segment offset at which to next wake the {@link PagePrefaulter}, which faults in log
     * pages ahead of the writer, and the {@link ScanSorter}, which sorts new memtable entries.
     */
    private long aheadAt;

    /** The store's count of synced writes when a segment was last requested. */
    private long syncedWritesBefore;

    /** The store's count of synced writes when the log last reached {@link #aheadAt}. */
    private long syncedWritesAhead;

    /** The duration of the longest roll. Written under the write lock; metrics read it unlocked. */
    private volatile long rollStallNanosMax;

    /**
     * Takes over the log's active segment.
     *
     * @param lock the write lock
     * @param sync wakes the sync task at the first write after {@link #enterIdle}
     * @param flush wakes the flush task when a memtable is sealed
     * @param compaction wakes the compaction task at the first write after {@link
     *     #wakeCompactionAfter}, and when the next segment is due
     * @param ahead triggers the {@link PagePrefaulter}
     */
    public ActiveSegment(
            WriteLock lock,
            Log log,
            Appender appender,
            ActiveMemtable memtable,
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
            Signal compaction,
            Signal ahead,
            ScanSorter sorter) {
        this.lock = lock;
        this.log = log;
        this.appender = appender;
        this.memtable = memtable;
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
        this.compaction = compaction;
        this.ahead = ahead;
        this.sorter = sorter;
        this.prepareAt = prepareAt(log.active());
        this.paceAt = log.active().usedBytes() + Throttle.PACE_BYTES;
        this.aheadAt = log.active().usedBytes() + PagePrefaulter.STEP_BYTES;
    }

    /**
     * Returns the memory limit of one memtable, in bytes.
     *
     * @param memoryBudget the budget for all memtables of the store, in bytes
     */
    public static long memtableBytesMax(long memoryBudget) {
        return memoryBudget / MEMTABLES_IN_BUDGET;
    }

    /**
     * Returns whether the record that the caller has started in the {@link Log} fits into the
     * segment, and the memtable is not full.
     */
    boolean hasRoom(long now) {
        return log.hasRoom(now) && !isMemtableFull;
    }

    /**
     * Runs the periodic segment check if it is due. Call this method after each write.
     *
     * @return the argument for {@link #pace}: the used fraction of the segment, up to 1, if a check
     *     for throttling is due; otherwise 0, for which {@code pace} does nothing
     */
    double checkIfDue() {
        return log.active().usedBytes() >= checkAt ? check() : 0;
    }

    /** Throttles a writer that outpaces the background work. Call it without the write lock. */
    void pace(double filled, boolean isDeferred) {
        if (filled > 0) {
            throttle.pace(supply.lag(filled), log.appendedBytes(), isDeferred);
        }
    }

    /**
     * Requests the next segment when it is due, notes whether the memtable is full, and decides
     * whether the writer must check for throttling. Returns the value described at {@link
     * #checkIfDue}.
     */
    private double check() {
        long syncedWrites = appender.syncedWrites();
        Segment active = log.active();
        long used = active.usedBytes();
        if (isSyncIdle
                || isCompactionIdle
                || used >= Math.min(prepareAt, Math.min(paceAt, aheadAt))) {
            // Check for free stack space before waking a task. A stack overflow in the middle of
            // the wake-up would leave the task asleep forever.
            StackHeadroom.check();
        }
        if (isCompactionIdle) {
            compaction.send();
            isCompactionIdle = false;
        }
        if (isSyncIdle) {
            sync.send();
            isSyncIdle = false;
        }
        if (used >= prepareAt) {
            prepareAt = Long.MAX_VALUE;
            supply.measure(active, memtable.get(), clock.millis());
            supply.prepareAhead(syncedWrites > syncedWritesBefore);
            syncedWritesBefore = syncedWrites;
            compaction.send();
        }
        long parts = memory.debt() < 1 ? MEMTABLES_IN_BUDGET : SHARES_IN_BUDGET;
        isMemtableFull =
                memtable.get().memoryBytes() > memoryBudget / parts && memtable.get().entries() > 0;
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
            sorter.afterWrites();
        }
        checkAt = Math.min(prepareAt, Math.min(paceAt, used + CHECK_BYTES));
        return filled;
    }

    /**
     * Makes the next writer wake the sync task. Also drops the pages of a small segment from the
     * process's resident memory; a read quickly faults them in again.
     */
    void enterIdle() {
        assert lock.isHeldByCurrentThread() : "requires the write lock";
        isSyncIdle = true;
        checkAt = 0;
        if (log.active().capacity() <= SMALL_BYTES_MAX) {
            log.active().unload();
        }
    }

    /**
     * Seals the active segment and its memtable for flushing, unless they are empty. Takes the
     * write lock.
     *
     * @return the number of the first unsealed segment
     */
    public long seal() {
        lock.lock();
        try {
            memtable.checkWritable();
            if (memtable.get().entries() > 0) {
                roll(Purpose.FLUSH, clock.millis());
            }
            return log.active().header().number();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Like {@link #seal}, but always continues in a new file, which is short. No earlier segment's
     * file is recycled afterwards, so no stale bytes remain in the log. A writer that quickly fills
     * the short segment returns to full-size segments with the next roll.
     */
    public long sealAndShrink() {
        lock.lock();
        try {
            memtable.checkWritable();
            try {
                roll(Purpose.IDLE, clock.millis());
            } catch (LogKVException.OutOfSpace e) {
                roll(Purpose.FLUSH, clock.millis()); // a flush may use reserved disk space
            }
            return log.active().header().number();
        } finally {
            lock.unlock();
        }
    }

    /** The result of {@link #trySeal}. */
    public enum Attempt {
        DONE,

        /** Try again soon: the write lock is held, or the next segment is being prepared. */
        SOON,

        /** There is nothing to seal, no space for another segment, or the store takes no writes. */
        IMPOSSIBLE
    }

    /**
     * Seals the active segment for background maintenance. Takes the write lock only if it is free,
     * and has the next segment prepared first, so that no writer waits.
     *
     * @param shrinks whether the next segment should be short, because the store is idle
     */
    public Attempt trySeal(boolean shrinks) {
        if (lock.isHeldByCurrentThread() || !lock.tryLock()) {
            return Attempt.SOON;
        }
        try {
            if ((memtable.get().entries() == 0 && !shrinks)
                    || memtable.isInDoubt()
                    || !health.takesWrites()) {
                return Attempt.IMPOSSIBLE;
            }
            SegmentSupply.Sealing sealing =
                    shrinks ? SegmentSupply.Sealing.POSSIBLE : supply.prepareToSeal();
            if (sealing != SegmentSupply.Sealing.POSSIBLE) {
                return sealing == SegmentSupply.Sealing.SOON ? Attempt.SOON : Attempt.IMPOSSIBLE;
            }
            roll(shrinks ? Purpose.IDLE : Purpose.FLUSH, clock.millis());
            return Attempt.DONE;
        } catch (LogKVException.OutOfSpace e) {
            return Attempt.IMPOSSIBLE; // the next writer gets the error
        } finally {
            lock.unlock();
        }
    }

    /**
     * Makes the next writer wake the compaction task. Takes the write lock only if it is free.
     *
     * @return false if the lock is held, or there has been a write after the given sequence number
     */
    public boolean wakeCompactionAfter(long sequence) {
        if (lock.isHeldByCurrentThread() || !lock.tryLock()) {
            return false;
        }
        try {
            isCompactionIdle = true;
            checkAt = 0;
            return state.visibleSequence() == sequence;
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether an error has interrupted a write. Call it after the last write. */
    public boolean isInDoubt() {
        return memtable.isInDoubt();
    }

    /**
     * Returns whether a closing store should flush its log, because tables take less space and need
     * no replay. A short log with entries is not flushed, because frequent closes would then create
     * many tiny tables. Call it after the last write.
     */
    public boolean isWorthShrinking() {
        long bytes = Arrays.stream(state.view().segments()).mapToLong(Segment::capacity).sum();
        boolean isEmpty = log.active().header().firstSequence() == log.nextSequence();
        return bytes > SegmentSizes.FIRST_BYTES + (isEmpty ? 0 : SMALL_BYTES_MAX);
    }

    /**
     * Rolls the log to a short segment while the store closes. Call this method on an engine
     * thread, after the last write and after the background tasks have stopped.
     */
    public void rollAtClose() throws IOException {
        rollTo(supply.takeAtClose(), clock.millis());
    }

    /** Adds the tables of a bulk load to the store. */
    public interface Installation {

        /**
         * Installs the tables in one version edit.
         *
         * @param next the start of the log after the load
         */
        void install(LogAnchor next) throws IOException;

        /**
         * Completes a failed installation if its edit is durable, and otherwise revokes it.
         * Idempotent.
         *
         * @return whether the tables are installed
         */
        boolean settle(LogAnchor next);
    }

    /**
     * Installs a bulk load and continues the log in a new segment. Takes the write lock.
     *
     * <p>The whole log must already be flushed. Its entries are older than the loaded ones, but a
     * later flush would place them in a newer sorted run.
     *
     * @param sequence the sequence number of all loaded entries
     * @return false if the log must be flushed first, or has already used {@code sequence}
     */
    public boolean install(long sequence, Installation load) throws IOException {
        lock.lock();
        try {
            memtable.checkWritable();
            if (memtable.get().entries() > 0
                    || state.view().hasSealed()
                    || log.nextSequence() > sequence) {
                return false;
            }
            // Log readers see only durable records, so sync to let them reach this segment's end.
            appender.fsync();
            SegmentSupply.Ready next = supply.take(SegmentHeader.BYTES, Purpose.FLUSH);
            LogAnchor anchor = log.nextAfterLoad(sequence + 1);
            installAndRoll(load, new Roll(next, anchor, clock.millis()));
            return true;
        } finally {
            lock.unlock();
        }
    }

    private void installAndRoll(Installation load, Roll roll) throws IOException {
        assert lock.isHeldByCurrentThread() : "requires the write lock";
        memtable.beginChange(() -> {
            if (load.settle(roll.anchor)) {
                roll.run();
            }
        });
        try {
            load.install(roll.anchor);
            roll.run();
            state.publish(log.nextSequence() - 1);
            memtable.endChange();
        } catch (Throwable t) {
            memtable.interrupted();
            Cleanup.after(t, memtable::resolveDoubt);
            if (memtable.isInDoubt() && health.isReadOnly()) {
                throw new LogKVException.Io(
                        "a bulk load failed, and may or may not have been stored; the store is read-only from now on",
                        t);
            }
            if (memtable.isInDoubt() || memtable.get() != roll.empty) {
                throw t;
            }
        }
    }

    /**
     * Rolls to a segment with room for the record that the caller has started in the {@link Log}.
     *
     * @param spaceKind the operation kind that decides which reserved disk space the segment may
     *     use
     */
    void rollFor(byte spaceKind, long now) {
        roll(
                switch (spaceKind) {
                    case OperationKind.DELETE_RANGE -> Purpose.RANGE_DELETIONS;
                    case OperationKind.DELETE -> Purpose.DELETIONS;
                    default -> Purpose.WRITES;
                },
                now);
    }

    /**
     * Seals the active segment and continues the log in the next one.
     *
     * @param purpose why the log rolls; for a write, the new segment must fit the started record
     */
    private void roll(Purpose purpose, long now) {
        assert lock.isHeldByCurrentThread() : "requires the write lock";
        assert memtable.indexedSequence() == log.nextSequence() - 1 : "sealing unindexed writes";
        assert state.visibleSequence() == log.nextSequence() - 1 : "sealing unpublished writes";
        long began = System.nanoTime();
        supply.measure(log.active(), memtable.get(), now);
        SegmentSupply.Ready next =
                supply.take(
                        purpose == Purpose.FLUSH || purpose == Purpose.IDLE
                                ? SegmentHeader.BYTES
                                : log.capacityNeeded(),
                        purpose);
        rollTo(next, now);
        if (purpose == Purpose.IDLE) {
            sync.send(); // the sync task fsyncs the new header, then sleeps
        }
        rollStallNanosMax = Math.max(rollStallNanosMax, System.nanoTime() - began);
    }

    private void rollTo(SegmentSupply.Ready next, long now) {
        memtable.change(new Roll(next, log.next(), now));
    }

    /**
     * Switches the log, the view and the active memtable to the next segment. The steps are
     * idempotent. After a failure they must be repeated: the new segment's header may already be
     * written, and it records where the old segment ends.
     */
    private final class Roll implements Runnable {

        private final SegmentSupply.Ready next;
        private final LogAnchor anchor;
        private final long now;
        private final Memtable empty;
        private final long unpaced = paceAt - log.active().usedBytes();
        private final long unready = aheadAt - log.active().usedBytes();

        Roll(SegmentSupply.Ready next, LogAnchor anchor, long now) {
            this.next = next;
            this.anchor = anchor;
            this.now = now;
            this.empty =
                    new Memtable(
                            next.memory(),
                            next.segment().bytes(),
                            anchor.firstSequence(),
                            hashSeed,
                            longFrom);
        }

        @Override
        public void run() {
            if (log.active().header().number() != anchor.number()) {
                appender.roll(next.segment(), anchor, now);
            }
            Segment started = log.active();
            if (state.view().active() != empty) {
                state.update(view -> view.withActive(started, empty));
            }
            if (memtable.get() != empty) {
                supply.used();
                memtable.set(empty);
            }
            isMemtableFull = false;
            prepareAt = prepareAt(started);
            paceAt = started.usedBytes() + Math.max(0, unpaced);
            aheadAt = started.usedBytes() + Math.max(0, unready);
            checkAt = 0;
            throttle.update();
            flush.send();
        }
    }

    /**
     * Returns the offset in a segment at which its successor is requested: early enough for the
     * successor to be ready in time, but late enough that a small store never prepares one. Only
     * the segment's free part counts, so that a short run does not prepare a segment that its close
     * then deletes.
     */
    private static long prepareAt(Segment segment) {
        long used = segment.usedBytes();
        return used + (long) ((segment.capacity() - used) * SegmentSupply.AHEAD_FROM);
    }

    /**
     * Returns the longest time that a segment roll has stalled a writer, in nanoseconds.
     * Thread-safe.
     */
    public long rollStallNanosMax() {
        return rollStallNanosMax;
    }
}
