package dev.logkv.tests.applications.defaults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.testkit.ClusterStatus;
import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.TestCluster;
import dev.logkv.tests.cluster.harness.TestNode;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Starts a topology of LogKV, which ends with the test cluster. */
final class LogKVServers {
    private static final int SHARDS = 3;

    private final TestCluster cluster;

    LogKVServers(TestCluster cluster) {
        this.cluster = cluster;
    }

    Deployment standalone() {
        List<TestNode> server = List.of(newNode().standalone().restart());
        return new Deployment(Topology.STANDALONE, server, server, null);
    }

    /** Starts three nodes. They list no replica, so clients read from the leader. */
    Deployment withSentinel() {
        startPeers(3, 1, "sentinelName=" + Deployment.MASTER_NAME);
        List<TestNode> masters = lead(cluster.leader(0));
        return new Deployment(Topology.SENTINEL, cluster.nodes(), masters, null);
    }

    /** Starts four nodes: one holds all three shards, and each other lacks a different one. */
    void startCluster() {
        startPeers(4, SHARDS);
    }

    /**
     * Has one master lead two shards, and another the third. Each of the two followers holds all
     * shards of only one master.
     */
    Deployment withTwoMasters() {
        TestNode larger = holderOf(0, 1, 2);
        return sharded(lead(larger, larger, holderOf(1, 2)));
    }

    /** Has one master lead all shards, so that no follower holds all of its keys. */
    Deployment withOneMaster() {
        TestNode master = holderOf(0, 1, 2);
        return sharded(lead(master, master, master));
    }

    private Deployment sharded(List<TestNode> masters) {
        return new Deployment(Topology.CLUSTER, cluster.nodes(), masters, null);
    }

    private void startPeers(int count, int shards, String... settings) {
        List<TestNode> nodes = Stream.generate(this::newNode).limit(count).toList();
        nodes.forEach(node ->
                node.launch(
                        Stream.concat(Stream.of(cluster.peers(shards)), Stream.of(settings))
                                .toArray(String[]::new)));
        nodes.forEach(TestNode::awaitServing);
        cluster.awaitSettled();
    }

    private TestNode newNode() {
        return cluster.newNode().set("notify", Deployment.EVENTS);
    }

    /** Returns the node that holds exactly these shards. */
    private TestNode holderOf(Integer... shards) {
        ClusterStatus status = cluster.awaitSettled();
        return cluster.nodes().stream()
                .filter(node -> shardsOf(node, status).equals(List.of(shards)))
                .findAny()
                .orElseThrow(() -> new AssertionError("another placement:\n" + status));
    }

    private static List<Integer> shardsOf(TestNode node, ClusterStatus status) {
        return IntStream.range(0, SHARDS)
                .filter(shard -> status.assigned(shard).contains(node.id()))
                .boxed()
                .toList();
    }

    /** Moves each shard's leader, waits until all nodes know it, and returns the masters. */
    private List<TestNode> lead(TestNode... leaders) {
        for (int i = 0; i < leaders.length; i++) {
            String move = "CLUSTER MOVELEADER " + i + " " + leaders[i].id();
            Await.until(() -> assertThat(leaders[0].run(move)).isEqualTo("+OK"));
        }
        Await.until(() -> {
            cluster.assertSettled();
            for (TestNode node : cluster.nodes()) {
                ClusterStatus status = node.status();
                for (int i = 0; i < leaders.length; i++) {
                    assertThat(status.leader(i)).isEqualTo(leaders[i].id());
                }
            }
        });
        return Stream.of(leaders).distinct().toList();
    }
}
