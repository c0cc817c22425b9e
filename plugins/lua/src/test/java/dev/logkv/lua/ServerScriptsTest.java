package dev.logkv.lua;

import static dev.logkv.build.Needs.Capability.LUA;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Needs;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.testkit.RespClient;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scripts on a server, against replies that were recorded from {@code redis-server}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
@Needs(LUA)
class ServerScriptsTest {
    @AutoClose private LogKVServer server;

    @BeforeAll
    void start(@TempDir Path directory) {
        server =
                LogKVServer.start(directory, ServerOptions.builder().port(0).scripts(true).build());
    }

    @Test
    void examples_giveTheRepliesOfRedis() {
        Examples.verifyReplies(server.address());
    }

    @Test
    void fraction_asAnArgument_hasTheShortestDigits() {
        try (var client = new RespClient(server.address())) {
            String script = "return {redis.call('echo', 19.99), redis.call('echo', 1/3)}";
            assertThat(client.call("EVAL", script, 0)).isEqualTo("[19.99, 0.3333333333333333]");
        }
    }

    /**
     * The digests change with {@code generators.lua}. {@link RedisScriptsTest} shows a difference.
     */
    @ParameterizedTest
    @CsvSource({
        "cjson, 7cce499241dcc99b08f12c10aff938bdf41e05d8",
        "cmsgpack, 6dc29dcaa3739870674e790a04262c71ce1bc127",
        "struct, 5dfda98a9ed12b2b83f832cb04deba36af593afa",
        "bit, 93cb26edaea08aeac4ad0730633555149ad5700f",
        "patterns, 2336f8040d3a584990ceca526a5076b5e12b2b3a"
    })
    void generatedInputs_giveTheResultsOfRedis(String library, String digest) {
        try (var client = new RespClient(server.address())) {
            assertThat(Examples.sha1(Examples.generate(client, library, 1, 300).toString()))
                    .isEqualTo(digest);
        }
    }

    @Test
    void ping_inScriptOfSubscriber_isNotAMessage() {
        try (var client = new RespClient(server.address())) {
            client.call("HELLO", 3);
            client.call("SUBSCRIBE", "channel");

            assertThat(client.call("EVAL", "return redis.call('ping')", 0)).isEqualTo("+PONG");
        }
    }

    @Test
    void streamReads_withBlock_doNotWait() {
        try (var client = new RespClient(server.address())) {
            String script =
                    """
                    server.call('XGROUP', 'CREATE', KEYS[1], 'g', '$', 'MKSTREAM')
                    local plain = server.call('XREAD', 'BLOCK', 0, 'STREAMS', KEYS[1], '$')
                    local grouped = server.call('XREADGROUP', 'GROUP', 'g', 'c', 'BLOCK', 0, 'STREAMS', KEYS[1], '>')
                    server.call('XADD', KEYS[1], 1, 'f', 'v')
                    return {plain, grouped, server.call('XREAD', 'BLOCK', 0, 'STREAMS', KEYS[1], '+')}\
                    """;

            assertThat(client.call("EVAL", script, 1, "s"))
                    .isEqualTo("[nil, nil, [[s, [[1-0, [f, v]]]]]]");
        }
    }

    @Test
    void abortedScript_hasNoEffects() {
        try (var client = new RespClient(server.address())) {
            String script = "redis.call('set', 'undone', 1) pcall(string.rep, 'a', 2^30)";

            assertThat(client.call("EVAL", script, 0))
                    .startsWith("-ERR")
                    .contains("--script-memory");
            assertThat(client.run("GET undone")).isEqualTo("nil");
        }
    }
}
