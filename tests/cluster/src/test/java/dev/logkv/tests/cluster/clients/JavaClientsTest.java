package dev.logkv.tests.cluster.clients;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.InSuite;
import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.TestNode;
import io.lettuce.core.ReadFrom;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScanArgs;
import io.lettuce.core.ScanIterator;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.api.sync.RedisAdvancedClusterCommands;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode;
import io.lettuce.core.cluster.pubsub.RedisClusterPubSubAdapter;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.StatusOutput;
import io.lettuce.core.protocol.CommandArgs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.AbstractTransaction;
import redis.clients.jedis.ClusterPipeline;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisPubSub;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.Response;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.util.JedisClusterCRC16;

/** Uses a cluster through Jedis and Lettuce. */
@Tag("slow")
class JavaClientsTest extends SharedCluster {
    /** Without the filter, commands for a dead node wait until they time out. */
    private static final ClusterClientOptions AT_LEAST_ONCE =
            ClusterClientOptions.builder()
                    .topologyRefreshOptions(
                            ClusterTopologyRefreshOptions.builder()
                                    .enablePeriodicRefresh(Duration.ofSeconds(1))
                                    .build())
                    .nodeFilter(node -> !node.is(RedisClusterNode.NodeFlag.FAIL))
                    .build();

    private static final ClusterClientOptions AT_MOST_ONCE =
            AT_LEAST_ONCE.mutate().autoReconnect(false).build();

    /** Lettuce warns of every failed connection. The field keeps the logger, and so its level. */
    private static final Logger LETTUCE_LOG = Logger.getLogger("io.lettuce");

    static {
        LETTUCE_LOG.setLevel(Level.SEVERE);
    }

    private final List<AutoCloseable> clients = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
    }

    @Test
    void jedis_pipelinesScansAndTransactions_reachEveryShard() {
        RedisClusterClient jedis = jedis(RedisClusterClient.DEFAULT_MAX_ATTEMPTS);
        List<String> keys = keys("jedis");
        assertThat(jedis.flushAll()).isEqualTo("OK");
        try (ClusterPipeline pipeline = jedis.pipelined()) {
            List<Response<Long>> sums = keys.stream().map(key -> pipeline.incrBy(key, 7)).toList();
            pipeline.sync();
            assertThat(sums).extracting(Response::get).containsOnly(7L);
        }
        assertThat(jedis.mget(keys.toArray(String[]::new))).hasSameSizeAs(keys).containsOnly("7");
        assertThat(jedis.scanIteration(3, "*").collect(new ArrayList<>()))
                .containsAll(keys); // and the replicas' keys again
        assertThat(jedis.dbSize()).isEqualTo(keys.size());

        String key = keys.getLast();
        int slot = JedisClusterCRC16.getSlot(key);
        try (AbstractTransaction multi =
                new Transaction(jedis.getConnectionFromSlot(slot), false, true)) {
            multi.watch(key);
            multi.multi();
            multi.incr(key);
            multi.incr("other" + key);
            assertThat(multi.exec()).containsExactly(8L, 1L);
        }
        for (String bucket : keys) {
            jedis.executeCommand(arguments("KV.PUT", bucket).add("k").add(bucket));
            assertThat((byte[]) jedis.executeCommand(arguments("KV.GET", bucket).add("k")))
                    .asString(UTF_8)
                    .isEqualTo(bucket);
        }
    }

    @Test
    void jedis_blockingPopAndSubscription_seeOtherNodes() {
        RedisClusterClient jedis = jedis(RedisClusterClient.DEFAULT_MAX_ATTEMPTS);
        var popped = CompletableFuture.supplyAsync(() -> jedis.blpop(0, "jobs"));
        awaitBlockedClient();
        jedis.rpush("jobs", "one");
        assertThat(popped.join()).containsExactly("jobs", "one");

        var received = new ArrayList<String>();
        jedis.subscribe(
                new JedisPubSub() {
                    @Override
                    public void onSubscribe(String channel, int count) {
                        cluster.nodes().forEach(node -> node.call("PUBLISH", channel, node));
                    }

                    @Override
                    public void onMessage(String channel, String message) {
                        received.add(message);
                        if (received.size() == 3) {
                            unsubscribe();
                        }
                    }
                },
                "news");
        assertThat(received).containsExactlyInAnyOrder("node1", "node2", "node3");
    }

    @Test
    void lettuce_pipelinesScansAndReplicaReads_reachEveryShard() {
        var connection = lettuce(ClusterClientOptions.create()).connect();
        RedisAdvancedClusterCommands<String, String> redis = connection.sync();
        List<String> keys = keys("lettuce");
        assertThat(redis.flushall()).isEqualTo("OK");
        assertThat(keys.stream().map(key -> connection.async().incrby(key, 7)).toList())
                .extracting(sum -> sum.toCompletableFuture().join())
                .containsOnly(7L);
        assertThat(ScanIterator.scan(redis, ScanArgs.Builder.limit(3)).stream())
                .containsExactlyInAnyOrderElementsOf(keys);
        assertThat(redis.dbsize()).isEqualTo(keys.size());
        assertThat(redis.clusterShards()).hasSize(shards);
        for (String bucket : keys) {
            var arguments = new CommandArgs<>(StringCodec.UTF8).addKey(bucket).add("k").add("v");
            var status = new StatusOutput<>(StringCodec.UTF8);
            assertThat(redis.dispatch(() -> "KV.PUT".getBytes(UTF_8), status, arguments))
                    .isEqualTo("OK");
        }
        var popped = connection.async().blpop(0, "tasks");
        awaitBlockedClient();
        cluster.client().run("RPUSH tasks one");
        assertThat(popped.toCompletableFuture().join().getValue()).isEqualTo("one");

        connection.setReadFrom(ReadFrom.REPLICA_PREFERRED);
        List<TestNode> replicas =
                cluster.nodes().stream().filter(n -> n.run("ROLE").startsWith("[slave")).toList();
        long before = calls(replicas, "get");
        Await.until(() -> assertThat(keys).map(redis::get).containsOnly("7"));
        assertThat(calls(replicas, "get") > before).isEqualTo(shards < 3);
    }

    @Test
    void lettuce_subscriptions_getShardMessagesAndNotifications() {
        var connection = lettuce(ClusterClientOptions.create()).connectPubSub();
        var received = new CopyOnWriteArrayList<String>();
        connection.addListener(
                new RedisClusterPubSubAdapter<>() {
                    @Override
                    public void message(
                            RedisClusterNode node, String pattern, String channel, String event) {
                        received.add(event + " " + channel.split(":")[1]);
                    }

                    @Override
                    public void smessage(RedisClusterNode node, String channel, String message) {
                        received.add(message + " " + channel);
                    }
                });
        connection.setNodeMessagePropagation(true);
        connection.sync().upstream().commands().psubscribe("__keyspace@0__:events*");
        var expected = new ArrayList<String>();
        for (String key : keys("events")) {
            connection.sync().ssubscribe(key);
            cluster.client().call("SET", key, 1);
            cluster.client().call("SPUBLISH", key, "message");
            expected.addAll(List.of("set " + key, "message " + key));
        }
        Await.until(() -> assertThat(received).containsExactlyInAnyOrderElementsOf(expected));
    }

    @Test
    @InSuite("clients")
    void clients_afterABrokenConnection_resendAWriteUnlessConfiguredNotTo() {
        for (Failover.Client client : writers()) {
            assertThat(Failover.resends(cluster, client))
                    .as(client.name())
                    .isEqualTo(client.resends());
        }
    }

    @Test
    void compact_onAFollower_erasesFromItsStoresAndIsNotReplicated() {
        RedisClusterClient jedis = jedis(RedisClusterClient.DEFAULT_MAX_ATTEMPTS);
        String secret = "a value to erase";
        TestNode follower = seed();
        keys("erased").forEach(key -> jedis.set(key, secret));
        cluster.assertEqualDigests();
        Await.until(() -> assertThat(storesWith(follower, secret)).isEqualTo(shards));
        keys("erased").forEach(jedis::del);
        cluster.assertEqualDigests();

        for (String scope : List.of(" DB 0", "")) {
            assertThat(follower.run("KV.COMPACT START" + scope)).startsWith(":");
            Await.until(() ->
                    assertThat(follower.run("KV.COMPACT STATUS"))
                            .contains("state, done", "stores_done, :" + shards));
        }

        Await.until(() -> assertThat(storesWith(follower, secret)).isZero());
        assertThat(cluster.runningNodes())
                .filteredOn(node -> !node.run("KV.COMPACT STATUS").contains("state, none"))
                .containsExactly(follower);
        keys("erased").forEach(key -> jedis.set(key, "new"));
        assertThat(cluster.assertEqualDigests()).isEqualTo(3 * shards);
    }

    @Test
    @Order(LAST - 1)
    @InSuite("clients")
    void clients_leaderTerminated_continueAndLoseNothing() {
        Failover.run(cluster, TestNode::terminate, writers()).restart();
        rebalance();
    }

    @Test
    @Order(LAST)
    void clients_leaderKilled_continueAndLoseNothing() {
        Failover.run(cluster, TestNode::kill, writers());

        // A client can also start while a node is down, and address all masters.
        assertThat(lettuce(AT_MOST_ONCE).connect().sync().dbsize())
                .isPositive()
                .isEqualTo(jedis(1).dbSize());
    }

    /** The clients that resend take seconds longer to find a new leader. */
    private List<Failover.Client> writers() {
        var writers = new ArrayList<Failover.Client>();
        writers.add(new Failover.Client("Jedis, at most once", false, jedis(1)::rpush));
        writers.add(
                new Failover.Client(
                        "Lettuce, at most once",
                        false,
                        lettuce(AT_MOST_ONCE).connect().sync()::rpush));
        if (IS_IN_SUITE) {
            writers.add(
                    new Failover.Client(
                            "Jedis", true, jedis(RedisClusterClient.DEFAULT_MAX_ATTEMPTS)::rpush));
            writers.add(
                    new Failover.Client(
                            "Lettuce", true, lettuce(AT_LEAST_ONCE).connect().sync()::rpush));
        }
        return writers;
    }

    /** Returns how many of a node's stores have a file that contains a text. */
    private long storesWith(TestNode node, String text) {
        return IntStream.range(0, shards)
                .filter(shard -> contains(node.store(shard), text))
                .count();
    }

    private static boolean contains(Path store, String text) {
        try (Stream<Path> files = Files.walk(store)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (!file.endsWith("LOCK") && Files.readString(file, ISO_8859_1).contains(text)) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private RedisClusterClient jedis(int attempts) {
        var seed = new HostAndPort(seed().host().address(), seed().host().port());
        var client = RedisClusterClient.builder().nodes(Set.of(seed)).maxAttempts(attempts).build();
        clients.add(client);
        return client;
    }

    private io.lettuce.core.cluster.RedisClusterClient lettuce(ClusterClientOptions options) {
        var client =
                io.lettuce.core.cluster.RedisClusterClient.create(
                        RedisURI.create(seed().host().address(), seed().host().port()));
        client.setOptions(options);
        clients.add(client::shutdownAsync);
        return client;
    }

    private static CommandArguments arguments(String command, String bucket) {
        return new CommandArguments(() -> command.getBytes(UTF_8)).key(bucket);
    }
}
