package dev.logkv.server.measure;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the rates of {@code INFO}, with injected time. */
class SamplesTest {
    private final Statistics statistics = new Statistics();
    private long nanos;

    @Test
    void rates_followTheLoad_andSurviveAReset() {
        assertThat(rateAfter(30, 50)).isEqualTo(500);
        assertThat(rateAfter(8, 0)).isEqualTo(250);
        assertThat(rateAfter(8, 0)).isZero();
        statistics.reset();
        assertThat(rateAfter(2, 1)).isEqualTo(10);
    }

    private long rateAfter(int tenthsOfSeconds, int commandsInEach) {
        for (int i = 0; i < tenthsOfSeconds; i++) {
            statistics.add(Statistics.Counter.TOTAL_COMMANDS_PROCESSED, commandsInEach);
            nanos += 100_000_000;
            statistics.sample(nanos);
        }
        return Math.round(statistics.samples().rates().commands());
    }
}
