package dev.logkv.cli.serve;

import dev.logkv.LogKV;
import dev.logkv.cli.command.TemporaryPath;
import dev.logkv.cli.console.OneLineLoggers;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.spi.ClusterProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;

/**
 * Runs requests on a scratch server before the real one starts, so that the JVM has loaded and
 * compiled their code when the first client arrives. A node does the same, although it may start as
 * a follower, and meanwhile {@linkplain ClusterProvider#warmUp rehearses Raft}.
 *
 * <p>It listens on a free loopback port, with a random password, and keeps its data in a temporary
 * directory. It shares nothing but the process with the real server.
 */
final class WarmUp {
    /** The start of a scratch directory's name. */
    static final String PREFIX = "logkv-warm-up";

    private static final Duration ABANDONED_AFTER = Duration.ofMinutes(10);
    private static final Duration TIME_MAX = Duration.ofSeconds(3);

    /** The part of that time that is left for closing the scratch server. */
    private static final Duration CLOSING_TIME = Duration.ofMillis(300);

    /** This many exchanges take the request path through the optimizing compiler. */
    private static final int EXCHANGES = 60_000;

    /** Small, so that flushes and compactions run too. */
    private static final long SEGMENT_BYTES = 1 << 20;

    private static final long MEMORY_BYTES = Math.min(32 << 20, Runtime.getRuntime().maxMemory());

    private final ServerOptions.Builder template;
    private final long endNanos = System.nanoTime() + TIME_MAX.minus(CLOSING_TIME).toNanos();

    /** Whether a signal ends the process. */
    private volatile boolean isStopping;

    WarmUp(ServerOptions.Builder template) {
        this.template = template;
    }

    /**
     * Warms the process up, and returns a line for the log. A failure only ends the warm-up.
     *
     * @param template has the real server's options that choose code, such as its compression
     */
    static String run(ServerOptions.Builder template, boolean isNode) {
        long startNanos = System.nanoTime();
        var warmUp = new WarmUp(template);
        OneLineLoggers.setMuted(true);
        try {
            long requests = warmUp.runInScratchDirectory(isNode);
            return String.format(
                    Locale.ROOT,
                    "warmed up with %,d requests on a scratch store in %.1f s",
                    requests,
                    (System.nanoTime() - startNanos) / 1e9);
        } catch (IOException | RuntimeException | VirtualMachineError e) {
            return "the warm-up has ended early, so the first requests will be slower: " + e;
        } finally {
            OneLineLoggers.setMuted(false);
        }
    }

    /** Returns the number of requests. */
    long runInScratchDirectory(boolean isNode) throws IOException {
        try (TemporaryPath scratch = TemporaryPath.directory(PREFIX)) {
            scratch.deleteAbandoned(PREFIX, Instant.now().minus(ABANDONED_AFTER));
            var ended = new CompletableFuture<Boolean>();
            scratch.beforeDeleting(
                    () -> {
                        isStopping = true;
                        ended.join();
                    });
            try (var beside = Executors.newSingleThreadExecutor()) {
                var raft =
                        CompletableFuture.runAsync(
                                isNode ? () -> warmUpRaft(scratch.path()) : () -> {}, beside);
                long requests = runIn(scratch.path().resolve("store"));
                raft.join();
                return requests;
            } finally {
                ended.complete(true);
            }
        }
    }

    private static void warmUpRaft(Path directory) {
        try {
            ClusterProvider.find().orElseThrow().warmUp(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private long runIn(Path directory) throws IOException {
        String password = UUID.randomUUID().toString();
        ServerOptions options =
                template.port(0).password(password).memoryBytes(MEMORY_BYTES).build();
        try (LogKV store =
                        LogKV.open(
                                directory,
                                options.storeOptions().segmentBytes(SEGMENT_BYTES).build());
                LogKVServer server = LogKVServer.start(store, options)) {
            return new WarmUpClient(server.address(), password)
                    .run(EXCHANGES, endNanos, () -> isStopping);
        }
    }
}
