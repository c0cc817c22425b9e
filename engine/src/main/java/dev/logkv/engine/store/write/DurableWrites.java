package dev.logkv.engine.store.write;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.task.Queues;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.log.Log;
import dev.logkv.engine.store.read.Health;
import dev.logkv.engine.store.read.ReadPath;
import dev.logkv.engine.store.read.ReadState;
import java.time.InstantSource;
import java.util.List;
import java.util.Queue;

/**
 * Commits synced writes: each is durable before it becomes visible or is acknowledged.
 *
 * <p>{@link GroupCommit} passes in all queued writes as one group, which is committed in one
 * acquisition of the write lock. An uncontended writer commits on its own thread instead ({@link
 * #writeAlone}), because on a fast disk the handoff to another thread and back is a large part of
 * the latency.
 *
 * <p>An update or a transaction may depend on an earlier write of its group. The group so far is
 * then written and indexed, but neither fsynced nor published, and the update reads at its
 * unpublished sequence number. From then on, every write returns only after the fsync, even if it
 * changes nothing or is rejected, since its result may rest on data that a failed fsync would lose.
 * Transactions that conflict get an {@link Invitation} to run again.
 */
public final class DurableWrites {

    /** Result of {@link #writeAlone} if writers are contending or stalled. Nothing was written. */
    static final long NOT_ALONE = -1;

    /**
     * Result of {@link #writeAlone} if a single synchronous write call cannot make the mutation
     * durable. Nothing was written.
     */
    static final long NOT_POSSIBLE = -2;

    /**
     * The most writes in a group that may depend on earlier writes of that group. The limit exists
     * because a scan must step over the group's deletions one by one.
     */
    private static final int DEPENDENTS_MAX = 256;

    /** How long a group delays its fsync so that transactions can retry after a conflict. */
    private static final long INVITING_MILLIS = 10;

    private final WriteLock lock;
    private final Log log;
    private final Appender appender;
    private final ActiveSegment active;
    private final ActiveMemtable memtable;
    private final ReadState state;
    private final Health health;
    private final Throttle throttle;
    private final InstantSource clock;
    private final Scheduler scheduler;
    private final Runnable completeGroup;

    // Guarded by the write lock.
    private final StagedGroup staged = new StagedGroup();

    /**
     * The commits of the current group that have conflicted, and wait for an {@link Invitation}.
     */
    private final Queue<PendingWrite> losers = Queues.failureAtomic();

    /** How many times the staged writes were made readable since the last fsync. */
    private int dependents;

    public DurableWrites(
            WriteLock lock,
            Log log,
            Appender appender,
            ActiveSegment active,
            ActiveMemtable memtable,
            ReadState state,
            Health health,
            Throttle throttle,
            InstantSource clock,
            Scheduler scheduler) {
        this.lock = lock;
        this.log = log;
        this.appender = appender;
        this.active = active;
        this.memtable = memtable;
        this.state = state;
        this.health = health;
        this.throttle = throttle;
        this.clock = clock;
        this.scheduler = scheduler;
        this.completeGroup = appender::completeGroup;
    }

    /**
     * Commits a mutation on the calling thread, if no other thread is writing and one synchronous
     * write can make it durable. The record must be short, and the log before it already durable.
     *
     * @return the sequence number of its last operation, {@link #NOT_ALONE} or {@link
     *     #NOT_POSSIBLE}
     */
    long writeAlone(Mutation mutation) {
        // Yield to queued threads: this thread could retake the lock faster than they wake up.
        if (throttle.isStopped() || lock.hasQueuedThreads() || !lock.tryLock()) {
            return NOT_ALONE;
        }
        long last;
        double filled;
        try {
            last = appendAlone(mutation);
            filled = last < 0 ? 0 : active.checkIfDue();
        } finally {
            lock.unlock();
        }
        active.pace(filled, mutation.defersThrottling());
        return last;
    }

    private long appendAlone(Mutation mutation) {
        assert lock.isHeldByCurrentThread() : "requires the write lock";
        assert staged.isEmpty() : "a group has outlived the write lock";
        if (!log.mayTakeSynced()) {
            return NOT_POSSIBLE;
        }
        memtable.checkWritable();
        mutation.check(ReadPath.LATEST);
        if (mutation.operations() == 0) {
            return NOT_POSSIBLE;
        }
        mutation.start(log);
        long now = clock.millis();
        if (!active.hasRoom(now) || !log.takesSynced()) {
            return NOT_POSSIBLE;
        }
        memtable.beginChange(completeGroup);
        try {
            long from = appender.appendAlone(mutation.operations(), now);
            memtable.index(from, log.active().usedBytes());
        } catch (LogKVException.OutOfSpace e) {
            memtable.endChange();
            throw e;
        } catch (Throwable t) {
            memtable.interrupted();
            throw t;
        }
        long last = log.nextSequence() - 1;
        assert last > state.visibleSequence() : "sequence numbers must increase";
        state.publish(last);
        memtable.endChange();
        appender.addSyncedWrites(1);
        return last;
    }

    /**
     * Blocks while writes are stalled; see {@link Throttle#enter}. Each writer calls this method on
     * its own thread. If the sync task waited on the writer's behalf, that task could not fsync the
     * records that other writers have already appended.
     */
    void enter(Mutation mutation) {
        throttle.enter(mutation.defersThrottling());
    }

    /**
     * Commits a group of synced writes. On return, each has either failed or is durable, visible
     * and acknowledged. Runs on the {@link GroupCommit} task.
     */
    void commit(List<PendingWrite> group) {
        double filled;
        lock.lock();
        try {
            try {
                for (int i = 0; i < group.size(); i++) {
                    add(group.get(i));
                }
                inviteLosers();
            } finally {
                finish();
                for (PendingWrite loser; (loser = losers.poll()) != null; ) {
                    // Report the conflict only after the group is visible. Otherwise the
                    // transaction's retry would read the same stale state.
                    loser.acknowledge();
                }
            }
            if (!health.isReadOnly()) {
                appender.prepareCalls();
                if (group.size() == 1) {
                    appender.prepareAlone();
                }
            }
            filled = active.checkIfDue();
        } finally {
            lock.unlock();
        }
        if (filled > 0) {
            active.pace(
                    filled, group.stream().allMatch(write -> write.mutation().defersThrottling()));
        }
    }

    /** Stages a write, or rejects it. Never throws. */
    private void add(PendingWrite write) {
        try {
            staged.makeRoom();
            if (check(write)) {
                stage(write);
            }
        } catch (Throwable t) {
            write.fail(t);
        }
    }

    /** Runs a write's checks, and returns whether it has anything to append. */
    private boolean check(PendingWrite write) {
        Mutation mutation = write.mutation();
        if (!staged.isEmpty() && mutation.dependsOn(staged)) {
            makeReadable();
        }
        if (staged.isEmpty()) {
            memtable.checkWritable();
        } else {
            health.checkWritable();
        }
        try {
            mutation.check(staged.hasReadable() ? memtable.indexedSequence() : ReadPath.LATEST);
            if (mutation.operations() > 0) {
                return true;
            }
        } catch (RuntimeException rejection) {
            write.reject(rejection);
            if (rejection instanceof LogKVException.Conflict conflict
                    && !conflict.isExpiry()
                    && mutation instanceof Commit commit
                    && commit.isRetried()) {
                losers.add(write);
                return false;
            }
        }
        if (staged.hasReadable()) {
            staged.add(write);
        } else {
            write.acknowledge();
        }
        return false;
    }

    private void stage(PendingWrite write) {
        assert lock.isHeldByCurrentThread() : "requires the write lock";
        Mutation mutation = write.mutation();
        mutation.start(log);
        long now = clock.millis();
        if (!active.hasRoom(now)) {
            finish();
            memtable.checkWritable();
            active.rollFor(mutation.spaceKind(), now);
        }
        if (staged.isEmpty()) {
            appender.startGroup();
            memtable.beginChange(completeGroup);
        }
        try {
            long from = appender.stage(mutation.operations(), now);
            write.appended(from, log.active().usedBytes(), log.nextSequence() - 1);
        } catch (Throwable t) {
            abort(t);
            throw t;
        }
        staged.add(write);
    }

    /** Lets the transactions that have conflicted run again, one after another. */
    private void inviteLosers() {
        long end = scheduler.millis() + INVITING_MILLIS;
        while (!losers.isEmpty() && scheduler.millis() < end && health.takesWrites()) {
            makeReadable();
            Invitation invitation =
                    new Invitation(
                            staged.isEmpty()
                                    ? state.visibleSequence()
                                    : memtable.indexedSequence());
            PendingWrite loser = losers.remove();
            ((Commit) loser.mutation()).invite(invitation);
            loser.acknowledge();
            PendingWrite again = invitation.await(scheduler);
            if (again != null) {
                add(again);
            }
        }
    }

    /**
     * Writes and indexes the staged writes, so that later writes of the group can read them. After
     * {@link #DEPENDENTS_MAX} calls, commits the group instead. Never throws.
     */
    private void makeReadable() {
        if (++dependents > DEPENDENTS_MAX) {
            finish();
        } else if (!staged.isEmpty()) {
            try {
                appender.writeStaged();
                staged.index(memtable);
            } catch (Throwable t) {
                abort(t);
            }
        }
    }

    /** Makes the staged writes durable, and only then visible. Never throws. */
    private void finish() {
        dependents = 0;
        // If the disk is full, abort() fails only the writes that makeReadable() has not written
        // yet. The other writes stay staged, and a second iteration commits them.
        while (!staged.isEmpty()) {
            try {
                checkNotReadOnly();
                appender.fsyncStaged();
                staged.index(memtable);
                state.publish(log.nextSequence() - 1);
                memtable.endChange();
                // Count first, so that an acknowledged writer sees its write in the metrics.
                appender.addSyncedWrites(staged.appended());
                staged.acknowledge();
            } catch (Throwable t) {
                abort(t);
            }
        }
    }

    /**
     * Fails staged writes after an error. If the disk is full, only the writes that the log has
     * rolled back fail. After any other error, all staged writes fail.
     */
    private void abort(Throwable failure) {
        if (failure instanceof LogKVException.OutOfSpace) {
            staged.failUnreadable(failure);
            if (staged.isEmpty()) {
                memtable.endChange();
            }
        } else {
            // Flag the interruption before failing the writes. A writer may read as soon as its
            // write fails, and the flag makes that read complete the interrupted change first.
            memtable.interrupted();
            staged.fail(failure);
        }
    }

    /**
     * Fails the group if the store has become read-only. Part of the group may already be in the
     * file, so the error reports an unknown outcome, not a rejection. A store that is closing still
     * writes the group.
     */
    private void checkNotReadOnly() {
        try {
            health.checkNotReadOnly();
        } catch (LogKVException.ReadOnly e) {
            throw new LogKVException.Io(
                    "the store became read-only during this write, which may or may not have been stored",
                    e);
        }
    }
}
