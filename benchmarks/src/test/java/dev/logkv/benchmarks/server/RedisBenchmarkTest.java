package dev.logkv.benchmarks.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RedisBenchmarkTest {

    private static final String HEADER =
            """
            "test","rps","avg_latency_ms","min_latency_ms","p50_latency_ms","p95_latency_ms",\
            "p99_latency_ms","max_latency_ms"
            """;
    private static final String ROW =
            """
            "MSET (10 keys)","81234.50","0.4","0.1","0.311","0.7","1.207","9.0"
            """;

    @Test
    void parse_rowAfterAWarning_returnsRateAndLatencies() throws IOException {
        assertThat(RedisBenchmark.parse("WARNING: Could not fetch server CONFIG\n" + HEADER + ROW))
                .isEqualTo(new RedisBenchmark.Result(81_234.5, 0.311, 1.207));
    }

    @Test
    void parse_errorReplyOrNotExactlyOneRow_throws() {
        for (String output :
                List.of(
                        "",
                        HEADER,
                        HEADER + ROW + ROW,
                        HEADER + "\"SET\",\"100\"\n",
                        HEADER + "Error from server: ERR disk is full\n" + ROW)) {
            assertThatIOException()
                    .isThrownBy(() -> RedisBenchmark.parse(output))
                    .withMessageContaining(output.strip());
        }
    }

    @Test
    void nextRequests_afterARun_approachesTheTargetInWholePipelines(@TempDir Path directory) {
        try (var sandbox = Sandbox.create(directory, Duration.ofSeconds(1))) {
            var tool = new RedisBenchmark(sandbox, "unused", 50, 1);

            assertThat(tool.nextRequests(16, 16_000, rate(50_001), 1)).isEqualTo(50_000);
            assertThat(tool.nextRequests(16, 1_600, rate(Double.POSITIVE_INFINITY), 1))
                    .isEqualTo(16_000);
            assertThat(tool.nextRequests(16, 16_000, rate(4_000), 1)).isEqualTo(8_000);
            assertThat(tool.nextRequests(16, 1_600, rate(1), 1)).isEqualTo(1_600);
        }
    }

    @Test
    void key_ofAnIndex_hasTwelveDigits() {
        assertThat(RedisBenchmark.key(4_711)).isEqualTo("key:000000004711");
    }

    @Test
    void mix_onAMillionKeys_hasSixteenCommandsWithTheirCounts() {
        List<Workload> mix = Workload.parse("mix");

        assertThat(mix).hasSize(16).startsWith(Workload.GET).endsWith(Workload.XADD);
        assertThat(mix.stream().mapToInt(test -> test.requests(1_000_000)).sum())
                .isEqualTo(3_310_000);
        assertThat(Workload.SET_EX.arguments("a b"))
                .containsExactly("SET", "ttl:__rand_int__", "a b", "EX", "900");
    }

    private static RedisBenchmark.Result rate(double rate) {
        return new RedisBenchmark.Result(rate, 0, 0);
    }
}
