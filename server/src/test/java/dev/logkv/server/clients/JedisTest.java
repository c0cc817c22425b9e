package dev.logkv.server.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.server.resp.Text;
import dev.logkv.server.testing.TestServer;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.NullSource;
import redis.clients.jedis.BuilderFactory;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.CommandObject;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.JedisPubSub;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.Response;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.params.SetParams;
import redis.clients.jedis.params.ZRangeParams;
import redis.clients.jedis.resps.Tuple;
import redis.clients.jedis.util.KeyValue;

/** Uses the server through Jedis, with its default handshake and with each protocol. */
@ParameterizedClass
@NullSource
@EnumSource(names = {"RESP2", "RESP3"})
@Tag("slow")
class JedisTest {
    private static final String PASSWORD = "secret";
    private static final int TIMEOUT_MILLIS = 60_000;

    @RegisterExtension
    final TestServer server = new TestServer(options -> options.password(PASSWORD));

    @Parameter RedisProtocol protocol;

    private RedisClient redis;

    @BeforeEach
    void connect() {
        redis = pool(PASSWORD);
    }

    @AfterEach
    void close() {
        redis.close();
    }

    @Test
    void connect_password_isCheckedAndTheSessionIsSetUp() {
        try (RedisClient wrong = pool("wrong")) {
            assertThatThrownBy(wrong::ping).hasStackTraceContaining("WRONGPASS");
        }
        try (var jedis = new Jedis(address(), config(PASSWORD))) {
            assertThat(jedis.clientInfo())
                    .contains("name=test", "db=3", "lib-name=jedis")
                    .contains(protocol == null ? "resp=" : "resp=" + protocol.version());
        }
    }

    @Test
    void commands_ofEachType_returnTypedResults() {
        assertThat(redis.set("btc", "4411.99", SetParams.setParams().nx().ex(60))).isEqualTo("OK");
        assertThat(redis.incrByFloat("btc", 0.01)).isEqualTo(4412);
        assertThat(redis.ttl("btc")).isEqualTo(60);
        assertThat(redis.mget("btc", "missing")).containsExactly("4412", null);
        redis.hset("hash", Map.of("a", "1", "b", "2"));
        assertThat(redis.hgetAll("hash")).isEqualTo(Map.of("a", "1", "b", "2"));
        redis.rpush("list", "a", "b", "c");
        assertThat(redis.lrange("list", 1, -1)).containsExactly("b", "c");
        redis.sadd("set", "a", "b");
        assertThat(redis.smembers("set")).containsOnly("a", "b");
        redis.zadd("zset", Map.of("a", 1.5, "b", Double.POSITIVE_INFINITY));
        assertThat(redis.zrangeWithScores("zset", ZRangeParams.zrangeParams(0, -1)))
                .containsExactly(new Tuple("a", 1.5), new Tuple("b", Double.POSITIVE_INFINITY));
        assertThatThrownBy(() -> redis.get("zset"))
                .isInstanceOf(JedisDataException.class)
                .hasMessageStartingWith("WRONGTYPE");
    }

    @Test
    void pool_concurrentIncrements_loseNone() {
        IntStream.range(0, 8)
                .mapToObj(_ ->
                        CompletableFuture.runAsync(
                                () -> IntStream.range(0, 25).forEach(_ -> redis.incr("n")),
                                Thread.ofPlatform()::start))
                .toList()
                .forEach(CompletableFuture::join);
        assertThat(redis.get("n")).isEqualTo("200");
    }

    @Test
    void scanIteration_afterAPipeline_returnsEveryKeyOnce() {
        List<String> keys = IntStream.range(0, 300).mapToObj(i -> "key:" + i).toList();
        try (var pipeline = redis.pipelined()) {
            List<Response<String>> replies = keys.stream().map(k -> pipeline.set(k, k)).toList();
            pipeline.sync();
            assertThat(replies).extracting(Response::get).containsOnly("OK");
        }
        assertThat(redis.scanIteration(17, "key:*").collect(new ArrayList<>()))
                .containsExactlyInAnyOrderElementsOf(keys);
    }

    @Test
    void transaction_watchedKey_runsOnlyIfItIsUnchanged() {
        try (var jedis = new Jedis(address(), config(PASSWORD))) {
            jedis.watch("n");
            var unchanged = jedis.multi();
            unchanged.incr("n");
            unchanged.get("n");
            assertThat(unchanged.exec()).containsExactly(1L, "1");

            jedis.watch("n");
            redis.set("n", "7");
            var changed = jedis.multi();
            changed.incr("n");
            assertThat(changed.exec()).isNull();
        }
        assertThat(redis.get("n")).isEqualTo("7");
    }

    @Test
    void subscribe_publishedMessage_arrives() {
        var received = new ArrayList<String>();
        redis.subscribe(
                new JedisPubSub() {
                    @Override
                    public void onSubscribe(String channel, int count) {
                        assertThat(redis.publish(channel, "hello")).isOne();
                    }

                    @Override
                    public void onMessage(String channel, String message) {
                        received.add(channel + " " + message);
                        unsubscribe();
                    }
                },
                "news");
        assertThat(received).containsExactly("news hello");
    }

    @Test
    void blockingPop_laterPushOrTimeout_endsTheWait() {
        assertThat(redis.bzpopmin(0.001, "zset")).isNull();
        var popped = CompletableFuture.supplyAsync(() -> redis.blpop(60.0, "jobs"));
        server.run("AUTH " + PASSWORD);
        server.client().runUntil("INFO clients", info -> info.contains("blocked_clients:1"));
        redis.rpush("jobs", "first");
        assertThat(popped.join()).isEqualTo(KeyValue.of("jobs", "first"));
    }

    @Test
    void executeCommand_bucketCommands_work() {
        assertThat(redis.executeCommand(command("KV.PUT", "trades", "a", "1")))
                .isEqualTo(Text.bytes("OK"));
        redis.executeCommand(command("KV.PUT", "trades", "b", "2"));
        assertThat(redis.executeCommand(command("KV.CAS", "trades", "b", "2", "3"))).isEqualTo(1L);
        assertThat(
                        redis.executeCommand(
                                new CommandObject<>(
                                        command("KV.SCAN", "trades", "REV"),
                                        BuilderFactory.STRING_LIST)))
                .containsExactly("b", "3", "a", "1");
    }

    private static CommandArguments command(String name, Object... arguments) {
        return new CommandArguments(() -> Text.bytes(name)).addObjects(arguments);
    }

    private RedisClient pool(String password) {
        return RedisClient.builder().hostAndPort(address()).clientConfig(config(password)).build();
    }

    private JedisClientConfig config(String password) {
        var config = DefaultJedisClientConfig.builder().timeoutMillis(TIMEOUT_MILLIS);
        if (protocol != null) {
            config.protocol(protocol);
        }
        return config.password(password).clientName("test").database(3).build();
    }

    private HostAndPort address() {
        InetSocketAddress address = server.server().address();
        return new HostAndPort(address.getHostString(), address.getPort());
    }
}
