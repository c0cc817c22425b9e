package dev.logkv.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cluster.base.NodeClock;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests when a node trusts its clock. */
class ClocksTest {
    private static final long NOW = 1_000_000;
    private static final long HOUR = 3_600_000;

    private final AtomicLong nanos = new AtomicLong();
    private final Clocks clocks =
            new Clocks(new NodeClock(InstantSource.fixed(Instant.ofEpochMilli(NOW)), nanos::get));

    @Test
    void agrees_ownClockJumps_isFalseBeforeTheNextReport() {
        clocks.add("a", NOW + 500, 0);
        clocks.add("b", NOW - 500, 0);
        nanos.set(TimeUnit.MINUTES.toNanos(1));

        assertThat(clocks.agrees(NOW + 60_000, false)).isTrue();
        assertThat(clocks.agrees(NOW + HOUR, false)).isFalse();
        assertThat(clocks.agrees(NOW - HOUR, false)).isFalse();
    }

    @Test
    void agrees_replyWasSlow_allowsOnlyForThatDelay() {
        nanos.set(TimeUnit.SECONDS.toNanos(4));
        clocks.add("a", NOW - 4_000, 0);
        clocks.add("b", NOW - HOUR, 0);

        assertThat(clocks.offsetMillis("a")).isZero();
        assertThat(clocks.offsetMillis("b")).isEqualTo(4_000 - HOUR);
        assertThat(clocks.agrees(NOW, false)).isTrue();
    }

    @Test
    void agrees_mostClocksJump_followsThem() {
        clocks.add("a", NOW + HOUR, 0);
        clocks.add("b", NOW, 0);

        assertThat(clocks.agrees(NOW + HOUR, false)).isTrue();
    }

    @Test
    void agrees_tie_trustsTheClockThatHasNotJumped() {
        clocks.add("a", NOW + HOUR, 0);

        assertThat(clocks.agrees(NOW, false)).isTrue();
        assertThat(clocks.agrees(NOW - HOUR, false)).isFalse();
    }

    @Test
    void agrees_noOtherClock_needsAnEarlierAgreementUnlessAlone() {
        assertThat(clocks.agrees(NOW + HOUR, true)).isTrue();
        assertThat(clocks.agrees(NOW, false)).isFalse();

        clocks.add("a", NOW, 0);
        clocks.agrees(NOW, false);
        clocks.retain(_ -> false);

        assertThat(clocks.agrees(NOW, false)).isTrue();
        assertThat(clocks.agrees(NOW + HOUR, false)).isFalse();
    }
}
