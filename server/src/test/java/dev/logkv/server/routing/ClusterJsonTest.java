package dev.logkv.server.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.spi.Topology;
import dev.logkv.server.testing.TestNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests how the first JSON document raises the format of a cluster with three shards. */
class ClusterJsonTest {
    private static final String REFUSAL = "-ERR the cluster stores its first JSON document only";

    @RegisterExtension final TestNode node = new TestNode(3);

    @BeforeEach
    void start() {
        node.restart(3, options -> options.jsonType(true));
        node.cluster().configure(Topology.FORMAT, "2").join();
    }

    @Test
    void commands_thatStoreNoDocument_keepTheFormat() {
        node.run("JSON.GET a", "JSON.SET a $ {", "JSON.SET a $ 1 XX", "JSON.DEL a", "SET a 1");
        assertThat(node.cluster().topology().format()).isEqualTo(2);
    }

    @Test
    void firstDocuments_inAPipelineOverShards_raiseTheFormatAndRunOnce() {
        assertThat(
                        node.send(
                                        "INCR {a}n",
                                        "JSON.SET a $ []",
                                        "JSON.SET b $ []",
                                        "JSON.ARRAPPEND b . 1",
                                        "INCR {a}n",
                                        "JSON.SET c $ 1")
                                .read(6))
                .containsExactly(":1", "+OK", "+OK", ":1", ":2", "+OK");
        assertThat(node.cluster().topology().format()).isEqualTo(3);
        assertThat(node.run("JSON.MSET a $ 1 b $ 2")).startsWith("-CROSSSLOT");
    }

    @Test
    void firstDocument_inATransaction_runsItOnce() {
        assertThat(node.run("MULTI", "INCR {a}n", "JSON.SET a $ 1", "EXEC")).isEqualTo("[:1, +OK]");
    }

    @Test
    void firstDocument_whileANodeIsNotUpgraded_isRefusedWithItsTransaction() {
        node.cluster().setFormatMax(2);
        assertThat(node.run("JSON.SET a $ 1")).startsWith(REFUSAL);
        assertThat(node.run("MULTI", "INCR {a}n", "JSON.SET a $ 1", "EXEC"))
                .startsWith("-EXECABORT")
                .contains(REFUSAL.substring(1));
        node.expect("EXISTS a {a}n", ":0");

        node.cluster().setFormatMax(3);
        node.expect("JSON.SET a $ 1", "+OK");
    }

    @Test
    void commands_onANodeWithoutTheOption_existOnceTheFormatIsRaised() {
        node.restart(3, options -> options.jsonType(false));
        assertThat(node.run("JSON.GET a")).startsWith("-ERR unknown command");
        node.cluster().raiseFormat(Topology.JSON_FORMAT).join();
        node.expect("JSON.SET a $ 1", "+OK");
    }
}
