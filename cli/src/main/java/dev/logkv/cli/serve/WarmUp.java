package dev.logkv.cli.serve;

import dev.logkv.LogKV;
import dev.logkv.cli.command.TemporaryPath;
import dev.logkv.cli.console.OneLineLoggers;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Runs requests on a scratch server before the real one starts, so that the JVM has loaded and
 * compiled their code when the first client arrives. The scratch server of a node is a cluster of
 * its own, which it leads: a follower is thus ready to become a leader.
 *
 * <p>It listens on free loopback ports, with a random password, and keeps its data in a temporary
 * directory. It shares nothing but the process with the real server.
 */
final class WarmUp {
    private static final Duration TIME_MAX = Duration.ofSeconds(3);

    /** The part of that time that is left for closing the scratch server. */
    private static final Duration CLOSING_TIME = Duration.ofMillis(300);

    /** This many exchanges take the request path through the optimizing compiler. */
    private static final int EXCHANGES = 60_000;

    /** Small, so that flushes and compactions run too. */
    private static final long SEGMENT_BYTES = 1 << 20;

    private static final long MEMORY_BYTES = 32 << 20;

    private final Supplier<ServerOptions.Builder> template;
    private final boolean isNode;
    private final String password = UUID.randomUUID().toString();
    private final long endNanos = System.nanoTime() + TIME_MAX.minus(CLOSING_TIME).toNanos();

    /** Whether a signal ends the process. */
    private volatile boolean isStopping;

    private WarmUp(Supplier<ServerOptions.Builder> template, boolean isNode) {
        this.template = template;
        this.isNode = isNode;
    }

    /**
     * Warms the process up, and returns a line for the log. A failure only ends the warm-up.
     *
     * @param template returns the real server's options that choose code, such as its compression
     */
    static String run(Supplier<ServerOptions.Builder> template, boolean isNode) {
        long startNanos = System.nanoTime();
        var warmUp = new WarmUp(template, isNode);
        OneLineLoggers.setMuted(true);
        try {
            long requests = warmUp.runInScratchDirectory();
            return String.format(
                    Locale.ROOT,
                    "warmed up with %,d requests on a scratch store in %.1f s",
                    requests,
                    (System.nanoTime() - startNanos) / 1e9);
        } catch (IOException | RuntimeException e) {
            return "the warm-up has ended early, so the first requests will be slower: " + e;
        } finally {
            OneLineLoggers.setMuted(false);
        }
    }

    private long runInScratchDirectory() throws IOException {
        try (TemporaryPath scratch = TemporaryPath.directory("logkv-warm-up")) {
            var ended = new CompletableFuture<Boolean>();
            scratch.beforeDeleting(
                    () -> {
                        isStopping = true;
                        ended.join();
                    });
            try {
                return isNode ? runCluster(scratch.path()) : runStandalone(scratch.path());
            } finally {
                ended.complete(true);
            }
        }
    }

    private long runStandalone(Path directory) throws IOException {
        ServerOptions options = options().port(0).build();
        try (LogKV store =
                        LogKV.open(
                                directory,
                                options.storeOptions().segmentBytes(SEGMENT_BYTES).build());
                LogKVServer server = LogKVServer.start(store, options)) {
            return send(server);
        }
    }

    private long runCluster(Path directory) throws IOException {
        try (LogKVServer leader =
                LogKVServer.start(directory.resolve("1"), nodeOptions().clusterInit(1).build())) {
            return send(leader);
        }
    }

    private long send(LogKVServer server) throws IOException {
        return new WarmUpClient(server.address(), password)
                .run(EXCHANGES, endNanos, () -> isStopping);
    }

    private ServerOptions.Builder options() {
        return template.get().password(password).memoryBytes(MEMORY_BYTES);
    }

    private ServerOptions.Builder nodeOptions() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        int port;
        int raftPort;
        try (var first = new ServerSocket(0, 1, loopback);
                var second = new ServerSocket(0, 1, loopback)) {
            port = first.getLocalPort();
            raftPort = second.getLocalPort();
        }
        return options().port(port).raftPort(raftPort);
    }
}
