package dev.logkv.tests.cluster.workload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.testkit.ClusterStatus;
import dev.logkv.testkit.Reply;
import dev.logkv.testkit.RespClient;
import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.TestCluster;
import dev.logkv.tests.cluster.harness.TestNode;
import dev.logkv.tests.cluster.history.Request;
import dev.logkv.tests.cluster.history.Request.Action;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import redis.clients.jedis.util.JedisClusterCRC16;

/**
 * Appends to a list at the leader, and reads the list from a follower as soon as the append is
 * acknowledged. It sends one request at a time, and records all. Only the thread that controls the
 * workload uses it.
 */
@NullMarked
final class FollowerClient {
    private static final Duration PATIENT = Duration.ofSeconds(30);

    /** Far shorter than a follower's wait for a leader that does not answer. */
    private static final Duration IMPATIENT = Duration.ofMillis(200);

    /** Without load, a follower that serves its own copy rarely has even one new write. */
    private static final int CONSECUTIVE_READS = 4;

    private final TestCluster cluster;
    private final Recorder recorder;
    private final Supplier<String> values;

    private record Replicas(TestNode leader, List<TestNode> followers) {}

    FollowerClient(TestCluster cluster, Recorder recorder, Supplier<String> values) {
        this.cluster = cluster;
        this.recorder = recorder;
        this.values = values;
    }

    /** Gets this many replies from each follower of a shard. The history's checker judges them. */
    void readOwnWrites(ShardKeys keys, int count) {
        for (TestNode follower : Await.value(() -> replicas(keys)).followers()) {
            try (RespClient connection = connect(follower, PATIENT)) {
                for (int i = 0; i < count; i++) {
                    Await.until(() -> seesOwnWrite(keys, follower, connection));
                }
            }
        }
    }

    /** See {@link Workload#awaitFollowers}. */
    void awaitFollowers(ShardKeys keys, BiPredicate<TestNode, TestNode> canBeCurrent) {
        Await.until(() -> {
            Replicas replicas = replicas(keys);
            for (TestNode follower : replicas.followers()) {
                assertServes(keys, follower, canBeCurrent.test(follower, replicas.leader()));
            }
        });
    }

    private void assertServes(ShardKeys keys, TestNode follower, boolean mustBeCurrent) {
        try (RespClient connection = connect(follower, mustBeCurrent ? PATIENT : IMPATIENT)) {
            for (int i = 0; i < CONSECUTIVE_READS; i++) {
                assertThat(seesOwnWrite(keys, follower, connection) || !mustBeCurrent)
                        .as("the follower %s returns the last write to {%s}", follower, keys.tag())
                        .isTrue();
            }
        }
    }

    /** Fails if the write or the read gets an error. */
    private boolean seesOwnWrite(ShardKeys keys, TestNode follower, RespClient connection) {
        Request write = Request.write(Action.APPEND, keys.list.use(), values.get());
        append(write, follower);
        Request read = Request.read(Action.READ_LIST, write.key());
        long start = recorder.now();
        Reply reply = connection.ask(Commands.of(read));
        recorder.recordReadOnly(read, follower, start, reply);
        assertThat(reply.isError()).as("the follower %s replies %s", follower, reply).isFalse();
        return reply.texts().contains(write.value());
    }

    private void append(Request write, TestNode fallback) {
        long start = recorder.now();
        try {
            Reply reply = cluster.client().call(Commands.of(write));
            recorder.record(write, cluster.client().lastNode(), start, reply);
            assertThat(reply.isError()).as("%s: %s", write, reply).isFalse();
        } catch (UncheckedIOException e) {
            // The checker ignores the node of an operation without a reply.
            recorder.record(write, fallback, start, null);
            throw e;
        }
    }

    private Replicas replicas(ShardKeys keys) {
        List<TestNode> nodes = cluster.runningNodes();
        ClusterStatus status = nodes.getFirst().status();
        int slot = JedisClusterCRC16.getSlot(keys.tag());
        int shard = status.shardOf(slot);
        TestNode leader =
                nodes.stream()
                        .filter(node -> node.id().equals(status.leader(shard)))
                        .findAny()
                        .orElseThrow(() -> new AssertionError("no leader:\n" + status));
        nodes.removeIf(node -> node == leader || !status.assigned(shard).contains(node.id()));
        assertThat(nodes).as("the followers of shard %s", shard).isNotEmpty();
        return new Replicas(leader, nodes);
    }

    private static RespClient connect(TestNode node, Duration timeout) {
        RespClient connection = node.connect(timeout);
        try {
            assertThat(connection.ask("READONLY")).hasToString("+OK");
            return connection;
        } catch (UncheckedIOException | AssertionError e) {
            connection.close();
            throw e;
        }
    }
}
