package dev.logkv.lua;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.build.InSuite;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.conformance.RedisProcess;
import dev.logkv.server.conformance.SuiteComparison;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares scripts on LogKV and on {@code redis-server}. */
@InSuite("redis-suite")
class RedisScriptsTest {
    private static final ServerOptions OPTIONS =
            ServerOptions.builder().port(0).ioThreads(TestServer.IO_THREADS).scripts(true).build();

    private static final int INPUTS_PER_SEED = 500;

    @TempDir private Path directory;

    @Test
    void unitsWithScripts_onLogKV_failOnlyTheListedTests() throws IOException {
        List<String> units = List.of("scripting", "functions", "introspection", "latency-monitor");

        new SuiteComparison(getClass(), directory, OPTIONS).verify(units, 90);
    }

    @Test
    void recordedReplies_areThoseOfRedis() throws IOException {
        try (var redis = new RedisProcess(directory)) {
            Examples.verifyReplies(redis.address());
        }
    }

    @Test
    void functionsAndTools_replyLikeRedis() throws IOException {
        try (var redis = new RedisProcess(directory);
                var server = LogKVServer.start(directory.resolve("store"), OPTIONS);
                var comparison = new FunctionComparison(redis.address(), server.address())) {
            seeds().forEach(comparison::run);
        }
    }

    @Test
    void generatedInputs_giveEqualResults() throws IOException {
        try (var redis = new RedisProcess(directory);
                var server = LogKVServer.start(directory.resolve("store"), OPTIONS);
                var reference = new RespClient(redis.address());
                var client = new RespClient(server.address())) {
            for (int seed : (Iterable<Integer>) seeds()::iterator) {
                for (String library : Examples.LIBRARIES) {
                    List<String> expected =
                            Examples.generate(reference, library, seed, INPUTS_PER_SEED);
                    List<String> actual = Examples.generate(client, library, seed, INPUTS_PER_SEED);
                    for (int i = 0; i < expected.size(); i++) {
                        assertThat(actual.get(i))
                                .as("%s, seed %d", library, seed)
                                .isEqualTo(expected.get(i));
                    }
                    assertThat(actual).hasSameSizeAs(expected);
                }
            }
        }
    }

    private static IntStream seeds() {
        return Budget.startShare(4, 2)
                .rounds()
                .mapToInt(round -> (int) ((Effort.seed(1) + round) % Integer.MAX_VALUE));
    }
}
