package dev.logkv.cluster.raft;

import static dev.logkv.cluster.node.TestNode.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cluster.node.TestCluster;
import dev.logkv.cluster.node.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests elections whose majority needs a replica that Ratis would not let vote. */
@Tag("slow")
class StalemateTest {
    @TempDir Path root;

    @Test
    @Tag("long")
    void election_voterHasMissedTheCandidatesMembership_succeeds() {
        try (var cluster = new TestCluster(root, 1).grow(3)) {
            TestNode founder = cluster.put(0, "key", "value");
            TestNode absent = cluster.nodes.get(founder == cluster.nodes.get(1) ? 0 : 1);
            TestNode removed = cluster.nodes.get(founder == cluster.nodes.get(2) ? 0 : 2);
            absent.close();
            founder.remove(removed);
            assertThat(removed.ended.join()).isEqualTo("removed");
            removed.close();
            founder.close();

            absent.restart();
            skipElectionPatience(cluster);

            assertThat(cluster.leader(0).get(0, "key")).isEqualTo(bytes("value"));
        }
    }

    @Test
    @Tag("long")
    void election_newcomerHasRestartedInAJointConfiguration_succeeds() throws IOException {
        try (var cluster = new TestCluster(root, 1).grow(2)) {
            cluster.put(0, "key", "value");
            cluster.assertConverges(0);
            RaftGroup leader = cluster.leader(0).shard(0).group();
            TermIndex last = leader.division().getRaftLog().getLastEntryTermIndex();
            cluster.await(() ->
                    cluster.nodes.stream()
                            .allMatch(node ->
                                    node.shard(0).replicaStore().applied().index()
                                            == last.getIndex()));
            var peers =
                    new ArrayList<>(
                            leader.configuration().voters().stream()
                                    .map(Voter::toRatis)
                                    .map(RaftPeer::getRaftPeerProto)
                                    .toList());
            peers.addFirst(
                    Voter.of("lost", new TestNode(root).address).toRatis().getRaftPeerProto());
            byte[] joint =
                    RaftLogs.framed(
                            LogEntryProto.newBuilder()
                                    .setTerm(last.getTerm())
                                    .setIndex(last.getIndex() + 1)
                                    .setConfigurationEntry(
                                            RaftConfigurationProto.newBuilder()
                                                    .addAllOldPeers(peers.subList(0, 3))
                                                    .addAllPeers(peers))
                                    .build());
            TestNode.closeAll(cluster.nodes);

            for (TestNode node : cluster.nodes) {
                Files.write(node.openSegment(0), joint, StandardOpenOption.APPEND);
                node.restart();
            }
            skipElectionPatience(cluster);

            assertThat(cluster.leader(0).get(0, "key")).isEqualTo(bytes("value"));
        }
    }

    /** A replica waits three seconds from its start before it takes an election for stuck. */
    private static void skipElectionPatience(TestCluster cluster) {
        cluster.await(() -> cluster.running().stream().allMatch(node -> node.shard(0) != null));
        cluster.running().getFirst().skip(Duration.ofSeconds(3));
    }
}
