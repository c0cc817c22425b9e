package dev.logkv.cli.serve;

import static dev.logkv.cli.serve.ServeOption.ADVERTISE;
import static dev.logkv.cli.serve.ServeOption.BACKUP;
import static dev.logkv.cli.serve.ServeOption.CLUSTER_INIT;
import static dev.logkv.cli.serve.ServeOption.COMPRESSION;
import static dev.logkv.cli.serve.ServeOption.HTTP_PORT;
import static dev.logkv.cli.serve.ServeOption.IO_THREADS;
import static dev.logkv.cli.serve.ServeOption.JSON_TYPE;
import static dev.logkv.cli.serve.ServeOption.PORT;
import static dev.logkv.cli.serve.ServeOption.SCRIPTS;
import static dev.logkv.cli.serve.ServeOption.SYNC;
import static dev.logkv.cli.serve.ServeOption.TLS_KEY;
import static dev.logkv.cli.serve.ServeOption.UNIX_SOCKET;
import static dev.logkv.cli.serve.ServeOption.WARM_UP;

import dev.logkv.Backup;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Range;
import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.DiskStores;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.NodeLayout;
import dev.logkv.cli.command.ReservedBuckets;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.config.RedisSettings;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.Interruption;
import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.option.BackupLocation;
import dev.logkv.cli.option.CompressionArgument;
import dev.logkv.cli.option.StoreArguments;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ReplyException;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.load.EmptyStart;
import dev.logkv.server.spi.ClusterProvider;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One run of the server: opens the store, reports what is served, and stops on a signal. */
final class ServerRun {

    private static final int BUCKETS_SHOWN = 20;

    private static final int PORT_DEFAULT = 6379;

    /**
     * The time limit for a cluster node's shutdown. The JVM is then halted, which loses nothing
     * because the Raft log is fsynced.
     */
    private static final long NODE_STOP_SECONDS = 30;

    private final ServeArguments given;
    private final StoreArguments store;
    private final ServerSettings settings;
    private final StopSignal stop;
    private final FirstStart firstStart;

    /** Null unless the server stands in for Redis. */
    private final @Nullable RedisSnapshots snapshots;

    private ServerRun(
            ServeArguments given, StoreArguments store, ServerSettings settings, StopSignal stop) {
        this.given = given;
        this.store = store;
        this.settings = settings;
        this.stop = stop;
        this.firstStart = new FirstStart(store.directory());
        snapshots = given.redis().map(redis -> new RedisSnapshots(redis, firstStart)).orElse(null);
    }

    private ServerOptions options() {
        return snapshots == null
                ? settings.options()
                : settings.options().toBuilder().snapshotFile(snapshots.file(), snapshots).build();
    }

    /** Checks the settings and reads the files that they name, but changes nothing. */
    static MemoryPlan check(ServeArguments given, StoreArguments store, Streams streams)
            throws IOException {
        boolean isMember = ClusterProvider.isMember(store.directory());
        int replicas = NodeLayout.shards(store.directory()).size();
        given.redis()
                .ifPresentOrElse(
                        redis -> redis.notes().forEach(streams::say),
                        () -> RedisFiles.checkNone(store.directory()));
        return ServerSettings.of(given, isMember, replicas, streams, streams::say).memory();
    }

    /**
     * Runs the server, and returns once it has stopped and the store is closed.
     *
     * @param origins log lines that say where the settings came from, except for command-line flags
     */
    static void run(
            ServeArguments given,
            StoreArguments store,
            List<String> origins,
            CommandContext context,
            StopSignal stop)
            throws IOException {
        ServerLog.install(context.isDebug());
        boolean isMember = ClusterProvider.isMember(store.directory());
        boolean isNode = isMember || given.foundsOrJoins();
        if (isNode) {
            limitNameCaches(); // must precede the first DNS lookup
            JitDirectives.addForNode();
        }
        ServerSettings settings =
                ServerSettings.of(
                        given,
                        isMember,
                        NodeLayout.shards(store.directory()).size(),
                        context.streams(),
                        ServerLog::warn);
        origins.forEach(ServerLog::info);
        RedisSettings redis = given.redis().orElse(null);
        if (redis != null) {
            redis.notes().forEach(ServerLog::info);
        }
        if (!isNode) { // a node does this itself
            given.repository().ifPresent(repository -> fill(repository, given, store.directory()));
            NodeLayout.checkRestoreFinished(store.directory());
        }
        Optional.ofNullable(given.find(BACKUP, BackupLocation.class))
                .flatMap(BackupLocation::missingDirectory)
                .ifPresent(path ->
                        ServerLog.info("the backup directory " + path + " does not exist yet"));
        var run = new ServerRun(given, store, settings, stop);
        if (redis != null && !isNode) {
            try (FirstStart start = run.firstStart) {
                run.replaceRedis(new RedisImport(start, redis), context.streams());
            }
        } else {
            RedisFiles.checkNone(store.directory());
            if (isNode) {
                run.serveNode();
            } else {
                run.serveStore();
            }
        }
        ServerLog.info("stopped; the store is closed");
    }

    private static void fill(Backup repository, ServeArguments given, Path directory) {
        try {
            var _ = new EmptyStart(repository, given.restore().orElse(null)).fill(directory, "");
        } catch (IllegalStateException refusal) {
            throw CommandFailure.unusable(refusal);
        }
    }

    private ServerOptions.Builder scratchOptions() {
        ServerOptions.Builder options = ServerOptions.builder();
        Optional.ofNullable(given.find(IO_THREADS, Integer.class)).ifPresent(options::ioThreads);
        given.get(COMPRESSION, CompressionArgument.class).given().ifPresent(options::compression);
        return options;
    }

    /**
     * Serves the store, after creating it from Redis's files if necessary. The ports are already
     * open during that load, and clients get {@code LOADING} errors.
     */
    private void replaceRedis(RedisImport redis, Streams streams) throws IOException {
        List<Path> files = redis.filesToLoad();
        if (files.isEmpty()) {
            Objects.requireNonNull(snapshots).withdrawLog();
            serveStore();
            return;
        }
        checkPortsAreFree();
        try (LogKVServer server = LogKVServer.startLoading(options());
                var warmUp = new WarmUp(scratchOptions())) {
            configure(server, warmUp);
            interruptAtTheEnd(server, streams);
            ServerLog.info("clients of " + format(server.address()) + " get LOADING for now");
            try {
                redis.load(
                        files,
                        scratchOptions().scripts(given.has(SCRIPTS)),
                        given.has(JSON_TYPE),
                        streams);
            } catch (Interruption _) {
                ServerLog.info("the load is abandoned, and the next start repeats it");
                server.awaitClose(); // throws if the server has failed
                return;
            }
            // List the server as the last resource, so that it is closed before its store.
            try (Stores.Session session = openStore();
                    var _ = firstStart.watch(session.db());
                    server) {
                warnIfFull(session.db());
                server.serve(session.db());
                if (streams.isInterrupted()) {
                    server.awaitClose(); // the server stopped just as the load was finishing
                } else {
                    serveUntilStopped(server, session.db(), warmUp);
                }
            }
        }
    }

    private static void warnIfFull(LogKV db) {
        if (db.diskBytesMax() > 0 && db.liveBytes() > db.diskBytesMax() / 2) {
            ServerLog.warn(
                    "the loaded data takes %s, more than half of max-disk, so the server may evict keys or refuse writes"
                            .formatted(Humanize.bytes(db.liveBytes())));
        }
    }

    /**
     * Arranges to interrupt the loading of Redis's files if the server stops, whether because of a
     * signal, a {@code SHUTDOWN} or a failure.
     */
    private static void interruptAtTheEnd(LogKVServer server, Streams streams) {
        Executor thread = task -> Thread.ofPlatform().daemon().name("logkv-end").start(task);
        var _ =
                CompletableFuture.runAsync(server::awaitClose, thread)
                        .whenComplete((_, _) -> streams.interrupt());
    }

    private void serveStore() throws IOException {
        if (!DiskStores.holdsStore(store.directory())) {
            checkPortsAreFree();
        }
        try (Stores.Session session = openStore();
                var _ = firstStart.watch(session.db());
                LogKVServer server = start(session.db(), options());
                var warmUp = new WarmUp(scratchOptions())) {
            configure(server, warmUp);
            serveUntilStopped(server, session.db(), warmUp);
        }
    }

    private void checkPortsAreFree() {
        int port = given.orElse(PORT, PORT_DEFAULT);
        checkFree("--port", new InetSocketAddress(settings.bind(), port));
        if (given.has(HTTP_PORT)) {
            checkFree(
                    "--http-port",
                    new InetSocketAddress(settings.bind(), given.get(HTTP_PORT, Integer.class)));
        }
    }

    private Stores.Session openStore() {
        var stores = new DiskStores(settings.options().storeOptions(), ServerLog::info);
        return store.open(given.get(COMPRESSION, CompressionArgument.class).applyTo(stores));
    }

    /** Passes Redis's parameters to a new standalone server, and lets a signal stop it. */
    private void configure(LogKVServer server, WarmUp warmUp) {
        setParameters(server);
        Optional.ofNullable(snapshots).ifPresent(files -> set(server, "save", files.savePoints()));
        stop.onSignal(() -> {
            warmUp.stop();
            close(server);
        });
    }

    private void serveUntilStopped(LogKVServer server, LogKV db, WarmUp warmUp) {
        firstStart.succeed();
        Optional.ofNullable(snapshots).ifPresent(RedisSnapshots::retire);
        reportStart("", given.has(SYNC) ? "before the reply" : "within a second");
        reportBuckets(db);
        reportReady(server);
        if (given.orElse(WARM_UP, true)) {
            var _ = warmUp.startBeside(server::receivedBytes);
        }
        server.awaitClose();
        if (snapshots != null) {
            server.close(); // SHUTDOWN only ends the wait, and this takes the last save
            snapshots.finish(db);
        }
    }

    private void serveNode() {
        if (given.orElse(WARM_UP, true)) {
            ServerLog.info(new WarmUp(scratchOptions()).runForNode());
        }
        CountDownLatch stopping = limitStop();
        try (LogKVServer server =
                store.whenClosed(() -> LogKVServer.start(store.directory(), options()))) {
            stop.onSignal(() -> {
                stopping.countDown();
                close(server);
            });
            if (server.isRemoved()) {
                ServerLog.warn(
                        "this directory belongs to a node that was removed from its cluster. Delete it; with an empty directory, the node can join again");
            } else {
                reportStart(" as a node of a cluster", "on a majority before the reply");
                if (given.has(CLUSTER_INIT)) {
                    ServerLog.info(
                            "created a cluster; omit --cluster-init at this node's next start. Start each other node with an empty directory, and with its usual --cluster-peers or as in: logkv serve DIR --join "
                                    + memberAddress(server));
                }
                Optional.ofNullable(snapshots).ifPresent(RedisSnapshots::retireAll);
                setParameters(server);
                reportReady(server);
            }
            try {
                server.awaitClose();
            } finally {
                stopping.countDown();
            }
        } catch (IllegalStateException e) {
            throw CommandFailure.unusable(e);
        }
    }

    /**
     * Shortens DNS caching, because a node's host name may become resolvable late, or get a new
     * address. By default, the JDK and gRPC cache an address for 30 s.
     */
    private static void limitNameCaches() {
        Security.setProperty("networkaddress.cache.ttl", "2");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
        System.getProperties().putIfAbsent("networkaddress.cache.ttl", "2");
    }

    /**
     * Starts a thread that halts the JVM if the node's shutdown takes too long, and returns the
     * latch that starts its timer. The thread is created in advance, because the process may be out
     * of threads or memory at shutdown.
     */
    private static CountDownLatch limitStop() {
        var stopping = new CountDownLatch(1);
        Runtime runtime = Runtime.getRuntime();
        Thread.ofPlatform()
                .daemon()
                .name("logkv-stop-limit")
                .start(() -> {
                    try {
                        stopping.await();
                        Thread.sleep(TimeUnit.SECONDS.toMillis(NODE_STOP_SECONDS));
                        ServerLog.warn("not stopped after " + NODE_STOP_SECONDS + " s; halting");
                    } catch (InterruptedException _) {
                        Thread.currentThread().interrupt();
                    } finally {
                        if (stopping.getCount() == 0) {
                            runtime.halt(ExitCodes.UNUSABLE);
                        }
                    }
                });
        return stopping;
    }

    private String memberAddress(LogKVServer server) {
        String host = given.find(ADVERTISE, String.class);
        if (host == null) {
            return format(server.address());
        }
        return host.matches("(\\[.*]|[^:]*):.*")
                ? host.replaceFirst("@.*", "")
                : host + ":" + server.address().getPort();
    }

    private void reportStart(String role, String fsyncTime) {
        ServerLog.info(
                String.format(
                        Locale.ROOT,
                        "serving %s%s; writes are fsynced %s; up to %,d clients; heap of %s; process %d",
                        store.directory().toAbsolutePath(),
                        role,
                        fsyncTime,
                        settings.clientsMax(),
                        Humanize.bytes(Runtime.getRuntime().maxMemory()),
                        ProcessHandle.current().pid()));
        ServerLog.info(settings.memory().describe());
    }

    private void setParameters(LogKVServer server) {
        given.redis()
                .ifPresent(redis ->
                        redis.parameters().forEach((name, value) -> set(server, name, value)));
    }

    private void reportReady(LogKVServer server) {
        given.repository()
                .ifPresent(repository ->
                        ServerLog.info("backing up continuously to " + repository.location()));
        if (given.has(UNIX_SOCKET)) {
            ServerLog.info("Unix socket at " + given.get(UNIX_SOCKET, Path.class).toAbsolutePath());
        }
        String scheme = given.has(TLS_KEY) ? "https://" : "http://";
        server.httpAddress()
                .map(address -> scheme + format(address))
                .ifPresent(url ->
                        ServerLog.info("status page at " + url + "/, with /metrics and /health"));
        ServerLog.info(
                "ready for Redis clients on %s (%s)"
                        .formatted(format(server.address()), settings.protection()));
        ServiceManager.announceReady();
    }

    private static void set(LogKVServer server, String parameter, String value) {
        try {
            server.execute("CONFIG", "SET", parameter, value);
            ServerLog.info(parameter + " is set to " + (value.isEmpty() ? "nothing" : value));
        } catch (ReplyException e) {
            throw CommandFailure.usage("invalid value for " + parameter + ": " + e.getMessage());
        }
    }

    /**
     * Throws if an address cannot be bound. Called before a store is created, so that a failed
     * start leaves no empty store behind.
     */
    private static void checkFree(String option, InetSocketAddress address) {
        try (var socket = new ServerSocket()) {
            socket.bind(address);
        } catch (IOException e) {
            throw CommandFailure.unusable(
                    "cannot listen on %s: %s; check --bind and %s"
                            .formatted(format(address), e.getMessage(), option));
        }
    }

    private static LogKVServer start(LogKV db, ServerOptions options) {
        try {
            return LogKVServer.start(db, options);
        } catch (IllegalStateException foreignData) {
            throw CommandFailure.unusable(foreignData);
        }
    }

    private static void close(LogKVServer server) {
        ServerLog.info("stopping");
        server.close();
    }

    private static void reportBuckets(LogKV db) {
        List<String> names = new ArrayList<>();
        if (hasDefaultEntries(db)) {
            names.add("'' (the default bucket)");
        }
        for (String name : db.bucketNames()) {
            if (!ReservedBuckets.contains(name)) {
                names.add(KeyText.show(name.getBytes(StandardCharsets.UTF_8), false));
            }
        }
        if (!names.isEmpty()) {
            int shown = Math.min(names.size(), BUCKETS_SHOWN);
            ServerLog.info(
                    "ordinary buckets, for KV.GET, KV.SCAN and the other KV commands: "
                            + String.join(", ", names.subList(0, shown))
                            + (shown < names.size()
                                    ? " and " + (names.size() - shown) + " more"
                                    : ""));
        }
    }

    private static boolean hasDefaultEntries(LogKV db) {
        try (Cursor cursor = db.scan(Range.all())) {
            return cursor.next();
        } catch (LogKVException.Corruption _) {
            return true; // the store has logged the corruption, and can serve the other keys
        }
    }

    private static String format(InetSocketAddress address) {
        String host = address.getAddress().getHostAddress();
        return (address.getAddress() instanceof Inet6Address ? "[" + host + "]" : host)
                + ":"
                + address.getPort();
    }
}
