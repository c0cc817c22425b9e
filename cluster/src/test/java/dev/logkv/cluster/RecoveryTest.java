package dev.logkv.cluster;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.server.spi.NodeSettings;
import dev.logkv.server.spi.Write;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the recovery of a cluster that has lost its majority. */
class RecoveryTest {
    private static final int SHARDS = 2;

    @TempDir static Path shared;

    /** A stopped node, whose last writes and setting are only in its Raft logs. */
    private static Path original;

    private static Identity lost;

    @TempDir Path root;

    @BeforeAll
    static void createNode() throws IOException {
        original = shared.resolve("0");
        try (var cluster = new TestCluster(shared, SHARDS)) {
            TestNode node = cluster.nodes.getFirst();
            for (int shard = 0; shard < SHARDS; shard++) {
                cluster.put(shard, "key", "stale");
                node.replica(shard).store().checkpoint(node.shardPath(shard, "earlier"));
                cluster.put(shard, "key", "of " + shard);
            }
            Placement unconfigured = node.cluster().placement();
            node.cluster().configure("notify-keyspace-events", "KEA").join();
            lost = node.cluster().identity();
            node.close();
            for (int shard = 0; shard < SHARDS; shard++) {
                DurableFiles.deleteTree(node.shardPath(shard, "store"));
                Files.move(node.shardPath(shard, "earlier"), node.shardPath(shard, "store"));
            }
            try (var directory = new NodeDirectory(original)) {
                directory.save(unconfigured);
            }
        }
    }

    @Test
    void recover_crashAtEveryStep_neverRestartsInTheOldClusterAndResumes() throws IOException {
        TestNode node = copy();
        // The four steps of the replay, and then, as that is skipped, the three of the founding.
        for (int step : List.of(0, 1, 2, 3, 0, 1, 2)) {
            assertThatThrownBy(() -> recoverUntil(node, step)).hasMessage("crash");
            if (lost.equals(NodeDirectory.identity(node.directory))) {
                try (var directory = new NodeDirectory(node.directory)) {
                    assertThatThrownBy(() -> Recovery.checkFinished(directory, lost))
                            .hasMessageContaining("was interrupted");
                }
            }
        }

        try (TestNode recovered = node.restart()) {
            assertRecovered(recovered, "of 0", "of 1");
            assertThat(recovered.cluster().topology().settings())
                    .containsEntry("notify-keyspace-events", "KEA");
        }
        assertThatThrownBy(() -> recover(node)).hasMessageContaining("without --cluster-recover");
    }

    @Test
    void recover_missingShard_namesItAndContinuesWithACopyOrWithout() throws IOException {
        try (TestNode node = copy()) {
            Path shard = node.directory.resolve("shards/1");
            DurableFiles.deleteTree(shard);
            assertThatThrownBy(() -> recover(node))
                    .hasMessageContaining("shard 1: the store is missing")
                    .hasMessageNotContaining("shard 0");
            copy(original.resolve("shards/0"), shard);
            assertThatThrownBy(() -> recover(node))
                    .hasMessageContaining("shard 1: the store does not belong");
            assertThat(node.directory.resolve("node/recovery")).doesNotExist();

            DurableFiles.deleteTree(shard);
            Files.createFile(Files.createDirectory(shard).resolve("abandoned"));

            assertRecovered(recover(node), "of 0", null);
        }
    }

    @Test
    void found_shardsWithRaftLogs_isRefusedAsItWouldLoseTheirWrites() throws IOException {
        TestNode node = copy();
        DurableFiles.deleteTree(node.directory.resolve("node"));

        assertThatThrownBy(() -> StoreAdoption.forFounding(node.directory, 0, _ -> {}))
                .hasMessageContaining("is a Raft log");
    }

    @Test
    void recover_oneOfTwoNodes_waitsForTheOtherToStopAndShutsItOut() throws IOException {
        try (var cluster = new TestCluster(root, 1).grow(1)) {
            cluster.put(0, "key", "acknowledged");
            TestNode other = cluster.nodes.getFirst();
            TestNode survivor = cluster.nodes.getLast();
            var start =
                    new NodeSettings.Recover(survivor.cluster().identity().cluster().toString());
            survivor.close();
            assertThatThrownBy(() -> survivor.start(start))
                    .hasMessageContaining("still running: [" + other.address.forClients());
            other.close();

            survivor.start(start);
            other.restart();

            assertThat(cluster.leader(0)).isSameAs(survivor);
            assertThat(survivor.get(0, "key")).isEqualTo(bytes("acknowledged"));
            assertThatThrownBy(
                            () ->
                                    other.cluster()
                                            .network()
                                            .call(
                                                    survivor.address.forNodes(),
                                                    PeerNetwork.Method.REPORT,
                                                    other.cluster().request()))
                    .hasMessageContaining("belongs to another cluster");
        }
    }

    /** Runs a recovery that crashes at a step, also between the shards that it founds. */
    private static void recoverUntil(TestNode node, int step) throws IOException {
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
                        _ -> crashPoint.run());
        try (var directory = new NodeDirectory(node.directory);
                var network = new PeerNetwork(null)) {
            new Recovery(directory, settings, crashPoint)
                    .run(lost, lost.cluster().toString(), Identity.newId(), network);
        }
    }

    private static TestNode recover(TestNode node) {
        return node.start(new NodeSettings.Recover(lost.cluster().toString()));
    }

    private static void assertRecovered(TestNode node, String... values) {
        assertThat(node.cluster().identity().cluster()).isNotEqualTo(lost.cluster());
        assertThat(node.id()).isNotEqualTo(lost.id());
        for (int i = 0; i < values.length; i++) {
            int shard = i;
            TestNode.await(
                    () ->
                            node.tryCommit(
                                    shard, TestNode.put("new", bytes("v"), Write.NO_DEADLINE)));
            assertThat(node.get(shard, "new")).isEqualTo(bytes("v"));
            assertThat(node.get(shard, "key"))
                    .isEqualTo(values[i] == null ? null : bytes(values[i]));
        }
    }

    /** Returns a copy of the stopped node, at another address. */
    private TestNode copy() throws IOException {
        copy(original, root.resolve("copy"));
        return new TestNode(root.resolve("copy"));
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> tree = Files.walk(from)) {
            for (Path path : tree.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        }
    }
}
