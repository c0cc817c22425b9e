package dev.logkv.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Compression;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.cluster.base.DurableFiles;
import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.base.RetryException;
import dev.logkv.cluster.node.TestCluster;
import dev.logkv.cluster.node.TestNode;
import dev.logkv.cluster.raft.PeerNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a snapshot goes only to a node that can read its tables. */
@Tag("slow")
class TableFormatsTest {

    @TempDir Path root;

    @ParameterizedTest
    @EnumSource
    void everyCompression_suitsThisRelease_andAllButZstdSuitEarlierOnes(Compression compression)
            throws IOException {
        writeTable(root, compression);
        List<Path> files = DurableFiles.list(root).stream().map(root::resolve).toList();

        TableFormats.checkReadable(files, TableFormats.NEWEST);
        if (compression != Compression.ZSTD) {
            TableFormats.checkReadable(files, TableFormats.UNNAMED);
        }
    }

    @Test
    void snapshot_withAZstdTable_isRefusedOnlyToAnEarlierRelease() throws IOException {
        // The node does not compress, so its newer tables do not reveal this one.
        writeTable(root.resolve("0"), Compression.ZSTD);
        try (var cluster = new TestCluster(root, 0)) {
            TestNode node = cluster.leader(0);

            assertThatThrownBy(() -> openAsEarlierRelease(node))
                    .isInstanceOf(RetryException.class)
                    .hasMessageContaining("tables of format 3")
                    .hasMessageContaining("upgrade this node");
            assertThat(root.resolve("0/node/outgoing")).isEmptyDirectory();

            Path copy = root.resolve("copy");
            var clock = new NodeClock(InstantSource.system(), () -> 0);
            var source = node.view().placement().member(node.id());
            new SnapshotFetch(node.peers(), source, clock, _ -> {}, () -> false)
                    .run(0, true, 0, copy);
            assertThat(LogKV.verify(copy).isSound()).isTrue();

            node.shard(0).store().compact();
            openAsEarlierRelease(node);
        }
    }

    private static void writeTable(Path directory, Compression compression) {
        Options options = Options.builder().compression(compression).build();
        try (LogKV store = LogKV.open(directory, options)) {
            // The table is large and in the bottom level, so that no background task rewrites it.
            for (int i = 0; i < 2_000; i++) {
                store.bucket(TestNode.BUCKET).put(TestNode.bytes("key" + i), new byte[100]);
            }
            store.compact();
        }
    }

    /** Sends the request of 0.6.0, which names no table format. */
    private static void openAsEarlierRelease(TestNode node) {
        var _ =
                node.peers()
                        .network()
                        .call(
                                node.address.forNodes(),
                                PeerNetwork.Method.OPEN_SNAPSHOT,
                                node.peers()
                                        .request()
                                        .putInt(0)
                                        .putString(node.id())
                                        .putAddress(node.address)
                                        .putBoolean(true)
                                        .putLong(0));
    }
}
