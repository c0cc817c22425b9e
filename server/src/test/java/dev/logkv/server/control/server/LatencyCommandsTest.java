package dev.logkv.server.control.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.measure.LatencySpikes;
import dev.logkv.server.measure.LatencySpikes.Event;
import dev.logkv.server.measure.LatencySpikes.Sample;
import dev.logkv.server.testing.TestServer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests {@code LATENCY}. */
@Timeout(60)
class LatencyCommandsTest {
    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void histogram_countsTheNamedCommandsWhileTracking() {
        List.of(
                        "GET a",
                        "CONFIG RESETSTAT",
                        "GET a",
                        "GET b",
                        "CLIENT ID",
                        "CONFIG SET latency-tracking no",
                        "GET c")
                .forEach(server::run);

        assertThat(server.run("LATENCY HISTOGRAM GET set unknown"))
                .startsWith("[get, [calls, :2, histogram_usec, [:")
                .endsWith(", :2]]]");
        assertThat(server.run("LATENCY HISTOGRAM client")).startsWith("[client|id, [calls, :1,");
    }

    @Test
    void slowCommand_isReportedUntilAReset() {
        assertThat(server.run("LATENCY DOCTOR")).contains("disabled");
        server.client().call("MSET", "a", "ab".repeat(1000), "b", "ba".repeat(1000));
        server.run("CONFIG SET latency-monitor-threshold 1");
        do {
            server.run("LCS a b");
        } while (server.run("LATENCY HISTORY command").equals("[]"));
        server.run("CONFIG SET latency-monitor-threshold 0");

        assertThat(server.run("LATENCY LATEST")).startsWith("[[command, :1800000000, :");
        assertThat(server.run("LATENCY GRAPH command"))
                .startsWith("command - high")
                .endsWith("#\n");
        assertThat(server.run("LATENCY DOCTOR")).contains("SLOWLOG");
        server.expect("LATENCY RESET command unknown", ":1");
        server.expect("LATENCY GRAPH command", "-ERR No samples available for event 'command'");
    }

    @Test
    void history_keepsTheLongestSpikeOfEachRecentSecond() {
        var spikes = new LatencySpikes();
        spikes.setThresholdMillis(101);
        for (long i = 0; i < 500; i++) {
            spikes.record(Event.COMMIT, i * 500, (500 - i) * 1_000_000);
        }

        assertThat(spikes.history(Event.COMMIT)).hasSize(160).endsWith(new Sample(199, 102));
        assertThat(spikes.longestMillis(Event.COMMIT)).isEqualTo(500);
    }
}
