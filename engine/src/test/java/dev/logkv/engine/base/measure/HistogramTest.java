package dev.logkv.engine.base.measure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Latencies.Band;
import dev.logkv.Latencies.Latency;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the bucket boundaries and weighted counts of the latency histogram. */
class HistogramTest {

    private final Histogram histogram = new Histogram();

    @Test
    void latency_ofNothing_isEmpty() {
        assertThat(histogram.latency()).isEqualTo(new Latency(0, 0, 0, List.of()));
    }

    @Test
    void bands_followEachOther_andNoneIsWiderThanASixteenth() {
        assertThat(Histogram.lastOf(0)).isZero();
        for (int band = 1; Histogram.lastOf(band) < 1L << 40; band++) {
            long first = Histogram.lastOf(band - 1) + 1;
            long last = Histogram.lastOf(band);
            assertThat(last).isBetween(first, first + first / 16);
            assertThat(Histogram.bandOf(first)).isEqualTo(band);
            assertThat(Histogram.bandOf(last)).isEqualTo(band);
        }
    }

    @Test
    void add_countsEachOperationAsOftenAsItStandsForOthers() {
        histogram.add(10, 1);
        histogram.add(1_000, 64);
        histogram.add(1_001, 2);

        assertThat(histogram.latency())
                .isEqualTo(
                        new Latency(
                                67,
                                10 + 64 * 1_000 + 2 * 1_001,
                                1_001,
                                List.of(new Band(10, 1), new Band(1_023, 66))));
    }

    @Test
    void add_aTimeBeyondAllBands_isInTheLastOne() {
        histogram.add(Long.MAX_VALUE, 1);
        histogram.add(-5, 1); // a clock that went back

        assertThat(histogram.latency().maxNanos()).isEqualTo(Long.MAX_VALUE);
        assertThat(histogram.latency().bands())
                .containsExactly(new Band(0, 1), new Band((1L << 40) - 1, 1));
    }
}
