package dev.logkv.cluster.node;

import static dev.logkv.build.Needs.Capability.SYMBOLIC_LINKS;
import static dev.logkv.cluster.node.TestNode.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Options;
import dev.logkv.build.Needs;
import dev.logkv.cluster.base.DurableFiles;
import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.base.ShardId;
import dev.logkv.cluster.base.UnusableException;
import dev.logkv.cluster.placement.Report;
import dev.logkv.cluster.raft.RaftDirectory;
import dev.logkv.cluster.raft.RaftLogs;
import dev.logkv.cluster.replica.Entry;
import dev.logkv.cluster.replica.ReplicaStore;
import dev.logkv.cluster.replica.ShardReplica;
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
                    .hasMessageContaining("the cluster knows this node as");
        }
    }

    @Test
    void idleNode_isWokenByARound_whichProbesTheDisk() throws IOException {
        try (var cluster = new TestCluster(root, 1)) {
            TestNode node = cluster.put(0, "key", "1");
            cluster.await(node.view().activity()::isIdle);
            Path progress = NodeDirectory.progressFile(node.directory);
            Files.delete(progress);

            cluster.put(0, "key", "2");

            assertThat(node.view().activity().isIdle()).isFalse();
            cluster.await(() -> Files.exists(progress));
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
            ShardId shard = node.view().placement().shard(0);
            RaftDirectory raft = node.files(0).raft();
            for (int i = 0; i < 6; i++) {
                cluster.commit(0, TestNode.put("large", new byte[3 << 20], Write.NO_DEADLINE));
            }

            cluster.await(() -> node.shard(0).group().startIndex() > 3);
            node.close();

            assertThat(raft.logBytes()).isLessThan(10 << 20);
            try (var earlier =
                    ReplicaStore.open(root.resolve("earlier"), shard, Options.builder())) {
                assertThatThrownBy(() -> raft.alignWith(earlier.applied().position(), null))
                        .hasMessageContaining("older than the start of the Raft log");
            }
        }
    }

    @Test
    void hasRoomFor_anotherReplicasDiskIsNearlyFull_isFalse() {
        try (var cluster = new TestCluster(root, 1)) {
            TestNode node = cluster.leader(0);
            node.assignOther();
            node.view()
                    .reports()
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
                                    List.of(),
                                    Report.Details.NONE));

            assertThat(node.replica(0).hasRoomFor(1)).isFalse();
        }
    }

    @Test
    @Tag("long")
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
            assertThat(node.shard(0).group().term()).isEqualTo(3);
        }
    }

    @Test
    void apply_entryOfANewerRelease_stopsTheNode() {
        try (var cluster = new TestCluster(root, 1)) {
            ClusterNode node = cluster.leader(0).cluster();
            ShardReplica replica = node.replica(0);
            long index = RaftLogs.nextIndex(replica.group());

            var unknown =
                    replica.group()
                            .propose(replica.group().nextCall(), new byte[] {Encoder.VERSION + 1});
            var next =
                    replica.group()
                            .propose(
                                    replica.group().nextCall(),
                                    new Entry.Round(
                                                    new Entry.Basis(replica.group().term(), index),
                                                    0,
                                                    List.of())
                                            .encode());

            assertThat(cluster.nodes.getFirst().ended.join())
                    .contains("cannot apply entry", "version 2");
            // Ratis goes on, so that it can close, but the store stays before the entry.
            assertThatThrownBy(unknown::join).hasMessageContaining("version 2");
            assertThatThrownBy(next::join).hasMessageContaining("version 2");
            assertThat(replica.replicaStore().applied().index()).isLessThan(index);
        }
    }

    @Test
    @Needs(SYMBOLIC_LINKS)
    void append_logCannotBeWritten_stopsTheNode() throws IOException {
        try (var cluster = new TestCluster(root, 1)) {
            TestNode node = cluster.leader(0);
            Replica replica = node.replica(0);
            long next = RaftLogs.nextIndex(node.shard(0).group());
            Path current = node.openSegment(0).getParent();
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

    private static void replaceStore(TestNode node, Path store) throws IOException {
        DurableFiles.deleteTree(node.shardPath(0, "store"));
        Files.move(store, node.shardPath(0, "store"));
    }
}
