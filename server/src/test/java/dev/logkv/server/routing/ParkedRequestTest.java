package dev.logkv.server.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.FakeCluster;
import dev.logkv.server.testing.TestNode;
import dev.logkv.testkit.RespClient;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests requests that wait for the disk on a node of a cluster. */
@Timeout(120)
class ParkedRequestTest {
    @RegisterExtension final TestNode node = new TestNode(3);

    @AfterEach
    void release() {
        node.replica(0).releaseReads();
    }

    @Test
    void parkedWrite_whoseShardChangesItsLeader_isRedirected() {
        RespClient client = park("INCR b");
        long commits = node.replica(0).commits();

        node.cluster().setLeader(0, FakeCluster.OTHER);
        node.replica(0).releaseReads();

        assertThat(client.read()).startsWith("-MOVED");
        assertThat(node.replica(0).commits()).isEqualTo(commits);
    }

    @Test
    void parkedRead_whoseReplicaIsDetached_isRedirected() {
        RespClient client = park("HGET b f");

        node.cluster().setLeader(0, FakeCluster.OTHER);
        node.cluster().observer().detach(node.replica(0)).join();
        node.replica(0).store().close();
        node.replica(0).releaseReads();

        assertThat(client.read()).startsWith("-MOVED");
    }

    @Test
    void parkedExec_acrossANewTerm_failsForItsWatchedKey() {
        RespClient client = node.connect();
        List.of("WATCH b", "MULTI", "INCR b").forEach(client::run);
        node.replica(0).holdReads();
        client.send("EXEC").flush();
        awaitParked();

        node.cluster().setLeader(0, FakeCluster.SELF);
        node.replica(0).releaseReads();

        assertThat(client.read()).isEqualTo("*nil");
    }

    @Test
    void commandOnAllShards_thatParksOnOne_countsEachOnce() {
        node.run("SET a 1", "SET b 1", "SET c 1");
        RespClient client = park("DBSIZE");

        node.expect("GET a", "1");
        node.replica(0).releaseReads();

        assertThat(client.read()).isEqualTo(":3");
    }

    private RespClient park(String command) {
        node.replica(0).holdReads();
        RespClient client = node.send(command);
        awaitParked();
        return client;
    }

    private void awaitParked() {
        node.client().runUntil("INFO clients", info -> info.contains("parked_clients:1\r"));
    }
}
