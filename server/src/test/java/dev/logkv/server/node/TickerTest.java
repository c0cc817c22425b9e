package dev.logkv.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs the ticker on an event loop whose time the test advances. */
class TickerTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final Ticker ticker = new Ticker(channel.eventLoop());
    private int ticks;

    @BeforeEach
    void start() {
        channel.freezeTime();
        ticker.start(() -> ticks++);
    }

    @Test
    void tick_idleServer_runsOnceASecond() {
        assertThat(ticksIn(10)).isEqualTo(10);
    }

    @Test
    void keepBusy_calledOften_ticksTenTimesASecondForTwoSeconds() {
        ticker.keepBusy();
        ticker.keepBusy();

        assertThat(ticksIn(2)).isEqualTo(20);
        assertThat(ticksIn(5)).isEqualTo(5);
    }

    @Test
    void repair_whileBusy_leavesOneTimer() {
        ticker.keepBusy();
        ticker.repair();

        assertThat(ticksIn(2)).isEqualTo(20);
    }

    private int ticksIn(int seconds) {
        ticks = 0;
        for (int i = 0; i < 10 * seconds; i++) {
            channel.advanceTimeBy(100, TimeUnit.MILLISECONDS);
            channel.runPendingTasks();
        }
        return ticks;
    }
}
