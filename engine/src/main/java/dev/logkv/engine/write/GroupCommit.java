package dev.logkv.engine.write;

import dev.logkv.Durability;
import dev.logkv.LogKVException;
import dev.logkv.engine.measure.Measures;
import dev.logkv.engine.read.Health;
import dev.logkv.engine.task.Scheduler;
import dev.logkv.engine.task.Signal;
import dev.logkv.engine.task.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The syncer: the only thread that writes to the log's files while the store is open, and forces
 * them, but for two: a flush forces segments whose values stay, if it has to, and a durable writer
 * who is alone writes himself. Durable writers and callers of {@code sync} leave a request here and
 * wait; while one group is being forced the next one gathers. In between it forces what buffered
 * writers left, so often as the options say.
 *
 * <p>Callers never touch a channel themselves, so an interrupt cannot close one.
 */
public final class GroupCommit implements Task {

    /** How long a group of durable writes may be without a witness in the log. */
    private static final long WITNESS_DELAY_MILLIS = 1_000;

    private static final long NOBODY = -1;

    /** After a writer has met another one, so many writes go into groups. */
    private static final int WRITES_TOGETHER = 32;

    private final WritePath writePath;
    private final DurableWrites durableWrites;
    private final Scheduler scheduler;
    private final Health health;
    private final SpaceWait spaceWait;
    private final StarvationGuard starvationGuard;
    private final Measures measures;
    private final Signal signal;

    /** Milliseconds between background syncs at most, while somebody reads the log. */
    private static final long HELD_INTERVAL_MILLIS = 1_000;

    /** Milliseconds between background syncs; 0 for none. */
    private final long intervalMillis;

    private final BooleanSupplier isLogHeld;

    // Guarded by this.
    private List<PendingWrite> writes = new ArrayList<>();
    private List<CompletableFuture<@Nullable Void>> barriers = new ArrayList<>();
    private boolean closed;
    private int togetherLeft;

    /** When somebody wrote alone last, or {@link #NOBODY} if there is a mark after it. */
    private final AtomicLong aloneMillis = new AtomicLong(NOBODY);

    // The syncer's own.
    private long lastSyncMillis;

    private long witnessDueMillis = Long.MAX_VALUE;

    /** Whether the next write has this run. Until then there is nothing to sync. */
    private boolean isResting;

    /**
     * Those who have their turn, until each has its answer. Volatile for whoever abandons them when
     * the syncer has stopped.
     */
    private volatile @Nullable Waiting unanswered;

    /**
     * @param signal has this run
     * @param intervalMillis milliseconds between background syncs; 0 for none
     * @param isLogHeld whether somebody reads the log, who sees only what is durable
     */
    public GroupCommit(
            WritePath writePath,
            Scheduler scheduler,
            Health health,
            SpaceWait spaceWait,
            StarvationGuard starvationGuard,
            Measures measures,
            Signal signal,
            long intervalMillis,
            BooleanSupplier isLogHeld) {
        this.writePath = writePath;
        this.durableWrites = new DurableWrites(writePath);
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
     * Writes a mutation, and returns the sequence number of its last operation. A buffered one does
     * not come here at all: it goes into the log at once.
     *
     * @throws LogKVException if it failed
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
        StarvationGuard.Turn own = starvationGuard.own();
        long last;
        if (own == null) {
            last = commitNow(mutation);
        } else {
            own.isAtDevice();
            try {
                last = commitNow(mutation);
            } finally {
                own.isDone();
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
        durableWrites.enter();
        return Faults.await(scheduler, submit(mutation).acknowledged());
    }

    /**
     * Returns whether nobody seems to write beside the caller. Virtual threads join a group in any
     * case: to wait costs them little, and to write would hold up others.
     */
    private synchronized boolean mayBeAlone() {
        health.checkWritable();
        checkNotClosed();
        if (togetherLeft > 0) {
            togetherLeft--;
            return false;
        }
        return writes.isEmpty() && barriers.isEmpty() && !Thread.currentThread().isVirtual();
    }

    /** Who writes alone beside others makes their groups smaller. */
    private synchronized void noteCompany() {
        togetherLeft = WRITES_TOGETHER;
    }

    /** Has this task leave a mark when no writer follows one who was alone. */
    private void noteAlone() {
        if (aloneMillis.getAndSet(scheduler.millis()) == NOBODY) {
            signal.send();
        }
    }

    /** Queues a mutation for the next group without waiting for it. */
    public PendingWrite submit(Mutation mutation) {
        PendingWrite write = new PendingWrite(mutation);
        synchronized (this) {
            health.checkWritable();
            checkNotClosed();
            writes.add(write);
            signal.send();
        }
        return write;
    }

    /** Returns when everything that was appended before is durable. */
    public void sync() {
        StackHeadroom.check();
        CompletableFuture<@Nullable Void> barrier = new CompletableFuture<>();
        synchronized (this) {
            health.checkWritable();
            checkNotClosed();
            barriers.add(barrier);
            signal.send();
        }
        Faults.await(scheduler, barrier);
    }

    private void checkNotClosed() {
        if (closed) {
            throw Health.closedException(null);
        }
    }

    @Override
    public long run() {
        if (unanswered != null) {
            writePath.settleDoubt();
            failUnanswered(
                    new LogKVException.Io(
                            "memory ran out during this write, which may or may not have been stored",
                            null));
        }
        if (isResting) {
            isResting = false;
            lastSyncMillis = scheduler.millis(); // what came now may wait as long as any other
        }
        long alone = aloneMillis.get();
        if (alone != NOBODY) {
            lastSyncMillis = Math.max(lastSyncMillis, alone);
            witnessDueMillis = alone + WITNESS_DELAY_MILLIS;
        }
        Waiting waiting = takeWaiting();
        unanswered = waiting;
        try {
            if (!waiting.writes().isEmpty()) {
                commit(waiting.writes());
            }
            if (!waiting.barriers().isEmpty() || isSyncDue()) {
                syncNow();
            } else if (scheduler.millis() >= witnessDueMillis) {
                leaveWitness();
            }
        } catch (Throwable t) {
            // Nobody may wait for ever, whatever went wrong. What is done already stays done.
            failUnanswered(t);
            // Neither is a failure of this task: the reason is told, or the store is being closed.
            if (health.isReadOnly() || health.isClosed()) {
                return health.isClosed() ? Scheduler.UNTIL_WOKEN : untilNextRun();
            }
            throw t;
        }
        waiting.barriers().forEach(barrier -> barrier.complete(null));
        unanswered = null;
        return untilNextRun();
    }

    /** Fails those who had their turn and got no answer. */
    private void failUnanswered(Throwable reason) {
        Waiting waiting = unanswered;
        if (waiting != null) {
            waiting.fail(reason);
            unanswered = null;
        }
    }

    private void commit(List<PendingWrite> group) {
        durableWrites.commit(group);
        lastSyncMillis = scheduler.millis();
        // The next group will be a witness of this one; only where none follows a mark is needed.
        witnessDueMillis = lastSyncMillis + WITNESS_DELAY_MILLIS;
    }

    private void syncNow() {
        lastSyncMillis = scheduler.millis();
        if (owesSync()) {
            writePath.force();
        }
        health.checkWritable();
        boolean isIdle = writePath.unsyncedBytes() == 0;
        if (!isIdle) {
            writePath.force();
        }
        leaveWitness();
        isResting = isIdle && writePath.rest();
    }

    private void leaveWitness() {
        witnessDueMillis = Long.MAX_VALUE;
        aloneMillis.set(NOBODY); // before the mark: whoever is alone after that says so again
        if (!health.isReadOnly()) {
            writePath.leaveWitness();
        }
    }

    private boolean isSyncDue() {
        return scheduler.millis() >= syncDueMillis() && (!health.isReadOnly() || owesSync());
    }

    /**
     * Returns whether the store has turned read-only, but not because of its log: what was written
     * before is still to be synced in time.
     */
    private boolean owesSync() {
        return health.isReadOnly() && !health.isPoisoned() && writePath.unsyncedBytes() > 0;
    }

    /** Returns when to sync in the background, in milliseconds of the scheduler. */
    private long syncDueMillis() {
        long interval = intervalMillis == 0 ? Long.MAX_VALUE : intervalMillis;
        if (isLogHeld.getAsBoolean()) {
            interval = Math.min(interval, HELD_INTERVAL_MILLIS);
        }
        return interval == Long.MAX_VALUE ? interval : lastSyncMillis + interval;
    }

    private long untilNextRun() {
        if (health.isReadOnly() && !owesSync()) {
            return Scheduler.UNTIL_WOKEN; // what is due would stay due for ever
        }
        long due = Math.min(syncDueMillis(), witnessDueMillis);
        return isResting || due == Long.MAX_VALUE
                ? Scheduler.UNTIL_WOKEN
                : Math.max(1, due - scheduler.millis());
    }

    /** Lets nobody in any more, and fails whoever still waits. When the task has stopped. */
    public void close() {
        letNobodyIn(Health.closedException(null));
    }

    /** Lets nobody in any more, because of a fault. Some of those who wait may be in the file. */
    public void abandon(Throwable cause) {
        letNobodyIn(
                new LogKVException.Io(
                        "the store became read-only during this write, which may or may not have been stored",
                        cause));
    }

    private void letNobodyIn(RuntimeException reason) {
        failUnanswered(reason);
        Waiting waiting;
        synchronized (this) {
            closed = true;
            waiting = takeWaiting();
        }
        waiting.fail(reason);
    }

    private synchronized Waiting takeWaiting() {
        // All memory first: where there is none nobody may get lost.
        Waiting waiting = new Waiting(writes, barriers);
        List<PendingWrite> noWrites = new ArrayList<>();
        List<CompletableFuture<@Nullable Void>> noBarriers = new ArrayList<>();
        writes = noWrites;
        barriers = noBarriers;
        return waiting;
    }

    /** Who waits for the next turn. */
    private record Waiting(
            List<PendingWrite> writes, List<CompletableFuture<@Nullable Void>> barriers) {

        void fail(Throwable reason) {
            writes.forEach(write -> write.fail(reason));
            barriers.forEach(barrier -> barrier.completeExceptionally(reason));
        }
    }
}
