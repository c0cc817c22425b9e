package dev.logkv.server.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.spi.Topology;
import dev.logkv.server.testing.FakeCluster;
import dev.logkv.server.testing.TestNode;
import dev.logkv.testkit.RespClient;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests search on a cluster's node. */
@Tag("slow")
@Tag("portable")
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
    void aliasesAndGeoFields_besideAnOlderNode_areRefusedWhileIndexesWork() {
        node.cluster().configure(Topology.FORMAT, "4").join();
        node.cluster().setFormatMax(4);
        node.expect(CREATE, "+OK");
        node.expect("FT.ALTER i SCHEMA ADD n NUMERIC", "+OK");

        assertThat(node.run("FT.ALIASADD a i"))
                .contains("first alias, geo field", "all nodes are upgraded");
        assertThat(node.run("FT.ALTER i SCHEMA ADD g GEO")).contains("all nodes are upgraded");

        node.cluster().setFormatMax(5);
        node.expect("FT.ALIASADD a i", "+OK");
        assertThat(node.cluster().topology().format()).isEqualTo(5);
    }

    @Test
    void dropWithKeys_whoseStepFailsToCommit_repliesWithTheErrorAndKeepsTheIndex()
            throws InterruptedException {
        node.cluster().raiseFormat(5).join();
        node.run(CREATE);
        node.run(
                IntStream.range(0, 1100)
                        .mapToObj(i -> "HSET k" + i + " t a")
                        .toArray(String[]::new));
        node.replica(0).holdNextCommit();
        RespClient client = node.send("FT.DROPINDEX i DD", "PING");
        node.replica(0).awaitCommit().fail(false);

        assertThat(client.read()).startsWith("-");
        assertThat(client.read()).isEqualTo("+PONG");
        node.expect("FT.SEARCH i @t:{a} LIMIT 0 0", "[:1100]");
        node.expect("FT.DROPINDEX i DD", "+OK");
        node.expect("DBSIZE", ":0");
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
        node.run(CREATE, "HSET k t a", "FT.ALIASADD live i");
        node.cluster().setLeader(0, FakeCluster.OTHER);

        assertThat(node.run("FT.SEARCH i *")).startsWith("-MOVED");
        assertThat(node.run("READONLY", "FT.SEARCH live @t:{a}")).isEqualTo("[:1, k, [t, a]]");
    }
}
