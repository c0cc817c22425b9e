package dev.logkv.tests.cluster.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.InSuite;
import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.TestCluster;
import dev.logkv.tests.cluster.harness.TestNode;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClusterClient;

/** Loads functions into a cluster as Jedis and {@code redis-cli} do. */
@InSuite("clients")
class FunctionClientsTest {
    private static final String LIBRARY =
            "#!lua name=lib\nredis.register_function('f', function() return '%s' end)";

    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void library_sentToEveryMaster_reachesEveryShardAndSurvivesAFailover() throws Exception {
        cluster.start(3, 4, node -> node.set("scripts", true));
        Await.until(() -> {
            cluster.assertSettled();
            assertThat(cluster.leader(0).run("CLUSTER REBALANCE")).isEqualTo("nil");
        });
        TestNode leader = cluster.leader(0);
        var seed = new HostAndPort(leader.host().address(), leader.host().port());
        List<String> keys = SharedCluster.keys("k");

        try (var jedis = RedisClusterClient.builder().nodes(Set.of(seed)).build()) {
            assertThat(jedis.functionLoad(LIBRARY.replace("%s", "first"))).isEqualTo("lib");
            assertThat(keys)
                    .map(key -> jedis.fcall("f", List.of(key), List.of()))
                    .containsOnly("first");
            assertThat(jedis.fcall("f", List.of(), List.of())).isEqualTo("first");
            assertThat(jedis.functionList()).hasSize(1);

            Process cli =
                    new ProcessBuilder(
                                    "redis-cli",
                                    "--cluster-only-masters",
                                    "--cluster",
                                    "call",
                                    seed.toString(),
                                    "FUNCTION",
                                    "LOAD",
                                    "REPLACE",
                                    LIBRARY.replace("%s", "second"))
                            .redirectErrorStream(true)
                            .redirectOutput(cluster.logs().resolve("redis-cli.log").toFile())
                            .start();
            assertThat(cli.waitFor()).isZero();
        }
        leader.kill();

        for (String key : keys) {
            Await.until(() ->
                    assertThat(cluster.runningNodes())
                            .map(node -> node.run("FCALL f 1 " + key))
                            .contains("second"));
        }
    }
}
