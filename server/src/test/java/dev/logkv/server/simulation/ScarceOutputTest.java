package dev.logkv.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.measure.Statistics.Gauge;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests who may pass a request that waits for memory. The output may take 16.7 MB, and a reply 6.1
 * MB.
 */
class ScarceOutputTest {
    private final SimulatedServer server =
            new SimulatedServer(64 << 20, 0, new SplittableRandom(1));

    @BeforeEach
    void store() {
        for (int megabytes : List.of(1, 2, 5)) {
            server.call("SETRANGE " + megabytes + "MB " + (megabytes * 1_000_000 - 1) + " x");
        }
    }

    @AfterEach
    void close() {
        try (server) {
            server.checkReleased();
        }
    }

    @Test
    void pipeline_afterATurnWithSmallReplies_passesACrowdThatWaits() {
        for (int i = 0; i < 16; i++) {
            send(Peer.PAUSED, "GET 1MB");
        }
        assertThat(server.statistics().get(Gauge.PARKED_CLIENTS)).isPositive();

        assertThat(server.call("INCR n", "GET 1MB", "INCR n"))
                .containsExactly(":1", "$1000000", ":2");
    }

    @Test
    void reply_beyondATurnsShare_passesAPausedSubscriber_butNotAWaitingRequest() {
        Peer subscriber = send(Peer.PROMPT, "SUBSCRIBE news");
        subscriber.setRate(Peer.PAUSED);
        subscriber.onEviction(() -> {});
        server.call(Collections.nCopies(230, "PUBLISH news " + "m".repeat(50_000)));
        assertThat(send(Peer.PROMPT, "GETEX 2MB").awaitsReplies()).isFalse();

        Peer first = send(Peer.PROMPT, "GETEX 5MB");
        Peer second = send(Peer.PROMPT, "GETEX 2MB");
        assertThat(send(Peer.PROMPT, "GETEX 1MB").awaitsReplies()).isFalse();
        assertThat(List.of(first, second)).allMatch(Peer::awaitsReplies);

        server.runWhile(second::awaitsReplies, 5_200);
        assertThat(first.awaitsReplies()).isFalse();
        assertThat(subscriber.isClosed()).isTrue();
    }

    @Test
    void streamedReply_largerThanTheFreeMemory_passesAPausedSubscriber() {
        Peer subscriber = send(Peer.PROMPT, "SUBSCRIBE news");
        subscriber.setRate(Peer.PAUSED);
        server.call(Collections.nCopies(230, "PUBLISH news " + "m".repeat(50_000)));
        Peer reader = server.download(Peer.PROMPT);

        reader.send(List.of("GET 5MB"), replies -> assertThat(replies).containsExactly("$5000000"));

        server.runWhile(reader::awaitsReplies, 100);
    }

    @Test
    void pipeline_whoseFirstReplyIsUnread_getsNoFurtherTurn() {
        Peer paused = send(Peer.PAUSED, "GETEX 5MB", "GETEX 5MB");

        assertThat(paused.unsentBytes()).isBetween(1L, 5_000_000L);
    }

    private Peer send(long bytesPerSecond, String... commands) {
        Peer peer = server.connect(bytesPerSecond);
        peer.send(List.of(commands), _ -> {});
        server.runFor(20);
        return peer;
    }
}
