package dev.logkv.cluster.node;

import dev.logkv.cluster.base.Activity;
import dev.logkv.cluster.base.Identity;
import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.base.RetryException;
import dev.logkv.cluster.placement.ClusterView;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.placement.Report;
import dev.logkv.cluster.placement.Reports;
import dev.logkv.cluster.raft.PeerNetwork;
import dev.logkv.cluster.raft.Peers;
import dev.logkv.cluster.raft.RaftHost;
import dev.logkv.cluster.replica.DiskShare;
import dev.logkv.cluster.replica.LocalShard;
import dev.logkv.cluster.replica.ReplicaListener;
import dev.logkv.cluster.replica.ShardReplica;
import dev.logkv.cluster.replica.ShardResources;
import dev.logkv.cluster.replica.SnapshotSource;
import dev.logkv.server.spi.BackupState;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.NodeSettings;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.Shortage;
import dev.logkv.server.spi.Topology;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A running member of a cluster. It creates and connects the node's components, and schedules two
 * periodic tasks.
 *
 * <p>The <i>tick</i> exchanges status {@linkplain Report reports} with the other nodes, publishes
 * the {@link Topology} by which the server routes requests, and starts newly assigned replicas. It
 * never waits for another node. The <i>chores</i> are the maintenance work that may block. The
 * package documentation lists all threads.
 */
final class ClusterNode implements Cluster, ReplicaListener {
    private static final long TICK_MILLIS = 100;
    private static final long CHORES_MILLIS = 500;

    // The extra delay between two ticks, and between two runs of the chores, on an idle node.
    private static final Duration IDLE_TICK_DELAY = Activity.IDLE_INTERVAL.minusMillis(TICK_MILLIS);
    private static final Duration IDLE_CHORES_DELAY = Duration.ofSeconds(5);

    private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(5);

    /**
     * The age at which the published topology is stale, as after a JVM pause or a blocked tick.
     * {@link #topology()} then shows no replica as up to date, so that stale information does not
     * make the cluster look healthy.
     */
    private static final long TOPOLOGY_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

    private final NodeDirectory directory;
    private final PeerNetwork network;
    private final NodeClock clock;
    private final ClusterView view;
    private final ShardResources resources;
    private final Gossip gossip;
    private final Broadcast broadcast;
    private final Administration administration;
    private final Growth growth;
    private final SnapshotSource snapshots;
    private final DiskProbe disk;
    private final NodeSettings.Policy policy;
    private final Problems problems;
    private final LocalShards shards;
    private final Reporter reporter;
    private final ScheduledExecutorService ticks =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("logkv-cluster").daemon().factory());

    /** Runs the work that may block: administrative requests, digests and periodic maintenance. */
    private final ScheduledThreadPoolExecutor chores =
            new ScheduledThreadPoolExecutor(
                    2, Thread.ofPlatform().name("logkv-cluster-admin-", 0).daemon().factory());

    private final Object formatLock = new Object();
    private CompletableFuture<@Nullable Void> formatChange =
            CompletableFuture.completedFuture(null);
    private final Runnable tick = Shortage.guard(this::tick, this::tickFailed);
    private final AtomicBoolean isChangePending = new AtomicBoolean();
    private final AtomicBoolean isNewsUrgent = new AtomicBoolean();
    private final AtomicBoolean hasEnded = new AtomicBoolean();

    private volatile @Nullable Observer observer;
    private volatile Topology topology;
    private volatile long topologyNanos;

    // Only the tick thread uses the following fields.
    private long exchangeNanos;
    private boolean hasNews;
    private CompletableFuture<?> recording = CompletableFuture.completedFuture(true);

    ClusterNode(
            NodeSettings settings,
            Identity identity,
            NodeDirectory directory,
            PeerNetwork network,
            RaftHost raft,
            NodeClock clock)
            throws IOException {
        this.directory = directory;
        this.network = network;
        this.clock = clock;
        Placement known = directory.placement();
        for (int index = 0; index < known.replicas().size(); index++) {
            var _ = DiskShare.storeBytesMax(settings, known.extent(index));
        }
        view = new ClusterView(identity.id(), known, clock);
        var peers = new Peers(network, identity);
        shards = new LocalShards(settings, directory, view, raft, peers, clock, this);
        resources = shards.resources();
        policy = settings.policy();

        problems = new Problems(clock);
        disk = new DiskProbe(directory, view, clock);
        reporter = new Reporter(view, shards, disk, clock, policy.zone());
        gossip =
                new Gossip(
                        view,
                        peers,
                        raft,
                        clock,
                        reporter::next,
                        this::applyPlacement,
                        this::changed);
        growth = new Growth(view, peers, directory, resources.clones(), this::replica);
        broadcast = new Broadcast(view, peers, clock);
        administration =
                new Administration(view, peers, clock, this::replica, this::applyPlacement);
        snapshots =
                new SnapshotSource(
                        directory.node().resolve("outgoing"), this::replica, peers, view, clock);
        snapshots.start();
        view.reports().retain(view.placement());
        view.reports().add(reporter.next());
        view.reports().setAnswers(view.id(), true);
        topology = TopologyView.of(view, this::replica);
        topologyNanos = clock.nanos();
        exchangeNanos = topologyNanos;
    }

    @Override
    public void start(Observer server) {
        observer = server;
        resources.raft().onThreadDeath(cause -> fail("a Raft thread has died", cause));
        // Start the pool's threads now. If a thread failed to start later, submitting a request
        // would throw although the request stays queued.
        chores.prestartAllCoreThreads();
        CompletableFuture.runAsync(shards::startStored, ticks).join();
        gossip.start();
        broadcast.start(server::received);
        administration.start(growth::sizes);
        growth.start(server, this::changed);
        resources.terms().serve(this::replica);
        changed();
        disk.start();
        var _ =
                ticks.scheduleWithFixedDelay(
                        Shortage.guard(this::tickAndRest, this::tickFailed),
                        0,
                        TICK_MILLIS,
                        TimeUnit.MILLISECONDS);
        var _ =
                chores.scheduleWithFixedDelay(
                        Shortage.periodic("maintain the cluster", this::doChores),
                        0,
                        CHORES_MILLIS,
                        TimeUnit.MILLISECONDS);
    }

    @Override
    public void reportBackups(IntFunction<BackupState> states) {
        reporter.backups = states;
    }

    @Override
    public Topology topology() {
        return clock.nanos() - topologyNanos < TOPOLOGY_NANOS_MAX
                ? topology
                : TopologyView.withoutProofs(topology);
    }

    @Override
    public void publish(Publication publication) {
        broadcast.publish(publication);
    }

    @Override
    public CompletableFuture<@Nullable Void> configure(String name, String value) {
        return administer(() -> administration.configure(name, value));
    }

    @Override
    public CompletableFuture<@Nullable Void> raiseFormat(int format) {
        // Callers share one attempt, which can occupy the chore thread for seconds.
        synchronized (formatLock) {
            if (formatChange.isDone()) {
                formatChange = administer(() -> administration.raiseFormat(format));
            }
            return formatChange;
        }
    }

    @Override
    public CompletableFuture<@Nullable Void> remove(String memberId) {
        return administer(() -> administration.remove(memberId));
    }

    @Override
    public CompletableFuture<@Nullable Void> cancelRemoval(String memberId) {
        return administer(() -> administration.cancelRemoval(memberId));
    }

    @Override
    public CompletableFuture<@Nullable Void> moveLeader(int shard, String memberId) {
        return administer(() -> administration.moveLeader(shard, memberId));
    }

    @Override
    public CompletableFuture<Optional<String>> rebalance() {
        return refreshAfter(CompletableFuture.supplyAsync(administration::rebalance, chores));
    }

    @Override
    public CompletableFuture<Optional<String>> split(int count) {
        return refreshAfter(CompletableFuture.supplyAsync(() -> growth.split(count), chores));
    }

    @Override
    public CompletableFuture<@Nullable Void> recover(int shard, String memberId) {
        return administer(() -> administration.recover(shard, memberId));
    }

    @Override
    public CompletableFuture<List<Digest>> digests() {
        view.activity().record();
        return CompletableFuture.supplyAsync(
                () ->
                        shards.replicas()
                                .map(replica -> replica.replicaStore().digest())
                                .sorted(Comparator.comparingInt(Digest::shard))
                                .toList(),
                chores);
    }

    @Override
    public void handOver() {
        view.beginStop();
        changed();
        long start = clock.nanos();
        while (!hasEnded.get()
                && clock.nanos() - start < HANDOVER_TIMEOUT.toNanos()
                && shards.replicas().anyMatch(this::awaitsSuccessor)) {
            RetryException.pause();
        }
        refreshAfter(CompletableFuture.completedFuture(true)).join();
    }

    @Override
    public void close() {
        hasEnded.set(true);
        view.activity().record();
        chores.shutdownNow();
        ticks.close();
        shards.all().forEach(LocalShard::beginClose);
        network.close();
        try (directory;
                disk;
                RaftHost _ = resources.raft()) {
            shards.awaitClose();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            network.close();
        }
    }

    @Override
    public void attach(Replica replica) {
        observer().attach(replica);
    }

    @Override
    public CompletableFuture<?> detach(Replica replica) {
        return observer().detach(replica);
    }

    /** Schedules an immediate tick, which reports the change to the server and the other nodes. */
    @Override
    public void changed() {
        isNewsUrgent.set(true);
        roleChanged();
    }

    /**
     * Schedules an immediate tick, which reports a replica's new Raft role to the server. The other
     * nodes are told one tick interval later: the voters already know, and exchanging reports is
     * costly and would delay the election, for which clients are waiting.
     */
    @Override
    public void roleChanged() {
        view.activity().record();
        if (isChangePending.compareAndSet(false, true)) {
            try {
                ticks.execute(tick);
            } catch (RejectedExecutionException _) {
                // The node is closing.
            }
        }
    }

    /**
     * Reports a fatal failure to the server, unless the node has already ended. The node is marked
     * as ended only afterwards, so a call that runs out of memory can be repeated.
     */
    @Override
    public void fail(String problem, Throwable cause) {
        if (!hasEnded.get()) {
            observer()
                    .failed(
                            new IllegalStateException(
                                    problem + ": " + Problems.rootMessage(cause), cause));
            hasEnded.set(true);
        } else {
            Problems.LOG.log(Level.DEBUG, problem, cause);
        }
    }

    /**
     * Stores and publishes a committed placement, which lists the members and assigns the replicas
     * to them. Ignores a placement that is not newer than the current version.
     */
    synchronized void applyPlacement(Placement next) {
        if (next.version() <= view.placement().version() || hasEnded.get()) {
            return;
        }
        if (!view.placement().fits(next)) {
            if (view.placement().isSupersededBy(next)) {
                fail(
                        "shard 0 was recovered without this node",
                        new IllegalStateException(
                                "the recovered cluster lacks a shard split that this node has applied; keep this node's directory, which may contain lost writes, and rejoin with an empty directory"));
            }
            problems.warn(
                    "ignoring version " + next.version() + " of the placement, which is invalid");
            return;
        }
        try {
            directory.save(next);
        } catch (IOException e) {
            fail("cannot store the placement", e);
        }
        view.setPlacement(next);
        changed();
    }

    /** Returns this node's replica of a shard if it is running, or null. */
    @Nullable ShardReplica replica(int index) {
        return shards.replica(index);
    }

    ClusterView view() {
        return view;
    }

    Peers peers() {
        return resources.peers();
    }

    private Observer observer() {
        return Objects.requireNonNull(observer, "the node has not started");
    }

    /** Runs a periodic tick, and delays the next one while the node is idle. */
    private void tickAndRest() {
        tick();
        if (!isSettled(topology)) {
            view.activity().record();
        }
        view.activity().tick();
        view.activity().awaitWhileIdle(IDLE_TICK_DELAY);
    }

    /** Returns whether all members answer, and no shard awaits an election, a move or a split. */
    private static boolean isSettled(Topology topology) {
        return topology.members().stream().allMatch(Topology.Member::isReachable)
                && topology.shards().stream().allMatch(Topology.Shard::isSettled);
    }

    private void tick() {
        boolean hasChanged = isChangePending.getAndSet(false);
        boolean isUrgent = isNewsUrgent.getAndSet(false);
        Placement current = view.placement();
        if (current.member(view.id()) == null && hasEnded.compareAndSet(false, true)) {
            observer().removed();
        }

        shards.all().forEach(LocalShard::watch);
        Report report = reporter.next();
        Reports reports = view.reports();
        reports.retain(current);
        reports.add(report);
        view.clocks().retain(reports::isHeard);
        view.tracker().update(current);
        if (hasChanged && !hasNews) {
            hasNews = true;
            exchangeNanos = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS);
        }
        if (isUrgent || clock.nanos() - exchangeNanos >= 0) {
            exchangeNanos = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(reports.intervalMillis());
            gossip.exchange(report, hasNews || isUrgent);
            hasNews = false;
        }
        publishTopology(hasChanged);
        // Start new replicas only after publishing, so that the server already knows their shards.
        shards.startAssigned(current, hasEnded::get);
        if (recording.isDone() && administration.knowsUnrecordedSplit()) {
            recording =
                    CompletableFuture.runAsync(
                            administration::recordSplit, Thread::startVirtualThread);
        }
    }

    /**
     * Handles a failure of the tick. If a thread could not be started, the next tick retries the
     * work. Any other failure stops the node.
     */
    private void tickFailed(Throwable cause) {
        if (Shortage.isOfThreads(cause)) {
            isChangePending.set(true);
            problems.warn(
                    "cannot start a thread, and will try again: " + Problems.rootMessage(cause));
        } else {
            fail("the node has failed", cause);
        }
    }

    private void publishTopology(boolean hasChanged) {
        Topology before = topology;
        Topology after = TopologyView.of(view, this::replica);
        topology = after;
        topologyNanos = clock.nanos();
        boolean hasNewLeader = false;
        for (Topology.Shard shard : after.shards()) {
            if (shard.index() >= before.shards().size()
                    || !Objects.equals(
                            shard.leader(), before.shards().get(shard.index()).leader())) {
                hasNewLeader = true;
                if (view.id().equals(shard.leader())) {
                    Problems.logLater(
                            Level.INFO,
                            "shard " + shard.index() + ": this node leads in term " + shard.term());
                }
            }
        }
        if (hasChanged || hasNewLeader) {
            observer().topologyChanged();
        }
    }

    private void doChores() {
        try {
            network.retain(
                    view.placement().members().stream()
                            .map(member -> member.address().forNodes())
                            .collect(Collectors.toSet()));
            if (!view.trustsClock()) {
                problems.warn(
                        "this node's clock differs from the other nodes' clocks by more than 2 seconds, so it becomes a leader only if no other node can");
            }
            if (view.fsyncs().millis() >= Topology.Member.SLOW_FSYNC_MILLIS) {
                problems.warn(
                        "this node's disk is slow, so it becomes a leader only if no other node can");
            }
            shards.replicas().forEach(gossip::keepConnected);
            snapshots.closeIdle();
            administration.maintain(policy.repairAfter());
        } catch (IOException | RuntimeException e) {
            if (!hasEnded.get()) {
                problems.warn(Problems.rootMessage(e));
            }
        }
        view.activity().awaitWhileIdle(IDLE_CHORES_DELAY);
    }

    /** Returns whether a replica leads or is handing over, and another voter could take over. */
    private boolean awaitsSuccessor(ShardReplica replica) {
        return (replica.leads() || replica.isSuspended())
                && replica.configuration().voters().stream()
                        .flatMap(voter ->
                                Stream.ofNullable(
                                        voter.equals(view.id())
                                                ? null
                                                : view.reports().recent(voter)))
                        .anyMatch(Report::mayLead);
    }

    private CompletableFuture<@Nullable Void> administer(Runnable action) {
        return refreshAfter(CompletableFuture.runAsync(action, chores))
                .<@Nullable Void>thenApply(_ -> null);
    }

    /**
     * Runs a tick after an action, and returns a future that completes with the action's result
     * once that tick has updated the topology.
     */
    private <T extends @Nullable Object> CompletableFuture<T> refreshAfter(
            CompletableFuture<T> action) {
        // Wake the chore and tick threads, which sleep while the node is idle.
        view.activity().record();
        return action.whenComplete((_, _) -> view.activity().record())
                .whenCompleteAsync((_, _) -> tick.run(), ticks);
    }
}
