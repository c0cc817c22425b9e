package dev.logkv.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.ClusterStatus;
import dev.logkv.tests.cluster.harness.Directories;
import dev.logkv.tests.cluster.harness.TestCluster;
import dev.logkv.tests.cluster.harness.TestNode;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the recovery from a lost majority, with real processes. */
@EnabledIfSystemProperty(named = "logkv.cluster.faults", matches = "\\d+")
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

    private TestNode node(Predicate<String> id) {
        return cluster.nodes().stream().filter(node -> id.test(node.id())).findAny().orElseThrow();
    }

    private void setUntilAcknowledged(String key, String value) {
        Await.until(
                () ->
                        assertThat(cluster.client().run("SET " + key + " " + value))
                                .isEqualTo("+OK"));
    }
}
