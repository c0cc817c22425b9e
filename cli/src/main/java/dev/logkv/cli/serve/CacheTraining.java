package dev.logkv.cli.serve;

import dev.logkv.cli.command.FreePorts;
import dev.logkv.cli.command.TemporaryPath;
import dev.logkv.cli.console.OneLineLoggers;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.Reply;
import dev.logkv.server.ReplyException;
import dev.logkv.server.ServerOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * The training run for the JVM's ahead-of-time (AOT) cache: it exercises the server while the JVM
 * records the code in use. The launcher makes two caches. For standalone servers, the training is a
 * {@link WarmUp}. For cluster nodes, it also starts two nodes and moves a shard's leadership
 * between them.
 *
 * <p>The training runs once. If it fails, as it can on a very slow machine, servers start without
 * the cache.
 */
final class CacheTraining {
    /** The system property that the launcher sets to train the cache for cluster nodes. */
    private static final String FOR_NODES = "logkv.cache.forNodes";

    /**
     * The minimum number of rounds of warm-up requests. They run for up to {@link #STEP_TIME_MAX},
     * so that a slow machine also records the code of every command.
     */
    private static final int ROUNDS_MIN = 200;

    private static final Duration STEP_TIME_MAX = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofMillis(50);

    private CacheTraining() {}

    static void run() throws IOException, InterruptedException {
        OneLineLoggers.setMuted(true);
        try {
            train();
        } finally {
            OneLineLoggers.setMuted(false);
        }
    }

    private static void train() throws IOException, InterruptedException {
        boolean isForNodes = Boolean.getBoolean(FOR_NODES);
        long endNanos = System.nanoTime() + WarmUp.REQUESTS_TIME_MAX.toNanos();
        var rounds = new AtomicInteger();
        BooleanSupplier isDone =
                () -> rounds.incrementAndGet() > ROUNDS_MIN && System.nanoTime() - endNanos >= 0;
        new WarmUp(ServerOptions.builder())
                .runInScratchDirectory(
                        isForNodes ? CacheTraining::tryRaftWarmUp : _ -> {}, STEP_TIME_MAX, isDone);
        if (isForNodes) {
            runNodes();
        }
    }

    /**
     * Runs the Raft warm-up (an election and some replication), and continues if it times out. Its
     * timeouts are short because, outside the training, a starting node waits for the warm-up.
     */
    private static void tryRaftWarmUp(Path directory) {
        try {
            WarmUp.warmUpRaft(directory);
        } catch (IllegalStateException | CompletionException _) {
            // An election or a commit has timed out. That is ignored here, because runNodes runs
            // the same code with longer timeouts.
        }
    }

    private static void runNodes() throws IOException, InterruptedException {
        try (TemporaryPath first = TemporaryPath.directory(WarmUp.PREFIX);
                TemporaryPath second = TemporaryPath.directory(WarmUp.PREFIX)) {
            InetAddress host = InetAddress.getLoopbackAddress();
            Queue<Integer> ports = FreePorts.find(host, 4);
            String password = UUID.randomUUID().toString();
            ServerOptions founding = node(ports, password).clusterInit(1).build();
            try (LogKVServer founder = LogKVServer.start(first.path(), founding)) {
                // Write before the second node starts: only the leader accepts writes, and the
                // first node is sure to be the leader only while it is alone.

                retry(founder, "SET", "key", "value");
                int port = founder.address().getPort();
                ServerOptions joining =
                        node(ports, password).join(host.getHostAddress(), port).build();
                try (LogKVServer successor = LogKVServer.start(second.path(), joining)) {
                    handOver(founder, successor);
                }
            }
        }
    }

    private static ServerOptions.Builder node(Queue<Integer> ports, String password) {
        return ServerOptions.builder()
                .port(ports.remove())
                .raftPort(ports.remove())
                .password(password);
    }

    private static void handOver(LogKVServer leader, LogKVServer successor)
            throws InterruptedException {
        var reply = (Reply.Bulk) successor.execute("CLUSTER", "MYID");
        String id = new String(reply.bytes(), StandardCharsets.UTF_8);
        retry(leader, "CLUSTER", "MOVELEADER", "0", id);
        retry(successor, "SET", "key", "value");
        retry(successor, "GET", "key");
    }

    /** Repeats a command until the cluster accepts it. */
    private static void retry(LogKVServer node, String... command) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (true) {
            try {
                var _ = node.execute(command);
                return;
            } catch (ReplyException e) {
                if (System.nanoTime() - startNanos > STEP_TIME_MAX.toNanos()) {
                    throw e;
                }
                Thread.sleep(PAUSE);
            }
        }
    }
}
