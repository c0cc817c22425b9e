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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A cluster under load, as a fault sees it.
 *
 * @param sandbox null if the nodes run on the loopback interface
 * @param journal receives a line for each step
 * @param summary receives the waits for writes, and the checks of health
 */
record Stage(
        TestCluster cluster,
        AtomicInteger shardCount,
        Workload workload,
        Random random,
        Sandbox sandbox,
        Consumer<String> journal,
        Summary summary) {

    /** Longer than an election, so that random durations end before, during and after one. */
    private static final int HOLD_MILLIS_MAX = 1_800;

    /** Usually enough for the requests in flight to end. */
    private static final Duration DRAIN = Duration.ofMillis(200);

    /** Enough for a node that is cut off to get reads that start after the majority's writes. */
    private static final Duration STALE_READS = Duration.ofMillis(300);

    /** With a healthy majority, every shard acknowledges a write within this time. */
    private static final Duration OUTAGE_MAX = Duration.ofSeconds(15);

    int shards() {
        return shardCount.get();
    }

    int anyShard() {
        return random.nextInt(shards());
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
        holdUntil(System.nanoTime() + random.nextLong(HOLD_MILLIS_MAX * 1_000_000L));
    }

    /** Lets a fault last until a {@link System#nanoTime}. */
    void holdUntil(long end) {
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
        outlast(System.nanoTime());
    }

    /** Like {@link #outlast()}, for a fault that does not stop the writes at once. */
    void outlastLonger() {
        long start = System.nanoTime();
        holdLonger();
        outlast(start);
    }

    private void outlast(long startNanos) {
        if (random.nextInt(4) == 0) {
            hold();
            return;
        }
        awaitProgress(startNanos);
        holdUntil(System.nanoTime() + STALE_READS.toNanos());
        if (isThorough() && random.nextInt(6) == 0) {
            HealthCheck.duringFault(this, startNanos);
        }
    }

    /** Returns false in the ordinary build, which has little time and may share its processors. */
    boolean isThorough() {
        return sandbox != null;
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

    /** Waits for writes while every shard has a healthy majority, which limits the time. */
    void awaitProgress() {
        awaitProgress(System.nanoTime());
    }

    /**
     * Waits for writes that a fault has stopped at a {@link System#nanoTime}. If they are late, the
     * run continues, and fails at its end.
     */
    void awaitProgress(long startNanos) {
        awaitSlowProgress();
        Duration outage = Duration.ofNanos(System.nanoTime() - startNanos);
        summary.addOutage(outage);
        if (isThorough() && outage.compareTo(OUTAGE_MAX) > 0) {
            note("writes have resumed too late, after " + outage);
            summary.addLate(outage);
        }
    }

    /** Waits until each shard has acknowledged a write that starts from now on. */
    void awaitSlowProgress() {
        long now = workload.now();
        Await.until(() -> workload.assertProgressSince(now));
    }

    /** Starts nodes again, all at once. */
    void restart(List<TestNode> nodes) {
        note("restart " + nodes);
        nodes.forEach(this::launch);
        nodes.forEach(TestNode::awaitServing);
    }

    /** Starts a node with the list of peers, whatever its directory holds. */
    void launch(TestNode node) {
        node.launch(cluster.peers(shards()));
    }

    /** Makes an empty node a member, by the list of peers or through one member. */
    void join(TestNode node) {
        if (random.nextBoolean()) {
            note(node + " joins its peers");
            launch(node);
            node.awaitServing();
        } else {
            TestNode member = pick(cluster.runningNodes());
            note(node + " joins " + member);
            node.join(member);
        }
    }

    /** Returns the running nodes, apart from one. */
    List<TestNode> runningExcept(TestNode node) {
        return cluster.runningNodes().stream().filter(other -> other != node).toList();
    }

    void note(String step) {
        journal.accept(
                String.format(
                        Locale.ROOT, "%s (%.3f s) %s", Instant.now(), workload.now() / 1e9, step));
    }
}
