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
    void time_ownClockJumps_isThatOfTheOthersBeforeTheNextReport() {
        clocks.add("a", NOW + 500, 0);
        clocks.add("b", NOW - 500, 0);
        nanos.set(TimeUnit.MINUTES.toNanos(1));

        assertThat(time(NOW + 60_000)).isEqualTo(new Clocks.Time(NOW + 60_000, true, true));
        assertThat(time(NOW + HOUR)).isEqualTo(new Clocks.Time(NOW + 59_500, true, false));
        assertThat(time(NOW - HOUR)).isEqualTo(new Clocks.Time(NOW + 59_500, true, false));
    }

    @Test
    void time_replyWasSlow_allowsOnlyForThatDelay() {
        nanos.set(TimeUnit.SECONDS.toNanos(4));
        clocks.add("a", NOW - 4_000, 0);
        clocks.add("b", NOW - HOUR, 0);

        assertThat(clocks.offsetMillis("a")).isZero();
        assertThat(clocks.offsetMillis("b")).isEqualTo(4_000 - HOUR);
        assertThat(time(NOW).isOwn()).isTrue();
    }

    @Test
    void time_mostClocksJump_followsThem() {
        clocks.add("a", NOW + HOUR, 0);
        clocks.add("b", NOW, 0);

        assertThat(time(NOW + HOUR)).isEqualTo(new Clocks.Time(NOW + HOUR, true, true));
    }

    @Test
    void time_tieAfterAnAgreement_continuesTheAgreedTime() {
        clocks.add("a", NOW, 0);
        time(NOW);
        clocks.add("a", NOW - HOUR, 0);

        assertThat(time(NOW)).isEqualTo(new Clocks.Time(NOW, false, true));
        assertThat(time(NOW + HOUR)).isEqualTo(new Clocks.Time(NOW, false, false));
    }

    @Test
    void time_tieSinceTheStart_isTheEarliest() {
        clocks.add("a", NOW - HOUR, 0);

        assertThat(time(NOW)).isEqualTo(new Clocks.Time(NOW - HOUR, false, false));
        clocks.add("a", NOW + HOUR, 0);
        assertThat(time(NOW - 3_000)).isEqualTo(new Clocks.Time(NOW - 3_000, false, false));
    }

    @Test
    void time_noOtherClock_needsAnEarlierAgreementUnlessAlone() {
        assertThat(clocks.time(NOW + HOUR, true).millis()).isEqualTo(NOW + HOUR);
        assertThat(time(NOW)).isNull();

        clocks.add("a", NOW, 0);
        time(NOW);
        clocks.retain(_ -> false);

        assertThat(time(NOW + HOUR).millis()).isEqualTo(NOW);
    }

    private Clocks.Time time(long millis) {
        return clocks.time(millis, false);
    }
}
