package dev.logkv.tests.cluster.fault;

import dev.logkv.tests.cluster.harness.TestNode;
import java.time.Duration;
import java.util.List;

/** Signals and clock jumps. */
final class ProcessFaults {
    /** Within the cluster's tolerance, just beyond it, and beyond every time to live. */
    private static final List<Duration> CLOCK_JUMPS =
            List.of(
                    Duration.ofMillis(1_500),
                    Duration.ofSeconds(4),
                    Duration.ofDays(30),
                    Duration.ofDays(3_000));

    private ProcessFaults() {}

    static void killLeader(Stage stage) {
        kill(stage, List.of(stage.anyLeader()));
    }

    static void killFollower(Stage stage) {
        kill(stage, List.of(stage.replicas(stage.anyShard()).getLast()));
    }

    static void killTwo(Stage stage) {
        List<TestNode> replicas = stage.replicas(stage.anyShard());
        replicas.remove(stage.pick(replicas));
        kill(stage, replicas);
    }

    static void killAll(Stage stage) {
        kill(stage, stage.cluster().runningNodes());
    }

    /** The node hands its shards over, so the other nodes' reads stay current meanwhile. */
    static void terminate(Stage stage) {
        TestNode node = stage.victim();
        stage.note("SIGTERM " + node);
        stage.workload().allowStaleReads(node);
        node.terminate();
        stage.workload().allowStaleReads();
        stage.outlast();
        stage.restart(List.of(node));
    }

    static void pauseLeader(Stage stage) {
        stage.depose(leader -> pause(stage, List.of(leader)));
    }

    /** Pauses one follower or both. */
    static void pauseFollowers(Stage stage) {
        List<TestNode> replicas = stage.replicas(stage.anyShard());
        pause(stage, replicas.subList(1 + stage.random().nextInt(2), replicas.size()));
    }

    static void jumpClock(Stage stage, int sign) {
        TestNode node = stage.victim();
        Duration jump = stage.pick(CLOCK_JUMPS).multipliedBy(sign);
        stage.note("move the clock of " + node + " by " + jump);
        node.setClockOffset(jump);
        if (stage.random().nextInt(4) == 0) {
            kill(stage, List.of(node));
        }
        stage.hold();
        stage.awaitProgress();
        node.setClockOffset(Duration.ZERO);
    }

    /**
     * A shard's leader boots with a wrong clock while one follower is down. In half of the cases
     * all nodes boot, so that none remembers the time. Of three nodes, no two clocks then agree.
     */
    static void bootWithWrongClock(Stage stage) {
        List<TestNode> replicas = stage.replicas(stage.anyShard());
        TestNode node = replicas.getFirst();
        TestNode absent = replicas.getLast();
        List<TestNode> booting =
                stage.random().nextBoolean() ? stage.runningExcept(absent) : List.of(node);
        Duration offset = Duration.ofDays(stage.pick(List.of(30, 3_000, -3_000)));
        stage.note(
                "SIGKILL "
                        + absent
                        + " and "
                        + booting
                        + "; move the clock of "
                        + node
                        + " by "
                        + offset);
        absent.kill();
        booting.forEach(TestNode::kill);
        node.setClockOffset(offset);
        stage.restart(booting);
        stage.awaitProgress();
        stage.workload().assertLongLivedKeysExist();
        stage.restart(List.of(absent));
        stage.awaitProgress();
        node.setClockOffset(Duration.ZERO);
        // Until then, the next wrong clock could form a majority with the last reading of this one.
        HealthCheck.awaitHealthy(stage);
    }

    static void kill(Stage stage, List<TestNode> nodes) {
        stage.note("SIGKILL " + nodes);
        nodes.forEach(TestNode::kill);
        last(stage, nodes);
        stage.restart(nodes);
    }

    static void pause(Stage stage, List<TestNode> nodes) {
        stage.note("SIGSTOP " + nodes);
        nodes.forEach(TestNode::pause);
        last(stage, nodes);
        stage.note("SIGCONT " + nodes);
        nodes.forEach(TestNode::resume);
    }

    private static void last(Stage stage, List<TestNode> stopped) {
        if (stopped.size() == 1) {
            stage.outlast();
        } else {
            stage.hold();
        }
    }
}
