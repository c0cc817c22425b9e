package dev.logkv.engine.store.write;

import dev.logkv.Latencies.Cause;
import dev.logkv.LogKVException;
import dev.logkv.engine.base.measure.Measures;
import dev.logkv.engine.base.measure.Meter;
import dev.logkv.engine.base.measure.Stall;
import dev.logkv.engine.log.Log;
import dev.logkv.engine.log.LogEnd;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.SyncWatch;
import dev.logkv.engine.store.read.Health;
import dev.logkv.engine.store.read.Pin;
import dev.logkv.engine.store.read.ReadPath;
import dev.logkv.engine.store.read.ReadState;
import dev.logkv.engine.store.read.View;
import java.io.IOException;
import java.time.InstantSource;

/**
 * The entry point for writes. Under the store's write lock, a write is assigned sequence numbers,
 * checksummed, copied into the active log segment, indexed in the memtable and published to
 * readers. Thread-safe.
 *
 * <p>A buffered write does all this on the caller's thread. {@linkplain DurableWrites Synced
 * writes} usually queue outside the lock in {@link GroupCommit}, whose task commits the whole queue
 * in one acquisition of the lock, with one write call and one fsync. A buffered write that arrives
 * meanwhile waits for that fsync. In return, no record ever follows one that is not yet in the
 * file, and no synced write is visible while a failed fsync could still lose it. A pipeline that
 * lets buffered writes overtake the group would not help: sequence numbers become visible in order,
 * so their acknowledgement would still have to wait.
 *
 * <p>A failure before the append fails only that write, and so does a shortage of memory at any
 * point. A failed log write or fsync makes the store read-only, unless the disk was full and the
 * write could be rolled back; see {@link Appender}. After a failed memtable insert, the memtable is
 * rebuilt from the log while the writer waits; see {@link ActiveMemtable}.
 */
public final class WritePath {

    /**
     * How many times a buffered write spins for the lock before it parks: a few microseconds in
     * total. Zero on a single processor, where the lock's owner cannot run meanwhile.
     */
    private static final int LOCK_SPINS = Runtime.getRuntime().availableProcessors() > 1 ? 100 : 0;

    private final WriteLock lock;
    private final Log log;
    private final Appender appender;
    private final ActiveSegment active;
    private final ActiveMemtable memtable;
    private final ReadState state;
    private final Health health;
    private final Throttle throttle;
    private final SpaceWait spaceWait;
    private final StarvationGuard starvationGuard;
    private final InstantSource clock;
    private final Measures measures;
    private final Meter puts;

    /** Creates the write path of one store. */
    public WritePath(
            WriteLock lock,
            Log log,
            Appender appender,
            ActiveSegment active,
            ActiveMemtable memtable,
            ReadState state,
            Health health,
            Throttle throttle,
            SpaceWait spaceWait,
            StarvationGuard starvationGuard,
            InstantSource clock,
            Measures measures) {
        this.lock = lock;
        this.log = log;
        this.appender = appender;
        this.active = active;
        this.memtable = memtable;
        this.state = state;
        this.health = health;
        this.throttle = throttle;
        this.spaceWait = spaceWait;
        this.starvationGuard = starvationGuard;
        this.clock = clock;
        this.measures = measures;
        this.puts = measures.puts();
    }

    /** Appends one operation without an fsync. Does not allocate. */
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
        if (throttle.isStopped()) {
            throttle.enter(false);
        }
        if (starvationGuard.hasGrant()) {
            starvationGuard.giveWay(kind, bucket, key);
        }
        double filled;
        Thread writer = Thread.currentThread();
        try {
            lockSpinning();
            try {
                memtable.checkWritable();
                log.startOperation(kind, bucket, key, value, expiryMillis);
                appendStarted(1, kind);
                filled = active.checkIfDue();
            } finally {
                lock.unlock();
            }
        } catch (VirtualMachineError e) {
            if (lock.owner == writer) {
                lock.owner = null; // unlock without a call, which could overflow the stack again
            }
            throw e;
        }
        active.pace(filled, false);
    }

    /**
     * Appends a mutation without an fsync.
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
        if (throttle.isStopped()) {
            throttle.enter(mutation.defersThrottling());
        }
        starvationGuard.giveWay(mutation);
        double filled;
        long last;
        Thread writer = Thread.currentThread();
        try {
            lockSpinning();
            try {
                memtable.checkWritable();
                mutation.check(ReadPath.LATEST);
                if (mutation.operations() > 0) {
                    mutation.start(log);
                    appendStarted(mutation.operations(), mutation.spaceKind());
                }
                last = log.nextSequence() - 1;
                filled = active.checkIfDue();
            } finally {
                lock.unlock();
            }
        } catch (VirtualMachineError e) {
            if (lock.owner == writer) {
                lock.owner = null; // unlock without a call, which could overflow the stack again
            }
            throw e;
        }
        active.pace(filled, mutation.defersThrottling());
        return last;
    }

    /**
     * Takes the lock for a buffered write, spinning first. The lock is usually held for less than a
     * microsecond, a fraction of the cost of parking and waking.
     */
    private void lockSpinning() {
        for (int i = 0; i < LOCK_SPINS; i++) {
            if (lock.tryLock()) {
                return;
            }
            Thread.onSpinWait();
        }
        if (!lock.tryLock()) {
            // Check the stack first. Recording the first stall initializes classes, and a stack
            // overflow during initialization would leave them unusable.
            StackHeadroom.check();
            try (Stall ignored = measures.stall(Cause.LOCK)) {
                lock.lock();
            }
        }
    }

    /**
     * Waits for the write or group in progress, and completes any write that an error interrupted.
     */
    public void settleDoubt() {
        lock.lock();
        try {
            memtable.resolveDoubt();
        } finally {
            lock.unlock();
        }
    }

    private void appendStarted(int operations, byte spaceKind) {
        long now = clock.millis();
        if (!active.hasRoom(now)) {
            StackHeadroom.check();
            active.rollFor(spaceKind, now);
        }
        memtable.appendBuffered(operations, now);
    }

    /**
     * Marks the store closed, then waits for the write in progress; no write starts afterwards.
     * Marking comes first because it stops the readers. Otherwise, virtual threads that read in a
     * loop could occupy all carrier threads, and a writer on a virtual thread could never finish.
     */
    public void close() {
        health.close();
        log.syncWatch().wakeReaders();
        lock.lock();
        try {
            // Acquiring the lock proves that the last write has ended.
        } finally {
            lock.unlock();
        }
    }

    /**
     * Appends an empty record (a {@linkplain Appender#mark mark}) that stores the position of the
     * last fsync, unless another record already stores that position. Before that, prepares the
     * active segment so that buffered records, including the mark, can be appended with write
     * system calls instead of through the memory mapping.
     */
    void leaveWitness() {
        lock.lock();
        try {
            memtable.checkWritable();
            appender.prepareCalls();
            if (log.lacksWitness()) {
                long end = log.active().endPosition();
                memtable.change(() -> {
                    if (log.active().endPosition() == end) {
                        appender.mark(clock.millis());
                    }
                });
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
    boolean enterIdle() {
        lock.lock();
        try {
            if (log.unsyncedBytes() > 0) {
                return false;
            }
            active.enterIdle();
            return true;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Fsyncs the log and ends it with a durable {@linkplain Appender#mark mark}. Call it after the
     * last write.
     *
     * @throws IOException if an fsync fails
     */
    public void endLog() throws IOException {
        if (memtable.isInDoubt()) {
            // After an interrupted write, the next sequence number is unknown, so omit the mark.
            // Recovery finds the end of the log without it.
            log.fsync();
            return;
        }

        appender.endLog(clock.millis());
    }

    /**
     * A view and the end of the log, captured at the same instant.
     *
     * @param pin the pin of the view
     * @param log the end of the view's newest segment
     */
    public record End(Pin pin, LogEnd log) {
        public View view() {
            return pin.view();
        }
    }

    /** Returns the current end of the log. The caller must close the pin. */
    public End end() {
        lock.lock();
        try {
            memtable.checkWritable();
            return new End(state.pin(), log.presentEnd());
        } finally {
            lock.unlock();
        }
    }

    /** Fsyncs the log, see {@link Appender#fsync}. */
    void fsync() {
        appender.fsync();
    }

    /** Fsyncs a sealed segment, see {@link Appender#fsyncSealed}. */
    public void fsyncSealed(Segment segment) {
        appender.fsyncSealed(segment);
    }

    /** Returns the number of log fsyncs. */
    public long syncs() {
        return appender.syncs();
    }

    /** Closes the active segment and any unclaimed memtable; see {@link ActiveMemtable#close}. */
    public void closeActive() throws IOException {
        memtable.close();
    }

    /** Returns how many writes were acknowledged as durable. */
    public long syncedWrites() {
        return appender.syncedWrites();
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

    /** Returns the watch on which log readers wait for the next fsync. */
    public SyncWatch syncWatch() {
        return log.syncWatch();
    }

    public long unsyncedBytes() {
        return log.unsyncedBytes();
    }
}
