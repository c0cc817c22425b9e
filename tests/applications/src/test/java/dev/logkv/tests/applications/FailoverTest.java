package dev.logkv.tests.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.session.FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

import dev.logkv.build.Effort;
import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.TestCluster;
import dev.logkv.tests.cluster.harness.TestNode;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.PartitionSelectorException;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode;
import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServletRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.client.RedisException;
import org.redisson.config.Config;
import org.springframework.dao.QueryTimeoutException;
import org.springframework.data.redis.RedisSystemException;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.session.events.SessionExpiredEvent;

/** The libraries that support Redis Cluster, on three nodes whose leader is killed. */
@DisabledIfSystemProperty(named = "logkv.applications.server", matches = "redis")
@Tag("slow")
class FailoverTest {
    private static final int KILLS = Effort.of(2, 5);
    private static final int SHARDS = Effort.of(1, 3);

    /** Across slots, Spring Data Redis would rename a session with DUMP and RESTORE. */
    private static final String NAMESPACE = "{sessions}";

    @RegisterExtension final TestCluster cluster = new TestCluster();

    private List<String> addresses;

    /** Spring Session subscribes on any one node, so it needs the other nodes' events there. */
    @BeforeEach
    void start() {
        addresses =
                cluster.start(3, SHARDS, node -> node.set("localKeyspaceEvents", false)).stream()
                        .map(node -> "127.0.0.1:" + node.host().port())
                        .toList();
    }

    @Test
    void bullMq_leaderKilledRepeatedly_completesEveryAcknowledgedJob() {
        runBullMq(
                KILLS,
                load -> {
                    TestNode leader = leaderOf("{shop}");
                    leader.kill();
                    awaitProgress(load);
                    leader.restart();
                });
    }

    @Test
    void bullMq_writesWithAnUnknownOutcome_completesEveryAcknowledgedJob() {
        runBullMq(
                1,
                load -> {
                    TestNode leader = leaderOf("{shop}");
                    List<TestNode> followers =
                            cluster.nodes().stream().filter(node -> node != leader).toList();
                    followers.forEach(TestNode::pause);
                    load.awaitOutput("error: UNKNOWN");
                    followers.forEach(TestNode::resume);
                });
    }

    @Test
    void redisson_leaderKilled_keepsTheLock() {
        var config = new Config();
        config.useClusterServers()
                .setNodeAddresses(addresses.stream().map(a -> "redis://" + a).toList());
        RedissonClient holder = Redisson.create(config);
        RedissonClient rival = Redisson.create(config);
        try {
            RLock mine = holder.getLock("account");
            RLock other = rival.getLock("account");
            mine.lock();
            leaderOf("account").kill();

            assertThat(eventually(() -> other.tryLock())).isFalse();
            assertThat(eventually(mine::isHeldByCurrentThread)).isTrue();
            mine.unlock();
            assertThat(other.tryLock()).isTrue();
        } finally {
            holder.shutdown();
            rival.shutdown();
        }
    }

    @Test
    void springSession_leaderKilled_keepsTheSessionAndItsEvents() {
        var refresh =
                ClusterTopologyRefreshOptions.builder()
                        .enablePeriodicRefresh(Duration.ofSeconds(1));
        var options =
                ClusterClientOptions.builder()
                        .topologyRefreshOptions(refresh.build())
                        .nodeFilter(node -> !node.is(RedisClusterNode.NodeFlag.FAIL));
        var connections =
                new LettuceConnectionFactory(
                        new RedisClusterConfiguration(addresses),
                        LettuceClientConfiguration.builder()
                                .commandTimeout(Duration.ofSeconds(5))
                                .clientOptions(options.build())
                                .build());
        try (var application = new WebApplication(connections, NAMESPACE)) {
            Cookie cookie = application.logIn("ada");
            leaderOf(NAMESPACE).kill();

            assertThat(eventually(() -> application.attribute(cookie, PRINCIPAL_NAME_INDEX_NAME)))
                    .isEqualTo("ada");
            application.awaitSubscription();
            Cookie renewed = application.request(cookie, HttpServletRequest::changeSessionId);
            application.request(renewed, request -> request.getSession().setMaxInactiveInterval(1));
            application.awaitEvent(SessionExpiredEvent.class, "ada");
            assertThat(application.sessionCount("ada")).isZero();
        }
    }

    /** Injects a fault several times while jobs are added and processed. */
    private void runBullMq(int count, Consumer<Program> fault) {
        Path script = Project.bullMq().resolve("failover.js");
        ProcessBuilder command =
                Program.command("node", script, "run", String.join(",", addresses));
        try (var load = new Program(command, cluster.logs())) {
            for (int i = 0; i < count; i++) {
                awaitProgress(load);
                fault.accept(load);
                cluster.awaitSettled();
            }
            awaitProgress(load);
            String output = load.finish();
            assertThat(output).contains("all of those completed");
            output.lines()
                    .filter(line -> !line.startsWith("completed"))
                    .distinct()
                    .forEach(System.out::println);
        }
    }

    /** Waits until a running node serves a key. */
    private TestNode leaderOf(String key) {
        return Await.value(() ->
                cluster.runningNodes().stream()
                        .filter(node -> !node.call("EXISTS", key).isError())
                        .findAny()
                        .orElseThrow(() -> new AssertionError("no leader")));
    }

    /** Waits until at least 200 more jobs have completed. */
    private static void awaitProgress(Program load) {
        long hundreds = load.output().lines().filter(line -> line.startsWith("completed")).count();
        load.awaitOutput("completed " + (hundreds + 3) * 100 + "\n");
    }

    /** Repeats a call until its client has found the new leader. */
    private static <T> T eventually(Supplier<T> call) {
        return Await.value(() -> {
            try {
                return call.get();
            } catch (RedisException | QueryTimeoutException e) {
                throw new AssertionError(e);
            } catch (RedisSystemException e) {
                if (e.contains(PartitionSelectorException.class)) {
                    throw new AssertionError(e);
                }
                throw e;
            }
        });
    }
}
