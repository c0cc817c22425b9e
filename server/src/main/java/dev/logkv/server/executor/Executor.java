package dev.logkv.server.executor;

import dev.logkv.LogKV;
import dev.logkv.server.acl.UserSource;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.executor.Statistics.Counter;
import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.resp.RequestParser;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Committer;
import dev.logkv.server.spi.Interpreter;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.storage.Overlay;
import java.time.InstantSource;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The server's state in memory, and the entry point for transports and commands. Requests run in
 * {@link Lanes}. All methods must be called on the event loop, unless they say otherwise.
 */
public final class Executor {
    private final ScheduledExecutorService loop;
    private final @Nullable Cluster cluster;
    private final int shards;
    private final Limits limits;
    private final Acl acl;
    private final WallClock clock;
    private final CommandTable commands = new CommandTable();
    private final Watches watches = new Watches();
    private final Statistics statistics = new Statistics();
    private final Failures failures = new Failures();
    private final SlowLog slowLog;
    private final CommandTimer timer;
    private final Clients clients;
    private final PubSub pubSub = new PubSub(this);
    private final Tracking tracking;
    private final Pause pause = new Pause(this);
    private final ClusterObserver observer = new ClusterObserver(this);
    private final @Nullable Router router;
    private final Dispatcher dispatcher;
    private final Lanes lanes;
    private @Nullable Scripts scripts;
    private @Nullable Latencies latencies;
    private long lastClientId;

    /**
     * Opens the keyspace of a store. The caller then fills the {@linkplain #commands command table}
     * and calls {@link #start}. These steps may run on any one thread.
     *
     * @throws IllegalStateException if the store's reserved buckets hold other data
     */
    public Executor(
            LogKV store,
            Committer committer,
            ScheduledExecutorService loop,
            InstantSource time,
            Limits limits,
            UserSource users) {
        this(store, committer, null, loop, time, limits, users);
        Layout.initialize(keyspace().overlay());
    }

    /** Creates the executor of a cluster's node. {@link #start} also starts the cluster. */
    public Executor(
            Cluster cluster,
            ScheduledExecutorService loop,
            InstantSource time,
            Limits limits,
            UserSource users) {
        this(null, new NoData(), cluster, loop, time, limits, users);
    }

    private Executor(
            @Nullable LogKV store,
            Committer committer,
            @Nullable Cluster cluster,
            ScheduledExecutorService loop,
            InstantSource time,
            Limits limits,
            UserSource users) {
        this.cluster = cluster;
        this.loop = loop;
        this.limits = limits;
        this.acl = new Acl(this, users);
        this.clock = new WallClock(time);
        this.shards = cluster == null ? 0 : cluster.topology().shards().size();
        this.slowLog = new SlowLog(limits.commandBytesMax());
        this.timer = new CommandTimer(statistics, slowLog);
        this.clients = new Clients(limits, statistics, this::end);
        this.tracking = new Tracking(this, limits.commandBytesMax());
        this.router = cluster == null ? null : new Router(this, cluster);
        this.dispatcher = new Dispatcher(this);
        this.lanes = new Lanes(this, store, committer);
    }

    /** Enables scripts, before the start. The caller closes the interpreter after the end. */
    public void enableScripts(Interpreter interpreter) {
        scripts = new Scripts(this, interpreter);
    }

    /** Commits the layout marker of a new keyspace, and starts the expiry sweep. */
    public void start() {
        statistics.start(commands);
        lanes.start();
        if (cluster != null) {
            cluster.start(observer);
        }
    }

    /** Registers a connection. If it cannot be served, it gets an error and is closed. */
    public Client connect(Transport transport) {
        boolean stopping = lanes.isStopping();
        var client =
                new Client(
                        ++lastClientId,
                        clock.read(System.nanoTime()),
                        this,
                        transport,
                        new RequestParser(clients.bulkBytesMax()),
                        acl.initialUser(transport));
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
     * replies have been passed to the transports. A node of a cluster first redirects its clients
     * for a moment. Any thread may call this.
     */
    public CompletableFuture<@Nullable Void> stop() {
        return lanes.stop();
    }

    /** Completes when the cluster has removed this node; fails if the node cannot continue. */
    public CompletableFuture<@Nullable Void> ended() {
        return observer.ended();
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
        return observer.replicas();
    }

    /** Returns the number of keys that a replica has applied. */
    public static Database.Counts counts(Replica replica) {
        return new Keyspace(new Overlay(replica.store(), Long.MAX_VALUE), new SplittableRandom(), 1)
                .database(0)
                .counts();
    }

    public CommandTable commands() {
        return commands;
    }

    /** Returns the keyspace of a standalone server; on a node of a cluster, an empty one. */
    public Keyspace keyspace() {
        return lanes.home().keyspace();
    }

    public Dispatcher dispatcher() {
        return dispatcher;
    }

    /** Returns null if scripts are disabled. */
    public @Nullable Scripts scripts() {
        return scripts;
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

    /** Starts to measure latencies, which any thread may read. This must precede {@link #start}. */
    public Latencies measureLatencies() {
        latencies = new Latencies(new Histogram(), new Histogram());
        return latencies;
    }

    public SlowLog slowLog() {
        return slowLog;
    }

    public Limits limits() {
        return limits;
    }

    public Acl acl() {
        return acl;
    }

    /** Releases a client's transaction, watched keys, subscriptions and tracking. */
    public void resetSession(Client client) {
        client.setTransaction(null);
        client.setReadOnly(false);
        watches.unwatch(client);
        pubSub.unsubscribeAll(client);
        tracking.set(client, null);
    }

    /**
     * Ends a client's wait for a key, with a reply after the current command. Returns whether it
     * waited.
     *
     * @param error null for the reply of a timeout
     */
    public boolean interrupt(Client client, @Nullable String error) {
        return client.lane.blocked().interrupt(client, error);
    }

    ScheduledExecutorService loop() {
        return loop;
    }

    Lanes lanes() {
        return lanes;
    }

    /** Returns null for a standalone server. */
    @Nullable Router router() {
        return router;
    }

    /** Returns the number of the cluster's shards, or 0 for a standalone server. */
    int shards() {
        return shards;
    }

    WallClock clock() {
        return clock;
    }

    Failures failures() {
        return failures;
    }

    /** Returns null unless latencies are measured. */
    @Nullable Latencies latencies() {
        return latencies;
    }

    CommandTimer timer() {
        return timer;
    }

    ScheduledFuture<?> schedule(Runnable task, long delayMillis) {
        return loop.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
    }

    void received(Client client, byte[] input) {
        statistics.add(Counter.TOTAL_NET_INPUT_BYTES, input.length);
        if (!client.ended) {
            client.parser.append(input);
            lanes.limitInput(client);
            lanes.wake(client);
        }
    }

    void sent(Client client, long bytes) {
        boolean hadBacklog = client.hasBacklog();
        clients.sent(client, bytes);
        client.activeMillis = keyspace().now();
        if (hadBacklog) {
            lanes.wake(client);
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
        client.gather = null;
        client.lane.blocked().remove(client);
        if (router != null) {
            router.release(client);
        }
        resetSession(client);
        clients.countInput(client);
    }
}
