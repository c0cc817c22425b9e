package dev.logkv.server.lane;

import dev.logkv.CacheOnly;
import dev.logkv.server.command.Flag;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.Clients;
import dev.logkv.server.connection.Outbox;
import dev.logkv.server.connection.Owner;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.connection.Retry;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.measure.LatencySpikes;
import dev.logkv.server.measure.Statistics;
import dev.logkv.server.measure.Statistics.Counter;
import dev.logkv.server.measure.WallClock;
import dev.logkv.server.node.Failures;
import dev.logkv.server.node.Monitors;
import dev.logkv.server.node.Node;
import dev.logkv.server.node.Pause;
import dev.logkv.server.node.Tracking;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.Shortage;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Splitting;
import dev.logkv.server.spi.Topology;
import dev.logkv.server.storage.Overlay;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The rounds of one store. A round runs the requests that have arrived, commits their writes as one
 * batch, and only then sends their replies. The package comment has the argument.
 */
public final class Lane implements Owner {

    /** How often a lane should be {@linkplain #scheduleSweep asked} to delete expired keys. */
    public static final long SWEEP_INTERVAL_MILLIS = 100;

    /** A round ends after the command whose writes or replies reach this size. */
    private static final long ROUND_BYTES_MAX = 1 << 20;

    // The capacity that the reply buffer keeps between rounds. A node may have many shards.
    private static final int HOME_BUFFER_BYTES = 4 << 20;
    private static final int SHARD_BUFFER_BYTES = 64 << 10;

    private final ScheduledExecutorService loop;
    private final WallClock clock;
    private final Statistics statistics;
    private final Failures failures;
    private final Clients clients;
    private final Tracking tracking;
    private final Pause pause;
    private final CommitMemory memory;
    private final Loaders loaders;
    private final ShardThreads threads;
    private final Monitors monitors;
    private final Parking parking;
    private final @Nullable Cluster cluster;
    private final Backend backend;
    private final Lane home;
    private final Consumer<Lane> onIdle;

    private final Keyspace keyspace;
    private final long marginBytes;
    private final UndoLog undoLog;
    private final Rehearsals rehearsals;
    private final Outbox outbox;
    private final Watches watches = new Watches();
    private final BlockedClients blocked;
    private final Publisher publisher;
    private final CommandTimer timer;
    private final RoundTimer roundTimer;
    private final Dispatcher dispatcher;
    private final Turns turns;
    private final Offload offload;
    private final ExpirySweep sweep;
    private final long roundBytesMax;
    private final LongSupplier writeDelay = this::writeDelayMillis;

    /** Null unless the lane has a store with a disk bound. */
    private final @Nullable Evictor evictor;

    /** Null unless this is the lane of a replica that serves Sentinel clients. */
    private final @Nullable Deliveries deliveries;

    private final @Nullable Splitter splitter;

    /** Whether a round is scheduled, running or being committed. */
    private boolean busy;

    /** Whether a round has run, and its replies have not been sent. */
    private boolean committing;

    /** Whether a shard thread has the keyspace, the dispatcher and the reply buffer. */
    private boolean isOffloaded;

    /** Null unless this lane of a standalone server is offloaded. */
    private @Nullable Overlay earlierState;

    private final ArrayDeque<Runnable> afterOffload = new ArrayDeque<>();

    /** Whether it runs and commits nothing any more. */
    private boolean isAbandoned;

    private boolean sweepDue;
    private boolean lastRoundSwept;
    private boolean roundHasEffects;
    private long roundHeldBytes;

    /**
     * Creates a lane.
     *
     * @param home the server's first lane, or null if this is it
     * @param onIdle learns that a round has ended, and no other is due
     */
    public Lane(
            Node node,
            Backend backend,
            CommitMemory memory,
            Parking parking,
            ShardThreads threads,
            @Nullable Lane home,
            Consumer<Lane> onIdle) {
        this.backend = backend;
        this.memory = memory;
        this.threads = threads;
        this.home = home == null ? this : home;
        this.onIdle = onIdle;
        loop = node.loop();
        clock = node.clock();
        statistics = node.statistics();
        failures = node.failures();
        clients = node.clients();
        tracking = node.tracking();
        pause = node.pause();
        monitors = node.monitors();
        this.parking = parking;
        loaders = parking.loaders();

        // A command may start in an almost full round, and the two must fit into one commit.
        int commandBytesMax = node.limits().commandBytesMax();
        long commitBytesMax = backend.committer().bytesMax();
        marginBytes = Math.min(ROUND_BYTES_MAX, commitBytesMax / 4);
        roundBytesMax = Math.min(marginBytes, commandBytesMax / 4);
        cluster = node.cluster();
        boolean isSentinel = node.sentinelName() != null;
        var overlay = new Overlay(backend.store(), commandBytesMax, commitBytesMax - marginBytes);
        int shards = cluster == null ? 0 : cluster.topology().shards().size();
        keyspace = new Keyspace(overlay, new SplittableRandom(), shards);
        evictor =
                node.diskBound().bytesMax() == 0
                                || backend.store() == null
                                || backend instanceof EarlierState
                        ? null
                        : new Evictor(
                                this,
                                backend,
                                node.diskBound(),
                                loaders,
                                failures,
                                commandBytesMax / Math.max(1, shards));
        undoLog = new UndoLog(backend, evictor, overlay, failures, statistics);
        keyspace.setRoomCheck(() -> backend.committer().hasRoomFor(ROUND_BYTES_MAX));
        rehearsals = parking.rehearsalsOf(keyspace, backend);
        int bufferBytes = home == null ? HOME_BUFFER_BYTES : SHARD_BUFFER_BYTES;
        var replies = new ReplyBuffer(commandBytesMax, bufferBytes);
        outbox = new Outbox(this, clients, statistics, replies, home == null, isSentinel);

        blocked = new BlockedClients(this, keyspace, pause, parking, loop);
        publisher = new Publisher(node.pubSub(), cluster, outbox, home);
        timer = new CommandTimer();
        roundTimer = new RoundTimer(statistics);
        var events =
                new KeyEvents(
                        keyspace,
                        outbox,
                        watches,
                        blocked,
                        publisher,
                        tracking,
                        parking,
                        statistics,
                        failures);
        keyspace.keepEventsIf(events::isObserved);
        var tally = new Tally(statistics, node.slowLog(), monitors);
        var savepoints =
                new Savepoints(
                        keyspace,
                        evictor,
                        backend,
                        undoLog,
                        outbox,
                        node.acl(),
                        tracking,
                        timer,
                        tally,
                        statistics,
                        failures);
        dispatcher =
                new Dispatcher(
                        this, savepoints, events, node.acl(), pause, parking, timer, statistics);
        // A standalone server has only one offload. At the limit itself, the loop gives the error.
        long shareBytes = cluster == null ? commandBytesMax - 1 : node.limits().shareBytes();
        offload =
                new Offload(
                        this,
                        dispatcher,
                        tally,
                        timer,
                        clients,
                        failures,
                        shareBytes,
                        roundBytesMax);
        turns =
                new Turns(
                        this,
                        dispatcher,
                        offload,
                        clients,
                        failures,
                        timer,
                        roundTimer,
                        node.limits().roundNanosMax(),
                        roundBytesMax);
        sweep = new ExpirySweep(this, dispatcher, parking, failures, roundBytesMax);
        Splitting splitting = backend.splitting();
        splitter =
                splitting == null
                        ? null
                        : new Splitter(
                                this,
                                Objects.requireNonNull(backend.store()),
                                splitting,
                                loaders,
                                roundBytesMax / 2);
        deliveries =
                isSentinel && home != null
                        ? new Deliveries(this, parking, clock, roundBytesMax)
                        : null;
    }

    /**
     * Adds the layout marker to a new keyspace. Nothing is written until {@link #commitLayout}.
     *
     * @throws IllegalStateException if the store's reserved buckets hold other data
     */
    public void checkLayout() {
        if (backend.store() != null) {
            Layout.initialize(keyspace.overlay());
        }
    }

    /** Commits what {@link #checkLayout} has added, before the first round. */
    public void commitLayout() {
        try {
            backend.commit(keyspace.overlay().drain(), false).join();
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
        submit(
                () -> {
                    client.unpin();
                    job.accept(outbox);
                });
    }

    @Override
    public boolean isFollower() {
        return backend.isFollower();
    }

    /** Returns whether a follower's round would see only a part of some command's writes. */
    public boolean hasUnfinishedCommand() {
        return parking.testInline(undoLog::hasRecords);
    }

    /** Returns the slots of the next round. */
    public SlotRange slots() {
        return backend.slots();
    }

    public boolean isBusy() {
        return busy;
    }

    public boolean isCommitting() {
        return committing;
    }

    /**
     * Delivers a message from another lane or node, in order with the confirmations of
     * subscriptions. This must be the home lane.
     *
     * @param dequeued runs when the message is no longer queued
     */
    public void deliver(Cluster.Publication publication, Runnable dequeued) {
        if (turns.isStopped()) {
            dequeued.run();
            return;
        }
        submit(
                () -> {
                    dequeued.run();
                    publisher.deliver(publication);
                });
    }

    /**
     * Schedules a round, which finds out what has changed. After a split, watches cannot wait for
     * it: the new shard's lane may change their keys and run their transactions first.
     */
    public void topologyChanged() {
        if (!watches.isEmpty() && !backend.slots().equals(keyspace.slots())) {
            watches.invalidateAll();
        }
        scheduleRound();
    }

    public void scheduleSweep() {
        sweepDue = true;
        scheduleRound();
    }

    public void scheduleRound() {
        if (!busy) {
            loop.execute(this::runRound);
            busy = true;
        }
    }

    /** Runs an action that uses the lane's state outside a round: now, or after its offload. */
    public void whenOnLoop(Runnable action) {
        if (isOffloaded) {
            afterOffload.add(action);
        } else {
            action.run();
        }
    }

    /** Stops reading the store. The backend must be a follower from now on. */
    public void detach() {
        keyspace.overlay().detach();
        distrustData();
        scheduleRound();
    }

    /**
     * Returns the data before the running offload, if {@link EarlierState} may serve it; else null.
     */
    public @Nullable Overlay earlierState() {
        return earlierState;
    }

    /** Runs no further requests. The current round still commits and replies. */
    public void stop() {
        turns.stop();
    }

    /**
     * Drops the current round and all later ones, whose state is unknown after a lack of memory.
     */
    public void abandon() {
        isAbandoned = true;
    }

    /** Releases what an abandoned lane holds of its store. No thread may still use the lane. */
    public void discard() {
        outbox.abandon("OOM the server's heap is exhausted");
        keyspace.overlay().discardViews();
        if (earlierState != null) {
            earlierState.discardViews();
        }
    }

    boolean isOffloaded() {
        return isOffloaded;
    }

    /**
     * A store with all keys has no other to run beside. But a request that commits in parts gets a
     * thread in any case, even if the node has been given none.
     */
    boolean prefersThread(Run request) {
        return request.place() == Retry.Place.THREAD
                || (keyspace.isPartial()
                        && threads.isEnabled()
                        && request.place() == Retry.Place.ANY);
    }

    /**
     * Monitors expect one order of execution. A stall's timer asks the committer for room, as a
     * shard thread would.
     */
    boolean mayOffload(Client client, Run request) {
        return !(backend instanceof EarlierState)
                && monitors.isEmpty()
                && !pause.isActive()
                && isLocal(client, request);
    }

    /**
     * If the shard has split since the request was routed, the dispatcher has it routed again. Only
     * the threads of a cluster have interpreters.
     */
    boolean isLocal(Client client, Run request) {
        return cluster == null
                ? request.runsOnCopy(client.session())
                        && !request.runs(client.session(), each -> each.has(Flag.RUNS_SCRIPT))
                : request.isShardLocal(client.session())
                        && request.shard().equals(keyspace.slots());
    }

    int shard() {
        return backend.shard();
    }

    Keyspace keyspace() {
        return keyspace;
    }

    Rehearsals rehearsals() {
        return rehearsals;
    }

    Outbox outbox() {
        return outbox;
    }

    Watches watches() {
        return watches;
    }

    BlockedClients blocked() {
        return blocked;
    }

    Publisher publisher() {
        return publisher;
    }

    @Nullable Deliveries deliveries() {
        return deliveries;
    }

    Executor loop() {
        return loop;
    }

    private void submit(Runnable job) {
        turns.add(job);
        scheduleRound();
    }

    private void runRound() {
        if (isAbandoned) {
            return;
        }
        if (!equals(home) && memory.isExhausted()) {
            memory.postpone(this::runRound);
            return;
        }
        long startNanos = timer.restart();
        boolean followsSweep = lastRoundSwept && roundHasEffects;
        lastRoundSwept = sweepDue && !lastRoundSwept && !turns.isStopped();
        try {
            if (!followsSweep) { // or the sweep, which runs first after a stall, starves the
                // writers
                pause.stallIfNeeded(writeDelay);
            }
            beginRound(clock.read(startNanos));
            CacheOnly.run(() -> runCommands(startNanos));
        } catch (RuntimeException | Error e) {
            abandonIfShortage(e);
            failures.ofCommand(e);
        } finally {
            endCommands();
        }
    }

    private void endCommands() {
        if (isAbandoned) {
            return;
        }
        if (offload.isEmpty()) {
            commitRound();
        } else {
            beginOffload();
        }
    }

    /**
     * A command may be half undone, so the round must not commit. The event loop repairs the rest.
     */
    private void abandonIfShortage(Throwable failure) {
        isAbandoned |= Shortage.of(failure) != null || failure instanceof LinkageError;
        Shortage.rethrow(failure);
        if (failure instanceof LinkageError broken) {
            throw broken;
        }
    }

    private void beginOffload() {
        isOffloaded = true;
        memory.hold(clients.limits().shareBytes());
        offload.begin();
        if (cluster == null) {
            freezeEarlierState();
        }
        threads.run(() -> CacheOnly.run(offload::run), this::endOffload);
        if (earlierState != null) {
            loop.execute(turns::routeAgain);
        }
    }

    private void freezeEarlierState() {
        try {
            earlierState = keyspace.overlay().freeze();
        } catch (RuntimeException | Error e) {
            failures.ofCommand(e); // the reads then wait
        }
    }

    private void endOffload() {
        isOffloaded = false;
        if (isAbandoned) {
            return;
        }
        try {
            memory.release(clients.limits().shareBytes());
            Overlay earlier = earlierState;
            earlierState = null;
            if (earlier != null) {
                var _ = earlier.drain();
            }
            CacheOnly.run(turns::resumeAfterOffload);
            loaders.flush();
        } catch (RuntimeException | Error e) {
            abandonIfShortage(e);
            clients.killAll(); // some client has lost a reply or its turn
            failures.ofCommand(e);
        } finally {
            if (!isAbandoned) {
                commitRound();
                while (!afterOffload.isEmpty()) {
                    afterOffload.remove().run();
                }
            }
        }
    }

    private void runCommands(long startNanos) {
        try {
            if (deliveries != null && !isFollower() && !pause.isActive()) {
                deliveries.settle(dispatcher);
            }
            if (lastRoundSwept) {
                sweepDue = evictor != null && mayEvict() && evictor.run(dispatcher, roundBytesMax);
                if (!pause.isActive()
                        && !isFollower()
                        && (splitter == null || splitter.run(dispatcher))) {
                    sweepDue |= splitter != null && splitter.isDue();
                    sweepDue |= sweep.run();
                }
                statistics
                        .spikes()
                        .record(
                                LatencySpikes.Event.EXPIRE_CYCLE,
                                keyspace.now(),
                                timer.restart() - startNanos);
            } else if (turns.run(startNanos)) {
                statistics.add(Counter.TOTAL_ROUNDS, 1);
            }
        } finally {
            loaders.flush();
        }
    }

    private long writeDelayMillis() {
        return isAbandoned
                ? 0
                : Math.max(
                        backend.committer().writeDelayMillis(),
                        evictor == null ? 0 : evictor.writeDelayMillis());
    }

    /** Eviction continues while writers wait for it, but not while the store itself stalls. */
    private boolean mayEvict() {
        return !isFollower()
                && (!pause.isActive()
                        || (pause.isOnlyStalled() && backend.committer().writeDelayMillis() == 0));
    }

    private void beginRound(long clockMillis) {
        dispatcher.beginRound();
        keyspace.beginRound(backend.beginRound(clockMillis, this::distrustData));
        Topology topology = cluster == null ? null : cluster.topology();
        keyspace.setAllowsAllDatabases(topology == null || Keyspace.databasesOf(topology) > 1);
        keyspace.setMayRaiseLayout(topology == null || topology.format() >= 2);
        dispatcher.updateExpiry();
        if (isFollower()) {
            backend.isolate(keyspace.overlay()); // replication changes the store meanwhile
            blocked.rerouteAll();
        } else {
            keyspace.overlay().limitCommits(backend.committer().bytesMax() - marginBytes);
        }
        // After a follower's snapshot, so that none of these slots' keys has been dropped in it.
        SlotRange slots = backend.slots();
        if (!slots.equals(keyspace.slots())) {
            keyspace.setSlots(slots);
            blocked.rerouteAll();
        }
        undoLog.beginRound();
    }

    /** Discards what clients rely on, because the shard may have changed without any events. */
    private void distrustData() {
        undoLog.distrust();
        if (splitter != null) {
            splitter.reset();
        }
        if (deliveries != null) {
            deliveries.distrust();
        }
        if (evictor != null) {
            evictor.distrust();
        }
        watches.invalidateAll();
        blocked.recheckAll();
        if (tracking.clientCount() > 0) {
            home.submit(() -> tracking.invalidateAll(home.outbox));
        }
    }

    private void commitRound() {
        committing = true;
        roundTimer.beginCommit();
        roundHeldBytes = outbox.bytes() + keyspace.overlay().bytes();
        memory.hold(roundHeldBytes);
        CompletableFuture<@Nullable Void> commit;
        try {
            Effects effects;
            try {
                undoLog.endRound();
            } finally {
                effects = keyspace.overlay().drain();
                roundHasEffects = !effects.buckets().isEmpty();
            }
            sweepDue |= evictor != null && evictor.count(effects);
            commit = backend.commit(effects, dispatcher.roundUsedData());
        } catch (RuntimeException | Error e) {
            commit = CompletableFuture.<@Nullable Void>failedFuture(e);
        }
        if (commit.isDone()) {
            afterCommit(Outcome.failureOf(commit));
        } else {
            Outcome.await(commit, loop, this::afterCommit);
        }
    }

    private void afterCommit(@Nullable Throwable failure) {
        if (failure == null) {
            endRound(null);
        } else {
            backend.afterFailure(failure, this::distrustData, () -> endRound(failure));
        }
    }

    private void endRound(@Nullable Throwable failure) {
        if (isAbandoned) {
            return;
        }
        statistics.add(Counter.FAILED_COMMITS, failure == null ? 0 : 1);
        roundTimer.endCommit(roundHasEffects, keyspace.now());
        try {
            outbox.send(failure == null ? null : backend.errorsOf(failure));
        } catch (RuntimeException | Error e) {
            abandonIfShortage(e);
            clients.killAll(); // one has lost a reply, and would take the next one for it
            failures.ofCommand(e);
        } finally {
            if (!isAbandoned) {
                outbox.clear();
                continueAfter(failure);
            }
        }
    }

    /** Starts the next round if there is work. */
    private void continueAfter(@Nullable Throwable failure) {
        committing = false;
        memory.release(roundHeldBytes);
        turns.endRound();
        if (failure != null && roundHasEffects) {
            blocked.recheckAll(); // elements that the round had popped are back
        }
        sweepDue &= failure == null;
        busy =
                turns.hasWork()
                        || (sweepDue && !turns.isStopped())
                        || (isFollower() && !blocked.isEmpty());
        if (busy) {
            // Unlike execute, this lets the event loop poll its sockets first.
            var _ = loop.schedule(this::runRound, 0, TimeUnit.MILLISECONDS);
        } else {
            onIdle.accept(this);
        }
    }
}
