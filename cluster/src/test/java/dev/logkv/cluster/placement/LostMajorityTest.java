package dev.logkv.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.cluster.base.Activity;
import dev.logkv.cluster.base.NodeClock;
import dev.logkv.server.spi.NodeAddress;
import dev.logkv.server.spi.Topology;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests when the second of three voters keeps a shard from being recovered, the third being dead.
 */
class LostMajorityTest {
    private static final List<String> VOTERS = List.of("survivor", "second", "dead");

    private final AtomicLong nanos = new AtomicLong();
    private final Reports reports =
            new Reports(new NodeClock(InstantSource.system(), nanos::get), new Activity());
    private final Placement placement =
            new Placement(
                    new UUID(1, 2),
                    1,
                    VOTERS.stream()
                            .map(id -> new Placement.Member(id, new NodeAddress(id, 1, 2), false))
                            .toList(),
                    List.of(VOTERS),
                    Map.of(Topology.FORMAT, "2"));
    private final Planner planner = new Planner(placement, reports::works);

    @BeforeEach
    void leaveARequestUnanswered() {
        reports.setAnswers("survivor", true);
        reports.setAnswers("second", true);
        reports.asked("second");
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(3));
        report("survivor", 0);
    }

    @Test
    void recover_voterIsHeardButAnswersLate_isRefused() {
        report("second", 0);

        assertThatThrownBy(this::recover).hasMessageContaining("needs no recovery");
    }

    @Test
    void recover_voterIsSilent_startsANewGeneration() {
        assertThat(recover()).isPositive();
    }

    @Test
    void recover_votersDiskHangs_startsANewGeneration() {
        report("second", Topology.Member.HUNG_FSYNC_MILLIS);

        assertThat(recover()).isPositive();
    }

    /** Returns the shard's generation after the recovery. */
    private int recover() {
        LostMajority.recover(planner, reports, 0, "survivor");
        return planner.result().shard(0).generation();
    }

    private void report(String id, long fsyncMillis) {
        var configuration = new Report.Configuration(1, true, VOTERS);
        var copy = new Report.Copy(0, true, false, 1, 7, configuration, Map.of(), 0, 0);
        var details =
                new Report.Details(
                        "",
                        false,
                        fsyncMillis,
                        List.of(),
                        List.of(0),
                        Map.of(),
                        List.of(),
                        Map.of());
        reports.add(new Report(id, 0, 1, 2, 1, 0, 0, true, List.of(copy), details));
    }
}
