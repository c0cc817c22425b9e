package dev.logkv.cluster;

import static dev.logkv.cluster.TestNode.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Options;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.NodeSettings;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.Write;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what needs only one node: its start, its log and its failures. */
@Tag("slow")
class SingleNodeTest {
    @TempDir Path root;

    @Test
    void found_directoryOfAMember_isRefused() {
        try (var cluster = new TestCluster(root, 1)) {
            TestNode node = cluster.nodes.getFirst();
            node.close();

            assertThatThrownBy(() -> node.start(new NodeSettings.Found(1)))
                    .hasMessageContaining("start it without --cluster-init");
            assertThatThrownBy(new TestNode(node.directory)::restart)
                    .hasMessageContaining("the other nodes know this one as");
        }
    }

    @Test
    void found_raftPortInUse_failsAndLeavesNothing() throws IOException {
        var node = new TestNode(root.resolve("node"));
        try (var _ =
                new ServerSocket(node.address.raftPort(), 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> node.start(new NodeSettings.Found(1)))
                    .hasMessageContaining("cannot listen on the Raft port");
        }

        assertThat(node.directory).doesNotExist();
    }

    @Test
    void restart_storeHasLostItsTail_replaysTheLog() throws IOException {
        try (var cluster = new TestCluster(root, 1)) {
            TestNode node = cluster.put(0, "first", "1");
            node.replica(0).store().checkpoint(root.resolve("earlier"));
            cluster.put(0, "second", "2");
            node.close();
            replaceStore(node, root.resolve("earlier"));

            node.restart();

            assertThat(cluster.leader(0).get(0, "second")).isEqualTo(bytes("2"));
        }
    }

    @Test
    void commit_manyWrites_purgesTheLogAndThenRejectsAnOlderStore()
            throws IOException, UnusableException {
        try (var cluster = new TestCluster(root, 1)) {
            TestNode node = cluster.put(0, "first", "1");
            node.replica(0).store().checkpoint(root.resolve("earlier"));
            ShardId shard = node.cluster().placement().shard(0);
            RaftDirectory raft = node.cluster().directory().raft(shard);
            for (int i = 0; i < 6; i++) {
                cluster.commit(0, TestNode.put("large", new byte[3 << 20], Write.NO_DEADLINE));
            }

            cluster.await(
                    () -> node.cluster().replica(0).division().getRaftLog().getStartIndex() > 3);
            node.close();

            assertThat(raft.logBytes()).isLessThan(10 << 20);
            try (var earlier =
                    ReplicaStore.open(root.resolve("earlier"), shard, Options.builder())) {
                assertThatThrownBy(() -> raft.alignWith(earlier))
                        .hasMessageContaining("older than the start of the Raft log");
            }
        }
    }

    @Test
    void purge_reachableReplicaIsBehindOrCopying_keepsWhatItWillNeed() throws IOException {
        try (var cluster = new TestCluster(root, 1)) {
            ClusterNode node = cluster.leader(0).cluster();
            assignOther(node);
            Effects large = TestNode.put("large", new byte[600_000], Write.NO_DEADLINE);
            for (int i = 0; i < 6; i++) {
                cluster.commit(0, large);
            }
            long middle = node.replica(0).replicaStore().applied().index() - 3;

            assertThat(startAfterPurge(node, middle)).isEqualTo(middle + 1);
            assertThat(startAfterPurge(node, 0)).isEqualTo(middle + 1);
            assertThat(startAfterPurge(node, middle + 1)).isEqualTo(middle + 2);
        }
    }

    @Test
    void hasRoomFor_anotherReplicasDiskIsNearlyFull_isFalse() {
        try (var cluster = new TestCluster(root, 1)) {
            ClusterNode node = cluster.leader(0).cluster();
            assignOther(node);
            node.reports()
                    .add(
                            new Report(
                                    "other",
                                    0,
                                    0,
                                    1,
                                    1,
                                    0,
                                    ShardReplica.RESERVE_BYTES,
                                    true,
                                    List.of()));

            assertThat(node.replica(0).hasRoomFor(1)).isFalse();
        }
    }

    @Test
    void restart_storeIsAheadOfItsLog_dropsTheLogAndKeepsTheTerm() throws IOException {
        try (var cluster = new TestCluster(root, 1)) {
            TestNode node = cluster.put(0, "first", "1");
            node.close();
            node.restart();
            cluster.put(0, "second", "2");
            node.close();
            // As after a crash during the installation of a snapshot: new store and vote, old log.
            try (Stream<Path> files = Files.walk(node.shardPath(0, "raft"))) {
                for (Path file :
                        files.filter(each -> each.getFileName().toString().startsWith("log_"))
                                .toList()) {
                    if (!file.getFileName().toString().startsWith("log_0-")) {
                        Files.delete(file);
                    }
                }
            }

            node.restart();
            cluster.put(0, "third", "3");

            assertThat(node.get(0, "second")).isEqualTo(bytes("2"));
            assertThat(node.cluster().replica(0).term()).isEqualTo(3);
        }
    }

    @Test
    void apply_entryOfANewerRelease_stopsTheNode() {
        try (var cluster = new TestCluster(root, 1)) {
            ClusterNode node = cluster.leader(0).cluster();
            ShardReplica replica = node.replica(0);
            long index = replica.division().getRaftLog().getNextIndex();

            var unknown =
                    node.raft().propose(replica.division(), 0, new byte[] {Encoder.VERSION + 1});
            var next =
                    node.raft()
                            .propose(
                                    replica.division(),
                                    -1,
                                    new Entry.Round(
                                                    new Entry.Basis(replica.term(), index),
                                                    0,
                                                    List.of())
                                            .encode());

            assertThat(cluster.nodes.getFirst().ended.join())
                    .contains("cannot apply entry", "version 2");
            // Ratis goes on, so that it can close, but the store stays before the entry.
            assertThat(unknown.join().getStateMachineException()).hasMessageContaining("version 2");
            assertThat(next.join().getStateMachineException()).hasMessageContaining("version 2");
            assertThat(replica.replicaStore().applied().index()).isLessThan(index);
        }
    }

    @Test
    void append_logCannotBeWritten_stopsTheNode() throws IOException {
        try (var cluster = new TestCluster(root, 1)) {
            TestNode node = cluster.leader(0);
            Replica replica = node.replica(0);
            long next = node.cluster().replica(0).division().getRaftLog().getNextIndex();
            Path current =
                    node.cluster()
                            .replica(0)
                            .division()
                            .getRaftStorage()
                            .getStorageDir()
                            .getCurrentDir()
                            .toPath();
            // The next segment cannot be created behind a link into a missing directory.
            Files.createSymbolicLink(
                    current.resolve("log_inprogress_" + next),
                    root.resolve("missing").resolve("file"));
            replica.beginRound(node.millis());

            CompletableFuture<Void> commit =
                    replica.commit(TestNode.put("k", new byte[1_048_400], Write.NO_DEADLINE));

            assertThat(node.ended.join()).contains("cannot write the Raft log");
            node.close();
            assertThat(commit).isCompletedExceptionally();
        }
    }

    @Test
    void beginRound_clockIsSetBack_standsStillOnlyUntilTheRewind() {
        try (var cluster = new TestCluster(root, 1)) {
            TestNode node = cluster.nodes.getFirst();
            node.clockOffsetMillis.set(Duration.ofDays(365).toMillis());
            Replica replica = cluster.put(0, "k", "v").replica(0);
            long ahead = replica.appliedMillis();

            node.clockOffsetMillis.set(0);

            cluster.await(() -> replica.appliedMillis() < ahead);
            assertThat(replica.beginRound(ahead - 1).millis()).isEqualTo(ahead - 1);
            assertThat(replica.beginRound(0).millis()).isEqualTo(replica.appliedMillis());
        }
    }

    private void assignOther(ClusterNode node) {
        var planner = new Planner(node.placement(), _ -> true);
        planner.join("other", new TestNode(root).address);
        node.adopt(planner.result());
    }

    /** Returns the start of the log after a purge, while another node reports an applied index. */
    private static long startAfterPurge(ClusterNode node, long applied) throws IOException {
        ShardReplica replica = node.replica(0);
        var copy =
                new Report.Copy(
                        0, false, false, 1, applied, Report.Configuration.UNKNOWN, Map.of(), 0, 0);
        node.reports()
                .add(new Report("other", applied, 0, 1, 1, 0, Long.MAX_VALUE, true, List.of(copy)));
        new LogRetention(node, replica, node.directory().raft(node.placement().shard(0)))
                .purge(0, false);
        return replica.division().getRaftLog().getStartIndex();
    }

    private static void replaceStore(TestNode node, Path store) throws IOException {
        DurableFiles.deleteTree(node.shardPath(0, "store"));
        Files.move(store, node.shardPath(0, "store"));
    }
}
