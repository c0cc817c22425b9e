package dev.logkv.engine.write;

import dev.logkv.Latencies.Cause;
import dev.logkv.LogKVException;
import dev.logkv.engine.entry.OperationKind;
import dev.logkv.engine.log.Log;
import dev.logkv.engine.log.LogEnd;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.measure.Measures;
import dev.logkv.engine.measure.Meter;
import dev.logkv.engine.measure.Stall;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.read.Health;
import dev.logkv.engine.read.ReadState;
import dev.logkv.engine.read.View;
import dev.logkv.engine.write.SegmentSupply.Purpose;
import java.io.IOException;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The entry point for writes. Under the store's write lock, a write is assigned sequence numbers,
 * checksummed, copied into the active log segment, indexed in the memtable and published to
 * readers. Thread-safe.
 *
 * <p>A buffered write does all this on the caller's thread. {@link DurableWrites} usually queue
 * outside the lock in {@link GroupCommit}, whose task commits the whole queue in one acquisition of
 * the lock, with one write call and one fsync. A buffered write that arrives meanwhile waits for
 * that fsync. In return, no record ever follows one that is not yet in the file, and no synced
 * write is visible while a failed fsync could still lose it. A pipeline that lets buffered writes
 * overtake the group would not help: sequence numbers become visible in order, so their
 * acknowledgement would still have to wait.
 *
 * <p>A failure before the append fails only that write. A failed log write or fsync poisons the log
 * and makes the store read-only, unless the disk was full and the write could be rolled back; see
 * {@link Appender}. After a failed memtable insert, the memtable is rebuilt from the log while the
 * writer waits.
 */
public final class WritePath {

    /**
     * How many times a buffered write spins for the lock before it parks: a few microseconds in
     * total. Zero on a single processor, where the lock's owner cannot run meanwhile.
     */
    private static final int LOCK_LOOKS = Runtime.getRuntime().availableProcessors() > 1 ? 100 : 0;

    final WriteLock lock;
    final Log log;
    final Appender appender;
    final ActiveSegment active;
    final ReadState state;
    final Health health;
    private final SegmentSupply supply;
    private final IndexRebuilder rebuilder;
    private final Reclaimer reclaimer;
    final Throttle throttle;
    private final SpaceWait spaceWait;
    private final StarvationGuard starvationGuard;
    final InstantSource clock;
    private final Measures measures;
    private final Meter puts;
    private final AtomicLong syncedWrites = new AtomicLong();

    /**
     * Creates the write path of one store.
     *
     * @param lock the write lock
     */
    public WritePath(
            WriteLock lock,
            Log log,
            Appender appender,
            ActiveSegment active,
            ReadState state,
            Health health,
            SegmentSupply supply,
            IndexRebuilder rebuilder,
            Reclaimer reclaimer,
            Throttle throttle,
            SpaceWait spaceWait,
            StarvationGuard starvationGuard,
            InstantSource clock,
            Measures measures) {
        this.lock = lock;
        this.log = log;
        this.appender = appender;
        this.active = active;
        this.state = state;
        this.health = health;
        this.supply = supply;
        this.rebuilder = rebuilder;
        this.reclaimer = reclaimer;
        this.throttle = throttle;
        this.spaceWait = spaceWait;
        this.starvationGuard = starvationGuard;
        this.clock = clock;
        this.measures = measures;
        this.puts = measures.puts();
        active.recoverFromOverflow = this::recoverFromOverflow;
    }

    /** Appends one operation, buffered. Does not allocate. */
    public void write(byte kind, int bucket, byte[] key, byte[] value, long expiryMillis) {
        int measured = puts.next();
        long began = measured == 0 ? 0 : System.nanoTime();
        try {
            append(kind, bucket, key, value, expiryMillis);
        } catch (LogKVException.OutOfSpace e) {
            spaceWait.retry(
                    e,
                    () -> {
                        append(kind, bucket, key, value, expiryMillis);
                        return 0;
                    });
        }
        if (measured != 0) {
            puts.ended(measured, began);
        }
    }

    private void append(byte kind, int bucket, byte[] key, byte[] value, long expiryMillis) {
        if (throttle.stopped != null) {
            throttle.enter();
        }
        if (starvationGuard.turn != null) {
            starvationGuard.giveWay(kind, bucket, key);
        }
        double filled;
        Thread writer = Thread.currentThread();
        try {
            takeTurn();
            try {
                checkWritable();
                log.startOperation(kind, bucket, key, value, expiryMillis);
                appendStarted(1, kind);
                filled = look();
            } finally {
                lock.unlock();
            }
        } catch (VirtualMachineError e) {
            if (lock.owner == writer) {
                lock.owner = null; // without a call, which could overflow the stack again
            }
            throw e;
        }
        pace(filled);
    }

    /**
     * Appends a mutation, buffered.
     *
     * @return the sequence number of its last operation
     */
    public long write(Mutation mutation) {
        boolean isCommit = mutation instanceof Commit;
        int measured = isCommit ? 1 : puts.next();
        long began = measured == 0 ? 0 : System.nanoTime();
        long last;
        try {
            last = append(mutation);
        } catch (LogKVException.OutOfSpace e) {
            last = spaceWait.retry(e, () -> append(mutation));
        }
        if (isCommit) {
            measures.commits().add(System.nanoTime() - began, 1);
        } else if (measured != 0) {
            puts.ended(measured, began);
        }
        return last;
    }

    private long append(Mutation mutation) {
        if (throttle.stopped != null) {
            throttle.enter();
        }
        starvationGuard.giveWay(mutation);
        double filled;
        long last;
        Thread writer = Thread.currentThread();
        try {
            takeTurn();
            try {
                checkWritable();
                mutation.check();
                if (mutation.operations() > 0) {
                    mutation.start(log);
                    appendStarted(mutation.operations(), mutation.spaceKind());
                }
                last = log.nextSequence() - 1;
                filled = look();
            } finally {
                lock.unlock();
            }
        } catch (VirtualMachineError e) {
            if (lock.owner == writer) {
                lock.owner = null; // without a call, which could overflow the stack again
            }
            throw e;
        }
        pace(filled);
        return last;
    }

    /**
     * Takes the lock for a buffered write, spinning first. The lock is usually held for less than a
     * microsecond, a fraction of the cost of parking and waking.
     */
    private void takeTurn() {
        for (int i = 0; i < LOCK_LOOKS; i++) {
            if (lock.tryLock()) {
                return;
            }
            Thread.onSpinWait();
        }
        if (!lock.tryLock()) {
            StackHeadroom.check(); // the first stall initializes classes
            try (Stall _ = measures.stall(Cause.LOCK)) {
                lock.lock();
            }
        }
    }

    /** Runs the periodic segment check if it is due, see {@link ActiveSegment#look}. */
    double look() {
        boolean isDue = log.active().usedBytes() >= active.lookAt;
        return isDue ? active.look(syncedWrites.get()) : 0;
    }

    /** Throttles a writer that outpaces the background work. Call it without the write lock. */
    void pace(double filled) {
        if (filled > 0) {
            throttle.pace(supply.lag(filled), log.appendedBytes());
        }
    }

    void checkWritable() {
        if (active.inDoubt) {
            active.checkWritable();
        }
        health.checkWritable();
    }

    /** Recovers from or reports an interrupted write now, instead of at the next write. */
    void settleDoubt() {
        lock.lock();
        try {
            active.poisonIfInDoubt();
        } finally {
            lock.unlock();
        }
    }

    private void appendStarted(int operations, byte spaceKind) {
        long now = clock.millis();
        if (!log.hasRoom(now) || active.isIndexFull) {
            StackHeadroom.check();
            active.roll(purposeOf(spaceKind), now);
        }
        active.inDoubt = true;
        try {
            index(appendToLog(operations, now), log.active().usedBytes());
            state.publish(log.nextSequence() - 1);
        } catch (StackOverflowError e) {
            active.isBrokenOff = true; // no method call: the stack is exhausted
            throw e;
        }
        active.inDoubt = false;
    }

    private long appendToLog(int operations, long now) {
        try {
            return log.append(operations, now);
        } catch (StackOverflowError e) {
            throw e;
        } catch (Throwable t) {
            LogKVException refusal = appender.refused(t);
            active.inDoubt = !(refusal instanceof LogKVException.OutOfSpace);
            throw refusal;
        }
    }

    /**
     * Recovers from a stack overflow during a buffered write. The write takes effect if its record
     * is complete in the log. The memtable is rebuilt, because it may contain only part of the
     * record. Runs under the write lock, on any thread.
     */
    private void recoverFromOverflow() {
        StackHeadroom.check(); // on overflow, the next writer recovers
        if (active.isBrokenOff) {
            active.isBrokenOff = false;
            try {
                log.rescanEnd();
            } catch (IOException e) {
                throw new LogKVException.Io(
                        "cannot read the end of the log after an interrupted write: " + e, e);
            }
            Memtable broken = active.memtable;
            active.replaceIndex(
                    rebuilder.rebuild(log.active(), broken, new StackOverflowError("in a write")));
            reclaimer.retire(broken);
            state.publish(log.nextSequence() - 1);
            active.inDoubt = false;
        }
    }

    static Purpose purposeOf(byte spaceKind) {
        return switch (spaceKind) {
            case OperationKind.DELETE_RANGE -> Purpose.RANGE_DELETIONS;
            case OperationKind.DELETE -> Purpose.DELETIONS;
            default -> Purpose.WRITES;
        };
    }

    /** Inserts the operations between two offsets of the active segment into the memtable. */
    void index(long from, long to) {
        Memtable memtable = active.memtable;
        try {
            memtable.index(from, to);
        } catch (StackOverflowError e) {
            throw e; // no stack is left for a rebuild
        } catch (Throwable t) {
            active.replaceIndex(rebuilder.rebuild(log.active(), memtable, t));
            reclaimer.retire(memtable);
        }
    }

    /**
     * Marks the store closed, then waits for the write in progress; no write starts afterwards.
     * This order ends reads first, because virtual threads that read in a loop could otherwise
     * starve a writer on another virtual thread.
     */
    public void close() {
        health.close();
        lock.lock();
        try {
            // Acquiring the lock proves that the last write has ended.
        } finally {
            lock.unlock();
        }
    }

    /** Appends a mark if the last fsync has no witness yet, see {@link Appender#mark}. */
    void leaveWitness() {
        lock.lock();
        try {
            checkWritable();
            if (log.lacksWitness()) {
                active.inDoubt = true;
                appender.mark(clock.millis());
                active.inDoubt = false;
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Makes the next writer wake the sync task, so that the task can sleep until then.
     *
     * @return false if the log has unsynced data, in which case the task must not sleep
     */
    boolean rest() {
        lock.lock();
        try {
            if (log.unsyncedBytes() > 0) {
                return false;
            }
            active.rest();
            return true;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Fsyncs the log and ends it with a durable mark. Call it after the last write.
     *
     * @throws IOException if an fsync fails, or an error has left the last write in doubt
     */
    public void endLog() throws IOException {
        if (active.isBrokenOff) {
            log.force(); // no mark: its sequence number is unknown; recovery finds the end
            return;
        }
        if (active.inDoubt) {
            throw new IOException("the log was not synced: an error interrupted the last write");
        }
        appender.endLog(clock.millis());
    }

    /**
     * A consistent pair of a view and the end of the log.
     *
     * @param view the view at that point, pinned
     * @param log the end of the newest segment at that point
     */
    public record End(View view, LogEnd log) {}

    /** Returns the current end of the log. The caller must unpin the view. */
    public End end() {
        lock.lock();
        try {
            checkWritable();
            return new End(state.pin(), log.presentEnd());
        } finally {
            lock.unlock();
        }
    }

    /** Fsyncs the log, see {@link Appender#force}. */
    void force() {
        appender.force();
    }

    /** Fsyncs a sealed segment, see {@link Appender#forceSealed}. */
    public void forceSealed(Segment segment) {
        appender.forceSealed(segment);
    }

    /** Returns the number of log fsyncs. */
    public long syncs() {
        return appender.syncs();
    }

    /** Closes the active segment, which is missing from the view if an error interrupted a roll. */
    public void closeActive() throws IOException {
        log.active().close();
    }

    /** Counts writes that are about to be acknowledged as durable. */
    void addSynced(int writes) {
        syncedWrites.addAndGet(writes);
    }

    /** Returns how many writes were acknowledged as durable. */
    public long syncedWrites() {
        return syncedWrites.get();
    }

    /** Returns how many bytes were appended since the store was opened. */
    public long appendedBytes() {
        return log.appendedBytes();
    }

    /** Returns the position of the end of the log. */
    public long endPosition() {
        return log.durablePosition() + log.unsyncedBytes();
    }

    /** Returns the log position up to which the log is durable. */
    public long durablePosition() {
        return log.durablePosition();
    }

    public long unsyncedBytes() {
        return log.unsyncedBytes();
    }
}
