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
import java.time.Duration;
import java.util.Queue;
import java.util.UUID;

/**
 * Runs the code that an AOT cache should have, while the launcher has the JVM record it. One cache
 * has the code of a standalone server. The other adds that of two nodes between which a shard
 * changes its leader.
 */
final class CacheTraining {
    /** The system property with which the launcher asks for the cache of nodes. */
    private static final String FOR_NODES = "logkv.cache.forNodes";

    private static final Duration STEP_TIME_MAX = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofMillis(50);

    private CacheTraining() {}

    static void run() throws IOException, InterruptedException {
        OneLineLoggers.setMuted(true);
        try {
            boolean isForNodes = Boolean.getBoolean(FOR_NODES);
            new WarmUp(ServerOptions.builder())
                    .runInScratchDirectory(
                            isForNodes ? WarmUp::rehearseRaft : _ -> {}, () -> false);
            if (isForNodes) {
                runNodes();
            }
        } finally {
            OneLineLoggers.setMuted(false);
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
        var id = (Reply.Bulk) successor.execute("CLUSTER", "MYID");
        retry(leader, "SET", "key", "value");
        retry(leader, "CLUSTER", "MOVELEADER", "0", new String(id.bytes(), StandardCharsets.UTF_8));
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
