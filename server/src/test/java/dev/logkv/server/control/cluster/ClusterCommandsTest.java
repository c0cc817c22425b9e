package dev.logkv.server.control.cluster;

import static dev.logkv.server.testing.FakeCluster.OTHER;
import static dev.logkv.server.testing.FakeCluster.SELF;
import static dev.logkv.server.testing.FakeCluster.THIRD;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.testing.FakeCluster;
import dev.logkv.testkit.RespClient;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests what a node with two shards reports about itself and its cluster. */
class ClusterCommandsTest {
    private final FakeCluster cluster = new FakeCluster(2);
    private final LogKVServer server = cluster.serve(ServerOptions.builder().port(0).build());
    private final RespClient client = new RespClient(server.address());

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    @Test
    void slotsAndShards_withTwoLeaders_listEachShardsLeaderAndReplicas() {
        cluster.setLeader(1, THIRD);
        String a = "[127.0.0.1, :7000, A, []]";
        String b = "[127.0.0.1, :7001, B, []]";
        String c = "[127.0.0.1, :7002, C, []]";

        assertThat(run("CLUSTER SLOTS"))
                .isEqualTo(
                        List.of(List.of(":0, :8191", a), List.of(":8192, :16383", c, b))
                                .toString());
        assertThat(run("CLUSTER SHARDS"))
                .contains(
                        "[slots, [:8192, :16383], nodes, [[id, C, port, :7002, ip, 127.0.0.1, endpoint, 127.0.0.1, role, master, replication-offset, :1, health, online], [id, B,");
        assertThat(run("CLUSTER REPLICAS " + THIRD))
                .isEqualTo("[B 127.0.0.1:7001@17001 slave C 0 0 1 connected]");
        assertThat(run("CLUSTER REPLICAS " + OTHER))
                .isEqualTo("-ERR The specified node is not a master");
        assertThat(run("CLUSTER REPLICAS x")).isEqualTo("-ERR Unknown node x");
    }

    @Test
    void status_hasALineForTheClusterAndEachMemberShardAndCopy() {
        cluster.setLeader(1, null);

        assertThat(run("CLUSTER STATUS").lines())
                .hasSize(1 + 3 + 2 + 6 + 1)
                .contains(
                        "cluster id=00000000-0000-0001-0000-000000000002 version=2 self=A shards=2 health=unavailable ready=0",
                        "member id=B host=127.0.0.1 port=7001 raft_port=17001 reachable=1 leaving=0 headroom_bytes=1073741824 clock_offset_ms=0 zone= stopping=0 fsync_ms=0 unreached=",
                        "shard index=1 first_slot=8192 last_slot=16383 term=1 leader=- settled=1 assigned=A,B,C",
                        "copy shard=0 member=A role=leader applied=1 lag=0 bytes=0 snapshot_bytes=0 current=1 backup=unknown",
                        "warning kind=leader shard 1 has no leader (an election needs a majority of the replicas)");
    }

    @Test
    void smallCommands_onANode_answerFromTheCluster() {
        assertThat(run("CLUSTER MYID")).isEqualTo("A");
        assertThat(run("CLUSTER RAFTADDRESS")).isEqualTo("127.0.0.1:17000");
        assertThat(run("CLUSTER KEYSLOT {foo}bar")).isEqualTo(":12182");
        assertThat(run("CLUSTER DIGEST")).isEqualTo("[[:0, :1, 00], [:1, :1, 00]]");
        assertThat(run("CLUSTER REBALANCE")).isEqualTo("nil");
        assertThat(run("CLUSTER REMOVE " + OTHER)).isEqualTo("+OK");
        assertThat(run("CLUSTER REMOVE x")).isEqualTo("-ERR no such member");
        assertThat(run("CLUSTER MOVELEADER 4294967296 " + OTHER))
                .isEqualTo("-ERR the cluster has no shard 4294967296");
        assertThat(run("WAIT 1 0")).isEqualTo(":1");
        assertThat(run("ASKING")).isEqualTo("+OK");
        assertThat(run("READONLY")).isEqualTo("+OK");
        assertThat(run("CLIENT INFO")).contains(" flags=r ");
        assertThat(run("READWRITE")).isEqualTo("+OK");
        assertThat(run("CLIENT INFO")).contains(" flags=N ");
    }

    @Test
    void role_afterTheLastLeadershipIsLost_changesFromMasterToReplica() {
        cluster.setLeader(1, OTHER);
        assertThat(run("ROLE")).isEqualTo("[master, :2, [[127.0.0.1, 7002, 2]]]");
        assertThat(run("HELLO")).contains("mode, cluster, role, master");
        assertThat(run("INFO replication"))
                .contains("slave0:ip=127.0.0.1,port=7002,state=online,offset=2,lag=0\r\n");

        cluster.setLeader(0, OTHER);
        assertThat(run("ROLE")).isEqualTo("[slave, 127.0.0.1, :7001, connected, :2]");
        assertThat(run("HELLO")).contains("mode, cluster, role, replica");
        assertThat(run("INFO").lines())
                .contains(
                        "redis_mode:cluster",
                        "cluster_enabled:1",
                        "role:slave",
                        "master_port:7001",
                        "master_link_status:up",
                        "master_repl_offset:2");
    }

    @Test
    void role_ofAFollowerWithoutALeader_isAReplicaWhoseLinkIsDown() {
        cluster.setLeader(0, null);
        cluster.setLeader(1, null);
        assertThat(run("INFO replication")).contains("role:slave", "master_link_status:down");

        cluster.setLeader(0, OTHER);
        cluster.setLeader(1, OTHER);
        assertThat(run("INFO replication")).contains("role:slave", "master_link_status:up");
    }

    @Test
    void config_onANode_replicatesNotificationsAndReportsFixedValues() {
        assertThat(run("CONFIG GET databases appendfsync cluster-enabled"))
                .isEqualTo("[databases, 1, appendfsync, always, cluster-enabled, yes]");
        assertThat(run("CONFIG SET notify-keyspace-events ?")).contains("Invalid event class");
        assertThat(run("CONFIG SET timeout 9 notify-keyspace-events KEA"))
                .endsWith("in a cluster, set this parameter in a separate CONFIG SET");
        assertThat(run("CONFIG GET timeout")).isEqualTo("[timeout, 0]");
        assertThat(cluster.topology().settings()).isEmpty();

        assertThat(run("CONFIG SET notify-keyspace-events KEA")).isEqualTo("+OK");
        assertThat(run("CONFIG GET notify-*")).isEqualTo("[notify-keyspace-events, AKE]");
        assertThat(cluster.topology().settings()).containsEntry("notify-keyspace-events", "AKE");
    }

    /** Returns the reply with one letter for each id. */
    private String run(String command) {
        return client.run(command).replace(SELF, "A").replace(OTHER, "B").replace(THIRD, "C");
    }
}
