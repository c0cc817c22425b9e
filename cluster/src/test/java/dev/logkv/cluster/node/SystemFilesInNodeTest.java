package dev.logkv.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.build.Litter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that what the system puts into a node's directories is neither in the way nor deleted. */
@Tag("slow")
@Tag("portable")
class SystemFilesInNodeTest {
    @TempDir Path root;

    @Test
    void found_inANewVolume_createsTheShards() throws IOException {
        List<Path> litter = Litter.scatter(root);

        assertThat(DirectoryConversion.forFounding(root, 2, _ -> {})).isEqualTo(2);

        assertThat(litter).allMatch(Files::exists);
    }

    @Test
    void found_fromRestoredShards_countsOnlyThose() throws IOException {
        LogKV.open(root.resolve("shards/0/store")).close();
        Files.createDirectory(root.resolve("shards/0/raft"));
        Litter.scatter(root);

        assertThat(DirectoryConversion.forFounding(root, 0, _ -> {})).isEqualTo(1);
    }

    @Test
    void join_takesTheDirectoryAsEmpty_andDeletesOnlyShards() throws IOException {
        Files.createDirectory(root.resolve("shards"));
        List<Path> litter = Litter.scatter(root);
        Files.createFile(root.resolve("._feed.hold"));

        DirectoryConversion.forJoining(root);
        Path unfinished = Files.createDirectory(root.resolve("shards/0"));
        try (var directory = new NodeDirectory(root)) {
            directory.becomeCandidate("id");
        }

        assertThat(unfinished).doesNotExist();
        assertThat(litter).allMatch(Files::exists);
    }

    @Test
    void restart_keepsTheDataAndTheLog() throws IOException {
        try (var cluster = new TestCluster(root, 1)) {
            TestNode node = cluster.put(0, "before", "1");
            long index = node.shard(0).group().lastIndex();
            node.close();
            List<Path> litter = Litter.scatter(root);

            node.restart();

            assertThat(cluster.put(0, "after", "2").shard(0).group().lastIndex())
                    .isGreaterThan(index);
            assertThat(litter).allMatch(Files::exists);
        }
    }
}
