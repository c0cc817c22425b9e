package dev.logkv.tests.cluster.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.DiskUse;
import dev.logkv.tests.cluster.harness.TestCluster;
import dev.logkv.tests.cluster.harness.TestNode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

@EnabledIfSystemProperty(named = "logkv.cache", matches = "true", disabledReason = "suite cache")
class ClusterCacheTest {
    private static final long BOUND = Math.max(256, Long.getLong("logkv.cache.mebibytes", 0)) << 20;
    private static final int TIMES = Integer.getInteger("logkv.cache.times", 10);
    private static final String VALUE = "v".repeat(200_000);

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
            assertThat(keys * VALUE.length()).isGreaterThan(BOUND / 4);
        } finally {
            disks.forEach(DiskUse::close);
        }
    }

    private void write(String prefix) {
        for (long i = 0; i < TIMES * BOUND / 2 / VALUE.length(); i++) {
            assertThat(cluster.client().run("SET " + prefix + i + " " + VALUE)).endsWith("OK");
        }
    }
}
