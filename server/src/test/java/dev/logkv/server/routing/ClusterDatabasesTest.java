package dev.logkv.server.routing;

import static dev.logkv.server.testing.FakeCluster.OTHER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestNode;
import dev.logkv.testkit.RespClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the databases other than 0 in a cluster. */
@Timeout(60)
class ClusterDatabasesTest {
    private static final String REFUSAL = "-ERR SELECT is not allowed in cluster mode";

    @RegisterExtension final TestNode node = new TestNode(1);

    @Test
    void select_needsOneShard() {
        node.expect("SELECT 15", "+OK");
        node.expect("CONFIG GET databases", "[databases, 16]");

        node.restart(3, _ -> {});
        node.expect("SELECT 1", REFUSAL);
    }

    @Test
    void commands_acrossDatabases_runOnTheLeader() {
        node.run("SET k v", "COPY k k DB 2", "MOVE k 3", "SWAPDB 3 4");
        assertThat(node.run("INFO keyspace"))
                .contains("db2:keys=1", "db4:keys=1")
                .doesNotContain("db0", "db3");
        assertThat(node.run("KV.COMPACT START DB 4")).startsWith(":");
        assertThat(node.run("SELECT 4", "GET k")).isEqualTo("v");
        assertThat(node.run("FLUSHALL", "INFO keyspace")).doesNotContain("db");

        node.cluster().setLeader(0, OTHER);
        assertThat(node.run("SWAPDB 0 1")).startsWith("-MOVED");
    }

    @Test
    void sweep_expiresKeysOfAnyDatabase() {
        RespClient subscriber = node.connect();
        subscriber.run("SUBSCRIBE __keyevent@9__:expired");
        node.run("CONFIG SET notify-keyspace-events Ex", "SELECT 9", "SET k v PX 10");
        node.advance(11);
        assertThat(subscriber.read()).isEqualTo("[message, __keyevent@9__:expired, k]");
    }
}
