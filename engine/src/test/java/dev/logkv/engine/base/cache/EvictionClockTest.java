package dev.logkv.engine.base.cache;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class EvictionClockTest {
    private static final long MIB = 1 << 20;

    private final EvictionClock clock = new EvictionClock();

    @Test
    void epoch_recentPagesAreEvicted_shortensAndRecovers() {
        clock.resize(256 * MIB);
        assertThat(mebibytesOfEpoch(true)).isEqualTo(65);

        mebibytesOfEpoch(false);
        mebibytesOfEpoch(false);
        assertThat(mebibytesOfEpoch(true)).isEqualTo(17);

        for (int i = 0; i < 30; i++) {
            mebibytesOfEpoch(true);
        }
        assertThat(mebibytesOfEpoch(true)).isEqualTo(65);
    }

    @Test
    void epoch_afterALongPause_leavesNoPageRecent() {
        int epoch = clock.epoch();
        clock.observeTime(System.nanoTime() + 3_600_000_000_000L);
        assertThat(clock.epoch()).isEqualTo(epoch + 2);
    }

    private int mebibytesOfEpoch(boolean arePagesResident) {
        int epoch = clock.epoch();
        int count = 0;
        for (; clock.epoch() == epoch; count++) {
            clock.sampled(arePagesResident);
            clock.displaced(MIB);
        }
        return count;
    }
}
