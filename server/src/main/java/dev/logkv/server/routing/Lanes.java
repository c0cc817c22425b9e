package dev.logkv.server.routing;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Route;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.ClientSession;
import dev.logkv.server.connection.Clients;
import dev.logkv.server.connection.Owner;
import dev.logkv.server.connection.WatchedKeys;
import dev.logkv.server.keyspace.Key;
import dev.logkv.server.keyspace.Slots;
import dev.logkv.server.lane.Backend;
import dev.logkv.server.lane.EarlierState;
import dev.logkv.server.lane.Lane;
import dev.logkv.server.lane.LaneFactory;
import dev.logkv.server.lane.LoadingBackend;
import dev.logkv.server.lane.ShardThreads;
import dev.logkv.server.node.Node;
import dev.logkv.server.node.Stores;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Replica;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Creates, starts and stops a server's {@linkplain Lane lanes}. A <i>sweep</i> is a round of
 * background work, such as expiry.
 *
 * <p>A standalone server has only the <i>home</i> lane, with its store. On a cluster node, each
 * replica has its own lane. The home lane has no data there, so its rounds never wait.
 */
public final class Lanes {
    // How long a stopping node keeps redirecting clients after handing over its shards, in ticks of
    // 100 ms. The maximum applies while requests are waiting for a leader.
    private static final int REDIRECT_TICKS_MIN = 2;
    private static final int REDIRECT_TICKS_MAX = 30;

    private record Shard(Lane lane, ReplicaBackend backend, FollowerReads reads) {}

    private final Node node;
    private final CommandTable commands;
    private final ShardThreads threads;
    private final @Nullable Leaders leaders;
    private final @Nullable Switchover switchover;
    private final Map<Integer, Shard> shards = new HashMap<>();
    private final AtomicLong catchUps = new AtomicLong();

    /** The home lane and the replicas' lanes. A detached replica's lane stays until it is idle. */
    private final Set<Lane> all = new LinkedHashSet<>();

    private final Set<Lane> detached = new HashSet<>();
    private final CompletableFuture<@Nullable Void> stopped = new CompletableFuture<>();

    /** The action that replaces a loading server's home lane once that lane is idle, or null. */
    private @Nullable Runnable endOfLoading;

    private Backend homeBackend;

    // restart() replaces the factory and the home lane.
    private LaneFactory factory;
    private Lane home;

    /**
     * The read-only lane that answers while a large command or a busy script occupies the home
     * lane. Null until first needed.
     */
    private @Nullable Lane readers;

    private boolean stopRequested;
    private int redirectTicks;
    private boolean stopping;

    /**
     * Creates the home lane.
     *
     * @throws IllegalStateException if the store's reserved buckets hold other data
     */
    public Lanes(Node node, CommandTable commands, Backend homeBackend) {
        this.node = node;
        this.commands = commands;
        this.homeBackend = homeBackend;
        Cluster cluster = node.cluster();
        leaders = cluster == null ? null : new Leaders(cluster, node.clock());

        threads = new ShardThreads(node.loop(), node.limits(), node.statistics().busyThreads());
        createHome();
        home.checkLayout();
        String sentinelName = node.sentinelName();
        switchover =
                sentinelName == null || cluster == null || leaders == null
                        ? null
                        : new Switchover(
                                sentinelName,
                                cluster,
                                leaders,
                                home,
                                node.clients(),
                                node.pubSub());
        // Schedule a sweep after each pause, or frequent write stalls would starve the sweeps. Its
        // round also serves the blocked clients whose keys became ready during the pause.
        node.pause().onEnd(() -> all.forEach(Lane::scheduleSweep));
    }

    private void createHome() {
        boolean syncs = node.cluster() != null || homeBackend.committer().syncs();
        factory = new LaneFactory(node, commands, threads, syncs, this::ofKey);
        home = factory.create(homeBackend, null, this::becameIdle);
        all.add(home);
    }

    /**
     * Commits the layout marker (the format record) of a new keyspace, and starts the periodic
     * work.
     */
    public void start() {
        home.commitLayout();
        node.ticker().start(this::tick);
    }

    /**
     * Replaces the home lane of a loading server with one that has the store. All connections stay
     * open. Any thread may call this.
     *
     * @param backend the new backend, whose store must already have the layout marker
     * @param announce runs on the event loop, before any further request
     */
    public CompletableFuture<?> endLoading(Backend backend, Runnable announce) {
        return CompletableFuture.runAsync(
                () -> replaceHome(backend, announce), this::whenHomeHasStopped);
    }

    private void whenHomeHasStopped(Runnable action) {
        node.loop()
                .execute(() -> {
                    endOfLoading = action;
                    home.stop();
                    home.scheduleRound();
                });
    }

    private void replaceHome(Backend backend, Runnable announce) {
        Lane stoppedHome = home;
        all.remove(stoppedHome);
        factory.close();
        homeBackend = backend;
        createHome();
        for (Client client : node.clients().active()) {
            WatchedKeys watched = client.session().watched();
            if (!watched.isDirty(Long.MIN_VALUE)) {
                List<Key> keys = List.copyOf(watched.keys());
                watched.clear();
                keys.forEach(key -> home.watch(watched, key));
            }
        }
        announce.run();
        home.scheduleSweep();
        stoppedHome.routeAgain();
    }

    /**
     * Stops running requests. The result completes when the last round has been committed and its
     * replies have been passed to the transports. A node of a cluster first redirects its clients
     * for a moment. Any thread may call this.
     */
    public CompletableFuture<@Nullable Void> stop() {
        node.loop()
                .execute(() -> {
                    stopRequested = true;
                    node.ticker().keepBusy();
                    if (leaders == null || node.clients().active().isEmpty()) {
                        beginStop();
                    }
                });
        return stopped;
    }

    /**
     * Ends all lanes without committing their rounds, and closes all connections, since any client
     * may have lost a reply, a message or its place in a queue. Repeating this is harmless.
     */
    public void abandon() {
        all.forEach(Lane::abandon);
        if (readers != null) {
            readers.abandon();
        }
        node.clients()
                .dismissAll(
                        "OOM the server's heap is exhausted, so it closes this connection; a write without a reply may or may not have been stored");
    }

    /**
     * Replaces the {@linkplain #abandon abandoned} lanes of a standalone server. The new home lane
     * starts from the store alone, as after a crash, and so undoes a command that was committed in
     * part.
     */
    public void restart() {
        threads.awaitIdle();
        factory.close();
        if (readers != null) {
            readers.discard();
            readers = null;
        }
        home.discard();
        all.clear();
        createHome();
        node.ticker().repair();
        if (stopRequested) {
            beginStop();
        }
    }

    /**
     * Refuses new connections, and completes the future of {@link #stop} without waiting for the
     * {@linkplain #abandon abandoned} lanes.
     */
    public void halt() {
        node.clients().refuseNew();
        stopped.complete(null);
    }

    /** Waits for the threads of shards, replies and disk reads, after the event loop has ended. */
    public void close() {
        node.clients().close();
        threads.close();
        factory.close();
    }

    /** Implements {@link Cluster.Observer#objectionToSplit}, on any thread. */
    @Nullable String objectionToSplit(Stores stores) {
        if (switchover != null) {
            return "it serves Sentinel clients, which need one shard; switch them to a Redis Cluster client, and restart the node without --sentinel-name";
        }
        if (node.diskBound().bytesMax() != 0) {
            return "a split would temporarily exceed its --max-disk; restart the node without that option until the splits are done";
        }
        return stores.objectionToSplit();
    }

    /** Returns whether this is a standalone server that has no store yet. */
    boolean isLoading() {
        return homeBackend instanceof LoadingBackend;
    }

    boolean isStopRequested() {
        return stopRequested;
    }

    Lane home() {
        return home;
    }

    /** Returns the lane for a request on a standalone server. */
    Lane standalone(Client client, Command command) {
        return home.earlierState() != null && mayOvertake(client, command)
                ? withoutWaiting()
                : home;
    }

    /**
     * Returns the home lane, or the read-only lane while a large command or a busy script occupies
     * the home lane.
     */
    Lane withoutWaiting() {
        if ((home.earlierState() == null && busyError() == null) || stopping) {
            return home;
        }
        if (readers == null) {
            readers = factory.create(new EarlierState(home, homeBackend.store()), home, _ -> {});
        }
        return readers;
    }

    /**
     * Returns the {@code BUSY} error if a long-running script occupies the event loop, or else
     * null.
     */
    @Nullable String busyError() {
        return node.busyScripts().error();
    }

    /**
     * Watches a key while no command can read it: during loading, or a busy script. If this node
     * does not lead the key's shard, it cannot see changes, so the key counts as changed.
     */
    void watch(WatchedKeys watcher, Key key) {
        Lane lane = ofKey(key.name());
        if (lane == null || lane.isFollower()) {
            watcher.markDirty();
        } else {
            lane.watch(watcher, key);
        }
    }

    /** Returns whether a lane is the read-only lane, {@link #readers}. */
    boolean standsIn(@Nullable Owner lane) {
        return readers != null && readers.equals(lane);
    }

    /** Returns a router over these lanes, or null for a standalone server. */
    @Nullable Router router() {
        Cluster cluster = node.cluster();
        return cluster == null || leaders == null
                ? null
                : new Router(
                        cluster,
                        this,
                        leaders,
                        node.limits().commandBytesMax(),
                        switchover != null);
    }

    /** Returns the lane of a shard, or null if this node has no replica of it. */
    @Nullable Lane ofShard(int index) {
        Shard shard = shards.get(index);
        return shard == null ? null : shard.lane();
    }

    /** Returns the reads that wait for this node's replica of a shard, which must exist. */
    FollowerReads followerReads(int index) {
        return Objects.requireNonNull(shards.get(index)).reads();
    }

    void attach(Replica replica) {
        var reads =
                new FollowerReads(
                        replica, node.loop(), catchUps, node.staleReads(), node.statistics());
        var backend =
                new ReplicaBackend(
                        replica,
                        Objects.requireNonNull(node.cluster()),
                        Objects.requireNonNull(leaders),
                        reads);
        var lane = factory.create(backend, home, this::becameIdle);
        if (stopping) {
            lane.stop();
        }
        Optional.ofNullable(lane.drain()).ifPresent(replica::beforeHandover);
        shards.put(replica.shard(), new Shard(lane, backend, reads));
        all.add(lane);
        topologyChanged();
    }

    /** Stops reading a replica's store. Its lane's remaining requests are routed again. */
    void detach(Replica replica, Runnable afterwards) {
        Shard shard = shards.get(replica.shard());
        if (shard == null || !shard.backend().committer().equals(replica)) {
            afterwards.run();
            return;
        }
        shards.remove(replica.shard());
        shard.lane()
                .whenOnLoop(() -> {
                    try {
                        detached.add(shard.lane());
                        shard.backend().detach();
                        shard.lane().detach();
                    } finally {
                        afterwards.run();
                    }
                });
    }

    /** Lets each lane find out whether it leads, and routes the waiting requests again. */
    void topologyChanged() {
        all.forEach(Lane::topologyChanged);
        Objects.requireNonNull(leaders).retry();
        if (switchover != null) {
            switchover.topologyChanged();
        }
    }

    /**
     * Returns whether a request may run in the read-only lane, ahead of a large command. Requests
     * that involve key tracking, blocking or subscriptions may not: only the home lane sees key
     * changes, and orders messages with subscription changes.
     */
    private static boolean mayOvertake(Client client, Command command) {
        ClientSession session = client.session();
        if (command.has(Flag.HANDSHAKE)) {
            return command.route() != Route.HOME_LANE
                    || (!session.isSubscribed() && session.tracker() == null);
        }
        // Let a read overtake only if no more input follows it. Otherwise the large command could
        // take effect between two requests of the client's pipeline.
        return command.isDeferrable()
                && !command.has(Flag.BLOCKING)
                && session.tracker() == null
                && client.input().queuedBytes() == 0;
    }

    private @Nullable Lane ofKey(byte[] name) {
        Cluster cluster = node.cluster();
        return cluster == null ? home : ofShard(cluster.topology().shardOf(Slots.of(name)).index());
    }

    private void becameIdle(Lane lane) {
        Runnable replacement = endOfLoading;
        if (replacement != null) {
            endOfLoading = null;
            replacement.run();
        }
        if (detached.remove(lane)) {
            all.remove(lane);
        }
        if (stopping && all.stream().noneMatch(Lane::isBusy)) {
            Clients clients = node.clients();
            clients.all().stream()
                    .filter(client -> client.transport().isInProcess())
                    .forEach(clients::kill);
            stopped.complete(null);
        }
    }

    /**
     * Runs the periodic work: the shutdown countdown, client timeouts, statistics and sweeps. A
     * sweep also tells a replica's lane whether it still leads its shard.
     */
    private void tick() {
        node.clients().sampleWaits(); // before the requests that wait for a leader are queued again
        if (stopRequested
                || node.clients().needsTicks()
                || (leaders != null && leaders.hasWaiters())) {
            node.ticker().keepBusy();
        }
        if (leaders != null) {
            if (stopRequested
                    && !stopping
                    && ++redirectTicks
                            >= (leaders.hasWaiters() ? REDIRECT_TICKS_MAX : REDIRECT_TICKS_MIN)) {
                beginStop();
            }
            leaders.retry();
        }
        if (!stopping) {
            // Use separate tasks, so that a failure in any of them cannot skip the sweeps below.
            node.loop().execute(node.clients()::closeIdle);
            node.loop().execute(node.clients()::tick);
            node.loop().execute(() -> node.statistics().sample(System.nanoTime()));
        }
        all.forEach(Lane::tick);
    }

    private void beginStop() {
        stopping = true;
        node.clients().refuseNew();
        if (leaders != null) {
            leaders.stop();
        }
        all.forEach(Lane::stop);
        home.scheduleRound();
    }
}
