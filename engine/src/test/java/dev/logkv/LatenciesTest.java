package dev.logkv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.logkv.Latencies.Band;
import dev.logkv.Latencies.Cause;
import dev.logkv.Latencies.Latency;
import dev.logkv.Latencies.Stalls;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the percentiles, differences and text form of {@link Latencies}. */
class LatenciesTest {

    private static final Latency NONE = new Latency(0, 0, 0, List.of());

    private static final Latency LATENCY =
            new Latency(
                    100, 6_000, 950, List.of(new Band(31, 90), new Band(63, 9), new Band(1023, 1)));

    @Test
    void percentile_isTheLastTimeOfTheBandThatReachesIt() {
        assertThat(LATENCY.percentile(0)).isEqualTo(31);
        assertThat(LATENCY.percentile(50)).isEqualTo(31);
        assertThat(LATENCY.percentile(90)).isEqualTo(31);
        assertThat(LATENCY.percentile(90.5)).isEqualTo(63);
        assertThat(LATENCY.percentile(99)).isEqualTo(63);
    }

    @Test
    void percentile_isNeverLongerThanTheLongest() {
        assertThat(LATENCY.percentile(99.9)).isEqualTo(950);
        assertThat(LATENCY.percentile(100)).isEqualTo(950);
        assertThat(NONE.percentile(50)).isZero();
    }

    @Test
    void percentile_outOfItsRange_isRefused() {
        for (double percent : new double[] {-1, 100.1, Double.NaN}) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> LATENCY.percentile(percent))
                    .withMessageContaining("must be between 0 and 100");
        }
    }

    @Test
    void toString_hasTheMainFigures() {
        assertThat(LATENCY).hasToString("count 100, mean 0.06 us, p99 0.06 us, max 0.95 us");
        assertThat(NONE).hasToString("none");
    }

    @Test
    void since_anEarlierMoment_hasWhatCameAfterIt() {
        Latency earlier = new Latency(92, 4_000, 950, List.of(new Band(31, 91), new Band(1023, 1)));
        Latency later =
                new Latency(
                        105,
                        6_500,
                        950,
                        List.of(new Band(31, 95), new Band(63, 9), new Band(1023, 1)));

        assertThat(later.since(earlier))
                .isEqualTo(new Latency(13, 2_500, 63, List.of(new Band(31, 4), new Band(63, 9))));
        assertThat(later.since(later)).isEqualTo(NONE);
        assertThat(later.since(NONE)).isEqualTo(later);
    }

    @Test
    void stalls_ofACauseThatIsNotThere_areNone() {
        Stalls waits = new Stalls(Cause.MEMORY, 2, 30, 20);
        Latencies latencies = new Latencies(NONE, NONE, NONE, NONE, NONE, List.of(waits));

        assertThat(latencies.stalls(Cause.MEMORY)).isSameAs(waits);
        assertThat(latencies.stalls(Cause.SPACE)).isEqualTo(new Stalls(Cause.SPACE, 0, 0, 0));
    }
}
