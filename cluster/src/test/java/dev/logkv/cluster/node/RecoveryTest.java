package dev.logkv.cluster.node;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.build.GoldenArchive;
import dev.logkv.cluster.base.DurableFiles;
import dev.logkv.cluster.base.Identity;
import dev.logkv.cluster.raft.PeerNetwork;
import dev.logkv.server.spi.NodeSettings;
import dev.logkv.server.spi.Write;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the recovery of a cluster that has lost its majority. */
@Tag("slow")
class RecoveryTest {
    @TempDir Path root;

    /**
     * A stopped node, at a new address, whose last writes and setting are only in its Raft logs.
     */
    private TestNode node;

    private Identity lost;

    @BeforeEach
    void unpackNode() throws IOException {
        node = new TestNode(root.resolve("survivor"));
        GoldenArchive.unpack(FormatTest.GOLDEN_NODE, node.directory);
        lost = NodeDirectory.identity(node.directory);
    }

    @AfterEach
    void closeNode() {
        node.close();
    }

    @Test
    void recover_crashAtEveryStep_neverRestartsInTheOldClusterAndResumes() throws IOException {
        // The four steps of the replay, and then, as that is skipped, the three of the founding.
        for (int step : List.of(0, 1, 2, 3, 0, 1, 2)) {
            assertThatThrownBy(() -> recoverUntil(step)).hasMessage("crash");
            if (lost.equals(NodeDirectory.identity(node.directory))) {
                try (var directory = new NodeDirectory(node.directory)) {
                    assertThatThrownBy(() -> Recovery.checkFinished(directory, lost))
                            .hasMessageContaining("was interrupted");
                }
            }
        }

        node.restart();
        assertRecovered("of 0", "of 1");
        assertThat(node.cluster().topology().settings())
                .containsEntry("notify-keyspace-events", "KEA");
        node.close();
        assertThatThrownBy(this::recover).hasMessageContaining("without --cluster-recover");
    }

    @Test
    void recover_missingShard_namesItAndContinuesWithACopyOrWithout() throws IOException {
        Path shard = node.directory.resolve("shards/1");
        DurableFiles.deleteTree(shard);
        assertThatThrownBy(this::recover)
                .hasMessageContaining("shard 1: the store is missing")
                .hasMessageNotContaining("shard 0");
        GoldenArchive.unpack(FormatTest.GOLDEN_NODE, root.resolve("other"));
        Files.move(root.resolve("other/shards/0"), shard);
        assertThatThrownBy(this::recover)
                .hasMessageContaining("shard 1: the store does not belong");
        assertThat(node.directory.resolve("node/recovery")).doesNotExist();

        DurableFiles.deleteTree(shard);
        Files.createFile(Files.createDirectory(shard).resolve("abandoned"));

        recover();
        assertRecovered("of 0", null);
    }

    @Test
    void found_shardsWithRaftLogs_isRefusedAsItWouldLoseTheirWrites() throws IOException {
        DurableFiles.deleteTree(node.directory.resolve("node"));

        assertThatThrownBy(() -> DirectoryConversion.forFounding(node.directory, 0, _ -> {}))
                .hasMessageContaining("is a Raft log");
    }

    @Test
    @Tag("long")
    void recover_oneOfTwoNodes_waitsForTheOtherToStopAndShutsItOut() throws IOException {
        try (var cluster = new TestCluster(root, 1).grow(1)) {
            cluster.put(0, "key", "acknowledged");
            TestNode other = cluster.nodes.getFirst();
            TestNode survivor = cluster.nodes.getLast();
            var start = new NodeSettings.Recover(survivor.peers().self().cluster().toString());
            survivor.close();
            assertThatThrownBy(() -> survivor.start(start))
                    .hasMessageContaining("still running: [" + other.address.forClients());
            other.close();

            survivor.start(start);
            other.restart();

            assertThat(cluster.leader(0)).isSameAs(survivor);
            assertThat(survivor.get(0, "key")).isEqualTo(bytes("acknowledged"));
            assertThatThrownBy(() ->
                            other.peers()
                                    .network()
                                    .call(
                                            survivor.address.forNodes(),
                                            PeerNetwork.Method.REPORT,
                                            other.peers().request()))
                    .hasMessageContaining("belongs to another cluster");
        }
    }

    /** Runs a recovery that crashes at a step, also between the shards that it founds. */
    private void recoverUntil(int step) throws IOException {
        var steps = new AtomicInteger();
        Runnable crashPoint =
                () -> {
                    if (steps.getAndIncrement() == step) {
                        throw new IllegalStateException("crash");
                    }
                };
        NodeSettings plain = node.settings(new NodeSettings.Restart());
        var settings =
                new NodeSettings(
                        plain.directory(),
                        plain.start(),
                        plain.bind(),
                        plain.address(),
                        null,
                        plain.storeOptions(),
                        plain.memoryBytes(),
                        plain.clock(),
                        _ -> crashPoint.run(),
                        plain.address().raftPort(),
                        NodeSettings.Policy.DEFAULT,
                        false);
        try (var directory = new NodeDirectory(node.directory);
                var network = new PeerNetwork(null)) {
            new Recovery(directory, settings, crashPoint)
                    .run(lost, lost.cluster().toString(), Identity.newId(), network);
        }
    }

    private void recover() {
        node.start(new NodeSettings.Recover(lost.cluster().toString()));
        assertThat(node.peers().self().cluster().getMostSignificantBits())
                .as("the half of the id by which backups admit it")
                .isEqualTo(lost.cluster().getMostSignificantBits());
    }

    private void assertRecovered(String... values) {
        assertThat(node.peers().self().cluster()).isNotEqualTo(lost.cluster());
        assertThat(node.id()).isNotEqualTo(lost.id());
        for (int i = 0; i < values.length; i++) {
            int shard = i;
            TestNode.await(() ->
                    node.tryCommit(shard, TestNode.put("new", bytes("v"), Write.NO_DEADLINE)));
            assertThat(node.get(shard, "new")).isEqualTo(bytes("v"));
            assertThat(node.get(shard, "key"))
                    .isEqualTo(values[i] == null ? null : bytes(values[i]));
        }
    }
}
