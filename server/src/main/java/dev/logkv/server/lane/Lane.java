package dev.logkv.server.lane;

import dev.logkv.Range;
import dev.logkv.engine.serving.CacheOnly;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.Outbox;
import dev.logkv.server.connection.WatchedKeys;
import dev.logkv.server.keyspace.Key;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.measure.Delay;
import dev.logkv.server.measure.Latencies;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.Shortage;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.storage.Overlay;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the commands on one store serially, in <i>rounds</i>. A round runs the requests that have
 * arrived, commits their writes as one batch, and only then sends their replies. This class decides
 * when each stage of a {@link Round} runs; the package comment explains the design. During an
 * {@link Offload}, a shard thread runs the round's handlers instead of the event loop.
 */
public final class Lane implements Scheduler {

    /** The components of a lane, which {@link LaneFactory} builds. */
    record Parts(Workspace work, Turns turns, Chores chores, Offload offload, Round round) {}

    /** What a lane is doing. A round passes through these states in order, and may skip some. */
    private enum State {
        IDLE,
        /** A round waits for the event loop, or for {@link CommitMemory}. */
        SCHEDULED,
        /** The event loop runs the round's commands. */
        RUNNING,
        /**
         * A long command lets other tasks of the loop run, and then returns to {@link #RUNNING}.
         */
        POLLING,
        /** A shard thread runs the round's commands. The lane then returns to {@link #RUNNING}. */
        OFFLOADED,
        /** The round has run, and its replies have not been sent. */
        COMMITTING,
        /**
         * The lane runs and commits nothing any more; see {@link #abandon}. This state is final.
         */
        ABANDONED
    }

    private final boolean isHome;
    private final Consumer<Lane> onIdle;
    private final Workspace work;
    private final Turns turns;
    private final Chores chores;
    private final Offload offload;
    private final Round round;
    private final LongSupplier writeDelay;
    private final ArrayDeque<Runnable> afterOffload = new ArrayDeque<>();

    private State state = State.IDLE;

    Lane(boolean isHome, Consumer<Lane> onIdle, Function<Lane, Parts> assembly) {
        this.isHome = isHome;
        this.onIdle = onIdle;
        Parts parts = assembly.apply(this);
        work = parts.work();
        turns = parts.turns();
        chores = parts.chores();
        offload = parts.offload();
        round = parts.round();
        writeDelay = () -> state == State.ABANDONED ? 0 : chores.writeDelayMillis();
    }

    /**
     * Adds the layout marker to a new keyspace. Nothing is written until {@link #commitLayout}.
     *
     * @throws IllegalStateException if the store's reserved buckets hold other data
     */
    public void checkLayout() {
        if (work.backend().store() != null) {
            Layout.initialize(work.keyspace().overlay());
        }
    }

    /** Commits what {@link #checkLayout} has added, before the first round. */
    public void commitLayout() {
        try {
            work.backend().commit(work.keyspace().overlay().drain(), false).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    @Override
    public void enqueue(Client client) {
        turns.add(client);
        scheduleRound();
    }

    @Override
    public void submit(Client client, Consumer<Outbox> job) {
        client.pin(this);
        submit(() -> {
            client.unpin();
            job.accept(work.outbox());
        });
    }

    @Override
    public boolean isMidTurn(Client client) {
        return turns.isOpen(client);
    }

    @Override
    public void interruptTurn(Client client) {
        turns.interrupt(client);
    }

    @Override
    public boolean isFollower() {
        return work.backend().isFollower();
    }

    @Override
    public Delay delay() {
        return switch (state) {
            case RUNNING, POLLING, OFFLOADED -> Delay.COMMAND;
            case COMMITTING -> Delay.COMMIT;
            default -> !isHome && work.memory().isExhausted() ? Delay.MEMORY : turns.delay();
        };
    }

    /** Returns whether a follower's round would see only a part of some command's writes. */
    public boolean hasUnfinishedCommand() {
        return round.hasUnfinishedCommand();
    }

    /**
     * Registers a client's watch on a key outside any round, and so without reading the key. The
     * key counts as existing, so that a flush of its database aborts the client's transaction.
     */
    public void watch(WatchedKeys watcher, Key key) {
        work.watches().add(watcher, key, true, WatchedKeys.UNKNOWN_DEADLINE);
    }

    /** Returns the hash slots that the lane will own in its next round. */
    public SlotRange slots() {
        return work.backend().slots();
    }

    public boolean isBusy() {
        return state != State.IDLE;
    }

    public boolean isCommitting() {
        return state == State.COMMITTING;
    }

    /**
     * Delivers a pub/sub message from another lane or node, in order with the confirmations of
     * subscriptions. Call this only on the home lane, which is the server's first lane.
     *
     * @param dequeued runs when the message is no longer queued
     */
    public void deliver(Cluster.Publication publication, Runnable dequeued) {
        if (turns.isStopped()) {
            dequeued.run();
            return;
        }
        submit(() -> {
            dequeued.run();
            work.publisher().deliver(publication);
        });
    }

    /**
     * Schedules a round, which picks up the new topology. After a shard split, all watches are
     * invalidated at once: before that round, the new shard's lane could change a watched key and
     * run the watcher's transaction.
     */
    public void topologyChanged() {
        if (!work.watches().isEmpty() && !work.backend().slots().equals(work.keyspace().slots())) {
            work.watches().invalidateAll();
        }
        scheduleRound();
    }

    @Override
    public void scheduleSweep() {
        chores.setDue(true);
        scheduleRound();
    }

    @Override
    public void scheduleRound() {
        work.ticker().keepBusy();
        startRounds();
    }

    /**
     * Schedules the periodic sweep, a round of {@link Chores} such as expiry. Unlike other rounds,
     * a sweep does not by itself keep the server from becoming idle.
     */
    public void tick() {
        if (isBusy()) {
            work.ticker().keepBusy();
        }
        chores.setDue(true);
        startRounds();
    }

    @Override
    public void whenOnLoop(Runnable action) {
        if (isOffloaded()) {
            afterOffload.add(action);
        } else {
            if (state == State.ABANDONED) {
                work.threads().awaitIdle(); // its offload may still run
            }
            action.run();
        }
    }

    @Override
    public void interrupt(Runnable tasks) {
        enter(State.POLLING);
        try {
            work.outbox().sendIndependent();
            turns.routeAgain();
            CacheOnly.suspend(tasks);
        } catch (OutOfMemoryError e) {
            // One of the tasks may be half done, so abandon the round. The event loop then recovers
            // from the lack of memory.
            abandon();
            turns.stop();
            throw e;
        } finally {
            enter(State.RUNNING);
        }
    }

    /**
     * Returns what a planned handover waits for, or null if the lane keeps no {@link Deliveries}.
     */
    public Replica.@Nullable Drain drain() {
        Deliveries deliveries = work.deliveries();
        return deliveries == null ? null : new DeliveryDrain(this, deliveries);
    }

    /** Stops reading the store. The backend must be a follower from now on. */
    public void detach() {
        work.keyspace().overlay().detach();
        round.distrust();
        scheduleRound();
    }

    /**
     * Returns the snapshot from before the running offload, from which {@link EarlierState} serves
     * reads, or null if there is none.
     */
    public @Nullable Overlay earlierState() {
        return offload.earlierState();
    }

    /** Runs no further requests. The current round still commits and replies. */
    public void stop() {
        turns.stop();
    }

    /** Routes the queued clients of a stopped lane to another lane. */
    public void routeAgain() {
        turns.routeAgain();
    }

    /**
     * Drops the current round and runs no more, because the lane's state is unknown after an {@link
     * OutOfMemoryError}.
     */
    public void abandon() {
        state = State.ABANDONED;
    }

    /**
     * Releases an abandoned lane's replies, rank trees, cursors and snapshots. No thread may still
     * use the lane.
     */
    public void discard() {
        work.outbox().abandon("OOM the server's heap is exhausted");
        work.ranks().drop(Range.all());
        work.keyspace().overlay().discardViews();
        Overlay earlier = offload.earlierState();
        if (earlier != null) {
            earlier.discardViews();
        }
    }

    /**
     * Returns whether a command is using the keyspace, the dispatcher and the reply buffer, so that
     * other tasks must leave them alone.
     */
    boolean isOffloaded() {
        return state == State.OFFLOADED || state == State.POLLING;
    }

    Workspace workspace() {
        return work;
    }

    void submit(Runnable job) {
        turns.add(job);
        scheduleRound();
    }

    private void startRounds() {
        if (state == State.IDLE) {
            work.loop().execute(this::runRound);
            state = State.SCHEDULED;
        }
    }

    /** Changes the state, and returns true, unless the lane has been abandoned. */
    private boolean enter(State next) {
        state = state == State.ABANDONED ? state : next;
        occupyLoop(state == next && next != State.OFFLOADED ? delay() : null);
        return state == next;
    }

    private void occupyLoop(@Nullable Delay cause) {
        Latencies latencies = work.statistics().latencies();
        if (latencies != null) {
            latencies.delays().occupy(cause);
        }
    }

    private void runRound() {
        if (!isHome && work.memory().isExhausted()) {
            work.memory().postpone(this::runRound);
            return;
        }
        if (!enter(State.RUNNING)) {
            return;
        }
        try {
            round.plan(writeDelay);
            round.begin();
            CacheOnly.run(round::run);
        } catch (RuntimeException | Error e) {
            abandonIfShortage(e);
            work.failures().ofCommand(e);
        } finally {
            if (offload.isEmpty()) {
                commitRound();
            } else {
                beginOffload();
            }
        }
    }

    private void beginOffload() {
        if (!enter(State.OFFLOADED)) {
            return;
        }
        offload.start(this::endOffload);
        if (offload.earlierState() != null) {
            work.loop().execute(turns::routeAgain);
        }
    }

    private void endOffload() {
        if (!enter(State.RUNNING)) {
            return;
        }
        try {
            offload.release();
            CacheOnly.run(round::resume);
        } catch (RuntimeException | Error e) {
            closeClients(e);
        } finally {
            commitRound();
        }
    }

    private void commitRound() {
        if (!enter(State.COMMITTING)) {
            return;
        }
        CompletableFuture<@Nullable Void> commit = round.commit();
        occupyLoop(null);
        if (commit.isDone()) {
            afterCommit(Futures.failureOf(commit));
        } else {
            Futures.await(commit, work.loop(), this::afterCommit);
        }
        while (!afterOffload.isEmpty()) {
            afterOffload.remove().run();
        }
    }

    private void afterCommit(@Nullable Throwable failure) {
        if (failure == null) {
            endRound(null);
        } else {
            work.backend().afterFailure(failure, round::distrust, () -> endRound(failure));
        }
    }

    private void endRound(@Nullable Throwable failure) {
        if (state == State.ABANDONED) {
            return;
        }
        try {
            round.reply(failure);
        } catch (RuntimeException | Error e) {
            closeClients(e);
        } finally {
            if (state != State.ABANDONED) {
                work.outbox().clear();
                continueAfter(failure);
            }
        }
    }

    /** Starts the next round if there is work. */
    private void continueAfter(@Nullable Throwable failure) {
        state = State.SCHEDULED; // a client that the end of the round wakes needs no further task
        if (round.end(failure != null)) {
            // Unlike execute, this lets the event loop poll its sockets first.
            var _ = work.loop().schedule(this::runRound, 0, TimeUnit.MILLISECONDS);
        } else {
            state = State.IDLE;
            onIdle.accept(this);
        }
    }

    /**
     * Closes all connections after an unexpected failure. An unknown client may have lost a request
     * or a reply, and would match later replies to the wrong requests.
     */
    private void closeClients(Throwable failure) {
        abandonIfShortage(failure);
        work.clients().killAll();
        work.failures().ofCommand(failure);
    }

    /**
     * Abandons the lane and rethrows if the failure is a lack of memory or a {@link LinkageError}.
     * A command may then be half undone, so the round must not commit. The event loop handles the
     * rethrown error.
     */
    private void abandonIfShortage(Throwable failure) {
        if (Shortage.of(failure) != null || failure instanceof LinkageError) {
            abandon();
        }
        Shortage.rethrow(failure);
        if (failure instanceof LinkageError broken) {
            throw broken;
        }
    }
}
