package dev.logkv.tests.applications;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.InSuite;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.json.JsonPath;
import io.lettuce.core.json.JsonType;
import io.lettuce.core.json.JsonValue;
import io.lettuce.core.json.arguments.JsonGetArgs;
import io.lettuce.core.json.arguments.JsonMsetArgs;
import io.lettuce.core.json.arguments.JsonRangeArgs;
import io.lettuce.core.json.arguments.JsonSetArgs;
import io.lettuce.core.protocol.ProtocolVersion;
import java.util.List;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every JSON command of Lettuce, in both protocols. */
@InSuite("json-clients")
class LettuceJsonTest {
    private static final JsonPath ROOT = JsonPath.ROOT_PATH;
    private static final JsonPath TAGS = JsonPath.of("$.tags");
    private static final JsonPath TITLE = JsonPath.of("$.title");

    @RegisterExtension final TestServer server = new TestServer();

    @ParameterizedTest
    @EnumSource
    void commands_giveAResultForEachMatch(ProtocolVersion protocol) {
        try (RedisClient client = RedisClient.create(server.url())) {
            client.setOptions(ClientOptions.builder().protocolVersion(protocol).build());
            RedisCommands<String, String> redis = client.connect().sync();
            create(redis);
            edit(redis);
            read(redis);
        }
    }

    private static void create(RedisCommands<String, String> redis) {
        JsonValue post =
                redis.getJsonParser()
                        .createJsonValue(
                                "{\"title\":\"Hi\",\"draft\":true,\"likes\":1,\"tags\":[]}");
        assertThat(
                        redis.jsonMSet(
                                List.of(
                                        new JsonMsetArgs<>("a", ROOT, post),
                                        new JsonMsetArgs<>("b", ROOT, post))))
                .isEqualTo("OK");
        assertThat(redis.jsonSet("c", ROOT, post, JsonSetArgs.Builder.xx())).isNull();
    }

    private static void edit(RedisCommands<String, String> redis) {
        assertThat(redis.jsonMerge("a", ROOT, "{\"title\":\"Tea\"}")).isEqualTo("OK");
        assertThat(redis.jsonStrappend("a", TITLE, "\"s\"")).containsExactly(4L);
        assertThat(redis.jsonToggle("a", JsonPath.of("$.draft"))).containsExactly(0L);
        assertThat(redis.jsonNumincrby("a", JsonPath.of("$.likes"), 2)).hasToString("[3]");
        assertThat(redis.jsonNumincrby("a", JsonPath.of("$.likes"), 0.5)).hasToString("[3.5]");
        assertThat(redis.jsonArrappend("a", TAGS, "1", "2", "3")).containsExactly(3L);
        assertThat(redis.jsonArrinsert("a", TAGS, 1, "\"x\"")).containsExactly(4L);
        assertThat(redis.jsonArrpopRaw("a", TAGS)).containsExactly("3");
        assertThat(redis.jsonArrtrim("a", TAGS, JsonRangeArgs.Builder.start(1).stop(2)))
                .containsExactly(2L);
        assertThat(redis.jsonClear("b", JsonPath.of("$.likes"))).isOne();
        assertThat(redis.jsonDel("b", TAGS)).isOne();
    }

    private static void read(RedisCommands<String, String> redis) {
        assertThat(redis.jsonType("a", TAGS)).containsExactly(JsonType.ARRAY);
        assertThat(redis.jsonStrlen("a", JsonPath.of("$.*"))).containsExactly(4L, null, null, null);
        assertThat(redis.jsonArrlen("a", TAGS)).containsExactly(2L);
        assertThat(redis.jsonArrindex("a", TAGS, "2")).containsExactly(1L);
        assertThat(redis.jsonObjlen("b")).containsExactly(3L);
        assertThat(redis.jsonObjkeys("b")).containsExactly("title", "draft", "likes");
        assertThat(redis.jsonMGetRaw(TITLE, "a", "b")).containsExactly("[\"Teas\"]", "[\"Hi\"]");
        assertThat(redis.jsonGetRaw("a", JsonGetArgs.Builder.indent(" ").newline("\n"), TITLE))
                .containsExactly("[\n \"Teas\"\n]");
        assertThat(redis.jsonGet("a").getFirst())
                .hasToString(
                        "{\"title\":\"Teas\",\"draft\":false,\"likes\":3.5,\"tags\":[\"x\",2]}");
    }
}
