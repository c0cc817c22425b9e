package dev.logkv.benchmarks.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.logkv.benchmarks.cluster.ClusterLatency;
import java.io.IOException;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TablesTest {

    private static final List<Workload> GET = List.of(Workload.GET);
    private static final RateTable.Cell OWN = new RateTable.Cell(1, Workload.GET, ServerKind.LOGKV);
    private static final RateTable.Cell PEER =
            new RateTable.Cell(1, Workload.GET, ServerKind.REDIS);

    private final RateTable table = new RateTable(List.of(ServerKind.LOGKV, ServerKind.REDIS));

    @Test
    void bullMq_roundsOfTwoServers_giveTheRatioAndEachTenth() throws IOException {
        String slowAtFirst = "a warning\ntenth 1.1\n" + "tenth 0.1\n".repeat(9);
        var results = new EnumMap<ServerKind, List<BullMq.Round>>(ServerKind.class);
        results.put(ServerKind.LOGKV, List.of(BullMq.Round.parse(slowAtFirst, 1_100, 0.55)));
        results.put(
                ServerKind.REDIS,
                List.of(BullMq.Round.parse("tenth 0.1\n".repeat(10), 1_100, 0.22)));

        assertThat(BullMq.totals(results))
                .endsWith(
                        List.of("LogKV", "550", "1.00", "500"),
                        List.of("Redis", "1,100", "**0.50**", "200"));
        assertThat(BullMq.tenths(results).get(1)).hasSize(11).startsWith("LogKV", "100", "1,100");
    }

    @Test
    void rateTable_severalRounds_showsMediansRangesAndRatios() {
        table.add(OWN, new RateTable.Sample(900, 4));
        table.add(OWN, new RateTable.Sample(100, 8));
        table.add(OWN, new RateTable.Sample(200, 6));
        table.add(PEER, new RateTable.Sample(400, 2));

        assertThat(table.rates(1, GET).stream().map(row -> String.join("|", row)))
                .containsExactly(
                        "test|LogKV, requests/s|Redis, requests/s|LogKV / Redis",
                        "GET|200 (100 to 900)|400|**0.50**");
        assertThat(table.cpu(1, GET).getLast())
                .containsExactly("GET", "6.00 (4.00 to 8.00)", "2.00", "3.00");
    }

    @Test
    void rateTable_cellFailedInALaterRound_showsNoFigureOrRatio() {
        table.add(OWN, new RateTable.Sample(900, 4));
        table.add(PEER, new RateTable.Sample(400, 2));
        table.fail(OWN);

        assertThat(table.rates(1, GET).getLast()).containsExactly("GET", "FAILED", "400", "-");
    }

    @Test
    void rateTable_severalTests_showsGeometricMeansAndTheWorstUnlessOneFailed() {
        List<Workload> tests = List.of(Workload.GET, Workload.SET);
        table.add(OWN, new RateTable.Sample(200, 8));
        table.add(PEER, new RateTable.Sample(100, 1));
        table.add(
                new RateTable.Cell(1, Workload.SET, ServerKind.LOGKV),
                new RateTable.Sample(100, 2));
        table.add(
                new RateTable.Cell(1, Workload.SET, ServerKind.REDIS),
                new RateTable.Sample(800, 1));

        assertThat(table.means(1, tests).getLast())
                .containsExactly(
                        "LogKV / Redis", "2", "**0.50**", "**0.13** (SET)", "4.00", "8.00 (GET)");

        table.add(
                new RateTable.Cell(1, Workload.XADD, ServerKind.LOGKV), new RateTable.Sample(1, 1));
        assertThat(table.means(1, List.of(Workload.GET, Workload.SET, Workload.XADD)))
                .as("with a test that the peer omits")
                .isEqualTo(table.means(1, tests));

        table.fail(OWN);
        assertThat(table.means(1, tests).getLast()).endsWith("-", "-", "-", "-");
    }

    @Test
    void latencyTable_twoServers_showsTheFirstWindowTheSecondHalfAndRatios() {
        var latencies = new LatencyTable();
        latencies.add(ServerKind.REDIS, round(2, 2, 2, 2, 2, 2));
        latencies.add(ServerKind.LOGKV, round(90, 70, 50, 3, 8, 4));

        assertThat(latencies.percentiles().stream().map(row -> String.join("|", row.subList(0, 3))))
                .containsSubsequence(
                        "first 1 s|LogKV|90.0",
                        "first 1 s|Redis|2.00",
                        "first 1 s|LogKV / Redis|45.0",
                        "later|LogKV|4.00",
                        "later, worst|LogKV|8.00");
        assertThat(latencies.ratios("first 1 s", Pacing.LATER)).endsWith("22.5");
        assertThat(latencies.costs()).endsWith(List.of("LogKV", "90.0"), List.of("Redis", "2.00"));
    }

    @Test
    void afterHandover_earlierElectionAndABacklog_beginsWithTheFirstRequestThatItRedirected()
            throws IOException {
        var latencies = new Latencies(1, new int[] {9_000, 1_000, 2_000_000, 5_000, 4_000, 1_000});
        var result =
                new PacedLoad.Result(latencies, latencies, BitSet.valueOf(new long[] {0b1101}));

        assertThat(ClusterLatency.afterHandover(result, 3, 1))
                .isEqualTo(new Latencies.Percentiles(5, 2_000, 2_000, 2_000));
        assertThatIOException()
                .isThrownBy(() -> ClusterLatency.afterHandover(result, 5, 1))
                .withMessageContaining("did not begin");
    }

    /** Returns a round with one request in each second. */
    private static Pacing.Round round(int... millis) {
        int[] micros = IntStream.of(millis).map(each -> 1_000 * each).toArray();
        List<Latencies.Percentiles> windows = new Latencies(1, micros).windows(millis.length, 1);
        return new Pacing.Round(
                windows, Pacing.periods(windows, 1), Map.of("cost", (double) millis[0]));
    }
}
