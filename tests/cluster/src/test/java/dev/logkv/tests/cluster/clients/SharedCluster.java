package dev.logkv.tests.cluster.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.InSuite;
import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.TestCluster;
import dev.logkv.tests.cluster.harness.TestNode;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Three nodes with balanced leaders, which the tests of a class share. */
@ParameterizedClass(name = "{0} shards")
@MethodSource("shardCounts")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class SharedCluster {
    static final boolean IS_IN_SUITE = InSuite.Condition.isRunning("clients");

    /** The order of a test that stops a node, which is after the others. */
    static final int LAST = Integer.MAX_VALUE;

    static TestCluster cluster;

    @Parameter int shards;

    @RegisterExtension
    final TestExecutionExceptionHandler logKeeper =
            (context, failure) -> {
                cluster.keepLogs(context.getRequiredTestMethod().getName());
                throw failure;
            };

    /** With two shards, there are two masters and a replica. */
    static IntStream shardCounts() {
        return IS_IN_SUITE ? IntStream.of(1, 6) : IntStream.of(2);
    }

    @BeforeParameterizedClassInvocation
    static void start(int shards) {
        cluster = new TestCluster();
        try {
            TestNode founder = cluster.start(3, shards).getFirst();
            assertThat(founder.run("CONFIG SET notify-keyspace-events K$")).isEqualTo("+OK");
            rebalance();
        } catch (RuntimeException | AssertionError e) {
            cluster.keepLogs("clients");
            throw e;
        }
    }

    static void rebalance() {
        Await.until(() -> {
            cluster.assertSettled();
            assertThat(cluster.leader(0).run("CLUSTER REBALANCE")).isEqualTo("nil");
        });
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        cluster.close();
    }

    /** Returns a name in each sixth of the slots, in their order. */
    static List<String> keys(String prefix) {
        return "adhcbj".chars().mapToObj(tag -> prefix + "{a" + (char) tag + "}").toList();
    }

    /** Returns the node that clients are given. It leads no shard if there are fewer than three. */
    TestNode seed() {
        List<TestNode> leaders = IntStream.range(0, shards).mapToObj(cluster::leader).toList();
        return cluster.runningNodes().stream()
                .filter(node -> !leaders.contains(node))
                .findAny()
                .orElse(leaders.getLast());
    }

    /** Returns how often the nodes have run a command. */
    static long calls(List<TestNode> nodes, String command) {
        String prefix = "cmdstat_" + command + ":calls=";
        return nodes.stream()
                .flatMap(node -> node.run("INFO commandstats").lines())
                .filter(line -> line.startsWith(prefix))
                .mapToLong(line -> Long.parseLong(line.split("[=,]")[1]))
                .sum();
    }

    /** Waits until a client is blocked on any node. */
    static void awaitBlockedClient() {
        Await.until(() ->
                assertThat(cluster.runningNodes())
                        .anyMatch(n -> n.run("INFO clients").contains("blocked_clients:1")));
    }
}
