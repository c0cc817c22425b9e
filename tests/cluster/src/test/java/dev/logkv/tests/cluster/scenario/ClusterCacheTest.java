package dev.logkv.tests.cluster.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Budget;
import dev.logkv.build.DiskUse;
import dev.logkv.build.Effort;
import dev.logkv.build.InSuite;
import dev.logkv.testkit.Compressed;
import dev.logkv.tests.cluster.harness.TestCluster;
import dev.logkv.tests.cluster.harness.TestNode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@InSuite("cache")
class ClusterCacheTest {
    private static final long BOUND = 256 << 20;
    private static final int TIMES = Effort.of(2, 10);
    private static final int VALUE_BYTES = 200_000;

    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void writes_beforeAndAfterAFailover_areAcceptedWithinEveryNodesBound() {
        List<TestNode> nodes = cluster.start(3, 1, node -> node.set("cache", BOUND));
        List<DiskUse> disks = nodes.stream().map(node -> new DiskUse(node.directory())).toList();
        try {
            write("before");
            TestNode leader = cluster.leader(0);
            leader.kill();
            leader.restart();
            cluster.awaitSettled();
            write("after");

            cluster.awaitSettled();
            cluster.assertEqualDigests();
            long keys = Long.parseLong(cluster.leader(0).run("DBSIZE").replace(":", ""));
            List<Long> peaks = disks.stream().map(DiskUse::peakBytes).toList();
            System.out.println(keys + " keys; bound " + BOUND + ", peaks " + peaks);
            assertThat(peaks).allMatch(bytes -> bytes <= BOUND);
            assertThat(keys * VALUE_BYTES).isGreaterThan(BOUND / 4);
        } finally {
            disks.forEach(DiskUse::close);
        }
    }

    private void write(String prefix) {
        Budget budget = Budget.startShare(TIMES * BOUND / 2 / VALUE_BYTES, 2);
        for (long i = 0; budget.allows(i); i++) {
            assertThat(
                            cluster.client()
                                    .run(
                                            "SET "
                                                    + prefix
                                                    + i
                                                    + " "
                                                    + Compressed.noise(i, VALUE_BYTES)))
                    .endsWith("OK");
        }
    }
}
