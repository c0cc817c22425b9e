package dev.logkv.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.measure.Delay;
import dev.logkv.server.measure.Delays;
import dev.logkv.server.measure.Histogram;
import dev.logkv.server.measure.Latencies;
import dev.logkv.server.measure.Statistics.Gauge;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests which waits are reported, and with which cause. */
class DelayTest {
    private boolean isCold;
    private final SimulatedServer server = new SimulatedServer(16 << 20, () -> isCold);

    /** The time for which the event loop has been blocked, in addition to the simulated time. */
    private long blockedMillis;

    private final Latencies latencies =
            server.statistics()
                    .measureLatencies(() ->
                            TimeUnit.MILLISECONDS.toNanos(server.loop().millis() + blockedMillis));

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void largeCommand_isReportedWhileItRuns_andForAMinuteAfterwards() {
        String members =
                IntStream.range(0, 500)
                        .mapToObj(i -> i + "x".repeat(100))
                        .collect(Collectors.joining(" "));
        server.call("SADD s " + members);
        var transaction = new ArrayList<>(List.of("MULTI"));
        IntStream.range(0, 20).forEach(i -> transaction.add("COPY s " + i));
        transaction.add("EXEC");
        send(transaction);
        server.runFor(10);
        Peer writer = send(List.of("INCR n"));

        server.runFor(3_000);
        assertThat(reported()).containsExactly(Delay.COMMAND);
        assertThat(longestSeconds(Delay.COMMAND)).isBetween(2.8, 3.0);

        server.loop().runForeignTask();
        server.runWhile(writer::awaitsReplies, 100);
        assertThat(longestLatencySeconds()).isBetween(2.8, 3.3);
        server.runFor(58_000);
        assertThat(reported()).containsExactly(Delay.COMMAND);
        server.runFor(4_000);
        assertThat(reported()).isEmpty();
    }

    @Test
    void commit_onAnotherThread_isReportedWhileItLasts() {
        server.runFor(10);
        server.setCommitMillis(5_000);
        send(List.of("INCR n"));

        server.runFor(2_000);

        assertThat(reported()).containsExactly(Delay.COMMIT);
    }

    @Test
    void commit_thatBlocksTheLoop_isReportedDuringAndAfterIt() {
        var during = new ArrayList<Delay>();
        server.onCommit(() -> {
            blockedMillis = 2_000;
            during.addAll(reported());
        });

        server.call("INCR n");

        assertThat(during).containsOnly(Delay.COMMIT);
        assertThat(reported()).containsExactly(Delay.COMMIT);
    }

    @Test
    void writeStall_isReported_andCountsAsLatency() {
        server.setStalled(true);
        server.call("PING");
        Peer writer = send(List.of("INCR n"));

        server.runFor(3_000);
        assertThat(reported()).containsExactly(Delay.STALL);

        server.setStalled(false);
        server.runWhile(writer::awaitsReplies, 100);
        assertThat(longestLatencySeconds()).isBetween(2.8, 3.3);
    }

    @Test
    void diskRead_inATurn_isTheCauseForTheQueuedClientsToo() {
        server.call("SET k v");
        server.setDiskMillis(5_000);
        isCold = true;
        send(List.of("PING", "SET other 1", "GET k"));
        send(List.of("PING"));

        server.runFor(2_000);

        assertThat(reported()).containsExactly(Delay.DISK);
    }

    @Test
    void wait_withSeveralShortCauses_isReportedUnderTheMainOne() {
        server.setStalled(true);
        server.call("PING");
        server.setCommitMillis(900);
        Peer writer = send(List.of("INCR n"));
        server.runFor(600);
        server.setStalled(false);

        server.runWhile(writer::awaitsReplies, 2_000);

        assertThat(reported()).containsExactly(Delay.COMMIT);
    }

    @Test
    void pause_isReported() {
        server.call("CLIENT PAUSE 5000 WRITE");
        send(List.of("INCR n"));

        server.runFor(2_000);

        assertThat(reported()).containsExactly(Delay.PAUSE);
    }

    @Test
    void replyMemory_thatOthersHold_isReported() {
        server.call("SETRANGE k 999999 x");
        for (int i = 0; i < 10; i++) {
            server.connect(Peer.PAUSED).send(List.of("GETEX k"), _ -> {});
        }

        server.runFor(2_000);

        assertThat(reported()).containsExactly(Delay.MEMORY);
    }

    @Test
    void largeReply_whoseThreadIsSlow_isReported() {
        server.call("SETRANGE k 9999999 x");
        send(List.of("GET k")); // the simulation never takes its parts

        server.runFor(2_000);

        assertThat(reported()).containsExactly(Delay.LARGE_REPLY);
    }

    @Test
    void waits_thatClientsHaveChosen_areNotReported() {
        server.call("SETRANGE large 9999999 x", "SETRANGE small 9999 x");
        Peer popper = send(List.of("BLPOP list 0", "INCR n"));
        send(List.of("XREAD BLOCK 3000 STREAMS stream $"));
        server.download(Peer.PAUSED).send(List.of("GET large", "PING"), _ -> {});
        Peer late = server.connect(Peer.PAUSED);
        late.send(Collections.nCopies(300, "GET small"), _ -> {});
        server.runFor(5_000);
        assertThat(server.statistics().get(Gauge.BLOCKED_CLIENTS)).isOne();

        server.call("RPUSH list x");
        late.setRate(Peer.PROMPT);
        server.runWhile(() -> popper.awaitsReplies() || late.awaitsReplies(), 500);

        assertThat(reported()).isEmpty();
        assertThat(longestLatencySeconds()).isLessThan(1);
    }

    @Test
    void client_thatAlwaysHasAShortWait_isNotReported() {
        server.runFor(10);
        server.setCommitMillis(300);
        Peer busy = server.connect(Peer.PROMPT);
        for (int i = 0; i < 50; i++) {
            busy.send(List.of("INCR n"), _ -> {});
            server.runFor(100);
        }

        assertThat(longestSeconds(Delay.COMMIT)).isPositive();
        assertThat(reported()).isEmpty();
    }

    private Peer send(List<String> commands) {
        Peer peer = server.connect(Peer.PROMPT);
        peer.send(commands, _ -> {});
        return peer;
    }

    private List<Delay> reported() {
        return Stream.of(Delay.values()).filter(cause -> longestSeconds(cause) >= 1).toList();
    }

    private double longestSeconds(Delay cause) {
        return latencies.delays().longestSeconds(cause, Delays.WINDOW_SECONDS);
    }

    private double longestLatencySeconds() {
        return Histogram.quantile(latencies.requests().counts(), 1) / 1e9;
    }
}
