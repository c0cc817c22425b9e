package dev.logkv.lua;

import static dev.logkv.build.Needs.Capability.LUA;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.build.ColdStore;
import dev.logkv.build.Needs;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.testkit.RespClient;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests scripts on a store whose reads always miss the cache. */
@Timeout(120)
@Needs(LUA)
@Tag("slow")
@Tag("portable")
class CacheMissTest {
    private final LogKV store = LogKV.inMemory();
    private final LogKVServer server =
            LogKVServer.start(
                    ColdStore.of(store, () -> true, () -> {}),
                    ServerOptions.builder().port(0).scripts(true).build());
    private final RespClient client = new RespClient(server.address());

    @AfterEach
    void stop() {
        client.close();
        server.close();
        store.close();
    }

    @Test
    void functions_thatMiss_changeVariablesAndAreMonitoredOnce() {
        client.call(
                "FUNCTION",
                "LOAD",
                FunctionsTest.library("f", "n = n + 1 redis.call('GET', 'k') return n"));
        client.call(
                "FUNCTION", "LOAD", FunctionsTest.library("g", "return redis.call('INCR', 'k')"));
        try (var monitor = new RespClient(server.address())) {
            monitor.run("MONITOR");

            assertThat(client.run("FCALL f 0")).isEqualTo(":1");
            assertThat(client.run("FCALL g 0")).isEqualTo(":1");
            assertThat(Stream.generate(monitor::read).limit(4).map(line -> line.split("\"")[1]))
                    .containsExactly("FCALL", "GET", "FCALL", "INCR");
        }
    }

    @Test
    void clock_thatSelectsAnotherKeyInEachAttempt_leavesTheWritesOfOne() {
        String script = "local key = 'k' .. os.clock() redis.call('INCR', key) return key";

        String key = client.call("EVAL", script, 0);

        assertThat(client.list("KEYS", "*")).containsExactly(key);
        assertThat(client.run("INFO stats")).doesNotContain("total_parks:0\r");
    }

    @Test
    void miss_insideProtectedCalls_isNotCaught() {
        String script =
                """
                local function incr() return redis.pcall('INCR', 'n') end
                local _, first = pcall(incr)
                local _, second = coroutine.resume(coroutine.create(incr))
                return {first, second}\
                """;

        assertThat(client.call("EVAL", script, 0)).isEqualTo("[:1, :2]");
        assertThat(client.run("INFO stats")).doesNotContain("total_parks:0\r");
    }

    /**
     * With a new seed for each attempt, nearly every run would end up on the side that is cached.
     */
    @Test
    void random_inEachAttempt_makesTheSameChoice() {
        String script = "if math.random(2) == 1 then redis.call('GET', 'k') return 1 end return 0";

        long cold =
                IntStream.range(0, 60)
                        .filter(_ -> client.call("EVAL", script, 0).equals(":1"))
                        .count();

        assertThat(cold).isGreaterThan(5);
    }
}
