package dev.logkv.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.testing.FakeCluster;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the HTTP pages of a node with two shards. */
class ClusterPagesTest {
    private final FakeCluster cluster = new FakeCluster(2);
    private final LogKVServer server =
            cluster.serve(ServerOptions.builder().port(0).httpPort(0).build());

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void health_afterAShardLostItsLeader_passesExceptAsItsLeader() throws IOException {
        assertThat(get("/health/leader")).isEqualTo("200 ok");
        cluster.setLeader(1, null);

        assertThat(get("/health")).isEqualTo("200 ok; no leader for shard 1");
        assertThat(get("/health/leader?shard=0")).startsWith("200 ok");
        assertThat(get("/health/leader?shard=1"))
                .isEqualTo(get("/health/leader"))
                .isEqualTo("503 this node does not lead shard 1");
        assertThat(get("/health/leader?shard=2"))
                .isEqualTo(get("/health/leader?shrad=0"))
                .isEqualTo("400 the only parameter is shard, from 0 to 1");
    }

    @Test
    void ready_dependsOnThisNode_andHealthOnAll() throws IOException {
        assertThat(get("/health/ready")).isEqualTo("200 ok");
        assertThat(get("/metrics").lines()).contains("logkv_cluster_healthy 1.0");

        cluster.setTopology(Outage.of(cluster.topology(), FakeCluster.THIRD));
        assertThat(get("/health/ready"))
                .isEqualTo(get("/health"))
                .isEqualTo("200 ok; the cluster is degraded (unreachable, replicas)");
        assertThat(get("/metrics").lines())
                .contains(
                        "logkv_cluster_healthy 0.0",
                        "logkv_cluster_ready 1.0",
                        "logkv_cluster_warnings{kind=\"unreachable\"} 1.0",
                        "logkv_cluster_warnings{kind=\"disk\"} 0.0");

        cluster.setLeader(1, null);
        assertThat(get("/health/ready")).isEqualTo("503 this node has not caught up on shard 1");
        assertThat(get("/metrics").lines()).contains("logkv_cluster_ready 0.0");
    }

    @Test
    void metrics_asReplicasComeAndGo_haveTheirShardsSeries() throws IOException {
        cluster.setLeader(1, null);
        assertThat(get("/metrics").lines())
                .contains(
                        "logkv_writable{shard=\"1\",store=\"server\"} 1.0",
                        "logkv_cluster_leader{shard=\"0\"} 1.0",
                        "logkv_cluster_leader{shard=\"1\"} 0.0",
                        "logkv_cluster_term{shard=\"1\"} 1.0",
                        "logkv_cluster_lag_entries{shard=\"1\"} 0.0",
                        "logkv_cluster_leaderless_shards 1.0",
                        "logkv_cluster_reachable_members 3.0");

        cluster.observer().detach(cluster.replica(1)).join();
        assertThat(get("/metrics"))
                .contains("logkv_server_headroom_bytes{shard=\"0\"}")
                .doesNotContain("shard=\"1\"");

        cluster.observer().attach(cluster.replica(1));
        server.execute("PING"); // the event loop has seen the replica
        assertThat(get("/metrics")).contains("logkv_server_headroom_bytes{shard=\"1\"}");
    }

    /** Returns the status code and the body. */
    private String get(String path) throws IOException {
        return Http.get(server, path).replaceFirst("(?s)HTTP/1.1 (\\d+ ).*?\r\n\r\n", "$1").strip();
    }
}
