package dev.logkv.tests.cluster.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.logkv.testkit.RespClient;
import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.TestCluster;
import dev.logkv.tests.cluster.harness.TestNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Stops a leader while clients append to lists in all shards, and checks the lists. */
final class Failover {
    private static final List<String> TAGS = SharedCluster.keys("");
    private static final Duration PAUSE_AFTER_ERROR = Duration.ofMillis(20);
    private static final AtomicLong RUNS = new AtomicLong();

    /**
     * A client.
     *
     * @param resends whether it sends a command again after a broken connection
     * @param append runs {@code RPUSH}, and throws unless that is acknowledged
     */
    record Client(String name, boolean resends, BiConsumer<String, String> append) {}

    private final Client client;
    private final String prefix = "failover" + RUNS.incrementAndGet();
    private final List<Integer> acknowledged = new CopyOnWriteArrayList<>();
    private final Map<String, Integer> errors = new ConcurrentHashMap<>();
    private final Thread thread;
    private volatile int successesInARow;
    private volatile long longestGapNanos;
    private volatile boolean isStopping;

    private Failover(Client client) {
        this.client = client;
        thread = Thread.ofPlatform().daemon().start(this::write);
    }

    /** Stops the leader of shard 0, waits until all clients write again, and returns that node. */
    static TestNode run(TestCluster cluster, Consumer<TestNode> stop, List<Client> clients) {
        TestNode leader = cluster.leader(0);
        var runs = new ArrayList<Failover>();
        try {
            clients.forEach(client -> runs.add(new Failover(client)));
            runs.forEach(Failover::awaitWritesToAllShards);
            stop.accept(leader);
            runs.forEach(Failover::awaitWritesToAllShards);
        } finally {
            runs.forEach(run -> run.isStopping = true);
        }
        runs.forEach(run -> run.check(cluster));
        return leader;
    }

    /** Closes a client's connection while its write is held, and returns whether it succeeds. */
    static boolean resends(TestCluster cluster, Client client) {
        String key = "resent" + TAGS.getFirst();
        Await.until(() ->
                assertThatCode(() -> client.append().accept(key, "connects"))
                        .doesNotThrowAnyException());
        try (RespClient leader = cluster.leader(0).connect()) {
            leader.ask("CLIENT", "PAUSE", 60_000, "WRITE");
            var write = CompletableFuture.runAsync(() -> client.append().accept(key, "held"));
            SharedCluster.awaitBlockedClient();
            leader.ask("CLIENT", "KILL", "TYPE", "normal");
            leader.ask("CLIENT", "UNPAUSE");
            return write.handle((_, failure) -> failure == null).join();
        }
    }

    private void write() {
        long lastNanos = System.nanoTime();
        int successes = 0;
        for (int number = 0; !isStopping; number++) {
            try {
                client.append().accept(key(number), Integer.toString(number));
                longestGapNanos = Math.max(longestGapNanos, System.nanoTime() - lastNanos);
                lastNanos = System.nanoTime();
                acknowledged.add(number);
                successesInARow = ++successes;
            } catch (RuntimeException e) {
                errors.merge(e.toString().replaceAll("\\d+", "N"), 1, Integer::sum);
                successes = 0;
                successesInARow = 0;
                LockSupport.parkNanos(PAUSE_AFTER_ERROR.toNanos());
            }
        }
    }

    private void awaitWritesToAllShards() {
        int before = acknowledged.size();
        Await.until(() ->
                assertThat(Math.min(acknowledged.size() - before, successesInARow))
                        .as("writes of %s, with errors %s", client.name(), errors)
                        .isGreaterThan(TAGS.size()));
    }

    private void check(TestCluster cluster) {
        Await.until(() -> assertThat(thread.isAlive()).isFalse());
        var stored = new ArrayList<Integer>();
        for (int i = 0; i < TAGS.size(); i++) {
            cluster.client().call("LRANGE", key(i), 0, -1).texts().stream()
                    .map(Integer::valueOf)
                    .forEach(stored::add);
        }
        System.out.println(
                String.format(
                        Locale.ROOT,
                        "%s: %d acknowledged, %d stored twice, longest gap %d ms, errors %s",
                        client.name(),
                        acknowledged.size(),
                        stored.size() - stored.stream().distinct().count(),
                        Duration.ofNanos(longestGapNanos).toMillis(),
                        new TreeMap<>(errors)));
        assertThat(stored).as(client.name()).containsAll(acknowledged);
        if (!client.resends()) {
            assertThat(stored).as(client.name()).doesNotHaveDuplicates();
        }
    }

    private String key(int number) {
        return prefix + TAGS.get(number % TAGS.size());
    }
}
