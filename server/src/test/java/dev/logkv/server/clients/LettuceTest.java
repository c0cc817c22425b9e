package dev.logkv.server.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.server.resp.Text;
import dev.logkv.server.testing.TestServer;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.KeyValue;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisConnectionException;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScanArgs;
import io.lettuce.core.ScanIterator;
import io.lettuce.core.ScoredValue;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.CommandOutput;
import io.lettuce.core.output.StatusOutput;
import io.lettuce.core.output.ValueListOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.ProtocolVersion;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.support.ConnectionPoolSupport;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.commons.pool2.impl.GenericObjectPoolConfig;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.NullSource;

/** Uses the server through Lettuce, with its default handshake and with each protocol. */
@ParameterizedClass
@NullSource
@EnumSource
@Tag("slow")
class LettuceTest {
    private static final String PASSWORD = "secret";

    private static RedisClient lettuce;

    @RegisterExtension
    final TestServer server = new TestServer(options -> options.password(PASSWORD));

    @Parameter ProtocolVersion protocol;

    private StatefulRedisConnection<String, String> connection;
    private RedisCommands<String, String> redis;

    @BeforeAll
    static void createClient() {
        lettuce = RedisClient.create();
    }

    @AfterAll
    static void shutDownClient() {
        lettuce.close();
    }

    @BeforeEach
    void connect() {
        lettuce.setOptions(ClientOptions.builder().protocolVersion(protocol).build());
        connection = lettuce.connect(uri(PASSWORD));
        redis = connection.sync();
    }

    @AfterEach
    void close() {
        connection.close();
    }

    @Test
    void connect_password_isCheckedAndTheSessionIsSetUp() {
        // Lettuce loses the cause of a handshake that fails before it has attached its listener.
        assertThatThrownBy(() -> lettuce.connect(uri("wrong")))
                .isInstanceOf(RedisConnectionException.class);
        assertThatThrownBy(() -> redis.auth("wrong")).hasMessageStartingWith("WRONGPASS");
        assertThat(redis.clientInfo())
                .contains("name=test", "db=3")
                .contains(protocol == ProtocolVersion.RESP2 ? "resp=2" : "resp=3");
    }

    @Test
    void commands_ofEachType_returnTypedResults() {
        assertThat(redis.set("btc", "4411.99", SetArgs.Builder.nx().ex(60))).isEqualTo("OK");
        assertThat(redis.incrbyfloat("btc", 0.01)).isEqualTo(4412);
        assertThat(redis.ttl("btc")).isEqualTo(60);
        assertThat(redis.mget("btc", "missing"))
                .containsExactly(KeyValue.just("btc", "4412"), KeyValue.empty("missing"));
        redis.hset("hash", Map.of("a", "1", "b", "2"));
        assertThat(redis.hgetall("hash")).isEqualTo(Map.of("a", "1", "b", "2"));
        redis.rpush("list", "a", "b", "c");
        assertThat(redis.lrange("list", 1, -1)).containsExactly("b", "c");
        redis.sadd("set", "a", "b");
        assertThat(redis.smembers("set")).containsOnly("a", "b");
        redis.zadd("zset", 1.5, "a");
        redis.zadd("zset", Double.POSITIVE_INFINITY, "b");
        assertThat(redis.zrangeWithScores("zset", 0, -1))
                .containsExactly(
                        ScoredValue.just(1.5, "a"),
                        ScoredValue.just(Double.POSITIVE_INFINITY, "b"));
        assertThatThrownBy(() -> redis.get("zset"))
                .isInstanceOf(RedisCommandExecutionException.class)
                .hasMessageStartingWith("WRONGTYPE");
    }

    @Test
    void scanIterator_afterAPipeline_returnsEveryKeyOnce() {
        List<String> keys = IntStream.range(0, 300).mapToObj(i -> "key:" + i).toList();
        connection.setAutoFlushCommands(false);
        List<RedisFuture<String>> replies =
                keys.stream().map(key -> connection.async().set(key, key)).toList();
        connection.flushCommands();
        connection.setAutoFlushCommands(true);
        assertThat(replies).extracting(r -> r.toCompletableFuture().join()).containsOnly("OK");
        assertThat(ScanIterator.scan(redis, ScanArgs.Builder.limit(17).match("key:*")).stream())
                .containsExactlyInAnyOrderElementsOf(keys);
    }

    @Test
    void transaction_onPooledConnections_runsOnlyIfTheWatchedKeyIsUnchanged() throws Exception {
        try (var pool =
                ConnectionPoolSupport.createGenericObjectPool(
                        () -> lettuce.connect(uri(PASSWORD)), new GenericObjectPoolConfig<>())) {
            for (boolean changed : new boolean[] {false, true}) {
                try (StatefulRedisConnection<String, String> pooled = pool.borrowObject()) {
                    RedisCommands<String, String> transaction = pooled.sync();
                    transaction.watch("n");
                    redis.incrby(changed ? "n" : "other", 10);
                    transaction.multi();
                    transaction.incr("n");
                    assertThat(transaction.exec().wasDiscarded()).isEqualTo(changed);
                }
            }
        }
        assertThat(redis.get("n")).isEqualTo("11");
    }

    @Test
    void psubscribe_publishedMessage_arrives() throws Exception {
        var received = new CompletableFuture<String>();
        try (var subscriber = lettuce.connectPubSub(uri(PASSWORD))) {
            subscriber.addListener(
                    new RedisPubSubAdapter<>() {
                        @Override
                        public void message(String pattern, String channel, String message) {
                            received.complete(pattern + " " + channel + " " + message);
                        }
                    });
            subscriber.sync().psubscribe("n*");
            assertThat(redis.publish("news", "hello")).isOne();
            assertThat(received.get(1, TimeUnit.MINUTES)).isEqualTo("n* news hello");
        }
    }

    @Test
    void blockingPop_laterPushOrTimeout_endsTheWait() throws Exception {
        assertThat(redis.bzpopmin(0.001, "zset")).isNull();
        var popped = connection.async().blpop(60, "jobs");
        server.run("AUTH " + PASSWORD);
        server.client().runUntil("INFO clients", info -> info.contains("blocked_clients:1"));
        server.run("SELECT 3");
        server.run("RPUSH jobs first");
        assertThat(popped.get()).isEqualTo(KeyValue.just("jobs", "first"));
    }

    @Test
    void dispatch_bucketCommands_work() {
        assertThat(dispatch("KV.PUT", new StatusOutput<>(StringCodec.UTF8), "trades", "a", "1"))
                .isEqualTo("OK");
        dispatch("KV.PUT", new StatusOutput<>(StringCodec.UTF8), "trades", "b", "2");
        assertThat(dispatch("KV.SCAN", new ValueListOutput<>(StringCodec.UTF8), "trades", "REV"))
                .containsExactly("b", "2", "a", "1");
    }

    private <T> T dispatch(String name, CommandOutput<String, String, T> output, String... values) {
        return redis.dispatch(
                () -> Text.bytes(name),
                output,
                new CommandArgs<>(StringCodec.UTF8).addValues(values));
    }

    private RedisURI uri(String password) {
        InetSocketAddress address = server.server().address();
        return RedisURI.Builder.redis(address.getHostString(), address.getPort())
                .withPassword(password.toCharArray())
                .withClientName("test")
                .withDatabase(3)
                .build();
    }
}
