package dev.logkv.tests.applications.defaults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.tests.cluster.harness.TestNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Running servers on the loopback interface, of LogKV or of Redis.
 *
 * @param seeds the nodes that a client is given: the server, the sentinels or a cluster's nodes
 * @param awaitReplicas waits until the replicas have all writes; null if reads never need that
 */
record Deployment(
        Topology topology,
        List<TestNode> seeds,
        List<TestNode> masters,
        @Nullable Runnable awaitReplicas) {
    static final String HOST = "127.0.0.1";

    /** The name by which sentinels know the master. */
    static final String MASTER_NAME = "shop";

    /** The classes of keyspace events: only the expiry of keys. */
    static final String EVENTS = "Ex";

    List<Integer> ports() {
        return seeds.stream().map(node -> node.host().port()).toList();
    }

    /** Returns the seeds as {@code host:port}. */
    List<String> addresses() {
        return ports().stream().map(port -> HOST + ":" + port).toList();
    }

    void flushAll() {
        masters.forEach(master -> assertThat(master.run("FLUSHALL")).isEqualTo("+OK"));
    }
}
