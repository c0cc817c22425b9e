package dev.logkv.cluster.node;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.FeedStart;
import dev.logkv.LogKV;
import dev.logkv.ProgressListener;
import dev.logkv.server.spi.Replica;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("portable")
class DirectoryConversionTest {
    private static final Consumer<LogKV> ACCEPT = _ -> {};

    @TempDir Path root;

    @Test
    void found_crashAtEveryStep_neverShowsAPartialStoreAndResumes() throws IOException {
        int step = 0;
        for (boolean crashed = true; crashed; step++) {
            Path node = root.resolve("node" + step);
            UUID id = createStore(node);
            Files.writeString(node.resolve("notes.txt"), "not the store's");

            crashed = crashes(node, 0, step);
            if (Files.exists(node.resolve(DirectoryConversion.MARKER))) {
                assertIsNoStore(node);
            } else {
                assertComplete(node, id);
            }
            if (Files.exists(store(node, 0))) {
                assertComplete(store(node, 0), id);
            }

            assertThat(DirectoryConversion.forFounding(node, 0, ACCEPT)).isEqualTo(1);
            assertComplete(store(node, 0), id);
            assertThat(node.resolve("notes.txt")).exists();
        }
        assertThat(step).isGreaterThan(9);
    }

    @Test
    void found_crashWhileShardsAreCreated_resumesWithAllOfThem() {
        int step = 0;
        for (boolean crashed = true; crashed; step++) {
            Path node = root.resolve("node" + step);
            crashed = crashes(node, 2, step);

            assertThat(DirectoryConversion.forFounding(node, 2, ACCEPT)).isEqualTo(2);
            assertThat(DirectoryConversion.forFounding(node, 0, ACCEPT)).isEqualTo(2);
        }
    }

    @Test
    void found_storeThatCannotFound_staysAnOrdinaryStore() {
        UUID id = createStore(root);
        Consumer<LogKV> refuse =
                _ -> {
                    throw new IllegalStateException("uses database 3");
                };

        assertThatThrownBy(() -> DirectoryConversion.forFounding(root, 0, refuse))
                .hasMessage("uses database 3");
        assertRefused(root, 2, "has one shard, not 2");
        try (LogKV _ = LogKV.open(root)) {
            assertRefused(root, 1, "by this process");
        }
        assertThatThrownBy(() -> DirectoryConversion.forJoining(root))
                .hasMessageContaining("contains data");
        assertComplete(root, id);
    }

    @Test
    void found_gapOrOtherShardCount_isRefused() throws IOException {
        LogKV.open(store(root, 0)).close();
        LogKV.open(store(root, 2)).close();
        assertRefused(root, 0, "there is no store in " + store(root, 1));

        LogKV.open(store(root, 1)).close();
        assertRefused(root, 2, "has the stores of 3 shards, not 2");
        assertThatThrownBy(() -> DirectoryConversion.forJoining(root))
                .hasMessageContaining("contains data");
        assertThat(root.resolve(DirectoryConversion.MARKER)).doesNotExist();

        Path aside = Files.move(root.resolve("shards"), root.resolve("aside"));
        createStore(root); // an earlier release created one beside the shards
        Files.move(aside, root.resolve("shards"));
        assertRefused(root, 0, "both a store and the directory 'shards'");
    }

    @Test
    void found_dataThatIsNoShard_isRefused() {
        try (LogKV store = LogKV.open(root.resolve("reserved"))) {
            store.bucket(Replica.STATE_BUCKET).put(bytes("applied"), bytes("for a job"));
        }
        createStore(store(root.resolve("plain"), 0));
        LogKV.open(store(root.resolve("plain"), 1)).close();

        assertRefused(root.resolve("reserved"), 0, "which is reserved for the cluster");
        assertRefused(root.resolve("plain"), 0, "was never a shard");
    }

    @Test
    void found_storeOfAnotherNode_isRefused() {
        DirectoryConversion.forFounding(root, 1, ACCEPT);

        assertRefused(store(root, 0), 0, "is inside the directory of the cluster node");
    }

    @Test
    void foundAndJoin_foreignFile_areRefused() throws IOException {
        Files.writeString(root.resolve("thesis.tex"), "");

        assertRefused(root, 0, "contains 'thesis.tex'");
        assertThatThrownBy(() -> DirectoryConversion.forJoining(root))
                .hasMessageContaining("contains 'thesis.tex'");
    }

    /** A joining node would delete the shards' directories. */
    @Test
    void foundAndJoin_backupRepositoryOfACluster_areRefused() throws IOException {
        Path shard = Files.createDirectories(root.resolve("shards/0"));
        Files.writeString(shard.resolve("head-000000000001"), "");

        assertRefused(root, 0, "Restore every shard");
        assertThatThrownBy(() -> DirectoryConversion.forJoining(root))
                .hasMessageContaining("contains data");
        assertThat(root.toFile().list()).containsExactly("shards");
        assertThat(shard.toFile().list()).containsExactly("head-000000000001");
    }

    @Test
    void join_freshMountPoint_marksItAndMayBeRepeated() throws IOException {
        Path node = root.resolve("mount");
        Files.createDirectories(node.resolve("lost+found"));
        Files.createDirectories(node.resolve("node"));

        DirectoryConversion.forJoining(node);
        DirectoryConversion.forJoining(node);

        assertIsNoStore(node);
        assertThatThrownBy(() -> LogKV.verify(node)).hasMessageContaining("cluster node");
        assertThatThrownBy(() -> LogKV.repairInPlace(node, ProgressListener.NONE))
                .hasMessageContaining("cluster node");
        assertThat(root.toFile().list()).containsExactly("mount");
    }

    private static boolean crashes(Path node, int shards, int step) {
        AtomicInteger steps = new AtomicInteger();
        Runnable crashPoint =
                () -> {
                    if (steps.getAndIncrement() == step) {
                        throw new Crash();
                    }
                };
        try {
            new DirectoryConversion(node, crashPoint).found(shards, ACCEPT);
            return false;
        } catch (Crash _) {
            return true;
        }
    }

    private static UUID createStore(Path directory) {
        try (LogKV store = LogKV.open(directory)) {
            store.changes("audit", FeedStart.now()).close();
            store.bucket("b").put(bytes("flushed"), bytes("1"));
            store.flush();
            store.bucket("b").put(bytes("logged"), bytes("2"));
            return store.storeId();
        }
    }

    private static void assertComplete(Path directory, UUID id) {
        try (LogKV store = LogKV.openReadOnly(directory)) {
            assertThat(store.storeId()).isEqualTo(id);
            assertThat(store.bucket("b").get(bytes("flushed"))).isEqualTo(bytes("1"));
            assertThat(store.bucket("b").get(bytes("logged"))).isEqualTo(bytes("2"));
            assertThat(store.feeds()).hasSize(1);
        }
    }

    private static void assertIsNoStore(Path node) throws IOException {
        assertThatThrownBy(() -> LogKV.open(node))
                .hasMessageContaining("belongs to a cluster node")
                .hasMessageContaining(node.toRealPath().resolve("shards").toString());
        assertThatThrownBy(() -> LogKV.openReadOnly(node))
                .hasMessageContaining("belongs to a cluster node");
    }

    private static void assertRefused(Path node, int shards, String message) {
        assertThatThrownBy(() -> DirectoryConversion.forFounding(node, shards, ACCEPT))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining(message);
    }

    private static Path store(Path node, int shard) {
        return node.resolve("shards", Integer.toString(shard), "store");
    }

    private static final class Crash extends RuntimeException {
        private static final long serialVersionUID = 1;
    }
}
