package dev.logkv.tests.cluster.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Compression;
import dev.logkv.LogKV;
import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.build.InSuite;
import dev.logkv.testkit.RespClient;
import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.TestCluster;
import dev.logkv.tests.cluster.harness.TestNode;
import dev.logkv.tests.cluster.history.HistoryChecker;
import dev.logkv.tests.cluster.history.Operation;
import dev.logkv.tests.cluster.workload.Workload;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Upgrades a cluster that an earlier release has founded, node by node and under load. */
@InSuite("upgrade")
class UpgradeTest {
    /** The rounds of acknowledged writes that each combination of releases must serve. */
    private static final int ROUNDS = Effort.of(4, 20);

    /** The reads from each follower at the end of a phase. */
    private static final int QUIET_READS = 10;

    private final Release release = new Release();

    @RegisterExtension final TestCluster cluster = new TestCluster(release::newHost);

    private final SplittableRandom random = new SplittableRandom(Effort.seed(1));
    private Workload workload;
    private int shards;

    @AfterEach
    void stopClients() {
        if (workload != null) {
            workload.close();
        }
    }

    @Test
    void oneShard_upgradedBetweenFailovers_keepsEveryWrite() throws IOException {
        Budget budget = Budget.start(1);
        List<TestNode> nodes = found(1);
        upgrade(nodes.get(0));
        for (int round = 0; budget.allows(round); round++) {
            failOverTo(true);
            Await.until(() -> assertThat(compactedVersions(nodes.get(0))).containsOnly(5));
            failOverTo(false);
            check("one node upgraded");
        }

        upgrade(nodes.get(1));
        failOverTo(false);
        failOverTo(true);
        upgrade(nodes.get(2));
        setPeers();
        Await.until(() -> assertThat(compactedVersions(nodes.get(2))).containsOnly(5));
        check("all nodes upgraded");
    }

    @Test
    void searchIndex_changedDuringTheUpgrade_answersAlikeOnAllNodes() throws IOException {
        List<TestNode> nodes = found(1);
        try (var documents = new IndexedDocuments(nodes)) {
            upgrade(nodes.get(0));
            failOverTo(true);
            documents.check(() -> check("a new leader indexes for old nodes"));
            upgrade(nodes.get(1));
            failOverTo(false);
            documents.check(() -> check("an old leader indexes for new nodes"));
            upgrade(nodes.get(2));
            documents.check(() -> check("all nodes upgraded with their index"));
        }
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
        nodes.subList(0, 2).forEach(UpgradeTest::compactedVersions);
        joinAsOldNode(nodes.get(2), nodes.get(0));
        check("an old node has copied from new ones after its upgrade");

        setPeers();
        nodes.forEach(this::upgrade);
        nodes.get(0).wipe();
        nodes.get(0).restart();
        awaitService();
        check("all nodes upgraded, and an empty one has found its peers");
    }

    @Test
    void zstd_enabledDuringTheUpgrade_isCopiedByAnOldNodeAfterItsUpgrade() throws IOException {
        List<TestNode> nodes = found(1);
        for (TestNode node : nodes.subList(0, 2)) {
            upgrade(node.set("compression", Compression.ZSTD));
            Await.until(() -> assertThat(compactedVersions(node)).containsOnly(5));
            assertThat(LogKV.compressionOf(node.store(0))).isEqualTo(Compression.ZSTD);
        }
        awaitService();
        check("an old node follows nodes with Zstandard");

        TestNode last = nodes.get(2);
        joinAsOldNode(last, nodes.get(0));
        assertThat(LogKV.compressionOf(last.store(0))).isEqualTo(Compression.ZSTD);
        check("the upgraded node has copied tables with Zstandard");
    }

    private List<TestNode> found(int shardCount) throws IOException {
        shards = shardCount;
        TestNode founder = release.start(cluster.newNode(), "--cluster-init --shards " + shards);
        release.start(cluster.newNode(), "--join " + address(founder));
        release.start(cluster.newNode(), "--join " + address(founder));
        cluster.awaitSettled();
        assertThat(cluster.nodes()).noneMatch(Release::isUpgraded);
        workload = new Workload(cluster, Effort.seed(1));
        workload.start();
        awaitService();
        return cluster.nodes();
    }

    private void upgrade(TestNode node) {
        node.terminate();
        node.restart();
        awaitService();
    }

    /** Lets an empty node of the earlier release join, which must be upgraded to get its copies. */
    private void joinAsOldNode(TestNode node, TestNode upgraded) throws IOException {
        node.wipe();
        release.start(node, "--join " + address(upgraded));
        Await.until(() -> assertThat(node.log()).contains("upgrade this node first"));
        upgrade(node);
    }

    private void setPeers() {
        String peers =
                cluster.nodes().stream()
                        .map(node -> address(node) + "@" + node.host().raftPort())
                        .collect(Collectors.joining(","));
        cluster.nodes().forEach(node -> node.set("peers", shards + "," + peers));
    }

    /**
     * Kills and restarts leaders until one of the wanted release has won and served. The other
     * release's follower misses some writes first, so that it rarely wins.
     */
    private void failOverTo(boolean upgraded) throws IOException {
        for (int kills = 0; Release.isUpgraded(cluster.leader(0)) != upgraded; kills++) {
            assertThat(kills).as("elections that the other release has won").isLessThan(20);
            TestNode leader = cluster.leader(0);
            List<TestNode> rivals =
                    cluster.followers(0).stream()
                            .filter(node -> Release.isUpgraded(node) != upgraded)
                            .limit(1)
                            .toList();
            rivals.forEach(TestNode::pause);
            awaitWrites();
            leader.kill();
            rivals.forEach(TestNode::resume);
            awaitWrites();
            if (upgraded) {
                release.start(leader, "");
            } else {
                leader.restart();
            }
            awaitService();
        }
    }

    private void awaitLeadersOfBothReleases() {
        Await.until(() ->
                assertThat(
                                IntStream.range(0, shards)
                                        .mapToObj(cluster::leader)
                                        .map(Release::isUpgraded))
                        .contains(true, false));
        awaitService();
    }

    /**
     * Waits as an operator would before the next node, and then for acknowledged writes and for
     * followers that serve reads.
     */
    private void awaitService() {
        cluster.awaitSettled();
        for (TestNode node : cluster.nodes()) {
            Await.until(() -> assertThat(node.status().text()).contains("health=healthy ready=1"));
        }
        awaitWrites();
        workload.quietly(() -> workload.awaitFollowers(UpgradeTest::canBeCurrent));
        checkRanks();
    }

    /** Changes a sorted set of shard 0, whose rank tree only the earlier release stores. */
    private void checkRanks() {
        var changes = new StringBuilder("ZADD b");
        for (int i = 0; i < 1000; i++) {
            changes.append(' ')
                    .append(random.nextInt(500))
                    .append(" m")
                    .append(random.nextInt(3000));
        }
        Await.until(() -> assertThat(cluster.leader(0).run(changes.toString())).startsWith(":"));
        cluster.nodes().forEach(node -> Await.until(() -> assertRanks(node)));
    }

    private static void assertRanks(TestNode node) {
        try (RespClient connection = node.connect()) {
            connection.run("READONLY");
            String all = connection.run("ZRANGE b 0 -1");
            assertThat(all).startsWith("[m");
            String[] members = all.substring(1, all.length() - 1).split(", ", -1);
            for (int rank = members.length / 2; rank < members.length; rank += 200) {
                assertThat(connection.call("ZRANK", "b", members[rank])).isEqualTo(":" + rank);
            }
        }
    }

    /** An earlier release may neither ask for a read index nor answer such a request. */
    private static boolean canBeCurrent(TestNode follower, TestNode leader) {
        return Release.isUpgraded(follower) && Release.isUpgraded(leader);
    }

    private void awaitWrites() {
        for (int i = 0; i < ROUNDS; i++) {
            long now = workload.now();
            Await.until(() -> workload.assertProgressSince(now));
        }
    }

    /** Checks the history since the last check, the keys of earlier ones, and the digests. */
    private void check(String phase) {
        if (cluster.nodes().stream().allMatch(Release::isUpgraded)) {
            workload.expectCurrentFollowers();
        }
        workload.quietly(() -> workload.readOwnWrites(QUIET_READS));
        List<Operation> history = workload.finish();
        workload.allowStaleReads();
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

    private static String address(TestNode node) {
        return node.host().address() + ":" + node.host().port();
    }

    /** Compacts a node, and returns the format versions of the tables of its shard 0. */
    private static List<Integer> compactedVersions(TestNode node) {
        assertThat(node.call("KV.COMPACT", "START").isError()).isFalse();
        Await.until(() -> assertThat(node.run("KV.COMPACT STATUS")).contains("done"));
        var versions = new ArrayList<Integer>();
        try (var tables = Files.newDirectoryStream(node.store(0), "*.table")) {
            for (Path table : tables) {
                try (InputStream in = Files.newInputStream(table)) {
                    byte[] header = in.readNBytes(11);
                    if (header.length == 11) { // or the table is being written
                        versions.add((int) header[10]);
                    }
                } catch (NoSuchFileException _) {
                    // A compaction has replaced it.
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return versions;
    }
}
