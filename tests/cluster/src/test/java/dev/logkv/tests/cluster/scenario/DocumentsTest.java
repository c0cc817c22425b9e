package dev.logkv.tests.cluster.scenario;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.TestCluster;
import dev.logkv.tests.cluster.harness.TestNode;
import dev.logkv.tests.cluster.workload.Keys;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests JSON documents in a cluster of which only the founder has the option. */
@Tag("slow")
class DocumentsTest {
    private static final List<String> KEYS =
            List.of(Keys.in(SlotRange.even(0, 2), "k"), Keys.in(SlotRange.even(1, 2), "k"));
    private static final String ELEMENTS = "\"0123456789\",".repeat(2_000);

    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    @Tag("long")
    void documents_throughAFailoverASplitAndARestore_stayComplete() {
        TestNode founder = cluster.newNode().set("jsonType", true).found(1);
        cluster.newNode().join(founder);
        cluster.newNode().join(founder);
        cluster.awaitSettled();
        for (String key : KEYS) {
            assertThat(founder.call("JSON.SET", key, "$", "[" + ELEMENTS + "0]"))
                    .hasToString("+OK");
        }

        founder.kill();
        Await.until(() -> assertCounters(0));
        founder.set("jsonType", false).restart();
        cluster.awaitSettled();
        cluster.split(2);
        KEYS.forEach(key ->
                assertThat(cluster.client().run("JSON.NUMINCRBY " + key + " [-1] 10"))
                        .isEqualTo("10"));
        assertCounters(10);
        cluster.awaitSettled();
        assertThat(cluster.assertEqualDigests()).isEqualTo(6);

        List.copyOf(cluster.nodes()).forEach(TestNode::terminate);
        TestNode restored = cluster.newNode();
        for (int shard = 0; shard < 2; shard++) {
            try (LogKV store = LogKV.openReadOnly(founder.store(shard))) {
                store.checkpoint(restored.store(shard));
            }
        }
        restored.found(0);
        Path placement = restored.directory().resolve("node/placement");
        Await.until(() -> assertThat(placement).content(ISO_8859_1).contains("format\0\0\0\1" + 3));
        for (String key : KEYS) {
            Await.until(() ->
                    assertThat(restored.run("JSON.GET " + key)).isEqualTo("[" + ELEMENTS + "10]"));
        }
    }

    private void assertCounters(int value) {
        for (String key : KEYS) {
            assertThat(cluster.client().run("JSON.GET " + key))
                    .isEqualTo("[" + ELEMENTS + value + "]");
        }
    }
}
