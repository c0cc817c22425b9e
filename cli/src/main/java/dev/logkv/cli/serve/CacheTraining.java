package dev.logkv.cli.serve;

import dev.logkv.cli.command.FreePorts;
import dev.logkv.cli.command.TemporaryPath;
import dev.logkv.cli.console.OneLineLoggers;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.Reply;
import dev.logkv.server.ReplyException;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.spi.NodeSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * The training run for the JVM's ahead-of-time (AOT) cache: it exercises the server while the JVM
 * records the code in use. The launcher makes two caches. For standalone servers, the training is a
 * {@link WarmUp}. For cluster nodes, it also starts two nodes and moves a shard's leadership
 * between them.
 *
 * <p>A slow machine must not fail the training. Nodes have many fixed timeouts, for joining,
 * committing and closing, and a JVM that is still loading classes can miss any of them. The
 * training therefore starts again after a failure, with those classes loaded and its own timeouts
 * doubled. A real bug still fails every attempt or exceeds {@link #TIMEOUT}, unless {@link
 * #tolerateSlowness} mistakes it for slowness.
 */
final class CacheTraining {
    /** The system property that the launcher sets to train the cache for cluster nodes. */
    private static final String FOR_NODES = "logkv.cache.forNodes";

    /** The limit for all attempts together. One attempt usually takes a few seconds. */
    private static final Duration TIMEOUT = Duration.ofHours(1);

    /** The factor for the timeouts of the fifth and last attempt. */
    private static final int SCALE_MAX = 16;

    /**
     * A machine counts as slow if a warm-up takes at least this long. Once the classes are loaded,
     * a warm-up normally takes about three seconds.
     */
    private static final Duration SLOW_WARM_UP = Duration.ofSeconds(10);

    /**
     * The minimum number of rounds of warm-up requests. They run even past the time limit, so that
     * a slow machine also records the code of every command.
     */
    private static final int ROUNDS_MIN = 200;

    private static final Duration STEP_TIME_MAX = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofMillis(50);

    /** One run of the training, whose timeouts are multiplied by {@code scale}. */
    interface Attempt {
        void run(int scale) throws IOException, InterruptedException;
    }

    private CacheTraining() {}

    static void run() throws Exception {
        OneLineLoggers.setMuted(true);
        try {
            run(CacheTraining::train, TIMEOUT);
        } finally {
            OneLineLoggers.setMuted(false);
        }
    }

    /** Makes the attempts on a daemon thread, which is abandoned after the timeout. */
    static void run(Attempt attempt, Duration timeout) throws Exception {
        var task = new FutureTask<>(() -> repeat(attempt));
        Thread.ofPlatform().daemon().name("logkv-training").start(task);
        try {
            task.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
            throw new TimeoutException("the training took over " + timeout.toMinutes() + " min");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }

    /**
     * Repeats the training until an attempt succeeds, doubling the timeout factor each time, and
     * returns the final factor. Throws if the attempt with {@link #SCALE_MAX} fails too.
     */
    private static int repeat(Attempt attempt) throws IOException, InterruptedException {
        for (int scale = 1; ; scale *= 2) {
            try {
                attempt.run(scale);
                return scale;
            } catch (IOException | RuntimeException e) {
                if (scale == SCALE_MAX) {
                    throw e;
                }
            }
        }
    }

    private static void train(int scale) throws IOException, InterruptedException {
        boolean isForNodes = Boolean.getBoolean(FOR_NODES);
        long startNanos = System.nanoTime();
        long endNanos = startNanos + WarmUp.REQUESTS_TIME_MAX.toNanos();
        var rounds = new AtomicInteger();
        BooleanSupplier isDone =
                () -> rounds.incrementAndGet() > ROUNDS_MIN && System.nanoTime() - endNanos >= 0;
        new WarmUp(ServerOptions.builder())
                .runInScratchDirectory(
                        isForNodes ? CacheTraining::rehearse : _ -> {}, TIMEOUT, isDone);
        if (isForNodes) {
            tolerateSlowness(
                    CacheTraining::runNodes,
                    scale,
                    Duration.ofNanos(System.nanoTime() - startNanos));
        }
    }

    /**
     * Runs the two-node part of the training. On a slow machine, an error reply or timeout is
     * ignored from the second attempt on, and the cache gets only the code that has run so far.
     * Longer timeouts would not help: a leader never hands over to a node whose status reports take
     * two seconds, or whose fsyncs take half a second.
     *
     * @param warmUpTime how long this attempt's warm-up took, which shows whether the machine is
     *     slow
     */
    static void tolerateSlowness(Attempt nodes, int scale, Duration warmUpTime)
            throws IOException, InterruptedException {
        try {
            nodes.run(scale);
        } catch (ReplyException | IllegalStateException e) {
            if (scale == 1 || warmUpTime.compareTo(SLOW_WARM_UP) < 0) {
                throw e;
            }
        }
    }

    /**
     * Runs the Raft warm-up (an election and some replication), and continues if it times out. Its
     * timeouts are short because, outside the training, a starting node waits for the warm-up.
     */
    private static void rehearse(Path directory) {
        try {
            WarmUp.rehearseRaft(directory);
        } catch (IllegalStateException | CompletionException _) {
            // An election or a commit has timed out. That is ignored here, because runNodes runs
            // the same code with longer timeouts.
        }
    }

    private static void runNodes(int scale) throws IOException, InterruptedException {
        try (TemporaryPath first = TemporaryPath.directory(WarmUp.PREFIX);
                TemporaryPath second = TemporaryPath.directory(WarmUp.PREFIX)) {
            InetAddress host = InetAddress.getLoopbackAddress();
            Queue<Integer> ports = FreePorts.find(host, 4);
            String password = UUID.randomUUID().toString();
            ServerOptions founding = node(ports, password, scale).clusterInit(1).build();
            try (LogKVServer founder = LogKVServer.start(first.path(), founding)) {
                // Write before the second node starts: only the leader accepts writes, and the
                // first node is sure to be the leader only while it is alone.
                Duration timeout = STEP_TIME_MAX.multipliedBy(scale);
                retry(founder, timeout, "SET", "key", "value");
                int port = founder.address().getPort();
                ServerOptions joining =
                        node(ports, password, scale).join(host.getHostAddress(), port).build();
                try (LogKVServer successor = LogKVServer.start(second.path(), joining)) {
                    handOver(founder, successor, timeout);
                }
            }
        }
    }

    private static ServerOptions.Builder node(Queue<Integer> ports, String password, int scale) {
        return ServerOptions.builder()
                .port(ports.remove())
                .raftPort(ports.remove())
                .electionTimeout(NodeSettings.Policy.DEFAULT.electionTimeout().multipliedBy(scale))
                .password(password);
    }

    private static void handOver(LogKVServer leader, LogKVServer successor, Duration timeout)
            throws InterruptedException {
        var reply = (Reply.Bulk) successor.execute("CLUSTER", "MYID");
        String id = new String(reply.bytes(), StandardCharsets.UTF_8);
        retry(leader, timeout, "CLUSTER", "MOVELEADER", "0", id);
        retry(successor, timeout, "SET", "key", "value");
        retry(successor, timeout, "GET", "key");
    }

    /** Repeats a command until the cluster accepts it. */
    private static void retry(LogKVServer node, Duration timeout, String... command)
            throws InterruptedException {
        long startNanos = System.nanoTime();
        while (true) {
            try {
                var _ = node.execute(command);
                return;
            } catch (ReplyException e) {
                if (System.nanoTime() - startNanos > timeout.toNanos()) {
                    throw e;
                }
                Thread.sleep(PAUSE);
            }
        }
    }
}
