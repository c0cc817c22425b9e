package dev.logkv.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Effort;
import dev.logkv.server.measure.Statistics.Counter;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that no client stalls another, with a {@link Crowd} of clients on a server that has 16 MiB
 * for unread output. With an odd seed, some data is on disk.
 */
@Tag("slow")
@Tag("portable")
class StallSimulationTest {
    private static final long MEMORY_BYTES = 64 << 20;
    private static final int CONTIGUOUS_BYTES = 1 << 20;
    private static final int LARGE_REPLIES = 12;

    /** Longer than the minute over which the minimum rate is measured. */
    private static final long MILLIS = 70_000;

    /**
     * The wait for paused clients to be closed, if they have taken the room of the prompt clients
     * too.
     */
    private static final long CROWDED_WAIT_MILLIS = 15_500;

    static LongStream seeds() {
        return LongStream.range(0, Effort.of(2, 40)).map(i -> Effort.seed(0) + i);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void pausedSubscriber_delaysNoOne(long seed) {
        simulate(
                seed,
                crowd -> {
                    crowd.subscriber(Peer.PAUSED);
                    for (int i = 0; i < 3; i++) {
                        crowd.worker(CONTIGUOUS_BYTES / 4, 0);
                    }
                });
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void pausedClients_thatExhaustTheMemory_delayOnlyLargerReplies_andAreTheOnesClosed(long seed) {
        simulate(
                seed,
                crowd -> {
                    for (int i = 0; i < 24; i++) {
                        crowd.paused(i < 12 ? 5_000 : 2_500 * i);
                    }
                    crowd.subscriber(Crowd.MINIMUM_RATE);
                    crowd.reader(Crowd.MINIMUM_RATE);
                    crowd.reader(500_000);
                    crowd.reader(Peer.PROMPT);
                    for (int i = 0; i < 3; i++) {
                        crowd.worker(CONTIGUOUS_BYTES, CROWDED_WAIT_MILLIS);
                    }
                });
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void smallReplies_afterALargeOne_areNeverInterrupted(long seed) {
        var random = new SplittableRandom(seed);
        try (var server =
                new SimulatedServer(MEMORY_BYTES, seed % 2 == 0 ? 0 : 0.01, random.split())) {
            var crowd = new Crowd(server, random);
            crowd.batchObserver();
            for (int i = 0; i < 4; i++) {
                crowd.batchWorker();
            }
            server.runFor(2_000);
            crowd.subscriber(Peer.PAUSED);
            for (int i = 0; i < 8; i++) {
                crowd.paused(500 * i);
            }
            server.runFor(8_000);
            crowd.stop();
            server.runWhile(() -> server.peers().stream().anyMatch(Peer::awaitsReplies), 5_000);

            assertThat(crowd.batches()).isGreaterThan(4);
            assertThat(server.statistics().get(Counter.TOTAL_INTERRUPTED_PIPELINES)).isPositive();
            server.checkReleased();
        }
    }

    private static void simulate(long seed, Consumer<Crowd> furtherClients) {
        var random = new SplittableRandom(seed);
        try (var server =
                new SimulatedServer(MEMORY_BYTES, seed % 2 == 0 ? 0 : 0.01, random.split())) {
            var crowd = new Crowd(server, random);
            crowd.bystander();
            crowd.deserters();
            crowd.queue();
            crowd.reader(Crowd.MINIMUM_RATE);
            crowd.downloader(LARGE_REPLIES);
            furtherClients.accept(crowd);
            server.runFor(MILLIS);
            crowd.stop();
            server.runWhile(() -> server.peers().stream().anyMatch(Peer::awaitsReplies), 5_000);

            assertThat(server.call("INCRBY n 0")).containsExactly(":" + crowd.counted());
            assertThat(server.call("INCRBY ended 0")).isEqualTo(server.call("INCRBY begun 0"));
            assertThat(crowd.evicted()).isPositive();
            assertThat(server.statistics().get(Counter.TOTAL_INTERRUPTED_PIPELINES)).isPositive();
            assertThat(server.statistics().get(Counter.TOTAL_PARKS) > 0).isEqualTo(seed % 2 != 0);
            assertThat(server.threads()).isBetween(1, LARGE_REPLIES / 2);
            server.checkReleased();
        }
    }
}
