package dev.logkv.server;

import dev.logkv.LogKV;
import dev.logkv.engine.serving.Upkeep;
import dev.logkv.server.acl.User;
import dev.logkv.server.control.Backups;
import dev.logkv.server.control.Compactions;
import dev.logkv.server.control.Deployment;
import dev.logkv.server.http.Access;
import dev.logkv.server.http.HttpPort;
import dev.logkv.server.lane.Backend;
import dev.logkv.server.lane.HomeBackend;
import dev.logkv.server.lane.LoadingBackend;
import dev.logkv.server.lane.LocalBackend;
import dev.logkv.server.load.RepairPass;
import dev.logkv.server.load.SnapshotFile;
import dev.logkv.server.measure.Statistics;
import dev.logkv.server.net.CertificateWatch;
import dev.logkv.server.net.EventLoops;
import dev.logkv.server.net.Listener;
import dev.logkv.server.net.SocketThreads;
import dev.logkv.server.net.SocketTransport;
import dev.logkv.server.net.SupervisedLoop;
import dev.logkv.server.net.Tls;
import dev.logkv.server.net.TlsFiles;
import dev.logkv.server.node.Node;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Committer;
import dev.logkv.server.spi.NodeSettings;
import dev.logkv.server.spi.SharedThreads;
import dev.logkv.server.spi.Shortage;
import dev.logkv.server.storage.StoreCommitter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A server that makes a store available to Redis clients. Thread-safe.
 *
 * <pre>{@code
 * try (LogKVServer server = LogKVServer.start(Path.of("data"), ServerOptions.defaults())) {
 *     server.execute("SET", "btc", "4411.99");
 *     server.awaitClose();
 * }
 * }</pre>
 *
 * <p>Redis keys are kept in reserved buckets, which only the server may change. A store can have
 * only one server. The host program may use all other buckets directly, except that the server's
 * conditional updates, such as {@code KV.CAS}, are atomic only against writes through the server.
 */
public final class LogKVServer implements AutoCloseable {

    /** The stores that have a server. Two servers would overwrite each other's updates. */
    private static final Set<LogKV> SERVED =
            Collections.synchronizedSet(Collections.newSetFromMap(new IdentityHashMap<>()));

    private static final System.Logger LOG = System.getLogger(LogKVServer.class.getName());

    private final ServerOptions options;
    private final boolean ownsStore;
    private final SupervisedLoop loop;
    private final SocketThreads sockets;
    private final @Nullable Cluster cluster;
    private final Core core;
    private final @Nullable SnapshotFile snapshotFile;
    private final Listener listener;
    private final CertificateWatch certificates;
    private final Compactions compactions;
    private final Backups backups;
    private final Upkeep upkeep = new Upkeep();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private volatile @Nullable HttpPort http;

    /**
     * The store of a standalone server. Null for a cluster node, and between {@link #startLoading}
     * and {@link #serve}.
     */
    private volatile @Nullable LogKV store;

    private volatile boolean closing;

    /**
     * Starts a server for either a store or a cluster. If both are null, the server is {@linkplain
     * #startLoading loading}.
     */
    private LogKVServer(
            @Nullable LogKV store,
            boolean ownsStore,
            @Nullable Cluster cluster,
            ServerOptions options,
            UnaryOperator<Committer> decorator) {
        this.cluster = cluster;
        this.store = store;
        this.options = options;
        this.ownsStore = ownsStore;
        if (store != null && !SERVED.contains(store)) {
            finishRepair(store);
        }
        certificates = watchCertificates(options, cluster);
        loop = EventLoops.start("logkv-server");
        if (store != null && !SERVED.add(store)) {
            EventLoops.stop(loop);
            throw alreadyServed();
        }
        sockets = new SocketThreads(loop, options.get(Option.IO_THREADS));
        try {
            var node =
                    Node.create(
                            loop,
                            cluster,
                            options.cluster().sentinelName(),
                            options.limits(),
                            options.newDiskBound(),
                            options.get(Option.CLOCK),
                            options.users());
            node.busyScripts().setPoller(loop::runNested);
            node.busyScripts().allow(options.get(Option.SCRIPT_TIME_MAX));
            node.clients().setKeepAliveSeconds(options.get(Option.KEEP_ALIVE_SECONDS));
            node.pubSub().setNotifications(options.get(Option.NOTIFICATIONS));
            node.pubSub().setLocalEvents(options.get(Option.LOCAL_EVENTS));
            node.staleReads().setAllowed(options.get(Option.STALE_READS));
            Backend home =
                    store != null
                            ? new LocalBackend(store, decorator.apply(committer(store)))
                            : cluster != null ? new HomeBackend(cluster) : new LoadingBackend();
            core =
                    new Core(
                            node,
                            home,
                            options.get(Option.SCRIPTS) ? options::createInterpreter : null);
            loop.onShortage(core::repair);
            // After an OutOfMemoryError, pass pending output to the sockets. This handler is
            // registered before the listener's, which closes the sockets.
            loop.onShortage(_ -> sockets.passOutput());
            sockets.start();
            snapshotFile = options.find(Option.SNAPSHOT_FILE);
            compactions = new Compactions(core.stores(), cluster);
            backups = new Backups(options.find(Option.BACKUP), core.stores(), cluster);
            listener =
                    SocketTransport.listen(
                            sockets,
                            options.address(),
                            options.find(Option.TLS),
                            node.clients(),
                            core::connect);
            begin();
        } catch (RuntimeException | Error e) {
            release();
            throw e;
        }
    }

    private static Map<String, String> fixedSettings(ServerOptions options) {
        var settings = new LinkedHashMap<>(options.ports().settings());
        settings.putAll(options.get(Option.SNAPSHOT_SETTINGS));
        return settings;
    }

    static void finishRepair(LogKV store) {
        RepairPass.runIfDue(
                store,
                damage ->
                        LOG.log(
                                System.Logger.Level.WARNING,
                                "after the repair, " + damage.message()));
    }

    private Committer committer(LogKV served) {
        return new StoreCommitter(served, options.get(Option.DURABILITY), upkeep);
    }

    private static IllegalStateException alreadyServed() {
        return new IllegalStateException("the store already has a server; close that one first");
    }

    /**
     * Creates the watcher of the TLS certificates. It checks expiry by the system clock, as TLS
     * peers do, and not by the configurable clock for key expiry.
     */
    private static CertificateWatch watchCertificates(
            ServerOptions options, @Nullable Cluster cluster) {
        var watched = new ArrayList<CertificateWatch.Watched>();
        Tls tls = options.find(Option.TLS);
        if (tls != null) {
            watched.add(new CertificateWatch.Watched("server", tls.files(), _ -> {}));
        }
        TlsFiles ofNode = options.cluster().tls();
        if (ofNode != null && cluster != null) {
            watched.add(
                    new CertificateWatch.Watched(
                            "cluster",
                            ofNode,
                            renewed ->
                                    NodeCertificate.checkRenewed(
                                            ofNode.current(), renewed, cluster.topology())));
        }
        return new CertificateWatch(watched, InstantSource.system());
    }

    /**
     * Binds the remaining ports, and starts serving. All ports are bound before the first write, so
     * that a failed start leaves the store unchanged.
     */
    private void begin() {
        Optional.ofNullable(options.find(Option.UNIX_SOCKET)).ifPresent(listener::listenAlso);
        Node node = core.node();
        var deployment =
                new Deployment(
                        core.stores(),
                        node.diskBound(),
                        cluster,
                        node.sentinelName(),
                        options.get(Option.DURABILITY),
                        listener::address,
                        options.get(Option.IO_THREADS),
                        fixedSettings(options),
                        compactions,
                        backups,
                        snapshotFile);
        String exposed = options.ports().exposedAddress();
        if (exposed != null && node.acl().users().all().stream().anyMatch(User::isOpen)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "clients need no password on "
                            + exposed
                            + ": anyone who can reach it can read and delete data. Keep it on a private network");
        }
        InetSocketAddress httpAddress = options.ports().httpAddress();
        HttpPort port =
                httpAddress == null
                        ? null
                        : new HttpPort(
                                httpAddress,
                                options.find(Option.TLS),
                                certificates,
                                new Access(
                                        options.get(Option.HTTP_HOSTS),
                                        exposed != null,
                                        node.acl(),
                                        core.commands()),
                                deployment,
                                node.statistics(),
                                node.slowLog());
        http = port;
        for (InetAddress other : options.ports().moreBinds()) {
            listener.listenAlso(other);
            if (port != null) {
                port.listenAlso(other);
            }
        }
        Commands.declare(core, deployment);
        if (options.get(Option.JSON_TYPE)) {
            core.commands().enableJson();
        }
        if (options.get(Option.SHUTDOWN_COMMAND)) {
            core.shutdown().enable(() -> ended.complete(true));
        }
        if (!deployment.isLoading()) {
            backups.start(upkeep);
        }
        core.start();
        certificates.start();
        listener.startAccepting();
        if (port != null) {
            port.start(loop, core.node().ticker());
        }
        Consumer<@Nullable Throwable> endNode = this::endNode;
        var _ =
                core.ended()
                        .whenComplete((_, failure) ->
                                Shortage.<@Nullable Throwable>outlast(endNode, failure));
        sockets.onTermination(this::endLoop);
    }

    private void endLoop(@Nullable Throwable cause) {
        if (!closing) {
            fail(new IllegalStateException("the server's event loop has died", cause));
        }
    }

    private void endNode(@Nullable Throwable failure) {
        if (failure == null) {
            LOG.log(System.Logger.Level.INFO, "this node was removed from the cluster, and stops");
            ended.complete(true);
        } else {
            fail(failure);
        }
    }

    /**
     * Reports a fatal error through {@link #awaitClose}. Also logs it and fails the health check,
     * because the host program may never call that method.
     */
    private void fail(Throwable failure) {
        Optional.ofNullable(http).ifPresent(HttpPort::markStopping);
        LOG.log(System.Logger.Level.ERROR, "the server cannot continue: " + failure.getMessage());
        ended.completeExceptionally(failure);
    }

    /**
     * Opens or creates the store in a directory and serves it. Closing the server closes the store.
     *
     * <p>The server is a node of a cluster if the options create or join a cluster, or the
     * directory belongs to a member. A node needs {@code logkv-cluster} on the class path.
     *
     * @throws IllegalArgumentException if a node's options are incomplete, or contradict the
     *     address that its directory has recorded
     * @throws IllegalStateException if the directory or the cluster refuses the node, if the
     *     directory has no data while the backup repository has some, or if Netty is older than 4.2
     * @throws dev.logkv.LogKVException for the reasons of {@link LogKV#open(Path)}
     * @see #start(LogKV, ServerOptions)
     */
    public static LogKVServer start(Path directory, ServerOptions options) {
        prepareProcess();
        NodeStartup node = NodeStartup.of(directory, options).orElse(null);
        if (node != null) {
            return start(node.open(shardPreparer()), node.options());
        }
        var _ = options.fill(directory, "");
        LogKV store = LogKV.open(directory, options.storeOptions().build());
        try {
            return new LogKVServer(store, true, null, options, UnaryOperator.identity());
        } catch (RuntimeException | Error e) {
            try (store) {
                throw e;
            }
        }
    }

    /**
     * Serves an open store. The caller closes the store after the server.
     *
     * @throws java.io.UncheckedIOException if the address cannot be bound
     * @throws IllegalStateException if the store already has a server, or a reserved bucket holds
     *     other data; nothing was changed
     * @throws dev.logkv.LogKVException.UnsupportedFormat if a newer release wrote the Redis keys
     */
    public static LogKVServer start(LogKV store, ServerOptions options) {
        prepareProcess();
        checkIsStandalone(options);
        checkBound(store, options);
        return start(store, options, UnaryOperator.identity());
    }

    /**
     * Opens the ports of a standalone server whose store is not ready yet. Until {@link #serve},
     * the server answers as Redis does while it loads: clients can connect, authenticate, subscribe
     * and ask for {@code INFO}, but {@code PING} and the commands on data fail with {@code
     * LOADING}. Over HTTP, the server is healthy but not ready.
     *
     * @throws java.io.UncheckedIOException if the address cannot be bound
     */
    public static LogKVServer startLoading(ServerOptions options) {
        prepareProcess();
        checkIsStandalone(options);
        return new LogKVServer(null, false, null, options, UnaryOperator.identity());
    }

    /**
     * Makes a {@linkplain #startLoading loading} server serve an open store. Its connections stay
     * open. The caller closes the store after the server, also if this fails. On a closed server,
     * this has no effect.
     *
     * @throws IllegalStateException if the server is not loading, or for the reasons of {@link
     *     #start(LogKV, ServerOptions)}
     */
    public synchronized void serve(LogKV loaded) {
        if (store != null || cluster != null) {
            throw new IllegalStateException("the server is not loading; use startLoading");
        }
        checkBound(loaded, options);
        if (closing) {
            return;
        }
        if (!SERVED.add(loaded)) {
            throw alreadyServed();
        }
        store = loaded;
        finishRepair(loaded);
        CompletableFuture<?> served = core.endLoading(new LocalBackend(loaded, committer(loaded)));
        // Stop waiting if the event loop dies.
        var _ = ended.exceptionally(served::completeExceptionally);
        served.join();
        backups.start(upkeep);
    }

    private static void checkIsStandalone(ServerOptions options) {
        if (options.cluster().foundsOrJoins() || options.cluster().describesNode()) {
            throw new IllegalArgumentException(
                    "a node of a cluster opens its own stores; start it with a directory");
        }
    }

    private static void checkBound(LogKV store, ServerOptions options) {
        long bound = options.newDiskBound().bytesMax();
        if (bound != 0 && store.diskBytesMax() != bound) {
            throw new IllegalArgumentException(
                    "the store was opened without the server's diskBytesMax; open it with ServerOptions.storeOptions()");
        }
    }

    /**
     * Checks that Netty 4.2 is present, since Spring Boot 3 downgrades it to 4.1. Also starts the
     * JDK's shared timer thread.
     */
    private static void prepareProcess() {
        try {
            Class.forName(
                    "io.netty.channel.IoEventLoop", false, LogKVServer.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(
                    "the server needs Netty 4.2, but the application has an older one or none. With Spring Boot's parent POM, add"
                            + " <netty.version>4.2.22.Final</netty.version> to <properties>; otherwise import that version of io.netty:netty-bom",
                    e);
        }
        SharedThreads.start(() ->
                new CompletableFuture<Boolean>()
                        .completeOnTimeout(true, 1, TimeUnit.DAYS)
                        .cancel(false));
    }

    /** Serves a store with a decorator around its committer. */
    static LogKVServer start(
            LogKV store, ServerOptions options, UnaryOperator<Committer> decorator) {
        return new LogKVServer(store, false, null, options, decorator);
    }

    /**
     * Serves a node of a cluster. Closing the server closes the cluster, as does a failed start.
     */
    static LogKVServer start(Cluster cluster, ServerOptions options) {
        try {
            ClusterOptions.checkSentinel(
                    options.cluster().sentinelName(), cluster.topology().shards().size());
            return new LogKVServer(null, false, cluster, options, UnaryOperator.identity());
        } catch (RuntimeException | Error e) {
            try (cluster) {
                throw e;
            }
        }
    }

    /** Returns the action that prepares each shard's store; see {@link NodeSettings#preparer}. */
    static Consumer<LogKV> shardPreparer() {
        var scanned = new HashSet<UUID>();
        return store -> ShardPreparation.run(store, scanned);
    }

    /** Returns the address on which the server listens. */
    public InetSocketAddress address() {
        return listener.address();
    }

    /**
     * Returns whether this server is a cluster node and has learned of its removal from the
     * cluster.
     */
    public boolean isRemoved() {
        return cluster != null && cluster.topology().member(cluster.topology().self()) == null;
    }

    /** Returns {@code total_net_input_bytes} of {@code INFO}, without running a command. */
    public long receivedBytes() {
        return core.node().statistics().get(Statistics.Counter.TOTAL_NET_INPUT_BYTES);
    }

    /** Returns the address of the HTTP port, if there is one. */
    public Optional<InetSocketAddress> httpAddress() {
        return Optional.ofNullable(http).map(HttpPort::address);
    }

    /**
     * Returns the store, for metrics, backups and direct use of ordinary buckets.
     *
     * @throws IllegalStateException if the server is a node of a cluster, or is loading
     */
    public LogKV store() {
        if (store == null) {
            throw new IllegalStateException(
                    cluster == null
                            ? "the server is loading, and has no store yet"
                            : "a node of a cluster has a store per shard, which only replication may change; use execute or a session");
        }
        return store;
    }

    /** Runs one command like {@link #execute(byte[]...)}, with arguments in UTF-8. */
    public Reply execute(String... command) {
        return execute(Session.encode(command));
    }

    /**
     * Runs one command on database 0, like {@link Session#execute(byte[]...)}.
     *
     * @throws IllegalArgumentException for a command that affects later ones, such as {@code MULTI}
     */
    public Reply execute(byte[]... command) {
        String name = command.length == 0 ? "" : Text.excerpt(command[0]).toUpperCase(Locale.ROOT);
        if (Commands.needsSession(name)) {
            throw new IllegalArgumentException(
                    name + " would not affect the next call of execute; use a session()");
        }
        try (Session session = session()) {
            return session.execute(command);
        }
    }

    /** Opens a session, for commands that depend on earlier ones. The caller must close it. */
    public Session session() {
        return new Session(new InProcessTransport(loop, core::connect));
    }

    /**
     * Waits until another thread has closed the server, and throws any exception that {@link
     * #close} threw. It also returns when a node is removed from its cluster, or after {@linkplain
     * ServerOptions.Builder#shutdownCommand SHUTDOWN}; the server must still be closed.
     *
     * @throws IllegalStateException if a fatal error ended the server; it must still be closed
     */
    public void awaitClose() {
        try {
            ended.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /**
     * Stops gracefully: accepts no more connections or requests, sends the replies to all commands
     * that have run, and fsyncs the store. Clients get two seconds to read the replies; blocked
     * ones are disconnected. A manual compaction is cancelled, and a long script is undone. A node
     * of a cluster first hands its shards over to other nodes. Closing a closed server has no
     * effect.
     */
    @Override
    public synchronized void close() {
        if (closing) {
            return;
        }
        closing = true;
        // Close the compactions last: a compaction may wait for a flush until its store is closed.
        try (compactions;
                LogKV _ = ownsStore ? store : null;
                Cluster _ = cluster) {
            try {
                stopServing();
            } finally {
                compactions.cancel();
                release();
            }
            if (store != null
                    && !ownsStore
                    && !store.isOpenedReadOnly()
                    && store.stats().readOnlyReason().isEmpty()) {
                store.sync();
            }
            if (store != null && snapshotFile != null && core.shutdown().wantsSave()) {
                snapshotFile.saveAtStop(store, core.shutdown().isSaveOrdered());
            }
        } catch (RuntimeException | Error e) {
            ended.completeExceptionally(e);
            throw e;
        }
        ended.complete(true);
    }

    private void stopServing() {
        core.node().busyScripts().stop();
        Optional.ofNullable(http).ifPresent(HttpPort::markStopping);
        if (!loop.isShuttingDown()) {
            try {
                Optional.ofNullable(cluster).ifPresent(Cluster::handOver);
            } finally {
                listener.stopAccepting();
                core.stop().join();
                sockets.awaitOutput();
                listener.drainConnections();
            }
        }
    }

    private void release() {
        certificates.close();
        sockets.stop();
        EventLoops.stop(loop);
        Optional.ofNullable(core).ifPresent(Core::close); // null if the start has failed early
        Optional.ofNullable(http).ifPresent(HttpPort::close);

        Optional.ofNullable(backups).ifPresent(Backups::close);
        SERVED.remove(store);
    }
}
