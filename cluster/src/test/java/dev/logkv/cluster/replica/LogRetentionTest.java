package dev.logkv.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.node.TestCluster;
import dev.logkv.cluster.node.TestNode;
import dev.logkv.cluster.placement.Report;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.Write;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how much of its Raft log a replica keeps for the others. */
@Tag("slow")
class LogRetentionTest {
    @TempDir Path root;

    @Test
    void purge_reachableReplicaIsBehindOrCopying_keepsWhatItWillNeed() throws IOException {
        try (var cluster = new TestCluster(root, 1)) {
            TestNode node = cluster.leader(0);
            node.assignOther();
            Effects large = TestNode.put("large", new byte[600_000], Write.NO_DEADLINE);
            for (int i = 0; i < 6; i++) {
                cluster.commit(0, large);
            }
            long middle = node.shard(0).replicaStore().applied().index() - 3;

            assertThat(startAfterPurge(node, middle)).isEqualTo(middle + 1);
            assertThat(startAfterPurge(node, 0)).isEqualTo(middle + 1);
            assertThat(startAfterPurge(node, middle + 1)).isEqualTo(middle + 2);
        }
    }

    /** Returns the start of the log after a purge, while another node reports an applied index. */
    private static long startAfterPurge(TestNode node, long applied) throws IOException {
        ShardReplica replica = node.shard(0);
        var copy =
                new Report.Copy(
                        0, false, false, 1, applied, Report.Configuration.UNKNOWN, Map.of(), 0, 0);
        node.view()
                .reports()
                .add(
                        new Report(
                                "other",
                                applied,
                                0,
                                1,
                                1,
                                0,
                                Long.MAX_VALUE,
                                true,
                                List.of(copy),
                                Report.Details.NONE));
        var clock = new NodeClock(InstantSource.system(), node::nanos);
        new LogRetention(replica, node.files(0).raft(), 32 << 20, node.view(), clock)
                .purge(0, false);
        return replica.group().startIndex();
    }
}
