package dev.logkv.server.measure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests the buckets and quantiles of the latency histogram. */
class HistogramTest {

    @Test
    void quantile_ofOneDuration_isWithinTheStatedError() {
        var random = new SplittableRandom(1);
        for (int bits = 0; bits < 63; bits++) {
            long first = 1L << bits;
            for (long nanos : new long[] {first, first + random.nextLong(first), 2 * first - 1}) {
                var histogram = new Histogram();
                histogram.record(nanos, 1);
                assertThat(Histogram.quantile(histogram.counts(), 0.5))
                        .isCloseTo((double) nanos, withinPercentage(6.26));
            }
        }
    }

    @Test
    void quantile_weighsDurationsByTheirCounts() {
        var histogram = new Histogram();
        assertThat(Histogram.quantile(histogram.counts(), 0.5)).isNaN();

        histogram.record(3, 50);
        histogram.record(7, 49);
        histogram.record(11, 1);

        assertThat(Histogram.quantile(histogram.counts(), 0.5)).isEqualTo(3);
        assertThat(Histogram.quantile(histogram.counts(), 0.99)).isEqualTo(7);
        assertThat(Histogram.quantile(histogram.counts(), 1)).isEqualTo(11);
    }
}
