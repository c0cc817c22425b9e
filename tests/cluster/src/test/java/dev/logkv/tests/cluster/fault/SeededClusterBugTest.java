package dev.logkv.tests.cluster.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.InSuite;
import dev.logkv.tests.cluster.harness.SeededBug;
import dev.logkv.tests.cluster.harness.TestCluster;
import dev.logkv.tests.cluster.history.Violation;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Shows on real processes that the workload and the checker find bugs. */
@InSuite("bugs")
class SeededClusterBugTest {
    /** Whether a fault exposes the bug depends on races. */
    private static final int ATTEMPTS = 300;

    private static final long SEED = 1;

    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void checker_replyBeforeTheCommit_findsALostWrite() {
        assertFound(SeededBug.REPLY_BEFORE_COMMIT, Violation.Kind.LOST);
    }

    @Test
    void checker_localReadOnADeposedLeader_findsAStaleRead() {
        assertFound(SeededBug.LOCAL_READ, Violation.Kind.STALE_READ);
    }

    @Test
    void checker_parentServesTheSlotsThatItGaveAway_findsALostWrite() {
        cluster.start(3, 1, node -> node.set("bug", SeededBug.PARENT_KEEPS_SLOTS));
        try (var run = new FaultRun(cluster, null, SEED)) {
            assertThat(run.runPhase(List.of(Fault.SPLIT).iterator()))
                    .extracting(Violation::kind)
                    .contains(Violation.Kind.LOST);
        }
    }

    private void assertFound(SeededBug bug, Violation.Kind expected) {
        cluster.start(3, 1, node -> node.set("bug", bug));
        var found = new TreeMap<Violation.Kind, Violation>();
        try (var run = new FaultRun(cluster, null, SEED)) {
            int faults = 0;
            for (; faults < ATTEMPTS && !found.containsKey(expected); faults++) {
                run.runPhase(List.of(Fault.PAUSE_LEADER).iterator())
                        .forEach(v -> found.put(v.kind(), v));
            }
            assertThat(found).containsKey(expected);
            System.out.println(
                    bug + " is found after " + faults + " pauses: " + found.get(expected));
        }
    }
}
