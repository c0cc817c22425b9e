package dev.logkv.engine.store.write;

import dev.logkv.Durability;
import dev.logkv.LogKVException;
import dev.logkv.engine.base.measure.Measures;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.base.task.Signal;
import dev.logkv.engine.base.task.Task;
import dev.logkv.engine.store.read.Health;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The sync task, which does group commit and the periodic background fsync of the log.
 *
 * <p>Synced writers and callers of {@code sync} queue a request here and wait. While one group is
 * being fsynced, the next one accumulates. Between groups, the task fsyncs buffered writes at the
 * configured interval. Requests may come from any thread.
 *
 * <p>Every log record stores the durable position, and so is a <i>witness</i> of the previous
 * fsync, which lets recovery tell corruption from a torn tail. If no record follows an fsync, this
 * task appends an empty record, called a <i>mark</i>. A <i>hold</i> retains the log for a change
 * feed or a backup.
 *
 * <p>While the store is open, this task issues the log's write and fsync calls, with three
 * exceptions: a flush may fsync a segment that is kept for its large values or for a hold, the
 * {@link Reclaimer} fsyncs a segment for a hold created after the flush, and an uncontended synced
 * writer writes on its own thread. A slow buffered writer also makes its own write calls. Callers
 * never use a file channel, so an interrupt cannot close one.
 */
public final class GroupCommit implements Task {

    /** How long after a synced write the task appends a mark, if no other record has followed. */
    private static final long WITNESS_DELAY_MILLIS = 1_000;

    private static final long NO_LONE_WRITE = -1;

    /** After contention is seen, this many synced writes skip the single-writer fast path. */
    private static final int WRITES_TOGETHER = 32;

    private final WritePath writePath;
    private final DurableWrites durableWrites;
    private final Scheduler scheduler;
    private final Health health;
    private final SpaceWait spaceWait;
    private final StarvationGuard starvationGuard;
    private final Measures measures;
    private final Signal signal;

    /** The longest interval between background fsyncs while the log has a hold. */
    private static final long HELD_INTERVAL_MILLIS = 1_000;

    /** The longest interval between background fsyncs while a feed's consumer waits. */
    private static final long AWAITED_INTERVAL_MILLIS = 25;

    private final AtomicInteger waitingConsumers = new AtomicInteger();

    /** Milliseconds between background fsyncs; 0 for none. */
    private final long intervalMillis;

    private final BooleanSupplier isLogHeld;

    // Guarded by this.
    private Requests queued = new Requests();

    /** The requests of the task's current run, which reads them without the lock. */
    private Requests taken = new Requests();

    private boolean closed;

    /** How many more synced writes skip the single-writer fast path. Guarded by this. */
    private int togetherLeft;

    /**
     * The time of the last write on the single-writer fast path, or {@link #NO_LONE_WRITE} if that
     * write needs no mark any more.
     */
    private final AtomicLong aloneMillis = new AtomicLong(NO_LONE_WRITE);

    // Accessed only by the sync task.
    private long lastSyncMillis;

    private long witnessDueMillis = Long.MAX_VALUE;

    /** Whether the task sleeps until the next write, because there is nothing to fsync. */
    private boolean isAsleep;

    /**
     * Creates the task.
     *
     * @param signal wakes this task
     * @param intervalMillis milliseconds between background fsyncs; 0 for none
     * @param isLogHeld whether the log has a hold; its consumer sees only durable records
     */
    public GroupCommit(
            WritePath writePath,
            DurableWrites durableWrites,
            Scheduler scheduler,
            Health health,
            SpaceWait spaceWait,
            StarvationGuard starvationGuard,
            Measures measures,
            Signal signal,
            long intervalMillis,
            BooleanSupplier isLogHeld) {
        this.writePath = writePath;
        this.durableWrites = durableWrites;
        this.scheduler = scheduler;
        this.health = health;
        this.spaceWait = spaceWait;
        this.starvationGuard = starvationGuard;
        this.measures = measures;
        this.signal = signal;
        this.intervalMillis = intervalMillis;
        this.isLogHeld = isLogHeld;
        this.lastSyncMillis = scheduler.millis();
    }

    /**
     * Writes a mutation and returns the sequence number of its last operation. A buffered mutation
     * bypasses the queue and is appended on the calling thread.
     *
     * @throws LogKVException if the write failed
     */
    public long write(Mutation mutation, Durability durability) {
        return switch (durability) {
            case BUFFERED -> writePath.write(mutation);
            case SYNC -> commit(mutation);
        };
    }

    /** Commits a mutation durably, see {@link #write}. */
    public long commit(Mutation mutation) {
        StackHeadroom.check();
        long began = System.nanoTime();
        starvationGuard.giveWay(mutation);
        StarvationGuard.Grant own = starvationGuard.own();
        long last;
        if (own == null) {
            last = commitNow(mutation);
        } else {
            own.beginSync();
            try {
                last = commitNow(mutation);
            } finally {
                own.endSync();
            }
        }
        measures.commits().add(System.nanoTime() - began, 1);
        return last;
    }

    private long commitNow(Mutation mutation) {
        try {
            return submitAndAwait(mutation);
        } catch (LogKVException.OutOfSpace e) {
            return spaceWait.retry(e, () -> submitAndAwait(mutation));
        }
    }

    private long submitAndAwait(Mutation mutation) {
        Invitation invitation = mutation instanceof Commit commit ? commit.accepted() : null;
        if (invitation != null) {
            PendingWrite write = new PendingWrite(mutation);
            if (invitation.accept(write)) {
                return await(write);
            }
        }
        if (mayBeAlone()) {
            long last = durableWrites.writeAlone(mutation);
            if (last >= 0) {
                noteAlone();
                return last;
            }
            if (last == DurableWrites.NOT_ALONE) {
                noteCompany();
            }
        }
        durableWrites.enter(mutation);
        return await(submit(mutation));
    }

    /**
     * Waits for a write, and returns its last sequence number. If the wait fails for lack of memory
     * or threads, a write that is still queued is withdrawn and fails. A write that the task has
     * already taken may reach the log, so the wait for it continues.
     */
    private long await(PendingWrite write) {
        try {
            signal.await(write.answer().done());
        } catch (Throwable shortage) {
            while (!write.answer().done().isDone()) {
                if (withdraw(write)) {
                    measures.writeRefused();
                    throw shortage;
                }
                scheduler.await(write.answer().done(), Scheduler.WATCH_MILLIS);
            }
        }
        write.answer().get();
        return write.lastSequence();
    }

    private synchronized boolean withdraw(PendingWrite write) {
        return queued.writes.remove(write);
    }

    /**
     * Returns whether the caller appears to be the only writer. Virtual threads always join a
     * group: waiting is cheap for them, and blocking I/O would hold up other virtual threads.
     */
    private synchronized boolean mayBeAlone() {
        health.checkWritable();
        checkNotClosed();
        if (togetherLeft > 0) {
            togetherLeft--;
            return false;
        }
        return queued.writes.isEmpty()
                && queued.barriers.isEmpty()
                && !Thread.currentThread().isVirtual();
    }

    /** Suspends the single-writer fast path. Under contention, it would make the groups smaller. */
    private synchronized void noteCompany() {
        togetherLeft = WRITES_TOGETHER;
    }

    /**
     * Records a write on the single-writer fast path, so that the task appends a mark if no other
     * record follows that write.
     */
    private void noteAlone() {
        if (aloneMillis.getAndSet(scheduler.millis()) == NO_LONE_WRITE) {
            signal.send();
        }
    }

    /** Queues a mutation for the next group without waiting for it. */
    public PendingWrite submit(Mutation mutation) {
        PendingWrite write = new PendingWrite(mutation);
        synchronized (this) {
            health.checkWritable();
            checkNotClosed();
            queued.writes.add(write);
            signal.send();
        }
        return write;
    }

    /** Blocks until everything appended before this call is durable. */
    public void sync() {
        StackHeadroom.check();
        Answer<Boolean> barrier = new Answer<>();
        synchronized (this) {
            health.checkWritable();
            checkNotClosed();
            queued.barriers.add(barrier);
            signal.send();
        }
        barrier.await(signal);
    }

    /**
     * Syncs buffered writes promptly until {@link #endAwait}, because a feed returns only durable
     * batches.
     */
    public void beginAwait() {
        waitingConsumers.incrementAndGet();
        signal.send();
    }

    public void endAwait() {
        waitingConsumers.decrementAndGet();
    }

    private void checkNotClosed() {
        if (closed) {
            throw Health.closedException(null);
        }
    }

    @Override
    public long run() {

        if (isAsleep) {
            isAsleep = false;
            // Restart the fsync interval at the write that woke this task.
            lastSyncMillis = scheduler.millis();
        }
        long alone = aloneMillis.get();
        if (alone != NO_LONE_WRITE) {
            lastSyncMillis = Math.max(lastSyncMillis, alone);
            witnessDueMillis = alone + WITNESS_DELAY_MILLIS;
        }
        Requests requests = take();
        try {
            if (!requests.writes.isEmpty()) {
                commit(requests.writes);
            }
            if (health.isUnsettled()) {
                writePath.settleDoubt();
            }
            if (!requests.barriers.isEmpty() || isSyncDue()) {
                syncNow();
            } else if (scheduler.millis() >= witnessDueMillis) {
                leaveWitness();
            }
        } catch (Throwable t) {
            // No caller may wait forever, whatever failed. Completed requests keep their result.
            end(t);
            // Not a task failure: the cause is already reported, or the store is closing.
            if (health.isReadOnly() || health.isClosed()) {
                return health.isClosed() ? Scheduler.UNTIL_WOKEN : untilNextRun();
            }
            throw t;
        }
        end(null);
        return untilNextRun();
    }

    private synchronized Requests take() {
        assert taken.writes.isEmpty() : "the previous group would be committed again";
        Requests full = queued;
        queued = taken;
        taken = full;
        return full;
    }

    /**
     * Ends a run: fails the unanswered requests if there is a failure, and otherwise releases the
     * callers of {@link #sync}.
     */
    private synchronized void end(@Nullable Throwable failure) {
        if (failure != null) {
            taken.fail(failure);
        }
        for (int i = 0; i < taken.barriers.size(); i++) {
            taken.barriers.get(i).complete(true);
        }
        taken.clear();
    }

    private void commit(List<PendingWrite> group) {
        durableWrites.commit(group);
        lastSyncMillis = scheduler.millis();
        // The next group's records will witness this fsync. Schedule a mark in case none follow.
        witnessDueMillis = lastSyncMillis + WITNESS_DELAY_MILLIS;
    }

    private void syncNow() {
        lastSyncMillis = scheduler.millis();
        if (owesSync()) {
            writePath.fsync();
        }
        health.checkWritable();
        boolean isIdle = writePath.unsyncedBytes() == 0;
        if (!isIdle) {
            writePath.fsync();
        }
        leaveWitness();
        isAsleep = isIdle && writePath.enterIdle();
    }

    private void leaveWitness() {
        witnessDueMillis = Long.MAX_VALUE;
        // Clear the time of the last fast-path write before appending the mark, so that a later
        // fast-path write schedules its own mark.
        aloneMillis.set(NO_LONE_WRITE);
        if (!health.isReadOnly()) {
            writePath.leaveWitness();
        }
    }

    private boolean isSyncDue() {
        return scheduler.millis() >= syncDueMillis() && (!health.isReadOnly() || owesSync());
    }

    /**
     * Returns whether the store is read-only with a healthy log that has unsynced data. That data
     * must still be fsynced on schedule.
     */
    private boolean owesSync() {
        return health.isReadOnly() && !health.isPoisoned() && writePath.unsyncedBytes() > 0;
    }

    /** Returns when the next background fsync is due, in scheduler milliseconds. */
    private long syncDueMillis() {
        long interval = intervalMillis == 0 ? Long.MAX_VALUE : intervalMillis;
        if (isLogHeld.getAsBoolean()) {
            interval = Math.min(interval, HELD_INTERVAL_MILLIS);
        }
        if (waitingConsumers.get() > 0) {
            interval = Math.min(interval, AWAITED_INTERVAL_MILLIS);
        }
        return interval == Long.MAX_VALUE ? interval : lastSyncMillis + interval;
    }

    private long untilNextRun() {
        if (health.isReadOnly() && !owesSync()) {
            // Set no timer. This read-only store will not fsync again, so an overdue fsync would
            // stay overdue and the task would spin.
            return Scheduler.UNTIL_WOKEN;
        }
        long due = Math.min(syncDueMillis(), witnessDueMillis);
        return isAsleep || due == Long.MAX_VALUE
                ? Scheduler.UNTIL_WOKEN
                : Math.max(1, due - scheduler.millis());
    }

    /** Rejects new requests and fails the waiting ones. Call it after the task has stopped. */
    public void close() {
        rejectWrites(Health.closedException(null));
    }

    /**
     * Rejects new requests after a fault and fails the waiting ones, some of which may already be
     * in the file.
     */
    public void abandon(Throwable cause) {
        rejectWrites(
                new LogKVException.Io(
                        "the store became read-only during this write, which may or may not have been stored",
                        cause));
    }

    private synchronized void rejectWrites(RuntimeException reason) {
        closed = true;
        taken.fail(reason);
        queued.fail(reason);
        queued.clear();
    }

    /** The requests for one run of the task. Answering them does not allocate. */
    private static final class Requests {

        final List<PendingWrite> writes = new ArrayList<>();
        final List<Answer<Boolean>> barriers = new ArrayList<>();

        void fail(Throwable reason) {
            for (int i = 0; i < writes.size(); i++) {
                writes.get(i).fail(reason);
            }
            for (int i = 0; i < barriers.size(); i++) {
                barriers.get(i).fail(reason);
            }
        }

        void clear() {
            writes.clear();
            barriers.clear();
        }
    }
}
