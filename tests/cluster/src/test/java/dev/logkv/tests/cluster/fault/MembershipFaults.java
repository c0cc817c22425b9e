package dev.logkv.tests.cluster.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.Reply;
import dev.logkv.tests.cluster.harness.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Changes of the members and the placement. Another fault interrupts most of them. */
final class MembershipFaults {
    private static final int NODES_MIN = 3;
    private static final int NODES_MAX = 5;

    private MembershipFaults() {}

    static void join(Stage stage) {
        if (stage.cluster().nodes().size() == NODES_MAX) {
            removeOne(stage, false);
        }
        joinOne(stage);
        move(stage, 1);
    }

    static void remove(Stage stage) {
        if (stage.cluster().nodes().size() == NODES_MIN) {
            joinOne(stage);
            stage.cluster().awaitSettled();
        }
        removeOne(stage, true);
    }

    /** Moves replicas and leaders until the cluster is balanced. */
    static void rebalance(Stage stage) {
        if (stage.cluster().nodes().size() == NODES_MIN) {
            joinOne(stage);
        }
        move(stage, Integer.MAX_VALUE);
    }

    private static void joinOne(Stage stage) {
        TestNode member = stage.pick(stage.cluster().runningNodes());
        TestNode node = stage.cluster().newNode();
        stage.note(node + " joins " + member);
        node.join(member);
    }

    private static void move(Stage stage, int movesMax) {
        for (int moves = 0; moves < movesMax; moves++) {
            stage.cluster().awaitSettled();
            Reply move = administer(stage, "CLUSTER", "REBALANCE");
            if (move.isNil()) {
                return;
            }
            assertThat(moves).as("the moves of one rebalancing").isLessThan(4 * stage.shards());
            if (moves == 0) {
                interrupt(stage, stage.cluster().runningNodes());
            }
        }
    }

    /** Removes a node that runs, or one that has died for good. */
    private static void removeOne(Stage stage, boolean isInterrupted) {
        TestNode node = stage.victim();
        boolean isDead = stage.random().nextInt(3) == 0;
        if (isDead) {
            stage.note("SIGKILL " + node + " for good");
            node.kill();
        }
        stage.note("remove " + node);
        List<TestNode> others = stage.cluster().runningNodes();
        others.remove(node);
        Await.until(
                () -> {
                    TestNode asked = stage.pick(others);
                    Reply reply = asked.call("CLUSTER", "REMOVE", node.id());
                    assertThat(!reply.isError() || !asked.status().memberIds().contains(node.id()))
                            .as("%s replies %s", asked, reply)
                            .isTrue();
                });
        if (isInterrupted && !isDead) {
            interrupt(stage, others);
        }
        for (TestNode other : others) {
            Await.until(() -> assertThat(other.status().memberIds()).doesNotContain(node.id()));
        }
        node.awaitExit();
        stage.cluster().discard(node);
        stage.cluster().awaitSettled();
    }

    private static void interrupt(Stage stage, List<TestNode> candidates) {
        TestNode node = stage.pick(candidates);
        LockSupport.parkNanos(stage.random().nextLong(Duration.ofMillis(600).toNanos()));
        switch (stage.random().nextInt(4)) {
            case 0 -> ProcessFaults.kill(stage, List.of(node));
            case 1 -> ProcessFaults.pause(stage, List.of(node));
            case 2 -> NetworkFaults.isolate(stage, node);
            default -> stage.note("no interruption");
        }
    }

    /** Repeats a command until a node accepts it. */
    private static Reply administer(Stage stage, Object... command) {
        return Await.value(
                () -> {
                    TestNode node = stage.pick(stage.cluster().runningNodes());
                    Reply reply = node.call(command);
                    stage.note(node + " answers " + List.of(command) + ": " + reply);
                    assertThat(reply.isError()).as("%s replies %s", node, reply).isFalse();
                    return reply;
                });
    }
}
