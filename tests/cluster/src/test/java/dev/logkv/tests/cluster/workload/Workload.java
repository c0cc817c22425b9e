package dev.logkv.tests.cluster.workload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.spi.SlotRange;
import dev.logkv.testkit.Reply;
import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.TestCluster;
import dev.logkv.tests.cluster.harness.TestNode;
import dev.logkv.tests.cluster.history.Operation;
import dev.logkv.tests.cluster.history.Request;
import dev.logkv.tests.cluster.history.Request.Action;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;

/**
 * Runs clients on all shards in phases. Each phase has its own keys, and ends with a read of every
 * key. One thread controls the workload.
 */
public final class Workload implements AutoCloseable {
    private static final int CLIENTS = 8;

    /** Such a client sees how a node answers a request that a fault has delayed. */
    private static final Duration PATIENT = Duration.ofSeconds(15);

    /** Such a client abandons a stalled leader, and writes to its successor. */
    private static final Duration IMPATIENT = Duration.ofMillis(400);

    /** Bounds the rate, which leaves processor time for starting nodes. */
    private static final long IDLE_NANOS_MAX = Duration.ofMillis(100).toNanos();

    private static final Duration PROBE_INTERVAL = Duration.ofMillis(80);

    private static final Duration LONG_TTL = Duration.ofDays(1);

    private final TestCluster cluster;
    private final Random seeds;
    private final List<ShardKeys> shards = new CopyOnWriteArrayList<>();
    private final Recorder recorder = new Recorder();
    private final AtomicLong lastValue = new AtomicLong();
    private final List<CompletableFuture<Void>> threads = new ArrayList<>();

    /** The final replies of the phases so far, for the keys that cannot change any more. */
    private final Map<Request, String> finalReplies = new LinkedHashMap<>();

    private final FollowerClient followerClient;

    private volatile boolean isRunning;
    private volatile boolean isQuiet;
    private volatile TestNode avoided;

    /** Takes a cluster that is running. */
    public Workload(TestCluster cluster, long seed) {
        this.cluster = cluster;
        seeds = new Random(seed);
        followerClient = new FollowerClient(cluster, recorder, this::nextValue);
        slots().forEach(this::cover);
    }

    /** Adds keys, so that both halves of every shard have some. */
    public void prepareSplit() {
        for (SlotRange slots : slots()) {
            cover(new SlotRange(slots.first(), slots.upperHalf().first() - 1));
            cover(slots.upperHalf());
        }
        writeLongLivedKeys();
    }

    /** Starts a phase. */
    public void start() {
        startQuiet();
        isRunning = true;
        for (int i = 0; i < CLIENTS; i++) {
            var random = new Random(seeds.nextLong());
            Duration timeout = i % 2 == 0 ? PATIENT : IMPATIENT;
            spawn(() -> runClient(random, timeout));
        }
        spawn(() -> runProbers(false));
        spawn(() -> runProbers(true));
    }

    /** Starts a phase without clients, which has only the operations of {@link #readOwnWrites}. */
    public void startQuiet() {
        recorder.clear();
        shards.forEach(ShardKeys::replaceAll);
    }

    /**
     * Runs a task while the clients start no request. Load hides a follower's lag, since each
     * request tells the followers about the commits before it.
     */
    public void quietly(Runnable task) {
        isQuiet = true;
        try {
            task.run();
        } finally {
            isQuiet = false;
        }
    }

    /** For each follower of each shard, writes and at once reads there, this many times. */
    public void readOwnWrites(int count) {
        shards.forEach(keys -> followerClient.readOwnWrites(keys, count));
    }

    /**
     * Waits until each follower answers several reads in a row, each directly after a write. If it
     * can be current, it must return those writes. Otherwise it must answer without a wait.
     *
     * @param canBeCurrent takes a follower and its leader
     */
    public void awaitFollowers(BiPredicate<TestNode, TestNode> canBeCurrent) {
        shards.forEach(keys -> followerClient.awaitFollowers(keys, canBeCurrent));
    }

    /** Requires later reads after {@code READONLY} to be linearizable. At first, none must be. */
    public void expectCurrentFollowers() {
        cluster.nodes().forEach(recorder::expectCurrent);
    }

    /** Ends {@link #expectCurrentFollowers}, also for the reads in progress. */
    public void allowStaleReads() {
        cluster.nodes().forEach(this::allowStaleReads);
    }

    /** Like {@link #allowStaleReads()}, for one node. */
    public void allowStaleReads(TestNode node) {
        recorder.allowStale(node);
    }

    /**
     * Keeps the clients away from a node, so that it gets only the prober's reads. A write in the
     * same round would hide a bug that affects only rounds without writes.
     *
     * @param node null to use all nodes again
     */
    public void avoid(TestNode node) {
        avoided = node;
    }

    /** Returns the time on the history's clock. */
    public long now() {
        return recorder.now();
    }

    /** Asserts that each shard has acknowledged a write that started after a given time. */
    public void assertProgressSince(long nanos) {
        threads.stream().filter(Future::isDone).forEach(CompletableFuture::join);
        assertThat(shards.stream().filter(keys -> !recorder.hasWriteSince(keys, nanos)))
                .extracting(ShardKeys::shard)
                .as("the shards without an acknowledged write")
                .isEmpty();
    }

    /** Ends a phase and returns its history. Every shard must be available. */
    public List<Operation> finish() {
        close();
        var reads = new LinkedHashSet<Request>();
        var expiring = new HashSet<String>();
        for (Operation operation : recorder.operations()) {
            reads.add(finalRead(operation.request()));
            if (operation.request().action() == Action.PUT_EXPIRING) {
                expiring.add(operation.request().value());
            }
        }
        for (Request read : reads) {
            long start = recorder.now();
            Reply reply = read(read);
            recorder.record(read, cluster.client().lastNode(), start, reply);
            if (!expiring.contains(reply.toString())) {
                finalReplies.put(read, reply.toString());
            }
        }
        return recorder.operations();
    }

    /** Returns the operations so far in this phase. */
    public List<Operation> operations() {
        return recorder.operations();
    }

    /** Returns the operations of all phases that got an error which a cluster must not send. */
    public List<Operation> surprises() {
        return recorder.surprises();
    }

    /** Asserts that later faults have not changed the keys of any finished phase. */
    public void assertFinishedPhasesUnchanged() {
        finalReplies.forEach(
                (read, reply) -> assertThat(read(read).toString()).as("%s", read).isEqualTo(reply));
    }

    /** Gives each shard a key that outlives the run, unless a wrong clock is believed. */
    public void writeLongLivedKeys() {
        for (ShardKeys keys : shards) {
            callUntilAccepted("SET", keys.longLived(), "alive", "EX", LONG_TTL.toSeconds());
        }
    }

    public void assertLongLivedKeysExist() {
        for (ShardKeys keys : shards) {
            assertThat(callUntilAccepted("GET", keys.longLived()))
                    .as("the key of shard %s with a TTL of %s", keys.shard(), LONG_TTL)
                    .hasToString("alive");
        }
    }

    /** Stops the clients, after their current requests. */
    @Override
    public void close() {
        isRunning = false;
        threads.forEach(CompletableFuture::join);
        threads.clear();
    }

    private List<SlotRange> slots() {
        return cluster.runningNodes().getFirst().status().shards().stream()
                .map(shard ->
                        new SlotRange(
                                (int) shard.number("first_slot"), (int) shard.number("last_slot")))
                .toList();
    }

    private void cover(SlotRange slots) {
        String tag = Keys.in(slots, "t");
        if (shards.stream().noneMatch(keys -> keys.tag().equals(tag))) {
            shards.add(new ShardKeys(shards.size(), tag));
        }
    }

    private Reply read(Request read) {
        return callUntilAccepted(Commands.of(read));
    }

    private Reply callUntilAccepted(Object... command) {
        return Await.value(() -> {
            Reply reply = cluster.client().call(command);
            assertThat(reply.isError()).as("%s: %s", List.of(command), reply).isFalse();
            return reply;
        });
    }

    private static Request finalRead(Request request) {
        Action action =
                switch (request.action()) {
                    case APPEND, READ_LIST, LENGTH -> Action.READ_LIST;
                    case PUSH, POP, READ_QUEUE -> Action.READ_QUEUE;
                    case PUT, PUT_EXPIRING, EXPIRE, CAS, GET -> Action.GET;
                };
        return Request.read(action, request.key());
    }

    private void spawn(Runnable task) {
        threads.add(
                CompletableFuture.runAsync(
                        task, runnable -> Thread.ofPlatform().daemon().start(runnable)));
    }

    private String nextValue() {
        return "v" + lastValue.incrementAndGet();
    }

    private void runClient(Random random, Duration timeout) {
        try (var client = new Client(cluster, recorder, random, this::nextValue, timeout)) {
            while (isRunning) {
                long start = System.nanoTime();
                if (!isQuiet) {
                    client.step(shards.get(random.nextInt(shards.size())), avoided);
                }
                Await.idle(random.nextLong(IDLE_NANOS_MAX), start);
            }
        }
    }

    private void runProbers(boolean isReadOnly) {
        var probers = new HashMap<TestNode, Prober>();
        for (int i = 0; isRunning; i++) {
            for (TestNode node : isQuiet ? List.<TestNode>of() : cluster.nodes()) {
                probers.computeIfAbsent(node, _ -> new Prober(node, recorder, isReadOnly))
                        .probe(shards.get(i % shards.size()));
            }
            LockSupport.parkNanos(PROBE_INTERVAL.toNanos());
        }
        probers.values().forEach(Prober::close);
    }
}
