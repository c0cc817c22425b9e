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
 * The one way into the log. Under one lock: sequence numbers, copy into the segment, checksum,
 * index, publish.
 *
 * <p>A buffered write does all of it on its own thread. {@link DurableWrites} mostly queue up
 * outside the lock, at {@link GroupCommit}, and its thread does it for all that wait, in one turn
 * of the lock: one write to the file, one force. So a buffered write that meets a group waits for
 * that group's force, and in return nothing is ever in the log after a record that is not in the
 * file yet, and nothing is visible that could still be lost to a failed force. The design with a
 * pipeline, in which buffered writes pass a group that is being forced, was rejected: their
 * acknowledgement would have to wait all the same, since sequence numbers become visible in order.
 *
 * <p>What fails before the log fails the write. What fails in the log (a store, a write, a force)
 * poisons it, unless it was for want of space and could be taken back, see {@link Appender}: the
 * store is read-only from then on. What fails in the index has the index built again from the log,
 * while the writer waits.
 */
public final class WritePath {

    /**
     * How often a buffered write looks for the lock to be free before it parks, some microseconds
     * in all. Where there is one processor nobody else would be running to let go of it.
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
        active.mend = this::mend;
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
     * Takes the lock for a buffered write. Whoever has it mostly lets go of it in less than a
     * microsecond, a fraction of what it takes to park and to be woken.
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

    /** Looks after the active segment, if it is time, see {@link ActiveSegment#look}. */
    double look() {
        boolean isDue =
                log.active().usedBytes() >= active.lookAt
                        || (active.isCompactionIdle && active.memtable.hasRangeDeletions());
        return isDue ? active.look(syncedWrites.get()) : 0;
    }

    /** Slows a writer who is faster than those who flush and merge. Without the lock. */
    void pace(double filled) {
        if (filled > 0) {
            throttle.pace(supply.lag(filled));
        }
    }

    void checkWritable() {
        if (active.inDoubt) {
            active.checkWritable();
        }
        health.checkWritable();
    }

    /** Has the store say so at once, not at the next write, if an error has broken off one. */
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
            active.isBrokenOff = true; // by no call: there is no stack left for one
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
     * Goes on after a buffered write whose caller had no stack left for it. It is stored if the log
     * has all of it; the index may have a part. Under the lock, on any thread.
     */
    private void mend() {
        StackHeadroom.check(); // or the next one does it
        if (active.isBrokenOff) {
            active.isBrokenOff = false;
            try {
                log.goOn();
            } catch (IOException e) {
                throw new LogKVException.Io("cannot read what was written last: " + e, e);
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

    /** Enters operations of the active segment into the index. */
    void index(long from, long to) {
        Memtable memtable = active.memtable;
        try {
            memtable.index(from, to);
        } catch (StackOverflowError e) {
            throw e; // nothing more can be called here
        } catch (Throwable t) {
            active.replaceIndex(rebuilder.rebuild(log.active(), memtable, t));
            reclaimer.retire(memtable);
        }
    }

    /**
     * Declares the store closed, and waits for the write that is under way; there is none from then
     * on. In this order, so that reads end before: virtual threads that do nothing else may keep a
     * writer on another one from going on.
     */
    public void close() {
        health.close();
        lock.lock();
        try {
            // Whoever had it is done.
        } finally {
            lock.unlock();
        }
    }

    /**
     * Leaves a mark that says how far the log is durable, if no record says so: damage to what was
     * forced would be taken for a torn tail.
     */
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
     * Has the next writer wake whoever syncs, who need not look for something to sync until then.
     *
     * @return whether that is so: not if there is something already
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
     * Ends the log: forces it, and leaves a durable mark that says so. After the last write.
     *
     * @throws IOException if the device refuses
     */
    public void endLog() throws IOException {
        if (active.isBrokenOff) {
            log.force(); // without a mark, whose number nobody knows: the next open finds the end
            return;
        }
        if (active.inDoubt) {
            throw new IOException("the log is not forced: an error broke off the last write");
        }
        appender.endLog(clock.millis());
    }

    /**
     * The end of the log at some moment.
     *
     * @param view what the store had then, pinned
     * @param log where its newest segment ended
     */
    public record End(View view, LogEnd log) {}

    /** Returns where the log ends. The caller unpins the view. */
    public End end() {
        lock.lock();
        try {
            checkWritable();
            return new End(state.pin(), log.presentEnd());
        } finally {
            lock.unlock();
        }
    }

    /** Forces the log, see {@link Appender#force}. */
    void force() {
        appender.force();
    }

    /** Forces a sealed segment, see {@link Appender#forceSealed}. */
    public void forceSealed(Segment segment) {
        appender.forceSealed(segment);
    }

    /** Returns how often the log was forced. */
    public long syncs() {
        return appender.syncs();
    }

    /** Closes the active segment, which the view lacks when an error broke off a roll. */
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

    /** Returns the log position where the log ends. */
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
