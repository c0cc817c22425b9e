package dev.logkv.cli.serve;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Resources;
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
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Runs requests on a scratch server, so that the JVM compiles their code before heavy traffic
 * arrives. A standalone server warms up while it already serves its clients. A cluster node warms
 * up before it starts, and meanwhile runs the {@linkplain ClusterProvider#warmUp Raft warm-up}: an
 * election and some replication on loopback ports.
 *
 * <p>The scratch server listens on a free loopback port, with a random password, and keeps its data
 * in a temporary directory. It shares nothing but the process with the real server. The warm-up is
 * optional, so it runs on daemon threads, and every wait for them has a limit.
 */
final class WarmUp implements AutoCloseable {
    /** The start of a scratch directory's name. */
    static final String PREFIX = "logkv-warm-up";

    /**
     * The warm-up ends once the real server has received this many bytes, about a thousand small
     * requests. Heavy traffic reaches the threshold at once, and warms up the server by itself.
     * Health checks and light traffic stay below it.
     */
    static final long TRAFFIC_BYTES = 32 << 10;

    /**
     * The delay before a standalone server's warm-up, which is skipped if heavy traffic arrives in
     * that time.
     */
    private static final Duration DELAY = Duration.ofSeconds(1);

    static final Duration REQUESTS_TIME_MAX = Duration.ofMillis(2700);

    /** How long the start of a node waits for its warm-up, which usually takes three seconds. */
    private static final Duration START_WAIT_MAX = Duration.ofSeconds(10);

    /** How long a stop waits until the scratch server is closed. */
    private static final Duration STOP_WAIT_MAX = Duration.ofSeconds(2);

    private static final Duration ABANDONED_AFTER = Duration.ofMinutes(10);

    /**
     * The number of round trips after which the JIT compiler has fully optimized the request path.
     */
    private static final int EXCHANGES = 60_000;

    /**
     * The scratch store's log segment size. It is small so that flushes and compactions run too.
     */
    private static final long SEGMENT_BYTES = 1 << 20;

    /**
     * The scratch server's memory budget. It is small so that both servers fit in the smallest
     * container.
     */
    private static final long MEMORY_BYTES = Math.min(16 << 20, Runtime.getRuntime().maxMemory());

    private static final Executor THREADS =
            task -> Thread.ofPlatform().daemon().name("logkv-warm-up").start(task);

    private final ServerOptions.Builder template;
    private final CompletableFuture<Boolean> stopRequest = new CompletableFuture<>();
    private volatile CompletableFuture<?> ended = CompletableFuture.completedFuture(true);

    /**
     * Prepares a warm-up.
     *
     * @param template the real server's options that affect which code runs, such as compression
     */
    WarmUp(ServerOptions.Builder template) {
        this.template = template;
    }

    /**
     * Starts to warm up beside a standalone server, and returns at once.
     *
     * @param receivedBytes supplies the number of bytes that the real server has received
     * @return a future that completes when the warm-up has ended
     */
    CompletableFuture<?> startBeside(LongSupplier receivedBytes) {
        // Ignore earlier traffic: clients may have polled while Redis's files were loading.
        long earlierBytes = receivedBytes.getAsLong();
        BooleanSupplier isNeedless =
                () ->
                        stopRequest.isDone()
                                || receivedBytes.getAsLong() - earlierBytes >= TRAFFIC_BYTES;
        Runnable work =
                () -> {
                    await(stopRequest, DELAY);
                    if (!isNeedless.getAsBoolean()) {
                        OneLineLoggers.setThreadMuted(true);
                        String outcome = attempt(_ -> {}, isNeedless);
                        OneLineLoggers.setThreadMuted(false);
                        ServerLog.info(outcome);
                    }
                };
        ended = CompletableFuture.runAsync(work, THREADS);
        return ended;
    }

    /** Warms up for a node, and returns a line for the log. */
    String runForNode() {
        return runBefore(WarmUp::warmUpRaft, START_WAIT_MAX);
    }

    /**
     * Warms up while the process serves nothing, and returns a line for the log. Logging is muted
     * globally instead of per thread, because the real node reuses some of Ratis's threads, which
     * would otherwise stay muted.
     *
     * @param raft runs beside the requests, in the scratch directory
     * @param waitMax after this time, the warm-up is abandoned
     */
    String runBefore(Consumer<Path> raft, Duration waitMax) {
        OneLineLoggers.setMuted(true);
        try {
            CompletableFuture<String> outcome =
                    CompletableFuture.supplyAsync(
                            () -> attempt(raft, stopRequest::isDone), THREADS);
            ended = outcome;
            return outcome.copy()
                    .completeOnTimeout(
                            "the warm-up takes too long, so the node starts without waiting for it",
                            waitMax.toMillis(),
                            TimeUnit.MILLISECONDS)
                    .join();
        } finally {
            OneLineLoggers.setMuted(false);
            stop();
        }
    }

    /** Asks the warm-up to end. Any thread may call this. */
    void stop() {
        stopRequest.complete(true);
    }

    /** Ends the warm-up, and waits briefly until its files are gone. */
    @Override
    public void close() {
        stop();
        await(ended, STOP_WAIT_MAX);
    }

    /**
     * Runs the warm-up, and returns its outcome as a log message. A failure is reported in the
     * message instead of thrown.
     */
    private String attempt(Consumer<Path> raft, BooleanSupplier isNeedless) {
        long startNanos = System.nanoTime();
        try {
            long requests = runInScratchDirectory(raft, REQUESTS_TIME_MAX, isNeedless);
            return String.format(
                    Locale.ROOT,
                    "warmed up with %,d requests on a scratch store in %.1f s",
                    requests,
                    (System.nanoTime() - startNanos) / 1e9);
        } catch (IOException | RuntimeException | VirtualMachineError e) {
            return "the warm-up has ended early, so the first requests will be slower: " + e;
        }
    }

    /**
     * Runs the requests and the Raft warm-up, and returns the number of requests.
     *
     * @param timeMax the time limit for starting the scratch server and sending the requests
     * @param isNeedless polled between groups of requests; true stops the requests
     */
    long runInScratchDirectory(Consumer<Path> raft, Duration timeMax, BooleanSupplier isNeedless)
            throws IOException {
        long endNanos = System.nanoTime() + timeMax.toNanos();
        try (TemporaryPath scratch = TemporaryPath.directory(PREFIX)) {
            var unused = new CompletableFuture<Boolean>();
            scratch.beforeDeleting(() -> {
                stop();
                await(unused, STOP_WAIT_MAX);
            });
            var beside = CompletableFuture.runAsync(() -> raft.accept(scratch.path()), THREADS);
            try {
                scratch.deleteAbandoned(PREFIX, Instant.now().minus(ABANDONED_AFTER));
                return runIn(scratch.path().resolve("warm-up"), endNanos, isNeedless);
            } finally {
                beside.whenComplete((_, _) -> unused.complete(true)).join();
            }
        }
    }

    static void warmUpRaft(Path directory) {
        try {
            ClusterProvider.find().orElseThrow().warmUp(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private long runIn(Path directory, long endNanos, BooleanSupplier isNeedless)
            throws IOException {
        String password = UUID.randomUUID().toString();
        ServerOptions options =
                template.port(0).password(password).memoryBytes(MEMORY_BYTES).build();
        // Give the scratch store its own resources. Otherwise its cache hits would appear in the
        // real store's metrics.
        Options storeOptions =
                options.storeOptions()
                        .segmentBytes(SEGMENT_BYTES)
                        .resources(Resources.own(MEMORY_BYTES))
                        .build();
        try (LogKV store = LogKV.open(directory, storeOptions);
                LogKVServer server = LogKVServer.start(store, options)) {
            return new WarmUpClient(server.address(), password)
                    .run(EXCHANGES, endNanos, isNeedless);
        }
    }

    /** Waits until a future is complete, in any way, or until a time has passed. */
    private static void await(CompletableFuture<?> future, Duration timeMax) {
        future.handle((_, _) -> true)
                .completeOnTimeout(false, timeMax.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}
