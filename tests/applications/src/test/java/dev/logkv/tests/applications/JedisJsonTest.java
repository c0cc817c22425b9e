package dev.logkv.tests.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.build.InSuite;
import java.util.List;
import java.util.Map;
import org.json.JSONArray;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.json.JsonSetParams;
import redis.clients.jedis.json.Path;
import redis.clients.jedis.json.Path2;

/** Every JSON command of Jedis, in both protocols. */
@InSuite("json-clients")
@ParameterizedClass
@EnumSource(names = {"RESP2", "RESP3"})
class JedisJsonTest {
    private static final String KEY = "cart";
    private static final Path2 ITEMS = Path2.of("$.items");
    private static final Path2 OWNER = Path2.of("$.owner");

    @RegisterExtension final TestServer server = new TestServer();

    @Parameter private RedisProtocol protocol;

    private RedisClient jedis;

    @BeforeEach
    void connect() {
        jedis =
                RedisClient.builder()
                        .hostAndPort("127.0.0.1", server.port())
                        .clientConfig(DefaultJedisClientConfig.builder().protocol(protocol).build())
                        .build();
        jedis.jsonSet(KEY, "{\"owner\":\"ann\",\"open\":true,\"count\":2,\"items\":[1,2]}");
    }

    @AfterEach
    void disconnect() {
        jedis.close();
    }

    @Test
    void modernPaths_giveAResultForEachMatch() {
        assertThat(jedis.jsonSet(KEY, OWNER, 1, new JsonSetParams().nx())).isNull();
        assertThat(jedis.jsonMerge(KEY, Path2.ROOT_PATH, "{\"note\":{\"a\":0.5}}")).isEqualTo("OK");
        assertThat(jedis.jsonType(KEY, Path2.of("$['owner','count','items']")))
                .containsExactly(String.class, int.class, List.class);
        assertThat(jedis.jsonToggle(KEY, Path2.of("$.open"))).containsExactly(false);
        assertThat(jedis.jsonStrAppend(KEY, OWNER, "e")).containsExactly(4L);
        assertThat(jedis.jsonStrLen(KEY, Path2.of("$['owner','count']"))).containsExactly(4L, null);
        assertThat(jedis.jsonNumIncrBy(KEY, Path2.of("$..a"), 2)).hasToString("[2.5]");
        assertThat(jedis.jsonArrAppend(KEY, ITEMS, 3, 4)).containsExactly(4L);
        assertThat(jedis.jsonArrInsert(KEY, ITEMS, 0, 0)).containsExactly(5L);
        assertThat(jedis.jsonArrIndex(KEY, ITEMS, 3)).containsExactly(3L);
        assertThat(jedis.jsonArrPop(KEY, ITEMS)).containsExactly(4.0);
        assertThat(jedis.jsonArrTrim(KEY, ITEMS, 1, 2)).containsExactly(2L);
        assertThat(jedis.jsonArrLen(KEY, ITEMS)).containsExactly(2L);
        assertThat(jedis.jsonGet(KEY, Path2.of("$.items[?(@ > 1)]"))).hasToString("[2]");
        assertThat(jedis.jsonClear(KEY, ITEMS)).isOne();
        assertThat(jedis.jsonDel(KEY, Path2.of("$.note"))).isOne();
        assertThat(jedis.jsonObjLen(KEY, Path2.ROOT_PATH)).containsExactly(4L);
        assertThat(jedis.jsonObjKeys(KEY, Path2.ROOT_PATH))
                .containsExactly(List.of("owner", "open", "count", "items"));
        assertThat(jedis.jsonDebugMemory(KEY, OWNER)).containsExactly(6L);
        List<JSONArray> owners = jedis.jsonMGet(OWNER, KEY, "absent");
        assertThat(owners).hasToString("[[\"anne\"], null]");
    }

    @Test
    @SuppressWarnings("deprecation") // applications still use these methods
    void legacyPaths_giveOneResult() {
        Path items = Path.of(".items");
        assertThat(jedis.jsonSet(KEY, Path.of(".owner"), "bob")).isEqualTo("OK");
        assertThat(jedis.jsonToggle(KEY, Path.of(".open"))).isEqualTo("false");
        assertThat(jedis.jsonStrAppend(KEY, Path.of(".owner"), "by")).isEqualTo(5);
        assertThat(jedis.jsonArrAppend(KEY, items, "x")).isEqualTo(3);
        assertThat(jedis.jsonArrIndex(KEY, items, "x")).isEqualTo(2);
        assertThat(jedis.jsonArrPop(KEY, String.class, items)).isEqualTo("x");
        assertThat(jedis.jsonArrTrim(KEY, items, 0, 0)).isOne();
        assertThat(jedis.jsonObjLen(KEY)).isEqualTo(4);
        assertThatThrownBy(() -> jedis.jsonGet(KEY, Path.of(".absent")))
                .isInstanceOf(JedisDataException.class);

        assertThat(jedis.jsonGet(KEY))
                .isEqualTo(
                        Map.of(
                                "owner",
                                "bobby",
                                "open",
                                false,
                                "count",
                                2.0,
                                "items",
                                List.of(1.0)));
    }
}
