package dev.logkv.tests.cluster.fault;

import dev.logkv.tests.cluster.harness.TestNode;
import java.time.Duration;
import java.util.List;

/** Disks whose fsyncs are slow, or do not return. */
final class FsyncFaults {
    static final Duration HUNG = Duration.ofDays(1);

    /** Longer than the default election timeout, as on a throttled cloud volume. */
    private static final Duration SLOW = Duration.ofMillis(700);

    private FsyncFaults() {}

    static void hangLeader(Stage stage) {
        stage.depose(leader -> delayOne(stage, leader, HUNG));
    }

    /**
     * A leader that gets only reads waits for no entry, and must leave nevertheless. Its next
     * periodic sync comes before the handover in some cases, and then blocks that.
     */
    static void hangReadingLeader(Stage stage) {
        TestNode leader = stage.anyLeader();
        stage.workload().avoid(leader);
        stage.hold();
        delay(stage, List.of(leader), HUNG, stage::awaitProgress);
        stage.workload().avoid(null);
    }

    static void hangFollower(Stage stage) {
        delayOne(stage, stage.replicas(stage.anyShard()).getLast(), HUNG);
    }

    static void slowOne(Stage stage) {
        delayOne(stage, stage.victim(), SLOW);
    }

    /** In half of the cases, the slow disks must also elect a leader. No majority is healthy. */
    static void slowAll(Stage stage) {
        List<TestNode> killed =
                stage.random().nextBoolean() ? List.of(stage.anyLeader()) : List.of();
        delay(
                stage,
                stage.cluster().nodes(),
                SLOW,
                () -> {
                    stage.holdLonger();
                    stage.note("SIGKILL " + killed);
                    killed.forEach(TestNode::kill);
                    stage.awaitSlowProgress();
                });
        stage.restart(killed);
    }

    static void delay(Stage stage, List<TestNode> nodes, Duration delay, Runnable meanwhile) {
        stage.note("delay each fsync of " + nodes + " by " + delay);
        nodes.forEach(node -> stage.sandbox().delayFsyncs(node, delay));
        meanwhile.run();
        stage.note("end the delay of " + nodes);
        nodes.forEach(node -> stage.sandbox().delayFsyncs(node, Duration.ZERO));
    }

    private static void delayOne(Stage stage, TestNode node, Duration delay) {
        long start = System.nanoTime();
        delay(
                stage,
                List.of(node),
                delay,
                () -> {
                    stage.awaitProgress(start);
                    HealthCheck.duringFault(stage, start);
                    stage.awaitProgress();
                });
    }
}
