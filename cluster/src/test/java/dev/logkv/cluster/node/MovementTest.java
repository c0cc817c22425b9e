package dev.logkv.cluster.node;

import static dev.logkv.cluster.node.TestNode.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.spi.NodeSettings;
import dev.logkv.server.spi.Topology;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the movement of replicas and leaders between nodes. */
@Tag("slow")
class MovementTest {
    private static final int SHARDS = 2;

    @TempDir Path root;

    @Test
    @Tag("long")
    void join_leadersStoreIsCorruptUnnoticed_copiesAFollowers() throws IOException {
        try (var cluster = new TestCluster(root, 1).grow(1)) {
            String value = "will be corrupt".repeat(10_000);
            cluster.put(0, "key", value).corrupt(0, "will be");

            cluster.grow(1);

            assertThat(cluster.nodes.getLast().get(0, "key")).isEqualTo(bytes(value));
        }
    }

    @Test
    @Tag("long")
    void maintain_memberStaysSilent_givesItsReplicasToASpareUntilItIsRemoved() {
        try (var cluster = new TestCluster(root, 1).grow(2)) {
            TestNode lost = cluster.put(0, "key", "v");
            TestNode judge = cluster.followers(0).getFirst();
            judge.close();
            judge.policy =
                    new NodeSettings.Policy("rack", Duration.ofMillis(600), Duration.ofSeconds(1));
            judge.restart();
            TestNode spare = cluster.grow(1).nodes.getLast();
            spare.cluster().moveLeader(0, judge.id()).join();
            cluster.await(() -> cluster.leader(0) == judge);
            String lostId = lost.id();

            lost.close();
            cluster.await(() -> spare.shard(0) != null);
            cluster.awaitSettled();

            assertThat(spare.get(0, "key")).isEqualTo(bytes("v"));
            assertThat(judge.shard(0).configuration().voters()).hasSize(3).doesNotContain(lostId);
            Topology topology = spare.cluster().topology();
            assertThat(topology.member(lostId).isLeaving()).isFalse();
            assertThat(topology.member(judge.id()).zone()).isEqualTo("rack");

            judge.cluster().remove(lostId).join();
            cluster.await(() ->
                    cluster.running().stream()
                            .allMatch(node -> node.view().placement().member(lostId) == null));
            assertThat(lost.restart().ended.join()).isEqualTo("removed");
            assertThat(lost.replica(0)).isNull();
        }
    }

    @Test
    @Tag("long")
    void rebalanceAndRemove_fourNodes_moveTheReplicasWithTheirData() {
        try (var cluster = new TestCluster(root, SHARDS)) {
            IntStream.range(0, SHARDS).forEach(shard -> cluster.put(shard, "key", "of " + shard));
            cluster.grow(3);
            TestNode founder = cluster.nodes.getFirst();
            TestNode newest = cluster.nodes.getLast();
            assertThat(cluster.leader(0)).isNotSameAs(cluster.leader(1));
            assertThat(newest.directory.resolve("shards")).doesNotExist();

            while (newest.cluster().rebalance().join().isPresent()) {
                cluster.awaitSettled();
            }
            assertThat(newest.shardPath(0, "store").toFile().exists())
                    .isNotEqualTo(newest.shardPath(1, "store").toFile().exists());

            newest.cluster().remove(founder.id()).join();
            assertThat(founder.ended.join()).isEqualTo("removed");
            founder.close();
            cluster.awaitSettled();
            for (int shard = 0; shard < SHARDS; shard++) {
                cluster.assertConverges(shard);
                assertThat(newest.get(shard, "key")).isEqualTo(bytes("of " + shard));
            }
            assertThat(newest.cluster().topology().members()).hasSize(3);
        }
    }
}
