package dev.logkv.server.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.spi.Topology;
import dev.logkv.server.testing.FakeCluster;
import dev.logkv.server.testing.TestNode;
import dev.logkv.testkit.RespClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests search on a cluster's node. */
class ClusterSearchTest {
    private static final String CREATE = "FT.CREATE i SCHEMA t TAG";

    @RegisterExtension final TestNode node = new TestNode(1);

    @Test
    void create_withSeveralShards_isRefused() {
        node.restart(3, _ -> {});

        assertThat(node.run(CREATE)).contains("only in a cluster with one shard");
        node.expect("FT._LIST", "[]");
        node.expect("FT.SEARCH i *", "-i: no such index");
    }

    @Test
    void firstIndex_raisesTheFormatOnceAllNodesCanReadIt() {
        node.cluster().configure(Topology.FORMAT, "2").join();
        node.cluster().setFormatMax(3);
        assertThat(node.run(CREATE))
                .contains("first search index only while all nodes are upgraded");
        node.expect("FT._LIST", "[]");
        assertThat(node.cluster().topology().format()).isEqualTo(2);

        node.cluster().setFormatMax(4);

        node.expect(CREATE, "+OK");
        assertThat(node.cluster().topology().format()).isEqualTo(4);
    }

    @Test
    void split_whileAnIndexExists_isRefused() {
        node.expect(CREATE, "+OK");
        assertThat(node.cluster().observer().objectionToSplit()).contains("FT.DROPINDEX");

        node.expect("FT.DROPINDEX i", "+OK");
        assertThat(node.cluster().observer().objectionToSplit()).isNull();
    }

    @Test
    void create_whoseCommitFails_leavesNoIndex() throws InterruptedException {
        node.cluster().raiseFormat(4).join();
        node.replica(0).holdNextCommit();
        RespClient client = node.send(CREATE, "HSET k t a");
        node.replica(0).awaitCommit().fail(false);
        client.read(2);

        node.expect("FT._LIST", "[]");
    }

    @Test
    void search_onAFollower_isRedirectedUnlessReadOnly() {
        node.run(CREATE, "HSET k t a");
        node.cluster().setLeader(0, FakeCluster.OTHER);

        assertThat(node.run("FT.SEARCH i *")).startsWith("-MOVED");
        assertThat(node.run("READONLY", "FT.SEARCH i @t:{a}")).isEqualTo("[:1, k, [t, a]]");
    }
}
