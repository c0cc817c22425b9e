package dev.logkv.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.placement.ClusterView;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.placement.Report;
import dev.logkv.cluster.placement.Reports;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests when an election depends on a founder whose log is still empty. */
class SlowFoundingTest {
    private static final List<String> VOTERS = List.of("empty", "first", "second");

    private final AtomicLong nanos = new AtomicLong();
    private final Reports reports =
            new ClusterView(
                            "empty",
                            new Placement(new UUID(1, 2), 1, List.of(), List.of(VOTERS), Map.of()),
                            new NodeClock(InstantSource.system(), nanos::get))
                    .reports();

    @Test
    void emptyFounder_isNeeded_onlyOnceAVoterIsLostAfterTheFirstCommit() {
        report("empty", -1);
        report("first", -1);
        assertThat(Stalemate.canElectWithout("empty", 0, reports)).isTrue();

        report("first", 0);
        report("second", -1);
        assertThat(Stalemate.canElectWithout("empty", 0, reports)).isTrue();

        nanos.addAndGet(TimeUnit.SECONDS.toNanos(3));
        report("empty", -1);
        report("first", 0);
        assertThat(Stalemate.canElectWithout("empty", 0, reports)).isFalse();
    }

    private void report(String id, long applied) {
        var configuration = new Report.Configuration(0, true, VOTERS);
        var copy = new Report.Copy(0, true, false, 1, applied, configuration, Map.of(), 0, 0);
        reports.add(new Report(id, 0, 1, 2, 1, 0, 0, true, List.of(copy), Report.Details.NONE));
    }
}
