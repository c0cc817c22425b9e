package dev.logkv.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.logkv.server.http.History.Range;
import dev.logkv.server.measure.Histogram;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how samples become the points of charts and warnings, with injected time. */
class HistoryTest {
    private final History history = new History();
    private final Histogram requests = new Histogram();
    private long nanos;

    @BeforeEach
    void takeFirstSample() {
        sample(Map.of());
    }

    @Test
    void points_haveRatesOfCountersAndPeaksOfGauges() {
        double[] clients = {1, 9, 2, 3, 4};
        for (int i = 0; i < clients.length; i++) {
            sample(Map.of(Quantity.COMMANDS, 10.0 * i * i, Quantity.CLIENTS, clients[i]));
        }

        assertThat(values(Range.MINUTES, Series.COMMANDS)).containsExactly(0f, 5f, 15f, 25f, 35f);
        assertThat(values(Range.MINUTES, Series.CLIENTS)).containsExactly(1f, 9f, 2f, 3f, 4f);
        assertThat(values(Range.HOUR, Series.COMMANDS)).containsExactly(16f);
        assertThat(values(Range.HOUR, Series.CLIENTS)).containsExactly(9f);
        assertThat(values(Range.DAY, Series.COMMANDS)).isEmpty();
    }

    @Test
    void rate_afterACounterWasReset_isNotNegative() {
        List.of(100.0, 4.0, 10.0).forEach(count -> sample(Map.of(Quantity.COMMANDS, count)));

        assertThat(values(Range.MINUTES, Series.COMMANDS)).containsExactly(50f, 0f, 3f);
    }

    @Test
    void percentiles_ofALongerStep_weighEveryRequestEqually() {
        requests.record(1_000_000, 1_000);
        sample(Map.of());
        sample(Map.of());
        for (int i = 0; i < 3; i++) {
            requests.record(1_000_000_000, 1);
            sample(Map.of());
        }

        List<Float> medians = values(Range.MINUTES, Series.REQUEST_P50);
        assertThat(medians.get(1)).isNaN();
        assertThat(medians.get(2)).isCloseTo(1f, withinPercentage(7));
        assertThat(values(Range.HOUR, Series.REQUEST_P99).getFirst())
                .isCloseTo(0.001f, withinPercentage(7));
        assertThat(values(Range.HOUR, Series.REQUEST_MAX).getFirst())
                .isCloseTo(1f, withinPercentage(7));
    }

    @Test
    void points_olderThanTheirRange_areDropped() {
        for (int i = 1; i <= 1_920; i++) {
            sample(Map.of(Quantity.CLIENTS, (double) i));
        }

        assertThat(values(Range.MINUTES, Series.CLIENTS)).hasSize(300).startsWith(1_621f);
        assertThat(values(Range.HOUR, Series.CLIENTS)).hasSize(360).startsWith(125f);
        assertThat(values(Range.DAY, Series.CLIENTS)).hasSize(16).endsWith(1_920f);
    }

    @Test
    void warnings_ofFailedCommits_lastForOneMinute() {
        var totals = Map.of(Quantity.FAILED_COMMITS, 1_200.0);
        for (int i = 0; i < 30; i++) {
            sample(totals);
        }
        assertThat(Warnings.ofLastMinute(history.recent().orElseThrow()))
                .containsExactly("failed commits in the last minute: 1,200");

        sample(totals);
        assertThat(Warnings.ofLastMinute(history.recent().orElseThrow())).isEmpty();
    }

    private void sample(Map<Quantity, Double> values) {
        nanos += TimeUnit.SECONDS.toNanos(History.SAMPLE_SECONDS);
        history.add(new Interval(0, nanos, values, requests.counts(), new long[Histogram.BUCKETS]));
    }

    private List<Float> values(Range range, Series series) {
        return history.points(range).stream().map(point -> point.get(series)).toList();
    }
}
