package dev.logkv.server.lane;

import dev.logkv.Range;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.RoundState;
import dev.logkv.server.measure.LatencySpikes;
import dev.logkv.server.measure.Statistics.Counter;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.SlotRange;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The stages of a lane's current {@linkplain Lane round}. A <i>sweep</i> is a round that runs
 * {@link Chores}, such as expiry, instead of requests. The {@link Lane} calls the stages in the
 * order of this file.
 */
final class Round {
    private final Workspace work;
    private final Backend backend;
    private final Keyspace keyspace;
    private final Dispatcher dispatcher;
    private final Turns turns;
    private final Chores chores;
    private final UndoLog undoLog;
    private final RoundTimer roundTimer;
    private final long marginBytes;
    private final Runnable invalidateCaches;

    private long startNanos;
    private boolean hasEffects;
    private long heldBytes;

    /**
     * Creates the stages, which all rounds of a lane reuse.
     *
     * @param marginBytes the part of a commit that is reserved for a round's earlier commands
     * @param invalidateCaches invalidates all client-side caches
     */
    Round(
            Workspace work,
            Dispatcher dispatcher,
            Turns turns,
            Chores chores,
            UndoLog undoLog,
            RoundTimer roundTimer,
            long marginBytes,
            Runnable invalidateCaches) {
        this.work = work;
        this.dispatcher = dispatcher;
        this.turns = turns;
        this.chores = chores;
        this.undoLog = undoLog;
        this.roundTimer = roundTimer;
        this.marginBytes = marginBytes;
        this.invalidateCaches = invalidateCaches;
        backend = work.backend();
        keyspace = work.keyspace();
    }

    /**
     * Decides whether this round is a sweep or serves clients, and stalls writing clients if the
     * store or a chore asks for a delay.
     */
    void plan(LongSupplier writeDelay) {
        startNanos = work.timer().restart();
        // Do not stall writing clients right after a sweep that has written. Each stall is followed
        // by a sweep, so stalls and sweeps could otherwise alternate forever, and starve those
        // clients.
        boolean followsSweep = chores.isSweep() && hasEffects;
        chores.chooseRound(turns.isStopped());
        if (!followsSweep) {
            work.pause().stallIfNeeded(writeDelay);
        }
    }

    /** Fixes the round's start time, its role as leader or follower, and the data that it sees. */
    void begin() {
        dispatcher.beginRound();
        long systemMillis = work.clock().read(startNanos);
        long millis = backend.beginRound(systemMillis, this::distrust);
        work.roundClock().beginRound(millis, systemMillis, startNanos);
        if (!backend.isOnlyWriter()) {
            keyspace.forgetStored();
        }
        dispatcher.updateExpiry();
        if (backend.isFollower() || backend.isRefreshed()) {
            backend.isolate(keyspace.overlay()); // another writer runs during the round
        } else {
            keyspace.overlay().budget().limitCommits(backend.committer().bytesMax() - marginBytes);
        }
        // Read the slots after a follower has taken its snapshot. In the other order, a shard split
        // in between could remove keys of these slots from the snapshot.
        SlotRange slots = backend.slots();
        boolean hasSplit = !slots.equals(keyspace.slots());
        keyspace.beginRound(
                millis,
                RoundState.of(backend.topology(), slots, backend.beginRankRound(work.ranks())));
        if (hasSplit || backend.isFollower()) {
            work.blocked().rerouteAll();
        }
        undoLog.beginRound();
    }

    /** Runs the sweep or the clients' turns, and starts the disk reads for their cache misses. */
    void run() {
        try {
            if (work.divisions().hasWork()) {
                work.divisions().step();
                // Do not count the work on a rank tree against the clients' time.
                startNanos = work.timer().restart();
            }
            chores.beginRound();
            if (chores.isSweep()) {
                chores.sweep();
                long nanos = work.timer().restart() - startNanos;
                work.statistics()
                        .spikes()
                        .record(LatencySpikes.Event.EXPIRE_CYCLE, keyspace.now(), nanos);
            } else if (turns.run(startNanos)) {
                work.statistics().add(Counter.TOTAL_ROUNDS, 1);
            }
        } finally {
            work.loaders().flush();
        }
    }

    /**
     * Runs the rest of the round after an {@link Offload}, and starts the disk reads for its cache
     * misses.
     */
    void resume() {
        turns.resumeAfterOffload();
        work.loaders().flush();
    }

    /** Passes the writes to the backend. The result completes on any thread. */
    CompletableFuture<@Nullable Void> commit() {
        roundTimer.beginCommit();
        heldBytes = work.outbox().bytes() + keyspace.overlay().bytes();
        work.memory().hold(heldBytes);
        try {
            Effects effects;
            try {
                undoLog.endRound();
            } finally {
                effects = keyspace.overlay().drain();
                hasEffects = !effects.buckets().isEmpty();
            }
            chores.count(effects);
            return backend.commit(effects, dispatcher.roundUsedData());
        } catch (RuntimeException | Error e) {
            return CompletableFuture.<@Nullable Void>failedFuture(e);
        }
    }

    /** Sends the replies. If the commit has failed, those that depend on it become errors. */
    void reply(@Nullable Throwable failure) {
        work.statistics().add(Counter.FAILED_COMMITS, failure == null ? 0 : 1);
        roundTimer.endCommit(hasEffects, keyspace.now());
        work.outbox().send(failure == null ? null : backend.errorsOf(failure, work.failures()));
    }

    /** Releases the round's memory and clients, and returns whether another round is due. */
    boolean end(boolean hasFailed) {
        work.memory().release(heldBytes);
        turns.endRound();
        if (hasFailed) {
            chores.setDue(false);
            work.ranks().discardRound();
            if (hasEffects) {
                work.blocked().recheckAll(); // the failed commit has undone the round's pops
            }
        }
        return turns.hasWork()
                || ((chores.isDue() || work.divisions().hasWork()) && !turns.isStopped())
                || (backend.isFollower() && !work.blocked().isEmpty());
    }

    /**
     * Invalidates all state derived from the data, such as rank trees, watches and client-side
     * caches, because the shard may have changed without key events.
     */
    void distrust() {
        work.ranks().drop(Range.all());
        undoLog.distrust();
        chores.distrust();
        work.watches().invalidateAll();
        work.blocked().recheckAll();
        invalidateCaches.run();
    }

    boolean hasUnfinishedCommand() {
        return work.parking().testInline(undoLog::hasRecords);
    }
}
