package dev.logkv.cluster.node;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Backup;
import dev.logkv.ChangeFeed;
import dev.logkv.FeedLost;
import dev.logkv.FeedPosition;
import dev.logkv.FeedStart;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.server.spi.NodeSettings;
import dev.logkv.server.spi.Write;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests backups and change feeds of replicas, and the founding of a cluster from backups. */
@Tag("slow")
class ClusterBackupTest {
    @TempDir Path root;

    @Test
    @Tag("long")
    void backupAndFeed_replicaRebuiltFromASnapshot_continueOrFail() throws IOException {
        Backup backup = Backup.in(root.resolve("backups"));
        try (var cluster = new TestCluster(root, 1).grow(1)) {
            cluster.put(0, "key", "first");
            cluster.assertConverges(0);
            TestNode follower = cluster.nodes.getLast();
            Path store = follower.shardPath(0, "store");
            backup.keepLog(store, 1 << 20);
            long first = backup.create(store).number();
            FeedPosition position;
            try (LogKV reader = LogKV.openReadOnly(store);
                    ChangeFeed feed = reader.changes("audit", FeedStart.now())) {
                position = feed.position();
                Backup continuous = Backup.in(root.resolve("continuous"));
                var steps = new AtomicInteger();
                continuous.follow(
                        store,
                        Duration.ofHours(1),
                        2,
                        made -> {
                            if (steps.getAndIncrement() == 0) {
                                rebuild(cluster, follower);
                            }
                            return made.number() == 1;
                        });

                assertThat(restored(continuous.restore(root.resolve("followed"))))
                        .isEqualTo(bytes("second"));
                assertThatThrownBy(reader::refresh).isInstanceOf(LogKVException.class);
                assertThatThrownBy(
                                () -> {
                                    while (feed.next(Duration.ofSeconds(5)) != null) {
                                        // Skip what the old store still has.
                                    }
                                })
                        .hasMessageContaining("was moved or deleted");
            }

            try (LogKV reader = LogKV.openReadOnly(store)) {
                assertThatThrownBy(() -> reader.changesAfter(position))
                        .isInstanceOf(FeedLost.class);
                assertThatThrownBy(() -> reader.changes("audit", FeedStart.now()))
                        .isInstanceOf(FeedLost.class);
                reader.changes("audit", FeedStart.snapshot()).close();
            }
            backup.create(store);
            assertThat(restored(backup.restore(root.resolve("a"), first)))
                    .isEqualTo(bytes("first"));
            assertThat(restored(backup.restore(root.resolve("b")))).isEqualTo(bytes("second"));

            cluster.put(0, "key", "third");
            cluster.assertConverges(0);
            Path other = cluster.nodes.getFirst().shardPath(0, "store");
            assertThatThrownBy(() -> backup.create(other)).hasMessageContaining("--adopt");
            backup.adopting().create(other);
            assertThat(restored(backup.restore(root.resolve("c")))).isEqualTo(bytes("third"));
            assertThat(backup.verify().isSound()).isTrue();
        }
    }

    @Test
    void found_restoredShards_needsEachInItsPosition() throws IOException {
        var restored = new TestNode(root.resolve("restored"));
        try (var cluster = new TestCluster(root, 2)) {
            for (int shard = 0; shard < 2; shard++) {
                Backup backup = Backup.in(root.resolve("backups" + shard));
                backup.create(cluster.put(shard, "key", "of " + shard).shardPath(shard, "store"));
                backup.restore(restored.shardPath(1 - shard, "store"));
            }
        }
        Path shards = restored.directory.resolve("shards");

        assertRefused(restored.directory, "was shard 1 of 2, so it cannot be shard 0 of 2");
        Files.move(shards.resolve("0"), root.resolve("aside"));
        Files.move(shards.resolve("1"), shards.resolve("0"));
        assertRefused(restored.directory, "was shard 0 of 2, but the directory lacks 1 of them");
        assertRefused(
                root.resolve("aside/store"), "was shard 1 of 2, so it cannot be shard 0 of 1");
        Files.move(root.resolve("aside"), shards.resolve("1"));

        try (TestNode node = restored.start(new NodeSettings.Found(0))) {
            TestNode.await(
                    () -> node.tryCommit(1, TestNode.put("new", bytes("v"), Write.NO_DEADLINE)));
            TestNode.await(() -> node.replica(0) != null);
            assertThat(node.get(0, "key")).isEqualTo(bytes("of 0"));
            assertThat(node.get(1, "key")).isEqualTo(bytes("of 1"));
            assertThat(node.get(1, "new")).isEqualTo(bytes("v"));
        }
    }

    private static void rebuild(TestCluster cluster, TestNode follower) {
        follower.close();
        try (LogKV foreign = LogKV.open(follower.shardPath(0, "store"))) {
            foreign.put(bytes("written"), bytes("outside Raft"));
        }
        follower.restart();
        cluster.put(0, "key", "second");
        cluster.assertConverges(0);
    }

    private static byte[] restored(Backup.Restored restored) {
        try (LogKV store = LogKV.open(restored.store())) {
            return store.bucket(TestNode.BUCKET).get(bytes("key"));
        }
    }

    private static void assertRefused(Path directory, String message) {
        assertThatThrownBy(() -> DirectoryConversion.forFounding(directory, 0, _ -> {}))
                .hasMessageContaining(message);
    }
}
