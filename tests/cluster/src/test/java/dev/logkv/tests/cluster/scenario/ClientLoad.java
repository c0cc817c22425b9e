package dev.logkv.tests.cluster.scenario;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.spi.SlotRange;
import dev.logkv.tests.cluster.clients.Ioredis;
import dev.logkv.tests.cluster.harness.ClusterClient;
import dev.logkv.tests.cluster.harness.Host;
import dev.logkv.tests.cluster.harness.TestCluster;
import dev.logkv.tests.cluster.harness.TestNode;
import dev.logkv.tests.cluster.workload.Keys;
import io.lettuce.core.RedisURI;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClusterClient;

/**
 * Jedis, Lettuce and ioredis append to lists all over the slots, with their default options. A
 * plain client per list measures the longest wait, which the libraries' backoff would hide.
 */
final class ClientLoad implements AutoCloseable {
    private static final int LISTS = 8;
    private static final long IDLE_NANOS = Duration.ofMillis(10).toNanos();

    private final TestCluster cluster;
    private final Map<String, Set<String>> acknowledged = new HashMap<>();
    private final List<CompletableFuture<Void>> threads = new ArrayList<>();
    private final List<Runnable> closers = new ArrayList<>();
    private final AtomicLong waitNanosMax = new AtomicLong();
    private volatile boolean isRunning = true;

    ClientLoad(TestCluster cluster, TestNode seed) throws IOException {
        this.cluster = cluster;
        List<String> lists =
                IntStream.range(0, LISTS)
                        .mapToObj(i -> Keys.in(SlotRange.even(i, LISTS), "list"))
                        .toList();
        lists.forEach(list -> acknowledged.put(list, ConcurrentHashMap.newKeySet()));
        Host host = seed.host();
        var jedis =
                RedisClusterClient.builder()
                        .nodes(Set.of(new HostAndPort(host.address(), host.port())))
                        .build();
        var lettuce =
                io.lettuce.core.cluster.RedisClusterClient.create(
                        RedisURI.create(host.address(), host.port()));
        closers.addAll(List.of(jedis::close, lettuce::shutdown));
        spawn("jedis", lists, jedis::rpush);
        spawn("lettuce", lists, lettuce.connect().sync()::rpush);
        spawn("ioredis", lists, ioredis(host));
        lists.forEach(list -> spawn("plain", List.of(list), timed()));
    }

    /** Returns the longest wait since the last call, or throws what has stopped a client. */
    Duration takeLongestWait() {
        threads.stream().filter(Future::isDone).forEach(CompletableFuture::join);
        return Duration.ofNanos(waitNanosMax.getAndSet(0));
    }

    /** Stops the clients, asserts that no acknowledged write is lost, and returns their number. */
    long finish() {
        isRunning = false;
        threads.forEach(CompletableFuture::join);
        acknowledged.forEach((list, values) ->
                assertThat(new HashSet<>(cluster.client().call("LRANGE", list, 0, -1).texts()))
                        .isEqualTo(values));
        acknowledged.keySet().forEach(list -> cluster.client().call("DEL", list));
        return acknowledged.values().stream().mapToLong(Set::size).sum();
    }

    @Override
    public void close() {
        isRunning = false;
        closers.forEach(Runnable::run);
    }

    private void spawn(String name, List<String> lists, BiConsumer<String, String> append) {
        Runnable loop =
                () -> {
                    for (int i = 0; isRunning; i++) {
                        String list = lists.get(i % lists.size());
                        append.accept(list, name + i);
                        acknowledged.get(list).add(name + i);
                        LockSupport.parkNanos(IDLE_NANOS * LISTS / lists.size());
                    }
                };
        threads.add(CompletableFuture.runAsync(loop, Thread.ofPlatform().daemon()::start));
    }

    private BiConsumer<String, String> timed() {
        ClusterClient client = cluster.newClient();
        closers.add(client::close);
        return (list, value) -> {
            long start = System.nanoTime();
            assertThat(client.call("RPUSH", list, value).integer()).isPositive();
            waitNanosMax.accumulateAndGet(System.nanoTime() - start, Math::max);
        };
    }

    private BiConsumer<String, String> ioredis(Host host) throws IOException {
        Path script = Ioredis.install(Files.createDirectory(cluster.scratch().resolve("ioredis")));
        Process process =
                new ProcessBuilder(
                                "node",
                                script.toString(),
                                host.address(),
                                Integer.toString(host.port()),
                                "append")
                        .redirectErrorStream(true)
                        .start();
        closers.add(process::destroyForcibly);
        var requests = new PrintStream(process.getOutputStream(), true, UTF_8);
        return (list, value) -> {
            requests.println(list + " " + value);
            assertThat(process.inputReader(UTF_8).lines().findFirst()).hasValue("OK");
        };
    }
}
