package dev.logkv.tests.cluster.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.testkit.ClusterStatus;
import dev.logkv.testkit.Reply;
import dev.logkv.tests.cluster.harness.Await;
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
        ensureSpare(stage);
        removeOne(stage, true);
    }

    /** Moves replicas and leaders until the cluster is balanced. */
    static void rebalance(Stage stage) {
        if (stage.cluster().nodes().size() == NODES_MIN) {
            joinOne(stage);
        }
        move(stage, Integer.MAX_VALUE);
    }

    /** A member is dead, cut off or without its disk, until spare nodes have its replicas. */
    static void repair(Stage stage) {
        ensureSpare(stage);
        TestNode node = stage.pick(stage.replicas(stage.anyShard()));
        Runnable repair = () -> awaitRepair(stage, node);
        switch (stage.random().nextInt(3)) {
            case 0 -> NetworkFaults.isolate(stage, node, repair);
            case 1 -> FsyncFaults.delay(stage, List.of(node), FsyncFaults.HUNG, repair);
            default -> {
                stage.note("SIGKILL " + node);
                node.kill();
                repair.run();
                stage.restart(List.of(node));
            }
        }
    }

    static void moveLeader(Stage stage) {
        int shard = stage.anyShard();
        TestNode node = stage.replicas(shard).getLast();
        administer(stage, "CLUSTER", "MOVELEADER", shard, node.id());
        interrupt(stage, stage.cluster().runningNodes());
        Await.until(() -> {
            // A long interruption leads to a repair, which may take the replica away.
            if (node.status().assigned(shard).contains(node.id())) {
                assertThat(stage.cluster().leader(shard)).isSameAs(node);
            }
        });
    }

    /** The cancellation comes at any point of the removal, or too late. */
    static void cancelRemoval(Stage stage) {
        TestNode node = stage.victim();
        administerMember(stage, "REMOVE", node);
        awaitAnyStep(stage);
        keepOrRejoin(stage, node);
    }

    /** Cancels the removal of a node. If that is complete, the node joins again, empty. */
    static void keepOrRejoin(Stage stage, TestNode node) {
        if (administerMember(stage, "CANCELREMOVE", node)) {
            stage.summary().count("cancellations of a removal: in time");
        } else {
            stage.summary().count("cancellations of a removal: too late");
            node.awaitExit();
            node.wipe();
            stage.join(node);
        }
    }

    private static void awaitRepair(Stage stage, TestNode lost) {
        stage.awaitProgress();
        List<TestNode> others = stage.runningExcept(lost);
        Await.until(() -> {
            ClusterStatus status = stage.pick(others).status();
            for (int shard = 0; shard < stage.shards(); shard++) {
                assertThat(status.assigned(shard))
                        .as("%s", status)
                        .hasSize(3)
                        .doesNotContain(lost.id());
                assertThat(status.shards().get(shard).flag("settled")).as("%s", status).isTrue();
            }
        });
        HealthCheck.assertCanStop(stage, stage.pick(others));
    }

    private static void ensureSpare(Stage stage) {
        if (stage.cluster().nodes().size() == NODES_MIN) {
            joinOne(stage);
            stage.cluster().awaitSettled();
        }
    }

    private static void joinOne(Stage stage) {
        stage.join(stage.cluster().newNode());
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

    private static void removeOne(Stage stage, boolean isInterrupted) {
        TestNode node = stage.victim();
        remove(stage, node, isInterrupted);
        stage.cluster().discard(node);
        stage.cluster().awaitSettled();
    }

    /** Removes a node that runs, or one that has died for good. */
    static void remove(Stage stage, TestNode node, boolean isInterrupted) {
        boolean isDead = stage.random().nextInt(3) == 0;
        if (isDead) {
            stage.note("SIGKILL " + node + " for good");
            node.kill();
        }
        List<TestNode> others = stage.runningExcept(node);
        administerMember(stage, "REMOVE", node);
        if (isInterrupted && !isDead) {
            interrupt(stage, others);
        }
        for (TestNode other : others) {
            Await.until(() -> assertThat(other.status().memberIds()).doesNotContain(node.id()));
        }
        node.awaitExit();
    }

    private static void interrupt(Stage stage, List<TestNode> candidates) {
        TestNode node = stage.pick(candidates);
        awaitAnyStep(stage);
        switch (stage.random().nextInt(4)) {
            case 0 -> ProcessFaults.kill(stage, List.of(node));
            case 1 -> ProcessFaults.pause(stage, List.of(node));
            case 2 -> NetworkFaults.isolate(stage, node);
            default -> stage.note("no interruption");
        }
    }

    /** Lets a change that has just begun run for a random time. */
    static void awaitAnyStep(Stage stage) {
        LockSupport.parkNanos(stage.random().nextLong(Duration.ofMillis(600).toNanos()));
    }

    /** Repeats a command about a node until it is accepted. Returns false if that is no member. */
    private static boolean administerMember(Stage stage, String command, TestNode node) {
        return Await.value(() -> {
            TestNode asked = stage.pick(stage.runningExcept(node));
            Reply reply = asked.call("CLUSTER", command, node.id());
            stage.note(asked + " answers " + command + " of " + node + ": " + reply);
            assertThat(!reply.isError() || !asked.status().memberIds().contains(node.id()))
                    .as("%s replies %s", asked, reply)
                    .isTrue();
            return !reply.isError();
        });
    }

    /** Repeats a command until a node accepts it. */
    static Reply administer(Stage stage, Object... command) {
        return Await.value(() -> {
            TestNode node = stage.pick(stage.cluster().runningNodes());
            Reply reply = node.call(command);
            stage.note(node + " answers " + List.of(command) + ": " + reply);
            assertThat(reply.isError()).as("%s replies %s", node, reply).isFalse();
            return reply;
        });
    }
}
