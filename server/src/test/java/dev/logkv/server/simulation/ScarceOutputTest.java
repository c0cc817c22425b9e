package dev.logkv.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.measure.Statistics.Counter;
import dev.logkv.server.measure.Statistics.Gauge;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests who may pass a request that waits for memory. The output may take 16.7 MB, and a reply 6.1
 * MB.
 */
@Tag("slow")
@Tag("portable")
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

    @ParameterizedTest
    @ValueSource(strings = {"GET 3KB", "GET 1MB"})
    void promptClient_passesACrowdOfSlowReaders_whichStayConnected(String read) {
        server.call("SETRANGE 3KB 2999 x");
        for (int i = 0; i < 60; i++) {
            server.connect(Crowd.MINIMUM_RATE).send(Collections.nCopies(1500, read), _ -> {});
        }
        server.runFor(30_000);
        assertThat(server.statistics().get(Gauge.PARKED_CLIENTS)).isGreaterThan(30);

        assertThat(server.call("INCR n", "GET 1MB", "INCR n"))
                .containsExactly(":1", "$1000000", ":2");
    }

    @Test
    void longPipeline_ofAPromptClient_passesACrowdThatWaits() {
        crowdOfPausedClients(20);

        assertThat(server.call(Collections.nCopies(1000, "INCR n"))).last().isEqualTo(":1000");
    }

    @Test
    void largerReply_toAPromptClient_waitsOnlyForTheFirstPausedClientsToBeClosed() {
        crowdOfPausedClients(60);

        Peer prompt = send(Peer.PROMPT, "GETEX 2MB");

        assertThat(prompt.awaitsReplies()).isTrue();
        server.runWhile(prompt::awaitsReplies, 15_200);
    }

    @Test
    void slowReader_thatHesitates_outlastsPausedClients() {
        Peer slow = send(Crowd.MINIMUM_RATE, "GETEX 2MB");
        server.runFor(20_000);
        slow.setRate(Peer.PAUSED);

        crowdOfPausedClients(60);
        server.runFor(21_000);

        assertThat(slow.isClosed()).isFalse();
        assertThat(server.statistics().get(Counter.EVICTED_CLIENTS)).isPositive();
    }

    @Test
    void slowClient_borrowsNoRoomFromAWaitingRequest() {
        Peer slow = send(1_000_000, "GET 1MB");
        server.runWhile(slow::awaitsReplies, 2_000);
        crowdOfPausedClients(20);

        slow.send(List.of("GET 1MB"), _ -> {});
        server.runFor(2_000);

        assertThat(slow.awaitsReplies()).isTrue();
    }

    @Test
    void pipeline_thatFindsNoRoomForAMoment_doesNotWaitForAPausedSubscriber() {
        pausedSubscriber();
        for (int i = 0; i < 4; i++) {
            send(1_000_000, "GET 1MB");
        }

        Peer worker = send(Peer.PROMPT, "INCR n", "INCR n");

        assertThat(worker.awaitsReplies()).isTrue();
        server.runWhile(worker::awaitsReplies, 600);
    }

    @Test
    void mutedPipeline_afterOneWithLargeReplies_isNotInterrupted() {
        Peer peer = send(Peer.PROMPT, "GETEX 2MB");

        peer.send(List.of("CLIENT REPLY OFF", "INCR n", "INCR n"), _ -> {});

        assertThat(server.call("GET n", "INCR n")).last().isEqualTo(":3");
        assertThat(server.statistics().get(Counter.TOTAL_INTERRUPTED_PIPELINES)).isZero();
    }

    @Test
    void reply_beyondATurnsShare_passesAPausedSubscriber_butNotAWaitingRequest() {
        Peer subscriber = pausedSubscriber();
        subscriber.onEviction(() -> {});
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
        pausedSubscriber();
        Peer reader = server.download(Peer.PROMPT);

        reader.send(List.of("GET 5MB"), replies -> assertThat(replies).containsExactly("$5000000"));

        server.runWhile(reader::awaitsReplies, 100);
    }

    @Test
    void pipeline_whoseFirstReplyIsUnread_getsNoFurtherTurn() {
        Peer paused = send(Peer.PAUSED, "GETEX 5MB", "GETEX 5MB");

        assertThat(paused.unsentBytes()).isBetween(1L, 5_000_000L);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GETEX 2MB; LPOP jobs",
                "INCR n; GETEX 2MB; INCR n",
                "GETEX 2MB; SELECT 1; INFO; MULTI; SET k v; EXEC; PUBLISH c m",
                "GETEX 2MB; GETRANGE 1MB 0 9999; DEL k",
                "GETRANGE 2MB 0 1199999; GETRANGE 1MB 0 99999; DEL k"
            })
    void pipeline_besideAPausedSubscriber_isNotInterrupted(String pipeline) {
        pausedSubscriber();

        assertThat(send(Peer.PROMPT, pipeline.split("; ")).awaitsReplies()).isFalse();

        assertThat(server.statistics().get(Counter.TOTAL_INTERRUPTED_PIPELINES)).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"GETRANGE 1MB 0 15999", "XREAD STREAMS s 0", "COMMAND DOCS"})
    void pipeline_ofAPausedClient_takesLittleMoreThanItsBound(String read) {
        server.call("XADD s * f " + "v".repeat(15_000));

        Peer paused = send(Peer.PAUSED, Collections.nCopies(700, read).toArray(String[]::new));

        assertThat(paused.unsentBytes()).isBetween(900_000L, 1_800_000L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET 1MB", "MULTI; GET 1MB; EXEC"})
    void pipeline_thatHasRead_finishesWithinTheLimit_andLosesItsWritesBeyondIt(String read) {
        List<String> reads = List.of((read + "; ").repeat(4).split("; "));
        var pipeline = new ArrayList<>(reads);
        pipeline.add("INCR n");
        assertThat(server.call(pipeline)).endsWith(":1");
        assertThat(server.statistics().get(Counter.TOTAL_INTERRUPTED_PIPELINES)).isZero();

        pipeline.addAll(0, reads);

        Peer peer = server.connect(Peer.PROMPT);
        peer.allowRefusedWrites();
        peer.send(pipeline, replies -> assertThat(replies.getLast()).startsWith("-OOM"));
        server.runWhile(peer::awaitsReplies, 200);

        assertThat(server.call("INCR n")).containsExactly(":2");
    }

    @Test
    void turn_ofAClientThatDisconnects_finishesWhateverItsReplies() {
        Peer peer = server.connect(Peer.PAUSED);
        server.onCommit(peer::disconnect);

        var commands = new ArrayList<>(List.of("INCR n", "GETEX 2MB", "GETEX 2MB", "GETEX 2MB"));
        commands.addAll(Collections.nCopies(1000, "GET 1MB")); // a round each, unless skipped
        commands.add("INCR n");
        peer.send(commands, _ -> {});
        server.runFor(20);

        assertThat(server.call("INCR n")).containsExactly(":3");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void request_thatWaitsForMemory_isDroppedWhenItsClientCloses(int millis) {
        crowdOfPausedClients(20);
        Peer gone = server.connect(Peer.PROMPT);
        var replies = new ArrayList<String>();
        gone.send(List.of("GETDEL 2MB"), replies::addAll);
        server.runFor(millis);

        gone.endInput();
        server.runFor(20);

        assertThat(gone.isClosed()).isTrue();
        assertThat(replies).singleElement().asString().startsWith("-ERR the client closed");
        server.runFor(16_000);
        assertThat(server.call("EXISTS 2MB")).containsExactly(":1");
    }

    @Test
    void turn_thatHasBegun_finishesAfterItsWaitForMemory_althoughItsClientHasClosed() {
        crowdOfPausedClients(20);
        Peer peer = send(Peer.PROMPT, "SET lock 1", "GETEX 2MB", "DEL lock");
        assertThat(server.call("EXISTS lock")).containsExactly(":1");

        peer.endInput();
        server.runWhile(() -> !peer.isClosed(), 16_000);

        assertThat(server.call("EXISTS lock")).containsExactly(":0");
    }

    @Test
    void client_thatClosesItsSide_getsAllRepliesOfAnInterruptedPipeline() {
        var replies = new ArrayList<String>();
        Peer peer = server.connect(500_000);
        peer.send(List.of("GETEX 2MB", "GETEX 2MB", "GETEX 2MB", "INCR n"), replies::addAll);

        peer.endInput();
        server.runWhile(() -> !peer.isClosed(), 40_000);

        assertThat(replies).containsExactly("$2000000", "$2000000", "$2000000", ":1");
    }

    /** Returns a subscriber with almost as much unread output as one client may have. */
    private Peer pausedSubscriber() {
        Peer subscriber = send(Peer.PROMPT, "SUBSCRIBE news");
        subscriber.setRate(Peer.PAUSED);
        server.call(Collections.nCopies(230, "PUBLISH news " + "m".repeat(50_000)));
        return subscriber;
    }

    private void crowdOfPausedClients(int count) {
        for (int i = 0; i < count; i++) {
            Peer peer = server.connect(Peer.PAUSED);
            peer.onEviction(() -> {});
            peer.send(Collections.nCopies(1500, "GET 1MB"), _ -> {});
        }
        server.runFor(200);
        assertThat(server.statistics().get(Gauge.PARKED_CLIENTS)).isPositive();
    }

    private Peer send(long bytesPerSecond, String... commands) {
        Peer peer = server.connect(bytesPerSecond);
        peer.send(List.of(commands), _ -> {});
        server.runFor(20);
        return peer;
    }
}
