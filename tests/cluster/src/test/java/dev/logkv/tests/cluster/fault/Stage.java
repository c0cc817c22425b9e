package dev.logkv.tests.cluster.fault;

import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.TestCluster;
import dev.logkv.tests.cluster.harness.TestNode;
import dev.logkv.tests.cluster.workload.Workload;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A cluster under load, as a fault sees it.
 *
 * @param sandbox null if the nodes run on the loopback interface
 * @param journal receives a line for each step
 */
record Stage(
        TestCluster cluster,
        int shards,
        Workload workload,
        Random random,
        Sandbox sandbox,
        Consumer<String> journal) {

    /** Longer than an election, so that random durations end before, during and after one. */
    private static final int HOLD_MILLIS_MAX = 1_800;

    /** Usually enough for the requests in flight to end. */
    private static final Duration DRAIN = Duration.ofMillis(200);

    int anyShard() {
        return random.nextInt(shards);
    }

    TestNode anyLeader() {
        return cluster.leader(anyShard());
    }

    /** Returns the running nodes that are assigned to a shard, with its leader first. */
    List<TestNode> replicas(int shard) {
        TestNode leader = cluster.leader(shard);
        List<String> assigned = leader.status().assigned(shard);
        List<TestNode> replicas = cluster.runningNodes();
        replicas.removeIf(node -> node == leader || !assigned.contains(node.id()));
        Collections.shuffle(replicas, random);
        replicas.addFirst(leader);
        return replicas;
    }

    /** Returns a shard's leader in half of the cases, and otherwise any running node. */
    TestNode victim() {
        return random.nextBoolean() ? anyLeader() : pick(cluster.runningNodes());
    }

    <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Lets a fault last for a random time. Nothing that is asserted depends on that time. */
    void hold() {
        long end = System.nanoTime() + random.nextLong(HOLD_MILLIS_MAX * 1_000_000L);
        while (end - System.nanoTime() > 0) {
            LockSupport.parkNanos(end - System.nanoTime());
        }
    }

    /** Lets a fault last twice as long, if it does not stop the writes at once. */
    void holdLonger() {
        hold();
        hold();
    }

    /**
     * Lets a fault of a minority last, mostly until all shards have acknowledged writes despite it.
     */
    void outlast() {
        if (random.nextInt(4) == 0) {
            hold();
        } else {
            awaitProgress();
        }
    }

    /** Deposes a leader by a fault; in half of the cases, it then gets only reads. */
    void depose(Consumer<TestNode> fault) {
        TestNode leader = anyLeader();
        if (random.nextBoolean()) {
            note("send only reads to " + leader);
            workload.avoid(leader);
            LockSupport.parkNanos(DRAIN.toNanos());
        }
        fault.accept(leader);
        workload.avoid(null);
    }

    /** Waits until each shard has acknowledged a write that starts from now on. */
    void awaitProgress() {
        long now = workload.now();
        Await.until(() -> workload.assertProgressSince(now));
    }

    /** Starts nodes again, all at once. */
    void restart(List<TestNode> nodes) {
        note("restart " + nodes);
        nodes.forEach(TestNode::launch);
        nodes.forEach(TestNode::awaitServing);
    }

    void note(String step) {
        journal.accept(
                String.format(
                        Locale.ROOT, "%s (%.3f s) %s", Instant.now(), workload.now() / 1e9, step));
    }
}
