package dev.logkv.tests.cluster.fault;

import dev.logkv.build.Effort;
import dev.logkv.tests.cluster.harness.TestCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A few faults that need no privileges. */
@DisabledOnOs(OS.WINDOWS)
@Tag("slow")
@Tag("portable")
class LoopbackFaultTest {
    private static final long SEED = Effort.seed(1);
    private static final List<Fault> FAULTS =
            List.of(
                    Fault.SPLIT,
                    Fault.KILL_LEADER,
                    Fault.PAUSE_LEADER,
                    Fault.CLOCK_FORWARD,
                    Fault.WIPE);

    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void history_underFaults_isLinearizable() {
        cluster.start(3, 1);

        try (var run = new FaultRun(cluster, null, SEED)) {
            run.assertQuietPhaseIsLinearizable();
            run.assertSurvives(FAULTS.iterator());
        }
    }
}
