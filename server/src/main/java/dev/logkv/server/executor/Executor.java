package dev.logkv.server.executor;

import dev.logkv.LogKV;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.executor.Statistics.Counter;
import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.resp.RequestParser;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Committer;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.storage.Overlay;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The server's state in memory, and the entry point for transports and commands. Requests run in
 * {@link Rounds}. All methods must be called on the event loop, unless they say otherwise.
 */
public final class Executor {
    private final ScheduledExecutorService loop;
    private final @Nullable Cluster cluster;
    private final List<Replica> replicas = new CopyOnWriteArrayList<>();
    private final Limits limits;
    private final @Nullable Password password;
    private final WallClock clock;
    private final Keyspace keyspace;
    private final CommandTable commands = new CommandTable();
    private final Watches watches = new Watches();
    private final Statistics statistics = new Statistics();
    private final SlowLog slowLog;
    private final Clients clients;
    private final PubSub pubSub;
    private final BlockedClients blocked;
    private final Tracking tracking;
    private final Pause pause = new Pause(this);
    private final Rounds rounds;
    private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();
    private long lastClientId;

    /**
     * Opens the keyspace of a store. The caller then fills the {@linkplain #commands command table}
     * and calls {@link #start}. These steps may run on any one thread.
     *
     * @param password null if clients need none
     * @throws IllegalStateException if the store's reserved buckets hold other data
     */
    public Executor(
            LogKV store,
            Committer committer,
            ScheduledExecutorService loop,
            InstantSource time,
            Limits limits,
            @Nullable Password password) {
        this(store, committer, null, loop, time, limits, password);
        Layout.initialize(keyspace.overlay());
    }

    /** Creates the executor of a cluster's node. {@link #start} also starts the cluster. */
    public Executor(
            Cluster cluster,
            ScheduledExecutorService loop,
            InstantSource time,
            Limits limits,
            @Nullable Password password) {
        this(null, new NoData(), cluster, loop, time, limits, password);
    }

    private Executor(
            @Nullable LogKV store,
            Committer committer,
            @Nullable Cluster cluster,
            ScheduledExecutorService loop,
            InstantSource time,
            Limits limits,
            @Nullable Password password) {
        this.cluster = cluster;
        this.loop = loop;
        this.limits = limits;
        this.password = password;
        this.clock = new WallClock(time);
        long roundBytesMax = Rounds.bytesMax(committer, limits);
        var overlay =
                new Overlay(
                        store,
                        Math.min(limits.commandBytesMax(), committer.bytesMax() - roundBytesMax));
        this.keyspace = new Keyspace(overlay, new SplittableRandom());
        this.slowLog = new SlowLog(limits.commandBytesMax());
        this.clients = new Clients(limits, statistics, this::end);
        var outbox = new Outbox(clients, statistics, limits.commandBytesMax());
        this.pubSub = new PubSub(outbox);
        this.blocked = new BlockedClients(this, outbox);
        this.tracking = new Tracking(clients, pubSub, outbox, limits.commandBytesMax());
        this.rounds = new Rounds(this, loop, committer, clock, outbox);
    }

    /** Commits the layout marker of a new keyspace, and starts the expiry sweep. */
    public void start() {
        statistics.start(commands);
        rounds.start();
        if (cluster != null) {
            cluster.start(new ClusterObserver(replicas, ended));
        }
    }

    /** Registers a connection. If it cannot be served, it gets an error and is closed. */
    public Client connect(Transport transport) {
        boolean stopping = rounds.isStopping();
        var client =
                new Client(
                        ++lastClientId,
                        clock.read(System.nanoTime()),
                        this,
                        transport,
                        new RequestParser(clients.bulkBytesMax()),
                        password == null || transport.isInProcess());
        if (stopping || (clients.isFull() && !transport.isInProcess())) {
            byte[] error =
                    Outbox.encodeError(
                            stopping
                                    ? "ERR the server is stopping"
                                    : "ERR max number of clients reached");
            statistics.add(Counter.REJECTED_CONNECTIONS, 1);
            client.ended = true;
            client.closing = true;
            transport.write(error, 0, error.length);
            transport.close();
        } else {
            clients.add(client);
        }
        return client;
    }

    /**
     * Runs no further requests. The result completes when the last round has been committed and its
     * replies have been passed to the transports. Any thread may call this.
     */
    public CompletableFuture<@Nullable Void> stop() {
        return rounds.stop();
    }

    /** Completes when the cluster has removed this node; fails if the node cannot continue. */
    public CompletableFuture<@Nullable Void> ended() {
        return ended;
    }

    /** Returns the cluster, or null for a standalone server. Any thread may call this. */
    public @Nullable Cluster cluster() {
        return cluster;
    }

    /**
     * Returns the attached replicas, by shard. Any thread may call this, but only on the event loop
     * are their stores certain to be open.
     */
    public List<Replica> replicas() {
        return replicas.stream().sorted(Comparator.comparingInt(Replica::shard)).toList();
    }

    /** Returns the number of keys that a replica has applied. */
    public static Database.Counts counts(Replica replica) {
        return new Keyspace(new Overlay(replica.store(), Long.MAX_VALUE), new SplittableRandom())
                .database(0)
                .counts();
    }

    public CommandTable commands() {
        return commands;
    }

    public Keyspace keyspace() {
        return keyspace;
    }

    public Dispatcher dispatcher() {
        return rounds.dispatcher();
    }

    public Clients clients() {
        return clients;
    }

    public Watches watches() {
        return watches;
    }

    public PubSub pubSub() {
        return pubSub;
    }

    public BlockedClients blocked() {
        return blocked;
    }

    public Tracking tracking() {
        return tracking;
    }

    public Pause pause() {
        return pause;
    }

    /** Returns the counters and gauges. Any thread may call this, and read them. */
    public Statistics statistics() {
        return statistics;
    }

    public SlowLog slowLog() {
        return slowLog;
    }

    public Limits limits() {
        return limits;
    }

    public @Nullable Password password() {
        return password;
    }

    /** Releases a client's transaction, watched keys, subscriptions and tracking. */
    public void resetSession(Client client) {
        client.setTransaction(null);
        client.setReadOnly(false);
        watches.unwatch(client);
        pubSub.unsubscribeAll(client);
        tracking.set(client, null);
    }

    ScheduledExecutorService loop() {
        return loop;
    }

    Rounds rounds() {
        return rounds;
    }

    ScheduledFuture<?> schedule(Runnable task, long delayMillis) {
        return loop.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
    }

    void received(Client client, byte[] input) {
        statistics.add(Counter.TOTAL_NET_INPUT_BYTES, input.length);
        if (!client.ended) {
            client.parser.append(input);
            rounds.limitInput(client);
            rounds.wake(client);
        }
    }

    void sent(Client client, long bytes) {
        boolean hadBacklog = client.hasBacklog();
        clients.sent(client, bytes);
        client.activeMillis = keyspace.now();
        if (hadBacklog) {
            rounds.wake(client);
        }
    }

    void closed(Client client) {
        clients.remove(client);
    }

    /** Stops a client's requests, and releases what it holds. */
    void end(Client client) {
        client.ended = true;
        client.parser.clear();
        client.heldRequest = null;
        pause.release(client);
        blocked.remove(client);
        resetSession(client);
        clients.countInput(client);
    }
}
