package dev.logkv.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cluster.node.TestCluster;
import dev.logkv.cluster.node.TestNode;
import dev.logkv.cluster.raft.RaftLogs;
import dev.logkv.server.spi.Write;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a replica does about slow and hung disks. */
class WatchdogTest {
    @Test
    void timeoutMillis_slowFsyncsOrFailedElections_growsUpToALimit() {
        assertThat(Watchdog.timeoutMillis(600, 100, 1)).isEqualTo(600);
        assertThat(Watchdog.timeoutMillis(600, 700, 0)).isEqualTo(2_800);
        assertThat(Watchdog.timeoutMillis(600, 0, 4)).isEqualTo(2_400);
        assertThat(Watchdog.timeoutMillis(600, Long.MAX_VALUE, Long.MAX_VALUE)).isEqualTo(20_000);
        assertThat(Watchdog.timeoutMillis(60_000, 0, 9)).isEqualTo(60_000);
    }

    @Test
    void backoffTerms_noLeaderSinceTheStart_lengthensTheTimeoutFromTheFirstElection() {
        assertThat(Watchdog.timeoutMillis(600, 0, Watchdog.backoffTerms(false, 0))).isEqualTo(600);
        assertThat(Watchdog.timeoutMillis(600, 0, Watchdog.backoffTerms(false, 1)))
                .isEqualTo(2_400);
        assertThat(Watchdog.timeoutMillis(600, 0, Watchdog.backoffTerms(false, 6)))
                .isEqualTo(4_800);
        assertThat(Watchdog.timeoutMillis(600, 0, Watchdog.backoffTerms(true, 1))).isEqualTo(600);
    }

    @Test
    void stuckMillis_termsWithoutAServingLeader_doublesUpToALimit() {
        assertThat(Watchdog.stuckMillis(600, 0, 0)).isEqualTo(4_000);
        assertThat(Watchdog.stuckMillis(600, 700, 0)).isEqualTo(5_600);
        assertThat(Watchdog.stuckMillis(600, 0, 1)).isEqualTo(8_000);
        assertThat(Watchdog.stuckMillis(600, 0, 99)).isEqualTo(32_000);
    }

    @Test
    @Tag("slow")
    @Tag("long")
    void step_leaderAppliesNothingAfterLongTimeouts_letsAnotherLead(@TempDir Path root) {
        try (var cluster = new TestCluster(root, 1).grow(2)) {
            TestNode leader = cluster.leader(0);
            for (TestNode node : cluster.nodes) {
                RaftLogs.startElectionTimer(node.shard(0).group(), Duration.ofHours(1));
            }
            ShardReplica replica = leader.shard(0);
            replica.beginRound(leader.millis());
            synchronized (replica.replicaStore()) { // entries wait for this
                var _ =
                        replica.commit(
                                TestNode.put("stuck", TestNode.bytes("v"), Write.NO_DEADLINE));
                cluster.await(() -> {
                    leader.skip(Duration.ofMillis(50));
                    return cluster.nodes.stream()
                            .anyMatch(node -> node != leader && node.shard(0).leads());
                });
                assertThat(replica.leads()).isFalse();
            }
            cluster.assertConverges(0);

            replica.group().setElectionTimeout(5_000);
            cluster.await(() -> RaftLogs.electionTimeoutMillis(replica.group()) == 600);
        }
    }
}
