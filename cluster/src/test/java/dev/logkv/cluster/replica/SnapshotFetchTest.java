package dev.logkv.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import dev.logkv.LogKV;
import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.node.TestCluster;
import dev.logkv.cluster.node.TestNode;
import dev.logkv.cluster.raft.PeerNetwork;
import dev.logkv.cluster.raft.Peers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a copy continues where an earlier pass has ended, and reports its progress. */
@Tag("slow")
class SnapshotFetchTest {
    private static final FileTime MARK = FileTime.fromMillis(0);

    @TempDir Path root;

    @Test
    void run_again_keepsTheImmutableFilesOfTheSameStore() throws IOException {
        try (var cluster = new TestCluster(root.resolve("nodes"), 1)) {
            TestNode node = cluster.put(0, "first", "1");
            node.shard(0).store().flush();
            var checksLeft = new AtomicInteger(Integer.MAX_VALUE);
            var fetch =
                    new SnapshotFetch(
                            node.peers(),
                            node.view().placement().member(node.id()),
                            new NodeClock(InstantSource.system(), () -> 0),
                            line -> fail(line),
                            () -> checksLeft.decrementAndGet() < 0);
            Path target = root.resolve("copy");
            fetch.run(0, true, 0, target);
            // The source may compact its tables between two passes.
            List<Path> kept = List.of();
            for (int pass = 0; kept.isEmpty() && pass < 10; pass++) {
                List<Path> tables = tables(target);
                for (Path table : tables) {
                    Files.setLastModifiedTime(table, MARK);
                }

                cluster.put(0, "second", "2");
                checksLeft.set(0);
                assertThatThrownBy(() -> fetch.run(0, true, 0, target))
                        .hasMessageContaining("no longer needed");
                checksLeft.set(Integer.MAX_VALUE);
                fetch.run(0, true, 0, target);
                kept = tables.stream().filter(Files::exists).toList();
            }

            assertThat(kept).isNotEmpty();
            for (Path table : kept) {
                assertThat(Files.getLastModifiedTime(table)).isEqualTo(MARK);
            }
            assertThat(LogKV.verify(target).isSound()).isTrue();
            try (LogKV copy = LogKV.openReadOnly(target)) {
                assertThat(copy.findBucket(TestNode.BUCKET).get(TestNode.bytes("second")))
                        .isEqualTo(TestNode.bytes("2"));
            }

            node.close();
            node.restart();
            cluster.leader(0);
            fetch.run(0, true, 0, target);
            for (Path table : tables(target)) {
                assertThat(Files.getLastModifiedTime(table)).isNotEqualTo(MARK);
            }
        }
    }

    @Test
    void request_ofANodeWithAnOlderTableFormat_isToldToUpgrade() throws IOException {
        try (var cluster = new TestCluster(root.resolve("nodes"), 1)) {
            Peers peers = cluster.put(0, "first", "1").peers();
            var request =
                    peers.request()
                            .putInt(0)
                            .putString(peers.self().id())
                            .putAddress(peers.self().address())
                            .putBoolean(true)
                            .putLong(0)
                            .putInt(SnapshotFetch.TABLE_FORMAT - 1);

            assertThatThrownBy(() ->
                            peers.network()
                                    .call(
                                            peers.self().address().forNodes(),
                                            PeerNetwork.Method.OPEN_SNAPSHOT,
                                            request))
                    .hasMessageContaining("upgrade this node first");
        }
    }

    @Test
    void run_reportsTheTransferAndTheVerification() throws IOException {
        try (var cluster = new TestCluster(root.resolve("nodes"), 1)) {
            TestNode node = cluster.put(0, "first", "1");
            var nanos = new AtomicLong();
            List<String> lines = new ArrayList<>();
            var fetch =
                    new SnapshotFetch(
                            node.peers(),
                            node.view().placement().member(node.id()),
                            new NodeClock(
                                    InstantSource.system(), () -> nanos.addAndGet(10_000_000_000L)),
                            lines::add,
                            () -> false);

            fetch.run(0, true, 0, root.resolve("copy"));

            assertThat(lines.getFirst()).startsWith("received ");
            assertThat(lines.getLast()).startsWith("verified ");
            assertThat(fetch.progressBytes()).isEqualTo(fetch.totalBytes());
        }
    }

    private static List<Path> tables(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".table")).toList();
        }
    }
}
