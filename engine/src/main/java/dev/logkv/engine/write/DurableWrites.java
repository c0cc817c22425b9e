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
final class DurableWrites {

    /** Result of {@link #writeAlone} if writers are contending or stalled. Nothing was written. */
    static final long NOT_ALONE = -1;

    /** Result of {@link #writeAlone} if one synchronous write cannot do it. Nothing was written. */
    static final long NOT_POSSIBLE = -2;

    private final WritePath path;
    private final WriteLock lock;
    private final Log log;
    private final Appender appender;
    private final ActiveSegment active;
    private final ReadState state;
    private final Health health;
    private final Throttle throttle;
    private final InstantSource clock;

    DurableWrites(WritePath path) {
        this.path = path;
        this.lock = path.lock;
        this.log = path.log;
        this.appender = path.appender;
        this.active = path.active;
        this.state = path.state;
        this.health = path.health;
        this.throttle = path.throttle;
        this.clock = path.clock;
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
        if (throttle.stopped != null || lock.hasQueuedThreads() || !lock.tryLock()) {
            return NOT_ALONE;
        }
        long last;
        double filled;
        try {
            last = appendAlone(mutation);
            filled = last < 0 ? 0 : path.look();
        } finally {
            lock.unlock();
        }
        path.pace(filled);
        return last;
    }

    private long appendAlone(Mutation mutation) {
        if (!log.mayTakeSynced()) {
            return NOT_POSSIBLE;
        }
        path.checkWritable();
        mutation.check();
        if (mutation.operations() == 0) {
            return NOT_POSSIBLE;
        }
        mutation.start(log);
        long now = clock.millis();
        if (!log.hasRoom(now) || active.isIndexFull || !log.takesSynced()) {
            return NOT_POSSIBLE;
        }
        active.inDoubt = true;
        long from;
        try {
            from = appender.appendAlone(mutation.operations(), now);
        } catch (LogKVException.OutOfSpace e) {
            active.inDoubt = false;
            throw e;
        }
        path.index(from, log.active().usedBytes());
        long last = log.nextSequence() - 1;
        state.publish(last);
        active.inDoubt = false;
        path.addSynced(1);
        return last;
    }

    /**
     * Waits during a write stall, see {@link Throttle#enter}. Each writer calls this on its own
     * thread, because a stalled sync task could not fsync what other writers have appended.
     */
    void enter() {
        throttle.enter();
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
            filled = path.look();
        } finally {
            lock.unlock();
        }
        path.pace(filled);
    }

    private void stage(PendingWrite write, StagedGroup staged) {
        Mutation mutation = write.mutation();
        if (staged.isEmpty()) {
            path.checkWritable();
        } else if (mutation instanceof Commit commit && commit.isOvertakenBy(staged)) {
            staged.addOvertaken(write);
            return;
        } else if (mutation.dependsOn(staged)) {
            finish(staged); // otherwise it would read stale data
            path.checkWritable();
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
        if (!log.hasRoom(now) || active.isIndexFull) {
            finish(staged);
            path.checkWritable();
            active.roll(WritePath.purposeOf(mutation.spaceKind()), now);
        }
        if (staged.isEmpty()) {
            appender.startGroup();
        }
        staged.makeRoom();
        active.inDoubt = true;
        try {
            long from = appender.stage(mutation.operations(), now);
            write.appended(from, log.active().usedBytes(), log.nextSequence() - 1);
        } catch (LogKVException.OutOfSpace e) {
            takenBack(staged, e);
            throw e;
        }
        staged.add(write);
    }

    /** Fails all writes of a group that was rolled back. */
    private void takenBack(StagedGroup staged, LogKVException.OutOfSpace reason) {
        active.inDoubt = false;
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
            appender.forceStaged();
            for (PendingWrite write : staged.writes()) {
                if (!isIndexed(write.lastSequence())) {
                    path.index(write.from(), write.to());
                }
            }
            state.publish(log.nextSequence() - 1);
            active.inDoubt = false;
        } catch (LogKVException.OutOfSpace e) {
            takenBack(staged, e);
            return;
        } catch (Throwable t) {
            staged.writes().forEach(write -> write.fail(t));
            staged.end();
            return;
        }
        // Count first, so that an acknowledged writer sees its write in the metrics.
        path.addSynced(staged.writes().size());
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
        Memtable memtable = active.memtable;
        return sequence < memtable.firstSequence() + memtable.entries();
    }
}
