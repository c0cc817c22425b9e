package dev.logkv.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.InSuite;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.testkit.ClusterStatus;
import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.Directories;
import dev.logkv.tests.cluster.harness.TestCluster;
import dev.logkv.tests.cluster.harness.TestNode;
import dev.logkv.tests.cluster.workload.Keys;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the recovery from a lost majority, with real processes. */
@InSuite("faults")
class LostQuorumTest {
    private static final int KEYS = 100;

    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void recover_twoSurvivorsWithOneShardEach_keepsEveryAcknowledgedWrite() {
        TestNode founder = cluster.start(4, 2).getFirst();
        while (!founder.call("CLUSTER", "REBALANCE").isNil()) {
            cluster.awaitSettled();
        }
        ClusterStatus status = cluster.awaitSettled();
        List<String> first = status.assigned(0);
        List<String> second = status.assigned(1);
        TestNode survivor = node(id -> !second.contains(id));
        TestNode donor = node(id -> !first.contains(id));
        // With one of the others gone, each write needs the survivor or the donor.
        node(id -> first.contains(id) && second.contains(id)).kill();
        for (int i = 0; i < KEYS; i++) {
            setUntilAcknowledged("key" + i, "value" + i);
        }
        cluster.nodes().forEach(TestNode::kill);
        String recover = "recover=" + status.cluster().get("id");

        assertThat(survivor.launch(recover).awaitExit()).isNotZero();
        assertThat(survivor.log()).contains("shard 1: the store is missing");
        Path shard = Path.of("shards", "1");
        Directories.delete(survivor.directory().resolve(shard));
        Directories.copy(donor.directory().resolve(shard), survivor.directory().resolve(shard));
        survivor.launch(recover).awaitServing();
        donor.wipe();
        donor.join(survivor);

        assertThat(cluster.awaitSettled().cluster().get("id"))
                .isNotEqualTo(status.cluster().get("id"));
        for (int i = 0; i < KEYS; i++) {
            assertThat(cluster.client().run("GET key" + i)).isEqualTo("value" + i);
        }
        assertThat(cluster.assertEqualDigests()).isEqualTo(4);
        assertThat(survivor.log()).contains("shard 0: recovered up to", "shard 1: recovered up to");
    }

    @Test
    void recover_someShardsOfFiveNodes_leavesTheOthersServing() {
        cluster.start(5, 1);
        cluster.split(4);
        cluster.rebalance();
        IntStream.range(0, KEYS).forEach(i -> setUntilAcknowledged("key" + i, "value" + i));
        cluster.assertEqualDigests();
        ClusterStatus status = cluster.awaitSettled();
        TestNode asked = cluster.leader(0);
        assertThat(asked.run("CLUSTER RECOVER 0 " + asked.id())).contains("needs no recovery");
        List<TestNode> lost =
                cluster.followers(0).stream()
                        .filter(node -> status.assigned(0).contains(node.id()))
                        .toList();
        lost.forEach(TestNode::kill);

        var survivors = new TreeMap<Integer, String>();
        for (int shard = 0; shard < 4; shard++) {
            var left = new ArrayList<>(status.assigned(shard));
            lost.forEach(node -> left.remove(node.id()));
            int slot = (int) status.shards().get(shard).number("first_slot");
            if (left.size() == 1) {
                survivors.put(shard, left.getFirst());
            } else {
                setUntilAcknowledged(Keys.in(new SlotRange(slot, slot), "served"), "v");
            }
        }
        assertThat(survivors).hasSizeBetween(1, 3);
        survivors.forEach((shard, id) ->
                Await.until(() ->
                        assertThat(asked.call("CLUSTER", "RECOVER", shard, id))
                                .hasToString("+OK")));
        for (int i = 0; i < KEYS; i++) {
            assertThat(cluster.client().run("GET key" + i)).isEqualTo("value" + i);
            setUntilAcknowledged("key" + i, "new");
        }

        lost.forEach(TestNode::restart);
        cluster.rebalance();
        IntStream.range(0, KEYS)
                .forEach(i -> assertThat(cluster.client().run("GET key" + i)).isEqualTo("new"));
        assertThat(cluster.assertEqualDigests()).isEqualTo(12);
        assertThat(lost)
                .allMatch(node -> node.log().contains("shard 0 was recovered from another node"));
    }

    private TestNode node(Predicate<String> id) {
        return cluster.nodes().stream().filter(node -> id.test(node.id())).findAny().orElseThrow();
    }

    private void setUntilAcknowledged(String key, String value) {
        Await.until(() ->
                assertThat(cluster.client().run("SET " + key + " " + value)).isEqualTo("+OK"));
    }
}
