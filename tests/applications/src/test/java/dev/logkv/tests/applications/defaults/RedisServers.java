package dev.logkv.tests.applications.defaults;

import static dev.logkv.tests.applications.defaults.Deployment.HOST;
import static dev.logkv.tests.applications.defaults.Deployment.MASTER_NAME;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.tests.applications.Program;
import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.TestCluster;
import dev.logkv.tests.cluster.harness.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Starts a topology of Redis, on the ports and directories of a test cluster's nodes. Closing it
 * kills the processes.
 */
final class RedisServers implements AutoCloseable {
    /** Redis 7 lacks {@code DELEX}. */
    private static final String PROGRAM = "redis-server-8";

    private static final String SERVER =
            """
            save ""
            repl-diskless-sync-delay 0
            notify-keyspace-events %s
            """
                    .formatted(Deployment.EVENTS);

    private final TestCluster cluster;
    private final List<Program> programs = new ArrayList<>();

    RedisServers(TestCluster cluster) {
        this.cluster = cluster;
    }

    Deployment standalone() {
        List<TestNode> server = List.of(start(cluster.newNode(), SERVER));
        return new Deployment(Topology.STANDALONE, server, server, null);
    }

    /** Starts a master, two replicas and three sentinels. */
    Deployment withSentinel() {
        TestNode master = start(cluster.newNode(), SERVER);
        String address = HOST + " " + master.host().port();
        String replicaOf = SERVER + "replicaof " + address;
        List<TestNode> replicas =
                Stream.generate(() -> start(cluster.newNode(), replicaOf)).limit(2).toList();
        Runnable awaitReplicas = () -> replicas.forEach(replica -> awaitReplica(master, replica));
        awaitReplicas.run();

        String monitor = "sentinel monitor " + MASTER_NAME + " " + address + " 2";
        List<TestNode> sentinels =
                Stream.generate(() -> start(cluster.newNode(), monitor, "--sentinel"))
                        .limit(3)
                        .toList();
        for (TestNode sentinel : sentinels) {
            Await.until(() ->
                    assertThat(sentinel.run("INFO sentinel")).contains("slaves=2,sentinels=3"));
            Await.until(() ->
                    assertThat(sentinel.run("SENTINEL SENTINELS " + MASTER_NAME))
                            .contains("sentinel")
                            .doesNotContain("disconnected"));
        }
        return new Deployment(Topology.SENTINEL, sentinels, List.of(master), awaitReplicas);
    }

    /** Starts two masters with a replica each. One has two thirds of the slots. */
    Deployment unevenCluster() {
        List<TestNode> nodes = Stream.generate(this::startClusterNode).limit(4).toList();
        List<TestNode> masters = nodes.subList(0, 2);
        expectOk(masters.get(0), "CLUSTER ADDSLOTSRANGE 0 10922");
        expectOk(masters.get(1), "CLUSTER ADDSLOTSRANGE 10923 16383");
        for (TestNode node : nodes.subList(1, 4)) {
            String address = HOST + " " + node.host().port() + " " + node.host().raftPort();
            expectOk(nodes.getFirst(), "CLUSTER MEET " + address);
        }
        expectOk(nodes.get(2), "CLUSTER REPLICATE " + masters.get(0).run("CLUSTER MYID"));
        expectOk(nodes.get(3), "CLUSTER REPLICATE " + masters.get(1).run("CLUSTER MYID"));
        Runnable awaitReplicas =
                () -> {
                    awaitReplica(masters.get(0), nodes.get(2));
                    awaitReplica(masters.get(1), nodes.get(3));
                };
        awaitReplicas.run();

        var deployment = new Deployment(Topology.CLUSTER, nodes, masters, awaitReplicas);
        deployment.flushAll(); // a replica is listed only after its first write
        String[] ports = deployment.ports().stream().map(p -> ":" + p).toArray(String[]::new);
        for (TestNode node : nodes) {
            Await.until(() -> assertThat(node.run("CLUSTER SLOTS")).contains(ports));
            Await.until(() -> assertThat(node.run("CLUSTER INFO")).contains("cluster_state:ok"));
        }
        return deployment;
    }

    @Override
    public void close() {
        programs.forEach(Program::close);
    }

    private TestNode startClusterNode() {
        TestNode node = cluster.newNode();
        String settings =
                """
                cluster-enabled yes
                cluster-ping-interval 100
                cluster-port\
                """;
        return start(node, SERVER + settings + " " + node.host().raftPort());
    }

    private TestNode start(TestNode node, String settings, String... options) {
        Path file = node.directory().resolve("redis.conf");
        try {
            Files.createDirectories(node.directory());
            Files.write(file, List.of("bind " + HOST, "port " + node.host().port(), settings));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        ProcessBuilder builder = Program.command(PROGRAM, file);
        builder.command(Stream.concat(builder.command().stream(), Stream.of(options)).toList());
        programs.add(new Program(builder.directory(node.directory().toFile()), cluster.logs()));
        Await.until(() -> assertThat(node.run("PING")).isEqualTo("+PONG"));
        return node;
    }

    private static void expectOk(TestNode node, String command) {
        Await.until(() -> assertThat(node.run(command)).isEqualTo("+OK"));
    }

    private static void awaitReplica(TestNode master, TestNode replica) {
        long written = offset(master);
        Await.until(() -> {
            assertThat(replica.run("INFO replication")).contains("master_link_status:up");
            assertThat(offset(replica)).isGreaterThanOrEqualTo(written);
        });
    }

    private static long offset(TestNode node) {
        return Long.parseLong(
                node.run("INFO replication")
                        .replaceFirst("(?s).*\nmaster_repl_offset:(\\d+).*", "$1"));
    }
}
