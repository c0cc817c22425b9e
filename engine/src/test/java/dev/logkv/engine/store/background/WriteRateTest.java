package dev.logkv.engine.store.background;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.engine.tree.compaction.policy.Pressure;
import org.junit.jupiter.api.Test;

/** Tests when a store counts as quiet, which lets compactions start earlier. */
class WriteRateTest {

    private static final long BURST = 10 << 20;
    private static final long HEARTBEAT = 1 << 10;

    private final WriteRate rate = new WriteRate(0, 0, 0);
    private long bytes;
    private long millis;

    @Test
    void update_firstPause_isIdleAtOnce() {
        write(5, 0);
        write(10, BURST);
        write(1, 0);
        assertThat(rate.isIdle()).isTrue();
    }

    @Test
    void update_pauseLikeTheLastOne_isNotQuiet() {
        write(3, BURST);
        write(4, 0);
        for (int burst = 0; burst < 30; burst++) {
            write(3, BURST);
            assertThat(write(4, 0)).as("after burst %d", burst).isZero();
        }
    }

    @Test
    void update_burstsHaveEnded_isIdleWithinAMinute() {
        write(3, BURST);
        write(50, 0);
        write(3, BURST);
        write(60, 0);
        assertThat(rate.isIdle()).isTrue();
    }

    @Test
    void update_onlyAHeartbeatFollowsBursts_becomesQuietAndStaysSo() {
        write(3, BURST);
        write(4, HEARTBEAT);
        write(3, BURST);
        write(90, HEARTBEAT);
        assertThat(write(600, HEARTBEAT)).isEqualTo(600);
    }

    @Test
    void update_longStepDuringWrites_isNoPause() {
        write(3, BURST);
        millis += 5_000;
        write(3, BURST);
        write(1, 0);
        assertThat(rate.isIdle()).isTrue();
    }

    /** Writes for some seconds, and returns in how many of them the store was quiet. */
    private int write(int seconds, long bytesPerSecond) {
        int quiet = 0;
        for (int i = 0; i < seconds; i++) {
            bytes += bytesPerSecond;
            millis += 1_000;
            rate.update(bytes, bytes, millis);
            quiet += rate.bytesPerSecond() <= Pressure.QUIET_BYTES_PER_SECOND ? 1 : 0;
        }
        return quiet;
    }
}
