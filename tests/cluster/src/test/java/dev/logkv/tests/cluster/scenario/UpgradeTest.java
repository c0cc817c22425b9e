package dev.logkv.tests.cluster.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.Connection;
import dev.logkv.tests.cluster.harness.TestCluster;
import dev.logkv.tests.cluster.harness.TestNode;
import dev.logkv.tests.cluster.history.HistoryChecker;
import dev.logkv.tests.cluster.history.Operation;
import dev.logkv.tests.cluster.workload.Workload;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Upgrades a cluster that an earlier release has founded, node by node and under load. */
@EnabledIfSystemProperty(
        named = "logkv.upgrade",
        matches = "true",
        disabledReason = "suite upgrade")
class UpgradeTest {
    /** The rounds of acknowledged writes that each combination of releases must serve. */
    private static final int ROUNDS = 20;

    private final Release release =
            new Release(System.getProperty("logkv.upgrade.from", "b4c48763"));

    @RegisterExtension final TestCluster cluster = new TestCluster(release::newHost);

    private Workload workload;
    private int shards;

    @AfterEach
    void stopClients() {
        if (workload != null) {
            workload.close();
        }
    }

    @Test
    void oneShard_upgradedAndTakenBack_keepsEveryWrite() throws IOException {
        List<TestNode> nodes = found(1);
        upgrade(nodes.get(0));
        failOverTo(true);
        failOverTo(false);
        downgrade(nodes.get(0));
        check("one node upgraded and taken back");

        upgrade(nodes.get(0));
        upgrade(nodes.get(1));
        failOverTo(false);
        failOverTo(true);
        assertThat(cluster.leader(0).run("SELECT 1")).contains("not allowed");
        upgrade(nodes.get(2));
        Await.until(() -> assertThat(inDatabase1("SET k v")).isEqualTo("+OK"));
        restartWithPeers();
        check("all nodes upgraded");

        TestNode late = cluster.newNode();
        assertThatThrownBy(() -> release.start(late, "--join " + address(nodes.get(0))))
                .hasMessageContaining("admits no node of an earlier release");
        cluster.discard(late);
        for (TestNode node : nodes) {
            downgrade(node);
        }
        assertThat(cluster.leader(0).run("SELECT 1")).contains("not allowed");
        check("all nodes taken back");

        nodes.forEach(this::upgrade);
        assertThat(inDatabase1("GET k")).isEqualTo("v");
        check("all nodes upgraded again");
    }

    @Test
    void threeShards_disksReplacedDuringTheUpgrade_keepEveryWrite() throws IOException {
        List<TestNode> nodes = found(3);
        upgrade(nodes.get(1));
        awaitLeadersOfBothReleases();
        nodes.get(1).wipe();
        nodes.get(1).join(nodes.get(0));
        awaitService();
        check("a new node has copied from old ones");

        upgrade(nodes.get(0));
        awaitLeadersOfBothReleases();
        nodes.get(2).wipe();
        release.start(nodes.get(2), "--join " + address(nodes.get(0)));
        awaitService();
        check("an old node has copied from new ones");

        upgrade(nodes.get(2));
        restartWithPeers();
        nodes.get(0).wipe();
        nodes.get(0).restart();
        awaitService();
        check("all nodes upgraded, and an empty one has found its peers");
    }

    private List<TestNode> found(int shardCount) throws IOException {
        shards = shardCount;
        TestNode founder = release.start(cluster.newNode(), "--cluster-init --shards " + shards);
        release.start(cluster.newNode(), "--join " + address(founder));
        release.start(cluster.newNode(), "--join " + address(founder));
        cluster.awaitSettled();
        assertThat(cluster.nodes()).noneMatch(UpgradeTest::isUpgraded);
        workload = new Workload(cluster, 1);
        workload.start();
        awaitService();
        return cluster.nodes();
    }

    private void upgrade(TestNode node) {
        node.terminate();
        node.restart();
        awaitService();
    }

    private void downgrade(TestNode node) throws IOException {
        node.terminate();
        release.start(node, "");
        awaitService();
    }

    private void restartWithPeers() {
        String peers =
                cluster.nodes().stream()
                        .map(node -> address(node) + "@" + node.host().raftPort())
                        .collect(Collectors.joining(","));
        cluster.nodes().forEach(node -> upgrade(node.set("peers", shards + "," + peers)));
    }

    /** Kills and restarts leaders until one of the wanted release has won and served. */
    private void failOverTo(boolean upgraded) throws IOException {
        for (int kills = 0; isUpgraded(cluster.leader(0)) != upgraded; kills++) {
            assertThat(kills).as("elections that the other release has won").isLessThan(20);
            TestNode leader = cluster.leader(0);
            leader.kill();
            if (upgraded) {
                release.start(leader, "");
            } else {
                leader.restart();
            }
            awaitService();
        }
    }

    private void awaitLeadersOfBothReleases() {
        Await.until(
                () ->
                        assertThat(
                                        IntStream.range(0, shards)
                                                .mapToObj(cluster::leader)
                                                .map(UpgradeTest::isUpgraded))
                                .contains(true, false));
        awaitService();
    }

    /** Waits as an operator would before the next node, and then for acknowledged writes. */
    private void awaitService() {
        cluster.awaitSettled();
        for (TestNode node : cluster.nodes()) {
            if (isUpgraded(node)) {
                Await.until(
                        () -> assertThat(node.status().text()).contains("health=healthy ready=1"));
            }
        }
        for (int i = 0; i < ROUNDS; i++) {
            long now = workload.now();
            Await.until(() -> workload.assertProgressSince(now));
        }
    }

    /** Checks the history since the last check, the keys of earlier ones, and the digests. */
    private void check(String phase) {
        List<Operation> history = workload.finish();
        assertThat(HistoryChecker.check(history)).as(phase).isEmpty();
        assertThat(workload.surprises()).as(phase).isEmpty();
        workload.assertFinishedPhasesUnchanged();
        assertThat(cluster.assertEqualDigests()).isEqualTo(3 * shards);
        System.out.println(
                phase
                        + ": "
                        + history.stream()
                                .collect(
                                        Collectors.groupingBy(
                                                Operation::outcome,
                                                TreeMap::new,
                                                Collectors.counting())));
        workload.start();
    }

    private String inDatabase1(String command) {
        try (Connection connection = cluster.leader(0).connect()) {
            assertThat(connection.run("SELECT 1")).isEqualTo("+OK");
            return connection.run(command);
        }
    }

    private static boolean isUpgraded(TestNode node) {
        return node.status().cluster().fields().containsKey("ready");
    }

    private static String address(TestNode node) {
        return node.host().address() + ":" + node.host().port();
    }
}
