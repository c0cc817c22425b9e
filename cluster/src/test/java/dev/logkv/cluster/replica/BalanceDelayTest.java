package dev.logkv.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cluster.base.NodeClock;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests how long a leader serves before it hands over for balance. */
class BalanceDelayTest {
    private final AtomicLong nanos = new AtomicLong();
    private final BalanceDelay delay =
            new BalanceDelay(new NodeClock(InstantSource.system(), nanos::get));

    @Test
    void isOver_alwaysALeader_isTrue() {
        pass(60, true);

        assertThat(delay.isOver()).isTrue();
    }

    @Test
    void isOver_afterAnOutage_takesAsLongAsThatUpToTenSeconds() {
        pass(60, true);
        pass(4, false);
        assertThat(secondsUntilOver()).isEqualTo(4);

        pass(3_600, false);
        assertThat(secondsUntilOver()).isEqualTo(10);
    }

    @Test
    void isOver_shortOutageAfterAFailedHandover_keepsTheLongerDelay() {
        delay.handoverFailed();
        pass(1, false);

        assertThat(secondsUntilOver()).isEqualTo(9);
    }

    private int secondsUntilOver() {
        int seconds = 0;
        for (; !delay.isOver(); seconds++) {
            pass(1, true);
        }
        return seconds;
    }

    private void pass(int seconds, boolean hasLeader) {
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
        delay.observe(hasLeader);
    }
}
