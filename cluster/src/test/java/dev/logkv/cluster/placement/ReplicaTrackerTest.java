package dev.logkv.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cluster.base.NodeClock;
import dev.logkv.server.spi.NodeAddress;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests which replicas count as current, and which members as silent. */
class ReplicaTrackerTest {
    private final AtomicLong nanos = new AtomicLong();
    private final Placement placement =
            new Placement(
                    new UUID(1, 2),
                    1,
                    Stream.of("leader", "follower")
                            .map(id -> new Placement.Member(id, new NodeAddress(id, 1, 2), false))
                            .toList(),
                    List.of(List.of("leader", "follower")),
                    Map.of());
    private final ClusterView view =
            new ClusterView("leader", placement, new NodeClock(InstantSource.system(), nanos::get));
    private long run;
    private long delayMillis;
    private long followerTerm = 1;
    private long fsyncMillis;
    private List<Integer> leaderless = List.of();
    private List<String> unreached = List.of();

    @Test
    void isCurrent_alwaysBehindABusyLeader_isTrueUntilItStandsStill() {
        for (int second = 1; second <= 10; second++) {
            second(second * 5_000L, (second - 1) * 5_000L);
            assertThat(isCurrent()).isEqualTo(second > 1);
        }
        for (int second = 0; second < 3; second++) {
            second(50_000, 49_999);
        }

        assertThat(isCurrent()).isFalse();
        assertThat(view.tracker().behindMillis("follower", 0)).hasValue(4_000);
    }

    @Test
    void isCurrent_withoutLagButCutOffFromTheLeader_isFalse() {
        second(7, 7);
        assertThat(isCurrent()).isTrue();
        leaderless = List.of(0);
        second(7, 7);

        assertThat(isCurrent()).isFalse();
    }

    @Test
    void completeMillis_isTheTimeOfAReportWhoseIndexTheReplicaHasReached() {
        second(7, 7);
        second(9, 7);
        second(12, 8);
        assertThat(view.tracker().completeMillis("follower", 0)).isEqualTo(1_000);

        second(15, 9);
        assertThat(view.tracker().completeMillis("follower", 0)).isEqualTo(2_000);
    }

    @Test
    void completeMillis_reportsThatArriveLate_vouchOnlyForTheirOwnTime() {
        delayMillis = 3_000;
        nanos.set(TimeUnit.SECONDS.toNanos(9));
        second(7, 7);

        assertThat(view.tracker().completeMillis("follower", 0)).isEqualTo(7_000);
    }

    @Test
    void completeMillis_withTheOldReportOfADeadVoter_isUnknown() {
        second(7, 7);
        nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
        report(
                "leader",
                0,
                7,
                new Report.Details(
                        "", false, 0, List.of(), List.of(), Map.of(), List.of(), Map.of()));
        view.tracker().update(placement);

        assertThat(view.tracker().completeMillis("leader", 0)).isZero();
    }

    @Test
    void completeMillis_leaderWithoutAMajorityInItsTerm_isUnknown() {
        followerTerm = 2;
        second(7, 7);

        assertThat(view.tracker().isCurrent("leader", 0)).isTrue();
        assertThat(view.tracker().completeMillis("leader", 0)).isZero();
    }

    @Test
    void isCurrent_afterARestart_needsANewProof() {
        second(7, 7);
        run++;
        second(8, 7);

        assertThat(isCurrent()).isFalse();
    }

    @Test
    void silentMillis_unreachedOrHung_countsButNotThisNodesOwnPauses() {
        unreached = List.of("follower");
        second(7, 7);
        nanos.addAndGet(TimeUnit.HOURS.toNanos(1));
        second(7, 7);
        assertThat(view.reports().isHeard("follower")).isTrue();
        assertThat(view.tracker().silentMillis("follower")).isEqualTo(2_000);

        view.reports().setAnswers("follower", true);
        second(7, 7);
        assertThat(view.tracker().silentMillis("follower")).isZero();

        fsyncMillis = 60_000;
        second(7, 7);
        assertThat(view.tracker().silentMillis("follower")).isEqualTo(1_000);
    }

    @Test
    void isReachable_heardButARequestIsUnansweredForTwoSeconds_isFalseUntilTheAnswer() {
        Reports reports = view.reports();
        reports.setAnswers("follower", true);
        reports.asked("follower");
        second(7, 7);
        assertThat(reports.isReachable("follower")).isTrue();

        second(7, 7);
        assertThat(reports.isHeard("follower")).isTrue();
        assertThat(reports.isReachable("follower")).isFalse();

        reports.setAnswers("follower", true);
        assertThat(reports.isReachable("follower")).isTrue();
    }

    @Test
    void mayLead_fsyncHangsOrIsSlowRepeatedly_isFalse() {
        fsync(1_000);
        assertThat(view.mayLead()).isTrue();
        fsync(1_000);
        assertThat(view.mayLead()).isFalse();
        fsync(1);
        fsync(1);
        assertThat(view.mayLead()).isTrue();

        view.fsyncs().begin();
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));
        assertThat(view.mayLead()).isFalse();
    }

    @Test
    void fsyncs_secondSlowOne_countsBeforeItEnds() {
        fsync(1_900);
        assertThat(view.fsyncs().millis()).isZero();

        view.fsyncs().begin();
        nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(500));
        assertThat(view.fsyncs().millis()).isEqualTo(500);
    }

    @Test
    void fsyncs_outlier_countsUntilTheNextOneEnds() {
        fsync(3_000);
        assertThat(view.fsyncs().millis()).isEqualTo(3_000);
        view.fsyncs().begin();
        assertThat(view.fsyncs().millis()).isEqualTo(3_000);

        view.fsyncs().end(false);
        assertThat(view.fsyncs().millis()).isZero();
    }

    @Test
    void fsyncs_oneThatFails_countsAsSlowButNotAsHanging() {
        view.fsyncs().end(true);

        assertThat(view.mayLead()).isFalse();
        assertThat(view.fsyncs().millis()).isLessThan(5_000);
    }

    @Test
    void fsyncs_thatFailAtOnce_countAsHanging() {
        view.fsyncs().end(true);
        view.fsyncs().end(true);

        assertThat(view.fsyncs().millis()).isEqualTo(5_000);
    }

    @Test
    void silentMillis_nodeAnswersBetweenCrashesButNeverCatchesUp_addsUp() {
        unreached = List.of("follower");
        leaderless = List.of(0);
        for (int crash = 1; crash <= 3; crash++) {
            view.reports().setAnswers("follower", true);
            second(7, 0);
            assertThat(view.tracker().silentMillis("follower")).isZero();
            view.reports().setAnswers("follower", false);
            second(7, 0);
            assertThat(view.tracker().silentMillis("follower")).isEqualTo(crash * 1_000);
        }
    }

    @Test
    void activity_isRecordedForAChangedReportOrAMissingAnswer_butNotForAnotherFsyncTime() {
        second(7, 7);
        assertThat(endsIdleness(() -> second(7, 7))).isFalse();
        fsyncMillis = 3;
        assertThat(endsIdleness(() -> second(7, 7))).isFalse();

        assertThat(endsIdleness(() -> second(8, 7))).isTrue();
        leaderless = List.of(0);
        assertThat(endsIdleness(() -> second(8, 7))).isTrue();
        assertThat(endsIdleness(() -> view.reports().setAnswers("follower", false))).isTrue();
    }

    private boolean endsIdleness(Runnable event) {
        while (!view.activity().isIdle()) {
            view.activity().tick();
        }
        event.run();
        return !view.activity().isIdle();
    }

    private void fsync(long millis) {
        view.fsyncs().begin();
        nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
        view.fsyncs().end(false);
    }

    private boolean isCurrent() {
        return view.tracker().isCurrent("follower", 0);
    }

    private void second(long leaderIndex, long followerIndex) {
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
        report(
                "leader",
                0,
                leaderIndex,
                new Report.Details(
                        "", false, 0, unreached, List.of(), Map.of(), List.of(), Map.of()));
        report(
                "follower",
                run,
                followerIndex,
                new Report.Details(
                        "",
                        false,
                        fsyncMillis,
                        List.of(),
                        leaderless,
                        Map.of(),
                        List.of(),
                        Map.of()));
        view.tracker().update(placement);
    }

    private void report(String id, long run, long applied, Report.Details details) {
        var copy =
                new Report.Copy(
                        0,
                        true,
                        id.equals("leader"),
                        id.equals("leader") ? 1 : followerTerm,
                        applied,
                        new Report.Configuration(0, true, List.of("follower", "leader")),
                        Map.of(),
                        0,
                        0);
        view.reports()
                .add(
                        new Report(
                                id,
                                run,
                                nanos.get(),
                                2,
                                1,
                                TimeUnit.NANOSECONDS.toMillis(nanos.get()) - delayMillis,
                                0,
                                true,
                                List.of(copy),
                                details));
    }
}
