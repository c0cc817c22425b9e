package dev.logkv.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.cluster.base.DurableFiles;
import dev.logkv.cluster.raft.RaftGroup;
import dev.logkv.cluster.replica.ShardReplica;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.Replica;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests splits, the recovery of a shard, and reads without an entry, on three nodes. */
@Tag("slow")
class GrowthTest {
    private static final Effects READ = new Effects(List.of(), 0, false, false);

    @TempDir Path root;

    @Test
    @Tag("long")
    void split_missedByAReplicaThatThenGetsASnapshot_keepsThatOnesVote() throws IOException {
        try (var cluster = new TestCluster(root, 1).grow(2)) {
            List<TestNode> followers = cluster.followers(0);
            TestNode absent = followers.getFirst();
            absent.close();
            DurableFiles.deleteTree(absent.shardPath(0, "store"));
            cluster.put(0, "before", "v").split(0);
            cluster.put(1, "after", "v");

            followers.getLast().close();
            absent.restart();

            cluster.assertConverges(1);
            assertThat(absent.get(1, "before")).isNotNull();
            assertThat(absent.get(1, "after")).isNotNull();
        }
    }

    @Test
    @Tag("long")
    void read_needsAMajorityButNoEntry_untilTheShardIsRecovered() {
        try (var cluster = new TestCluster(root, 1).grow(2)) {
            TestNode leader = cluster.put(0, "k", "v");
            // A busy machine may send any one read through the log.
            cluster.await(() -> entriesOf(leader, READ) == 0);
            assertThat(entriesOf(leader, new Effects(List.of(), 0, false, true))).isPositive();

            List<TestNode> lost = cluster.followers(0);
            TestNode.closeAll(lost);
            Replica replica = leader.replica(0);
            CompletableFuture<?> read =
                    replica.beginRound(leader.millis()) == null
                            ? CompletableFuture.failedFuture(new IllegalStateException())
                            : replica.commit(READ);
            recover(cluster, leader);
            assertThatThrownBy(read::join).isInstanceOf(CompletionException.class);

            cluster.put(0, "later", "v");
            assertThat(leader.get(0, "k")).isNotNull();
            lost.getFirst().restart();
            cluster.assertConverges(0);
            assertThat(lost.getFirst().directory.resolve("node/superseded")).isNotEmptyDirectory();
        }
    }

    @Test
    @Tag("long")
    void recover_fromAReplicaThatHasMissedASplit_stopsTheNodesThatHaveSeenIt() {
        try (var cluster = new TestCluster(root, 1).grow(2)) {
            TestNode survivor = cluster.followers(0).getFirst();
            cluster.assertConverges(0);
            survivor.close();
            cluster.leader(0).split(0);
            TestNode lost = cluster.put(1, "lost", "v");
            TestNode.closeAll(cluster.running());
            recover(cluster, survivor.restart());

            assertThat(lost.restart().ended.join()).contains("recovered without this node");
        }
    }

    @Test
    @Tag("long")
    void recover_withASplitOnlyInTheLog_startsBothHalves() {
        Race.repeatUntilWon(
                attempt -> recoversFromAnUncommittedSplit(root.resolve("attempt" + attempt)));
    }

    /** Returns false if the leader notices the loss of its follower before it appends the split. */
    private static boolean recoversFromAnUncommittedSplit(Path directory) {
        try (var cluster = new TestCluster(directory, 1).grow(1)) {
            TestNode leader = cluster.put(0, "k", "v");
            TestNode follower = cluster.followers(0).getFirst();
            RaftGroup lost = follower.shard(0).group();
            var closing = CompletableFuture.runAsync(follower::close);
            TestNode.await(() -> !lost.isAlive());
            ShardReplica replica = leader.shard(0);
            if (replica.beginRound(leader.millis()) == null) {
                closing.join();
                return false;
            }
            long before = replica.group().lastIndex();
            replica.splitting().splitWithRound(replica.slots().upperHalf(), List.of());
            var _ = replica.commit(READ);
            closing.join();
            if (replica.group().lastIndex() == before) {
                return false;
            }
            recover(cluster, leader);

            assertThat(cluster.leader(1).get(1, "k")).isNotNull();
            return true;
        }
    }

    private static void recover(TestCluster cluster, TestNode survivor) {
        cluster.await(() ->
                survivor.cluster()
                        .recover(0, survivor.id())
                        .handle((_, failure) -> failure == null)
                        .join());
    }

    private static long entriesOf(TestNode leader, Effects effects) {
        long before = leader.shard(0).group().lastIndex();
        assertThat(leader.tryCommit(0, effects)).isTrue();
        return leader.shard(0).group().lastIndex() - before;
    }
}
