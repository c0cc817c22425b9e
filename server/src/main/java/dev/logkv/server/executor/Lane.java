package dev.logkv.server.executor;

import dev.logkv.LogKV;
import dev.logkv.server.executor.Statistics.Counter;
import dev.logkv.server.keyspace.Key;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.spi.Committer;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.storage.Overlay;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the requests that have arrived for one store as one <i>round</i>, commits the round's writes
 * as one batch, and only then sends its replies. One round of a lane is in progress at a time, so
 * its commands are serial, and concurrent clients share a commit and its fsync.
 */
final class Lane {

    /** A round ends after the command whose writes or replies reach this size. */
    private static final long ROUND_BYTES_MAX = 1 << 20;

    // The capacity that the reply buffer keeps between rounds. A node may have many shards.
    private static final int HOME_BUFFER_BYTES = 4 << 20;
    private static final int SHARD_BUFFER_BYTES = 64 << 10;

    private final Executor executor;
    private final Lanes lanes;
    private final Committer committer;
    private final @Nullable Leadership leadership;
    private final Keyspace keyspace;
    private final Outbox outbox;
    private final BlockedClients blocked;
    private final Dispatcher dispatcher;
    private final Failures failures;
    private final ExpirySweep sweep;
    private final RoundTimer roundTimer;
    private final Turns turns;

    /** Whether a round is scheduled, running or being committed. */
    private boolean busy;

    /** Whether a round has run, and its replies have not been sent. */
    private boolean committing;

    private boolean sweepDue;
    private boolean lastRoundSwept;
    private boolean roundHasEffects;
    private long roundHeldBytes;

    /**
     * Creates a lane.
     *
     * @param store null for a lane without data
     * @param leadership null unless the store is a replica's
     */
    Lane(
            Executor executor,
            Lanes lanes,
            @Nullable LogKV store,
            Committer committer,
            @Nullable Leadership leadership) {
        this.executor = executor;
        this.lanes = lanes;
        this.committer = committer;
        this.leadership = leadership;
        dispatcher = executor.dispatcher();
        failures = executor.failures();
        // A command may start in an almost full round, and the two must fit into one commit.
        int commandBytesMax = executor.limits().commandBytesMax();
        long marginBytes = Math.min(ROUND_BYTES_MAX, committer.bytesMax() / 4);
        long roundBytesMax = Math.min(marginBytes, commandBytesMax / 4);
        keyspace =
                new Keyspace(
                        new Overlay(store, commandBytesMax, committer.bytesMax() - marginBytes),
                        new SplittableRandom(),
                        executor.shards());
        outbox =
                new Outbox(
                        executor,
                        new ReplyBuffer(
                                commandBytesMax,
                                leadership == null ? HOME_BUFFER_BYTES : SHARD_BUFFER_BYTES),
                        leadership == null);
        blocked = new BlockedClients(executor, this);
        roundTimer = new RoundTimer(executor);
        turns = new Turns(executor, lanes, this, roundTimer, roundBytesMax);
        sweep = new ExpirySweep(keyspace, dispatcher, failures, roundBytesMax);
    }

    /** Commits what the overlay has before the first round. */
    void commitInitialWrites() {
        try {
            committer.commit(keyspace.overlay().drain()).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    Keyspace keyspace() {
        return keyspace;
    }

    Outbox outbox() {
        return outbox;
    }

    BlockedClients blocked() {
        return blocked;
    }

    Committer committer() {
        return committer;
    }

    /** Returns whether this is a replica that did not lead its shard when the last round began. */
    boolean isFollower() {
        return leadership != null && !leadership.leads();
    }

    boolean isAttached() {
        return leadership == null || leadership.isAttached();
    }

    boolean isBusy() {
        return busy;
    }

    boolean isCommitting() {
        return committing;
    }

    /** Returns whether a key belongs to this lane's store. */
    boolean owns(Key key) {
        return leadership == null || leadership.owns(key);
    }

    boolean binds(Client client) {
        return turns.binds(client);
    }

    /** Queues a client that may have a request. */
    void enqueue(Client client) {
        client.lane = this;
        turns.add(client);
        scheduleRound();
    }

    /** Runs a job between two commands, before any further request. It may use the outbox. */
    void submit(Runnable job) {
        turns.add(job);
        scheduleRound();
    }

    void scheduleSweep() {
        sweepDue = true;
        scheduleRound();
    }

    void scheduleRound() {
        if (!busy) {
            busy = true;
            executor.loop().execute(this::runRound);
        }
    }

    /** Makes lookups leave expired keys in place whenever this lane must not write. */
    void updateExpiry() {
        keyspace.setKeepsExpired(executor.pause().isActive() || isFollower());
    }

    /** Stops reading the store. The remaining clients move to other lanes. */
    void detach() {
        Objects.requireNonNull(leadership).detach();
        keyspace.overlay().detach();
        distrustData();
        scheduleRound();
    }

    void runRound() {
        if (leadership != null && lanes.postpones(this)) {
            return;
        }
        long startNanos = executor.timer().restart();
        lastRoundSwept = sweepDue && !lastRoundSwept && !lanes.isStopping();
        try {
            beginRound(executor.clock().read(startNanos));
            if (lastRoundSwept) {
                runSweep();
            } else {
                turns.run(startNanos);
            }
        } catch (RuntimeException | Error e) {
            failures.ofCommand(e);
        } finally {
            commitRound(); // also if the heap is too full to log the failure
        }
    }

    private void beginRound(long clockMillis) {
        dispatcher.beginRound(this);
        if (leadership == null) {
            keyspace.beginRound(clockMillis);
            return;
        }
        keyspace.beginRound(leadership.beginRound(clockMillis, this::distrustData));
        updateExpiry();
        if (isFollower()) {
            keyspace.overlay().isolateRound(); // replication changes the store meanwhile
            blocked.rerouteAll();
        }
    }

    /** Discards what clients rely on, because the shard may have changed without any events. */
    private void distrustData() {
        executor.watches().invalidate(this::owns);
        blocked.recheckAll();
        if (executor.tracking().clientCount() > 0) {
            lanes.home().submit(executor.tracking()::invalidateAll);
        }
    }

    private void runSweep() {
        if (leadership == null) {
            executor.clients().closeIdle(keyspace.now(), executor.pubSub());
        }
        sweepDue = !executor.pause().isActive() && !isFollower() && sweep.run();
    }

    private void commitRound() {
        committing = true;
        roundTimer.beginCommit();
        roundHeldBytes = outbox.bytes() + keyspace.overlay().bytes();
        lanes.hold(roundHeldBytes);
        CompletableFuture<@Nullable Void> commit;
        try {
            Effects effects = keyspace.overlay().drain();
            roundHasEffects = !effects.buckets().isEmpty();
            commit =
                    leadership == null
                            ? committer.commit(effects)
                            : leadership.commit(effects, dispatcher.roundUsedData());
        } catch (RuntimeException | Error e) {
            commit = CompletableFuture.<@Nullable Void>failedFuture(e);
        }
        var _ =
                commit.isDone()
                        ? commit.whenComplete((_, failure) -> afterCommit(failure))
                        : commit.whenCompleteAsync(
                                (_, failure) -> afterCommit(failure), executor.loop());
    }

    private void afterCommit(@Nullable Throwable failure) {
        if (leadership == null || failure == null) {
            endRound(failure);
            return;
        }
        try {
            distrustData();
        } finally {
            leadership.whenRedirectable(failure, () -> endRound(failure));
        }
    }

    private void endRound(@Nullable Throwable failure) {
        executor.statistics().add(Counter.FAILED_COMMITS, failure == null ? 0 : 1);
        roundTimer.endCommit(roundHasEffects);
        try {
            outbox.send(failure == null ? null : errorsOf(failure));
        } catch (RuntimeException | Error e) {
            // Some client has lost a reply, and would take the next one for it.
            executor.clients().all().forEach(executor.clients()::kill);
            failures.ofCommand(e);
        } finally {
            outbox.clear();
            continueAfter(failure);
        }
    }

    private Function<Outbox.Dependence, String> errorsOf(Throwable failure) {
        if (leadership != null) {
            return leadership.errorsOf(failure);
        }
        String error = failures.ofCommit(failure);
        return _ -> error;
    }

    /** Starts the next round if there is work. */
    private void continueAfter(@Nullable Throwable failure) {
        committing = false;
        lanes.release(roundHeldBytes);
        turns.endRound();
        if (failure != null && roundHasEffects) {
            blocked.recheckAll(); // elements that the round had popped are back
        }
        sweepDue &= failure == null;
        busy =
                turns.hasWork()
                        || (sweepDue && !lanes.isStopping())
                        || (isFollower() && !blocked.isEmpty());
        if (busy) {
            // Unlike execute, this lets the event loop poll its sockets first.
            var _ = executor.schedule(this::runRound, 0);
        } else {
            lanes.becameIdle(this);
        }
    }
}
