package dev.logkv.tests.cluster.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Effort;
import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.TestNode;
import java.util.Collections;
import java.util.List;

/** Splits of a shard, during which nodes fail. */
final class SplitFaults {
    /** With more, the nodes restart too slowly on few cores. */
    static final int SHARDS_MAX = 8;

    /** Successive splits take their interruptions in turn, and the seed says which is first. */
    private static final long VARIANT = Effort.seed(0);

    private SplitFaults() {}

    static void interrupted(Stage stage) {
        split(
                stage,
                () -> {
                    TestNode node = stage.victim();
                    begin(stage);
                    MembershipFaults.awaitAnyStep(stage);
                    switch (stage.isThorough() ? (int) ((VARIANT + stage.shards()) % 5) : -1) {
                        case 0 -> ProcessFaults.pause(stage, List.of(node));
                        case 1 -> NetworkFaults.isolate(stage, node);
                        case 2 -> DiskFaults.wipe(stage, node);
                        case 3 -> ProcessFaults.kill(stage, List.of(node));
                        case 4 -> ProcessFaults.killAll(stage);
                        default -> stage.note("no interruption");
                    }
                });
    }

    /** Kills each node at another step. Successive splits continue with the next steps. */
    static void crashing(Stage stage, int skippedSteps) {
        split(
                stage,
                () -> {
                    List<TestNode> nodes = stage.cluster().runningNodes();
                    Collections.shuffle(nodes, stage.random());
                    int turn = (int) ((VARIANT + stage.shards() - 1) % (SHARDS_MAX - 1));
                    int next = 3 * turn;
                    for (TestNode node : nodes) {
                        int step = skippedSteps + next++ % (3 * (SHARDS_MAX - 1)) + 1;
                        stage.note("kill " + node + " at step " + step);
                        stage.sandbox().crashAt(node, step);
                    }
                    finish(stage);
                    nodes.forEach(node -> stage.sandbox().crashAt(node, 0));
                });
    }

    private static void split(Stage stage, Runnable fault) {
        if (stage.shards() < SHARDS_MAX) {
            stage.workload().prepareSplit();
            stage.awaitProgress();
            fault.run();
            finish(stage);
            stage.shardCount().incrementAndGet();
        }
    }

    private static void begin(Stage stage) {
        MembershipFaults.administer(stage, "CLUSTER", "SPLIT", stage.shards() + 1);
    }

    /** Repeats the request as the command line does, and restarts the nodes that were killed. */
    private static void finish(Stage stage) {
        Await.until(() -> {
            List<TestNode> killed =
                    stage.cluster().nodes().stream().filter(node -> !node.isRunning()).toList();
            for (TestNode node : killed) {
                if (node.awaitExit() != 128 + 9) {
                    throw new IllegalStateException(node + " has exited by itself");
                }
                stage.summary().count("kills at a step of a split");
            }
            if (!killed.isEmpty()) {
                stage.restart(killed);
            }
            stage.cluster().assertSettled();
            for (TestNode node : stage.cluster().nodes()) {
                assertThat(node.call("CLUSTER", "SPLIT", stage.shards() + 1)).hasToString("nil");
            }
            assertThat(stage.cluster().assertSettled().shards()).hasSize(stage.shards() + 1);
        });
    }
}
