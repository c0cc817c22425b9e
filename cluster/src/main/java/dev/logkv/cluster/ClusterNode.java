package dev.logkv.cluster;

import dev.logkv.Options;
import dev.logkv.Resources;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.NodeSettings;
import dev.logkv.server.spi.Topology;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A running member of a cluster. It owns the node's parts, and drives those that are periodic. */
final class ClusterNode implements Cluster, NodeContext {
    private static final long TICK_MILLIS = 100;
    private static final long CHORES_MILLIS = 500;
    private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);

    private final NodeSettings settings;
    private final Identity identity;
    private final NodeDirectory directory;
    private final PeerNetwork network;
    private final RaftHost raft;
    private final Resources resources;
    private final Clocks clocks;
    private final Reports reports = new Reports(System::nanoTime);
    private final Gossip gossip = new Gossip(this, this::report);
    private final Broadcast broadcast = new Broadcast(this);
    private final Administration administration = new Administration(this);
    private final SnapshotSource snapshots;
    private final Problems problems = new Problems();

    private final Map<Integer, LocalShard> shards = new ConcurrentHashMap<>();
    private final Semaphore fetches = new Semaphore(1);
    private final ScheduledExecutorService ticks =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("logkv-cluster").daemon().factory());

    /** Runs what may block. */
    private final ScheduledExecutorService chores =
            Executors.newScheduledThreadPool(
                    2, Thread.ofPlatform().name("logkv-cluster-admin-", 0).daemon().factory());

    private final long run = new SecureRandom().nextLong();
    private final AtomicLong serial = new AtomicLong();
    private final AtomicBoolean isChangePending = new AtomicBoolean();
    private final AtomicBoolean hasEnded = new AtomicBoolean();

    private volatile @Nullable Observer observer;
    private volatile Placement placement;
    private volatile Topology topology;
    private volatile boolean isStopping;

    // The thread of the ticks only.
    private long exchangedNanos;

    ClusterNode(
            NodeSettings settings,
            Identity identity,
            NodeDirectory directory,
            PeerNetwork network,
            RaftHost raft)
            throws IOException {
        this.settings = settings;
        this.identity = identity;
        this.directory = directory;
        this.network = network;
        this.raft = raft;
        resources = Resources.own(settings.memoryBytes());
        clocks = new Clocks(settings.clock(), System::nanoTime);
        placement = directory.placement();
        snapshots = new SnapshotSource(this);
        snapshots.start();
        reports.retain(placement);
        reports.add(report());
        topology = TopologyView.of(this);
    }

    @Override
    public void start(Observer server) {
        observer = server;
        gossip.start();
        broadcast.start();
        administration.start();
        for (int index = 0; index < placement.replicas().size(); index++) {
            if (Files.exists(directory.shard(index))) {
                startShard(index);
            }
        }
        changed();
        var _ = ticks.scheduleWithFixedDelay(this::tick, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
        var _ =
                chores.scheduleWithFixedDelay(
                        this::doChores, 0, CHORES_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public Topology topology() {
        return topology;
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
    public CompletableFuture<@Nullable Void> remove(String memberId) {
        return administer(() -> administration.remove(memberId));
    }

    @Override
    public CompletableFuture<Optional<String>> rebalance() {
        return refreshAfter(CompletableFuture.supplyAsync(administration::rebalance, chores));
    }

    @Override
    public CompletableFuture<List<Digest>> digests() {
        return CompletableFuture.supplyAsync(
                () ->
                        replicas()
                                .map(replica -> replica.replicaStore().digest())
                                .sorted(Comparator.comparingInt(Digest::shard))
                                .toList(),
                chores);
    }

    @Override
    public void handOver() {
        isStopping = true;
        changed();
        long start = System.nanoTime();
        while (!hasEnded.get()
                && System.nanoTime() - start < HANDOVER_TIMEOUT.toNanos()
                && replicas().anyMatch(this::awaitsSuccessor)) {
            RetryException.pause();
        }
        refreshAfter(CompletableFuture.completedFuture(true)).join();
    }

    @Override
    public void close() {
        hasEnded.set(true);
        chores.shutdownNow();
        ticks.close();
        shards.values().forEach(LocalShard::beginClose);
        network.close();
        try (directory;
                raft) {
            for (LocalShard shard : shards.values()) {
                if (!shard.awaitClose(CLOSE_TIMEOUT)) {
                    throw new IllegalStateException(
                            "a replica has not stopped in "
                                    + CLOSE_TIMEOUT.toSeconds()
                                    + " seconds");
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            network.close();
        }
    }

    @Override
    public Identity identity() {
        return identity;
    }

    @Override
    public NodeDirectory directory() {
        return directory;
    }

    @Override
    public RaftHost raft() {
        return raft;
    }

    @Override
    public PeerNetwork network() {
        return network;
    }

    @Override
    public Reports reports() {
        return reports;
    }

    @Override
    public Clocks clocks() {
        return clocks;
    }

    @Override
    public Observer observer() {
        return Objects.requireNonNull(observer, "the node has not started");
    }

    @Override
    public Options.Builder storeOptions(Path store) {
        return settings.storeOptions().apply(store).resources(resources);
    }

    @Override
    public long memoryBytes() {
        return settings.memoryBytes();
    }

    @Override
    public Placement placement() {
        return placement;
    }

    @Override
    public synchronized void adopt(Placement next) {
        if (next.version() <= placement.version() || hasEnded.get()) {
            return;
        }
        try {
            directory.save(next);
        } catch (IOException e) {
            fail("cannot store the placement", e);
        }
        placement = next;
        changed();
    }

    @Override
    public @Nullable ShardReplica replica(int index) {
        LocalShard shard = shards.get(index);
        return shard == null ? null : shard.replica();
    }

    @Override
    public boolean mayLead() {
        return !isStopping && clocks.agrees(clocks.millis(), true);
    }

    @Override
    public void changed() {
        if (isChangePending.compareAndSet(false, true)) {
            try {
                ticks.execute(this::tick);
            } catch (RejectedExecutionException _) {
                // The node is closing.
            }
        }
    }

    @Override
    public void fail(String problem, Throwable cause) {
        if (hasEnded.compareAndSet(false, true)) {
            observer()
                    .failed(
                            new IllegalStateException(
                                    problem + ": " + Problems.rootMessage(cause), cause));
        } else {
            Problems.LOG.log(Level.DEBUG, problem, cause);
        }
    }

    private void tick() {
        try {
            boolean hasChanged = isChangePending.getAndSet(false);
            Placement current = placement;
            if (current.member(id()) == null && hasEnded.compareAndSet(false, true)) {
                observer().removed();
            }
            shards.values().removeIf(LocalShard::hasEnded);
            for (int index = 0; index < current.replicas().size() && !hasEnded.get(); index++) {
                if (current.replicas().get(index).contains(id()) && !shards.containsKey(index)) {
                    startShard(index);
                }
            }
            replicas().forEach(ShardReplica::checkTimeout);
            Report report = report();
            reports.retain(current);
            reports.add(report);
            clocks.retain(reports::isReachable);
            if (hasChanged
                    || System.nanoTime() - exchangedNanos
                            >= TimeUnit.MILLISECONDS.toNanos(reports.intervalMillis())) {
                exchangedNanos = System.nanoTime();
                gossip.exchange(report);
            }
            publishTopology(hasChanged);
        } catch (RuntimeException | Error e) {
            fail("the node has failed", e);
        }
    }

    private void publishTopology(boolean hasChanged) {
        Topology before = topology;
        Topology after = TopologyView.of(this);
        topology = after;
        boolean hasNewLeader = false;
        for (Topology.Shard shard : after.shards()) {
            if (!Objects.equals(shard.leader(), before.shards().get(shard.index()).leader())) {
                hasNewLeader = true;
                if (id().equals(shard.leader())) {
                    Problems.info(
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
                    placement.members().stream()
                            .map(member -> member.address().forNodes())
                            .collect(Collectors.toSet()));
            if (!clocks.agrees(clocks.millis(), true)) {
                problems.warn(
                        "this node's clock differs from most others' by more than 2 seconds, so it leads no shard");
            }
            snapshots.closeIdle();
            administration.adoptCommitted();
            administration.forgetLeavers();
        } catch (IOException | RuntimeException e) {
            if (!hasEnded.get()) {
                problems.warn(Problems.rootMessage(e));
            }
        }
    }

    private Report report() {
        long millis = clocks.millis();
        return new Report(
                id(),
                run,
                serial.incrementAndGet(),
                Encoder.VERSION,
                placement.version(),
                millis,
                shards.values().stream()
                        .mapToLong(LocalShard::headroomBytes)
                        .reduce(directory.root().toFile().getUsableSpace(), Math::min),
                mayLead(),
                shards.values().stream().map(shard -> shard.report(millis)).toList());
    }

    private void startShard(int index) {
        var shard = new LocalShard(this, placement.shard(index), fetches);
        shard.start();
        shards.put(index, shard);
    }

    private Stream<ShardReplica> replicas() {
        return shards.values().stream().flatMap(shard -> Stream.ofNullable(shard.replica()));
    }

    /** Returns whether a replica leads or is handing over, and another voter could take over. */
    private boolean awaitsSuccessor(ShardReplica replica) {
        return (replica.leads() || replica.isSuspended())
                && replica.configuration().voters().stream()
                        .flatMap(
                                voter ->
                                        Stream.ofNullable(
                                                voter.equals(id()) ? null : reports.recent(voter)))
                        .anyMatch(Report::mayLead);
    }

    private CompletableFuture<@Nullable Void> administer(Runnable action) {
        return refreshAfter(CompletableFuture.runAsync(action, chores))
                .<@Nullable Void>thenApply(_ -> null);
    }

    /** Completes when the topology shows what an action has done. */
    private <T extends @Nullable Object> CompletableFuture<T> refreshAfter(
            CompletableFuture<T> action) {
        return action.whenCompleteAsync((_, _) -> tick(), ticks);
    }
}
