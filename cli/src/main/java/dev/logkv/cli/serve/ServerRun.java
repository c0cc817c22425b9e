package dev.logkv.cli.serve;

import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Range;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.DiskStores;
import dev.logkv.cli.command.ReservedBuckets;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.option.StoreArguments;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** One run of the server: opens the store, reports what is served, and stops on a signal. */
final class ServerRun {

    private static final int BUCKETS_SHOWN = 20;

    private ServerRun() {}

    /** Returns when the server has stopped and the store is closed. */
    static void run(ServeArguments given, StoreArguments store, Streams streams, StopSignal stop)
            throws IOException {
        ServerLog.install();
        ServerSettings settings = ServerSettings.of(given, streams, ServerLog::warn);
        if (!DiskStores.holdsStore(store.directory())) {
            checkFree("--port", new InetSocketAddress(settings.bind(), given.port));
            if (given.httpPort != null) {
                checkFree("--http-port", new InetSocketAddress(settings.bind(), given.httpPort));
            }
        }
        var stores = new DiskStores(settings.options().storeOptions(), ServerLog::info);
        try (Stores.Session session = store.open(stores);
                LogKVServer server = start(session.db(), settings.options())) {
            stop.onSignal(() -> close(server));
            ServerLog.info(
                    String.format(
                            Locale.ROOT,
                            "serving %s; writes are fsynced %s; up to %,d clients; heap of %s; process %d",
                            store.directory().toAbsolutePath(),
                            given.sync ? "before the reply" : "within a second",
                            settings.clientsMax(),
                            Humanize.bytes(Runtime.getRuntime().maxMemory()),
                            ProcessHandle.current().pid()));
            reportBuckets(session.db());
            String scheme = given.key == null ? "http://" : "https://";
            server.httpAddress()
                    .map(address -> scheme + format(address))
                    .ifPresent(url -> ServerLog.info(url + "/metrics and " + url + "/health"));
            ServerLog.info(
                    "ready for Redis clients on %s (%s)"
                            .formatted(format(server.address()), settings.protection()));
            server.awaitClose();
        }
        ServerLog.info("stopped; the store is closed");
    }

    /** Fails if an address cannot be bound, so that no empty store is left behind. */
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
            throw CommandFailure.unusable(String.valueOf(foreignData.getMessage()));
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
            return true; // the store has logged it, and the other keys can still be served
        }
    }

    private static String format(InetSocketAddress address) {
        String host = address.getAddress().getHostAddress();
        return (address.getAddress() instanceof Inet6Address ? "[" + host + "]" : host)
                + ":"
                + address.getPort();
    }
}
