package dev.logkv.benchmarks.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.logkv.benchmarks.server.Latencies.Percentiles;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs of one second, on a clock that jumps to the end of that second when the run has begun. */
class PacedLoadTest {

    private static final int RATE = 1_000;
    private static final Percentiles ALL_ANSWERED_AT_THE_END =
            new Percentiles(500, 990, 999, 1_000);

    @Test
    void run_aPauseOfTheWholeRun_isChargedToEveryRequestFromItsDueTime() throws IOException {
        try (var server = ScratchServer.start((_, _, reply) -> reply)) {
            PacedLoad.Result result = load(4, Duration.ofSeconds(2)).run(List.of(server.port()));

            assertThat(result.latencies().from(0, 1)).isEqualTo(ALL_ANSWERED_AT_THE_END);
            assertThat(result.refused().isEmpty()).isTrue();
        }
    }

    @Test
    void run_noReplyUntilTheLastRequest_keepsSending() throws IOException {
        var held = new StringBuilder();
        try (var server =
                ScratchServer.start((_, request, reply) -> {
                    held.append(reply);
                    return request == RATE ? held.toString() : "";
                })) {
            assertThat(
                            load(1, Duration.ofSeconds(2))
                                    .run(List.of(server.port()))
                                    .latencies()
                                    .from(0, 1))
                    .isEqualTo(ALL_ANSWERED_AT_THE_END);
        }
    }

    @Test
    void run_redirected_repeatsTheRequestsThereWithTheirDueTimes() throws IOException {
        var received = new AtomicInteger();
        try (var next =
                        ScratchServer.start((_, request, reply) -> {
                            received.accumulateAndGet(request, Math::max);
                            return reply;
                        });
                var old =
                        ScratchServer.start((_, _, _) -> ScratchServer.redirection(next.port()))) {
            PacedLoad.Result result =
                    load(2, Duration.ofSeconds(2)).run(List.of(old.port(), next.port()));

            assertThat(result.latencies().from(0, 1)).isEqualTo(ALL_ANSWERED_AT_THE_END);
            assertThat(result.refused().stream()).containsExactly(0, 1);
            assertThat(received).hasValue(RATE);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "'[+]OK', -OOM full, -OOM full",
        "'[+]OK', -MOVED 0 nowhere, redirected to an unknown node",
        "'(?s)(.*?\\n).', $1~, wrong reply to request"
    })
    void run_errorOrWrongValue_throws(String right, String wrong, String message)
            throws IOException {
        try (var server = ScratchServer.start((_, _, reply) -> reply.replaceFirst(right, wrong))) {
            assertThatIOException()
                    .isThrownBy(() -> load(1, Duration.ofSeconds(2)).run(List.of(server.port())))
                    .withMessageContaining(message);
        }
    }

    @Test
    void run_acknowledgedKeyIsMissing_throws() throws IOException {
        // The refusal makes the client send its remaining requests after those acknowledgements.
        try (var server =
                ScratchServer.start((_, request, reply) ->
                        request == RATE / 2
                                ? "-TRYAGAIN\r\n"
                                : reply.startsWith("$") ? "$-1\r\n" : reply)) {
            assertThatIOException()
                    .isThrownBy(() -> load(1, Duration.ofSeconds(2)).run(List.of(server.port())))
                    .withMessageEndingWith(": $-1");
        }
    }

    @Test
    void run_furtherBehindThanTheTimeout_throws() throws IOException {
        try (var server = ScratchServer.start((_, _, reply) -> reply)) {
            assertThatIOException()
                    .isThrownBy(() -> load(1, Duration.ofMillis(999)).run(List.of(server.port())))
                    .withMessageContaining("behind");
        }
    }

    private static PacedLoad load(int connections, Duration timeout) {
        var nanos = new AtomicLong();
        var plan = new PacedLoad.Plan(RATE, 1, 10, 20, connections);
        return new PacedLoad(plan, timeout, () -> nanos.getAndSet(1_000_000_000));
    }
}
