package dev.logkv.engine.write;

import dev.logkv.LogKVException;
import dev.logkv.engine.log.Log;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.read.Health;
import dev.logkv.engine.read.ReadState;
import java.time.InstantSource;
import java.util.List;

/**
 * Commits synced writes: each is durable before it becomes visible or is acknowledged.
 *
 * <p>{@link GroupCommit} passes in all queued writes as one group, which is committed in one
 * acquisition of the write lock. An uncontended writer commits on its own thread instead ({@link
 * #writeAlone}), because on a fast disk the handoff to another thread and back is a large part of
 * the latency.
 */
public final class DurableWrites {

    /** Result of {@link #writeAlone} if writers are contending or stalled. Nothing was written. */
    static final long NOT_ALONE = -1;

    /** Result of {@link #writeAlone} if one synchronous write cannot do it. Nothing was written. */
    static final long NOT_POSSIBLE = -2;

    private final WriteLock lock;
    private final Log log;
    private final Appender appender;
    private final ActiveSegment active;
    private final ActiveMemtable memtable;
    private final ReadState state;
    private final Health health;
    private final Throttle throttle;
    private final InstantSource clock;

    public DurableWrites(
            WriteLock lock,
            Log log,
            Appender appender,
            ActiveSegment active,
            ActiveMemtable memtable,
            ReadState state,
            Health health,
            Throttle throttle,
            InstantSource clock) {
        this.lock = lock;
        this.log = log;
        this.appender = appender;
        this.active = active;
        this.memtable = memtable;
        this.state = state;
        this.health = health;
        this.throttle = throttle;
        this.clock = clock;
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
        if (!log.mayTakeSynced()) {
            return NOT_POSSIBLE;
        }
        memtable.checkWritable();
        mutation.check();
        if (mutation.operations() == 0) {
            return NOT_POSSIBLE;
        }
        mutation.start(log);
        long now = clock.millis();
        if (!active.hasRoom(now) || !log.takesSynced()) {
            return NOT_POSSIBLE;
        }
        memtable.beginChange();
        long from;
        try {
            from = appender.appendAlone(mutation.operations(), now);
        } catch (LogKVException.OutOfSpace e) {
            memtable.endChange();
            throw e;
        }
        memtable.index(from, log.active().usedBytes());
        long last = log.nextSequence() - 1;
        state.publish(last);
        memtable.endChange();
        appender.addSyncedWrites(1);
        return last;
    }

    /**
     * Waits during a write stall, see {@link Throttle#enter}. Each writer calls this on its own
     * thread, because a stalled sync task could not fsync what other writers have appended.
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
            StagedGroup staged = new StagedGroup();
            for (PendingWrite write : group) {
                try {
                    stage(write, staged);
                } catch (Throwable t) {
                    write.fail(t);
                }
            }
            finish(staged);
            if (group.size() == 1 && !health.isReadOnly()) {
                appender.prepareAlone();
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

    private void stage(PendingWrite write, StagedGroup staged) {
        Mutation mutation = write.mutation();
        if (staged.isEmpty()) {
            memtable.checkWritable();
        } else if (mutation instanceof Commit commit && commit.isOvertakenBy(staged)) {
            staged.addOvertaken(write);
            return;
        } else if (mutation.dependsOn(staged)) {
            finish(staged); // otherwise it would read stale data
            memtable.checkWritable();
        } else {
            health.checkWritable();
        }
        mutation.check();
        if (mutation.operations() == 0) {
            write.acknowledge();
            return;
        }
        mutation.start(log);
        long now = clock.millis();
        if (!active.hasRoom(now)) {
            finish(staged);
            memtable.checkWritable();
            active.rollFor(mutation.spaceKind(), now);
        }
        if (staged.isEmpty()) {
            appender.startGroup();
        }
        staged.makeRoom();
        memtable.beginChange();
        try {
            long from = appender.stage(mutation.operations(), now);
            write.appended(from, log.active().usedBytes(), log.nextSequence() - 1);
        } catch (LogKVException.OutOfSpace e) {
            failRolledBack(staged, e);
            throw e;
        }
        staged.add(write);
    }

    /** Fails all writes of a group that was rolled back. */
    private void failRolledBack(StagedGroup staged, LogKVException.OutOfSpace reason) {
        memtable.endChange();
        for (PendingWrite write : staged.writes()) {
            write.appended(0, 0, 0);
            write.fail(reason);
        }
        staged.end();
    }

    /** Makes the staged writes durable, and only then visible. */
    private void finish(StagedGroup staged) {
        if (staged.isEmpty()) {
            return;
        }
        try {
            checkNotReadOnly();
            appender.fsyncStaged();
            for (PendingWrite write : staged.writes()) {
                if (!isIndexed(write.lastSequence())) {
                    memtable.index(write.from(), write.to());
                }
            }
            state.publish(log.nextSequence() - 1);
            memtable.endChange();
        } catch (LogKVException.OutOfSpace e) {
            failRolledBack(staged, e);
            return;
        } catch (Throwable t) {
            staged.writes().forEach(write -> write.fail(t));
            staged.end();
            return;
        }
        // Count first, so that an acknowledged writer sees its write in the metrics.
        appender.addSyncedWrites(staged.writes().size());
        staged.writes().forEach(PendingWrite::acknowledge);
        staged.end();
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

    /** A rebuilt memtable already indexes the whole segment, including the rest of the group. */
    private boolean isIndexed(long sequence) {
        Memtable current = memtable.get();
        return sequence < current.firstSequence() + current.entries();
    }
}
