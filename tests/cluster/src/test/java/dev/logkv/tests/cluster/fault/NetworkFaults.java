package dev.logkv.tests.cluster.fault;

import dev.logkv.tests.cluster.harness.TestNode;
import java.util.List;
import java.util.function.BiConsumer;

/** Partitions between nodes. Clients always reach every node. */
final class NetworkFaults {
    private NetworkFaults() {}

    static void isolate(Stage stage) {
        if (stage.random().nextInt(4) == 0) {
            isolate(stage, stage.replicas(stage.anyShard()).getLast());
        } else {
            stage.depose(leader -> isolate(stage, leader));
        }
    }

    static void isolate(Stage stage, TestNode node) {
        isolate(stage, node, stage::outlast);
    }

    static void isolate(Stage stage, TestNode node, Runnable meanwhile) {
        stage.note("isolate " + node);
        for (TestNode other : othersThan(stage, node)) {
            stage.sandbox().dropPackets(node, other);
            stage.sandbox().dropPackets(other, node);
        }
        meanwhile.run();
        heal(stage);
    }

    /** Separates a leader from one follower, while the other follower reaches both. */
    static void bridge(Stage stage) {
        List<TestNode> replicas = stage.replicas(stage.anyShard());
        stage.note("separate " + replicas.getFirst() + " from " + replicas.getLast());
        stage.sandbox().dropPackets(replicas.getFirst(), replicas.getLast());
        stage.sandbox().dropPackets(replicas.getLast(), replicas.getFirst());
        stage.outlastLonger();
        heal(stage);
    }

    /**
     * Cuts one direction between a node and all others. Dropping packets soon stalls TCP both ways,
     * so the other variant blocks only the connections that one side opens.
     */
    static void oneWay(Stage stage) {
        TestNode node = stage.victim();
        boolean isOutgoing = stage.random().nextBoolean();
        boolean dropsAll = stage.random().nextBoolean();
        stage.note(
                (dropsAll ? "drop packets " : "drop requests ")
                        + (isOutgoing ? "from " : "to ")
                        + node);
        BiConsumer<TestNode, TestNode> cut =
                dropsAll ? stage.sandbox()::dropPackets : stage.sandbox()::dropRequests;
        for (TestNode other : othersThan(stage, node)) {
            cut.accept(isOutgoing ? node : other, isOutgoing ? other : node);
        }
        stage.outlastLonger();
        heal(stage);
    }

    private static List<TestNode> othersThan(Stage stage, TestNode node) {
        return stage.cluster().nodes().stream().filter(other -> other != node).toList();
    }

    private static void heal(Stage stage) {
        stage.note("heal the network");
        stage.sandbox().healNetwork();
    }
}
