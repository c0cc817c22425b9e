package dev.logkv.engine.base.measure;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests which operations are sampled for latency measurement, and with what weight. */
class MeterTest {

    private static final int OPERATIONS = 1_000_000;

    private final long[] stripes = Meter.stripes();
    private final Meter meter = new Meter(stripes, 0);

    @Test
    void next_theFirstOperations_areAllMeasured() {
        for (int i = 0; i < 64; i++) {
            assertThat(meter.next()).isEqualTo(1);
        }
    }

    @Test
    void next_manyOperations_oneIn128StandsForAllOfThem() {
        int samples = 0;
        long counted = 0;
        for (int i = 0; i < OPERATIONS; i++) {
            int stands = meter.next();
            samples += stands > 0 ? 1 : 0;
            counted += stands;
        }

        assertThat(samples).isBetween(OPERATIONS / 140, OPERATIONS / 116);
        assertThat(counted).isBetween(OPERATIONS - 256L, (long) OPERATIONS);
    }

    /** The period of the operations equals the mean sampling interval. */
    @Test
    void next_operationsInRounds_leavesOutNoPlaceInThem() {
        int[] samples = new int[128];
        for (int i = 0; i < OPERATIONS; i++) {
            samples[i % samples.length] += meter.next() > 0 ? 1 : 0;
        }

        assertThat(samples).doesNotContain(0);
    }

    @Test
    void next_otherMeters_countApart() {
        for (int i = 0; i < 100; i++) {
            meter.next();
        }

        assertThat(new Meter(stripes, 1).next()).isEqualTo(1);
        assertThat(new Meter(stripes, 7).next()).isEqualTo(1);
    }
}
