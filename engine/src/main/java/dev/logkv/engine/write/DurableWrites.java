package dev.logkv.engine.write;

import dev.logkv.LogKVException;
import dev.logkv.engine.log.Log;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.read.Health;
import dev.logkv.engine.read.ReadState;
import java.time.InstantSource;
import java.util.List;

/**
 * Writes that are on the device when they are acknowledged, and that nobody sees before.
 *
 * <p>{@link GroupCommit} has them written for all that wait, in one turn of the write lock. A
 * writer who is alone writes himself, see {@link #writeAlone}: it takes a good part of the time of
 * a fast device to wake another thread, and to be woken by it.
 */
final class DurableWrites {

    /** What {@link #writeAlone} returns if somebody else is writing. Nothing was done. */
    static final long NOT_ALONE = -1;

    /** What it returns if one call cannot do it. Nothing was done. */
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
     * Commits a mutation on the thread of its writer, if nobody else is writing and one call can
     * bring it to the device: it is short, and all that is before it is there.
     *
     * @return the sequence number of its last operation, or {@link #NOT_ALONE}, or {@link
     *     #NOT_POSSIBLE}
     */
    long writeAlone(Mutation mutation) {
        // Who waits for the lock already needs longer to get it than this thread to take it again.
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
     * Waits while writers are stopped, see {@link Throttle#enter}. On their own threads: nobody
     * would sync meanwhile what others have written.
     */
    void enter() {
        throttle.enter();
    }

    /**
     * Commits a group of durable writes: all of them are durable, visible and acknowledged when
     * this returns, or have failed. On the thread of {@link GroupCommit}.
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
            finish(staged); // or it would read what was there before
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

    /** Tells a group that nothing of it is in the log. */
    private void takenBack(StagedGroup staged, LogKVException.OutOfSpace reason) {
        active.inDoubt = false;
        for (PendingWrite write : staged.writes()) {
            write.appended(0, 0, 0);
            write.fail(reason);
        }
        staged.end();
    }

    /** Brings what was staged to the device, and only then shows it. */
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
        // First, so that whoever is acknowledged finds his write counted.
        path.addSynced(staged.writes().size());
        staged.writes().forEach(PendingWrite::acknowledge);
        staged.end();
    }

    /**
     * Some of what was staged may be in the file already when the store turns read-only. So it is
     * not said to be refused. Where the store is being closed, it is still written.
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

    /**
     * An index that was built again has everything that is in the segment, the rest of a group too.
     */
    private boolean isIndexed(long sequence) {
        Memtable memtable = active.memtable;
        return sequence < memtable.firstSequence() + memtable.entries();
    }
}
