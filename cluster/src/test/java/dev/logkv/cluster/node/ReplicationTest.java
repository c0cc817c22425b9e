package dev.logkv.cluster.node;

import static dev.logkv.cluster.node.TestNode.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.logkv.Compression;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.cluster.base.DurableFiles;
import dev.logkv.cluster.placement.Planner;
import dev.logkv.cluster.replica.Entry;
import dev.logkv.cluster.replica.ShardReplica;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.NotCommittedException;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.Replica.Freshness;
import dev.logkv.server.spi.Write;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests one shard on three nodes. The tests share the cluster, and leave it healthy. */
@Tag("slow")
class ReplicationTest {
    private static final int IMPORTED_KEYS = 1_000;

    @TempDir static Path root;
    private static TestCluster cluster;

    @BeforeAll
    static void foundFromAnExistingStore() {
        // The nodes do not compress, but must read the tables of this store and of its snapshots.
        Options compressed = Options.builder().compression(Compression.LZ4).build();
        try (LogKV store = LogKV.open(root.resolve("0"), compressed)) {
            IntStream.range(0, IMPORTED_KEYS)
                    .forEach(i ->
                            store.bucket(TestNode.BUCKET).put(bytes("old" + i), bytes("v" + i)));
            store.flush();
        }
        cluster = new TestCluster(root, 0).grow(2);
    }

    @Test
    void round_withAPartThatExceedsAnEntry_reachesAllReplicas() {
        byte[] large = new byte[5 << 20];
        new Random(1).nextBytes(large);
        TestNode leader = cluster.leader(0);
        Replica replica = leader.replica(0);

        assertThat(replica.beginRound(leader.millis())).isNotNull();
        replica.commitPart(TestNode.put("part", large, Write.NO_DEADLINE));
        replica.commit(TestNode.put("rest", bytes("v"), Write.NO_DEADLINE)).join();

        cluster.assertConverges(0);
        assertThat(cluster.followers(0).getFirst().get(0, "part")).isEqualTo(large);
    }

    @AfterAll
    static void close() {
        cluster.close();
    }

    @AfterEach
    void replicasAreEqual() {
        cluster.awaitSettled();
        cluster.assertConverges(0);
    }

    @Test
    void join_clusterFoundedFromAStore_getsAllOfItsData() {
        for (TestNode node : cluster.nodes) {
            IntStream.range(0, IMPORTED_KEYS)
                    .forEach(i -> assertThat(node.get(0, "old" + i)).isEqualTo(bytes("v" + i)));
        }
    }

    @Test
    void handOver_leader_passesTheLeadershipAndNeverTakesItBack() {
        TestNode leader = cluster.put(0, "before", "handover");

        leader.cluster().handOver();

        assertThat(leader.replica(0).beginRound(leader.millis())).isNull();
        assertThat(cluster.leader(0).get(0, "before")).isEqualTo(bytes("handover"));
        leader.close();
        leader.restart();
    }

    @Test
    void catchUp_rightAfterAWrite_appliesItOnEachFollower() {
        List<TestNode> followers = cluster.followers(0);
        for (int i = 0; i < 20; i++) {
            TestNode follower = followers.get(i % 2);
            cluster.put(0, "version", "v" + i);

            assertThat(follower.replica(0).catchUp().join()).isEqualTo(Freshness.CURRENT);

            assertThat(follower.get(0, "version")).isEqualTo(bytes("v" + i));
        }
    }

    @Test
    void catchUp_thatCannotApplyWhatItsLeaderHas_isBehindUntilItCan() {
        TestNode follower = cluster.followers(0).getFirst();
        ShardReplica replica = follower.shard(0);
        synchronized (replica.replicaStore()) { // as if its disk hung
            cluster.put(0, "unapplied", "v");

            cluster.await(() -> replica.catchUp().join() == Freshness.BEHIND);
        }

        cluster.await(() -> replica.catchUp().join() == Freshness.CURRENT);

        assertThat(follower.get(0, "unapplied")).isEqualTo(bytes("v"));
    }

    @Test
    void trackReplication_countsAFollowerOnlyOnceItHasAppliedTheWrite() {
        List<TestNode> followers = cluster.followers(0);
        for (int i = 0; i < 10; i++) {
            IntSupplier count = cluster.put(0, "counted", "v" + i).replica(0).trackReplication();

            cluster.await(() -> count.getAsInt() == 2);

            for (TestNode follower : followers) {
                assertThat(follower.get(0, "counted")).isEqualTo(bytes("v" + i));
            }
        }
    }

    @Test
    void catchUp_withoutALeader_waitsOnlyOnce_andIsCurrentAgainAfterAnElection() {
        TestNode survivor = cluster.followers(0).getFirst();
        List<TestNode> others = cluster.nodes.stream().filter(node -> node != survivor).toList();
        cluster.await(() -> survivor.view().tracker().isCurrent(survivor.id(), 0));
        Replica replica = survivor.replica(0);
        Replica closed = others.getFirst().replica(0);
        IntSupplier stopped = closed.trackReplication();
        TestNode.closeAll(others);
        assertThat(closed.catchUp().join()).isEqualTo(Freshness.BEHIND);
        assertThatThrownBy(stopped::getAsInt).hasMessage("the replica has stopped");

        CompletableFuture<?> first = replica.catchUp();
        survivor.skip(Duration.ofSeconds(1));

        assertThat(first.join()).isEqualTo(Freshness.CUT_OFF);
        assertThat(replica.catchUp().getNow(null)).isEqualTo(Freshness.CUT_OFF);
        others.forEach(TestNode::restart);
        cluster.put(0, "healed", "v");
        cluster.await(() -> replica.catchUp().join() == Freshness.CURRENT);
        assertThat(survivor.get(0, "healed")).isEqualTo(bytes("v"));
    }

    @Test
    void catchUp_afterARestart_isBehindUntilALeaderHasAnswered() {
        TestNode restarted = cluster.followers(0).getFirst();
        List<TestNode> others = cluster.nodes.stream().filter(node -> node != restarted).toList();
        restarted.close();
        cluster.put(0, "missed", "v");
        TestNode.closeAll(others);
        restarted.restart();
        cluster.await(() -> restarted.replica(0) != null);

        CompletableFuture<?> first = restarted.replica(0).catchUp();
        restarted.skip(Duration.ofSeconds(1));

        assertThat(first.join()).isEqualTo(Freshness.BEHIND);
        others.forEach(TestNode::restart);
        cluster.await(() -> restarted.replica(0).catchUp().join() == Freshness.CURRENT);
        assertThat(restarted.get(0, "missed")).isEqualTo(bytes("v"));
    }

    @Test
    void commit_largestEffects_keepsTheLeader() {
        TestNode leader = cluster.leader(0);
        long term = leader.shard(0).group().term();
        Effects largest =
                TestNode.put(
                        "k",
                        new byte[(int) leader.replica(0).bytesMax() - Write.OVERHEAD_BYTES - 1],
                        Write.NO_DEADLINE);

        assertThat(largest.bytes()).isEqualTo(leader.replica(0).bytesMax());
        assertThat(leader.tryCommit(0, largest)).isTrue();
        assertThat(leader.shard(0).group().term()).isEqualTo(term);
        cluster.put(0, "k", "small again");
    }

    @Test
    void commit_withoutMajority_isUndecidedAndMayStillBeApplied() {
        TestNode leader = cluster.leader(0);
        List<TestNode> followers = cluster.followers(0);
        Replica replica = leader.replica(0);
        replica.beginRound(leader.millis());
        TestNode.closeAll(followers);

        CompletableFuture<Void> commit =
                replica.commit(TestNode.put("undecided", bytes("v"), Write.NO_DEADLINE));
        leader.skip(Duration.ofSeconds(5));
        Throwable failure = commit.handle((_, e) -> e).join();
        // If closing was slow, the leader had stepped down before it could append the entry.
        boolean isUndecided = ((NotCommittedException) failure).isUndecided();
        followers.getFirst().restart();
        assertThat(cluster.leader(0).get(0, "undecided"))
                .isEqualTo(isUndecided ? bytes("v") : null);
        followers.getLast().restart();
    }

    @Test
    void commit_roundThatMissedAnEntry_isSkippedOnAllReplicas() {
        TestNode leader = cluster.leader(0);
        ShardReplica replica = leader.shard(0);
        long epoch = replica.beginRound(leader.millis()).epoch();
        var basis =
                new Entry.Basis(
                        replica.group().term(), replica.replicaStore().applied().accepted());
        replica.commitAndWait(
                new Entry.Round(
                        basis,
                        leader.millis(),
                        TestNode.put("race", bytes("first"), Write.NO_DEADLINE).buckets()));

        Throwable failure =
                replica.commit(TestNode.put("race", bytes("stale"), Write.NO_DEADLINE))
                        .handle((_, e) -> e)
                        .join();

        assertThat(((NotCommittedException) failure).isUndecided()).isFalse();
        assertThat(leader.get(0, "race")).isEqualTo(bytes("first"));
        assertThat(replica.beginRound(leader.millis()).epoch()).isNotEqualTo(epoch);
    }

    @Test
    void restart_behindThePurgedLogWhileTheThirdIsDown_catchesUpBySnapshot() {
        TestNode follower = cluster.followers(0).getFirst();
        UUID storeId = follower.replica(0).store().storeId();
        follower.close();
        for (int i = 0; i < 4; i++) {
            cluster.commit(0, TestNode.put("filler", new byte[600_000], Write.NO_DEADLINE));
        }
        cluster.put(0, "filler", "last");
        for (TestNode node : cluster.running()) {
            ShardReplica replica = node.shard(0);
            replica.replicaStore().sync();
            replica.group().purge(replica.replicaStore().synced().index()).join();
        }
        TestNode third = cluster.followers(0).getFirst();
        third.close();

        follower.restart();

        cluster.assertConverges(0);
        assertThat(follower.replica(0).store().storeId()).isNotEqualTo(storeId);
        third.restart();
    }

    @Test
    void compact_corruptValueOnARunningFollower_rebuildsItsStore() throws IOException {
        String value = "will be corrupt".repeat(10_000);
        cluster.put(0, "corrupt", value);
        cluster.assertConverges(0);
        TestNode follower = cluster.followers(0).getFirst();
        Replica before = follower.replica(0);
        follower.corrupt(0, "will be");

        var _ = catchThrowable(before.store()::compact); // it fails if the rebuild is faster

        cluster.await(() -> follower.replica(0) != before && follower.replica(0) != null);
        assertThat(follower.get(0, "corrupt")).isEqualTo(bytes(value));
    }

    @Test
    void placement_committedUnknownToItsProposer_reachesAllNodes() {
        ClusterNode leader = cluster.leader(0).cluster();
        var planner = new Planner(leader.view().placement(), _ -> true);
        planner.configure("orphan", "value");

        leader.replica(0).commitAndWait(new Entry.Place(planner.result()));

        cluster.await(() ->
                cluster.nodes.stream()
                        .allMatch(node -> node.view().placement().equals(planner.result())));
    }

    @Test
    void restart_storeWrittenByAnotherProgram_isRebuilt() {
        TestNode follower = cluster.followers(0).getFirst();
        follower.close();
        try (LogKV store = LogKV.open(follower.shardPath(0, "store"))) {
            store.bucket(TestNode.BUCKET).put(bytes("foreign"), bytes("write"));
        }

        follower.restart();
        cluster.assertConverges(0);

        assertThat(follower.get(0, "foreign")).isNull();
    }

    @Test
    void restart_intactStoreAfterManualCompactions_isKept() {
        TestNode follower = cluster.followers(0).getFirst();
        LogKV store = follower.replica(0).store();
        UUID storeId = store.storeId();
        store.compactRange(store.findBucket(TestNode.BUCKET), Range.all());
        store.compact();
        follower.close();
        cluster.put(0, "missed", "v");

        follower.restart();
        cluster.assertConverges(0);

        assertThat(follower.replica(0).store().storeId()).isEqualTo(storeId);
    }

    @Test
    void restart_withoutItsRaftFiles_losesItsVoteBeforeItStarts() throws IOException {
        TestNode leader = cluster.leader(0);
        TestNode follower = cluster.followers(0).getFirst();
        follower.close();
        DurableFiles.deleteTree(follower.shardPath(0, "raft"));
        long configured = leader.shard(0).configuration().index();

        follower.restart();
        cluster.await(() -> follower.replica(0) != null);

        // Removing a voter takes two entries.
        assertThat(follower.shard(0).configuration().index()).isGreaterThan(configured + 1);
    }

    /** Ratis leaves empty vote files if the disks are full during an election. */
    @Test
    void restart_allVoteFilesEmpty_continuesInALaterTerm() throws IOException {
        TestNode leader = cluster.put(0, "before", "1");
        long term = leader.shard(0).group().term();
        cluster.assertConverges(0);
        String voteFile = "raft/" + leader.files(0).shard().group() + "/current/raft-meta";
        List<TestNode> nodes = cluster.running();
        TestNode.closeAll(nodes);
        for (TestNode node : nodes) {
            Files.write(node.shardPath(0, voteFile), new byte[0]);
        }

        for (TestNode node : nodes) {
            node.restart();
            cluster.await(() -> node.shard(0) != null);
            assertThat(node.shard(0).group().term()).isGreaterThan(term);
        }

        assertThat(cluster.put(0, "after", "2").get(0, "before")).isEqualTo(bytes("1"));
    }

    @Test
    void follower_cannotMarkANewTerm_fails(@TempDir Path directory) throws IOException {
        try (TestCluster own = new TestCluster(directory, 1).grow(2)) {
            List<TestNode> followers = own.followers(0);
            TestNode failing = followers.getFirst();
            TestNode leader = own.leader(0);
            long term = leader.shard(0).group().term();
            String marker = "raft/" + failing.files(0).shard().group() + "/current/term-";
            for (int later = 1; later <= 100; later++) {
                Files.createDirectory(failing.shardPath(0, marker + (term + later)));
            }

            while (leader.shard(0).group().term() == term) {
                leader.shard(0).group().transferLeadership(followers.getLast().id(), 1_000).join();
            }

            assertThat(failing.ended.join()).contains("cannot record the Raft term");
        }
    }

    @Test
    void join_wipedNodeAtItsOldAddress_replacesTheMemberUnderANewId() throws IOException {
        TestNode follower = cluster.followers(0).getFirst();
        String oldId = follower.id();
        follower.close();
        DurableFiles.deleteTree(follower.directory);

        assertThatThrownBy(follower::restart).hasMessageContaining("does not belong to a member");
        follower.skip(Duration.ofSeconds(2)); // until the old member counts as unreachable
        follower.join(cluster.leader(0));
        cluster.awaitSettled();

        assertThat(cluster.leader(0).shard(0).configuration().voters())
                .hasSize(3)
                .contains(follower.id())
                .doesNotContain(oldId);
    }

    @Test
    void beginRound_clockFarFromTheMajority_usesTheirTimeUntilAnotherNodeLeads() {
        TestNode leader = cluster.leader(0);

        leader.clockOffsetMillis.set(Duration.ofDays(1).toMillis());

        cluster.put(0, "late", "v");
        cluster.await(() -> cluster.leader(0) != leader);
        TestNode successor = cluster.leader(0);
        assertThat(successor.replica(0).appliedMillis()).isLessThanOrEqualTo(successor.millis());
        leader.clockOffsetMillis.set(0);
    }

    @Test
    void publish_messages_reachTheOtherNodesInOrder() {
        TestNode sender = cluster.nodes.getFirst();
        List<String> sent = IntStream.range(0, 500).mapToObj(Integer::toString).toList();

        sent.forEach(text ->
                sender.cluster().publish(new Cluster.Publication(bytes("c"), bytes(text), false)));

        for (TestNode receiver : cluster.nodes.subList(1, 3)) {
            cluster.await(() -> receiver.publications.size() >= sent.size());
            assertThat(receiver.publications)
                    .map(each -> new String(each.payload(), StandardCharsets.UTF_8))
                    .isEqualTo(sent);
        }
        assertThat(sender.publications).isEmpty();
    }

    @Test
    void configure_onAFollower_isVisibleThereAndReachesAllNodes() {
        TestNode follower = cluster.followers(0).getFirst();

        follower.cluster().configure("name", "value").join();

        assertThat(follower.cluster().topology().settings()).containsEntry("name", "value");
        cluster.awaitSettled();
        assertThat(cluster.nodes)
                .allMatch(node -> node.cluster().topology().settings().containsKey("name"));
    }
}
