package dev.logkv.engine.store.write;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ThrottleTest {

    @ParameterizedTest
    @ValueSource(longs = {64 << 10, 256 << 10, 4 << 20})
    void runDebt_growsUntilASmallSegmentTakesASecond(long segmentBytes) {
        long pauses = segmentBytes / Throttle.PACE_BYTES;

        assertThat(Throttle.runPauseNanos(0, segmentBytes)).isZero();
        assertThat(Throttle.runPauseNanos(1, segmentBytes)).isEqualTo(4_000_000);
        assertThat(pauses * Throttle.runPauseNanos(100, segmentBytes)).isEqualTo(1_000_000_000);
    }
}
