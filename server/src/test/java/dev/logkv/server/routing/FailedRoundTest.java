package dev.logkv.server.routing;

import static dev.logkv.server.testing.FakeCluster.OTHER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.node.Stores;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.testing.FakeReplica.HeldCommit;
import dev.logkv.server.testing.TestNode;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests what clients see when a commit fails, or a replica stops leading. */
@Timeout(60)
@Tag("slow")
@Tag("portable")
class FailedRoundTest {
    private static final String MOVED_B = "-MOVED 3300 127.0.0.1:7001";
    private static final String UNKNOWN =
            "-UNKNOWN the write may or may not have been applied: no quorum";
    private static final String TRYAGAIN = "-TRYAGAIN the command was not applied: no quorum";
    private static final String INVALIDATE_ALL = ">[invalidate, _]";

    @RegisterExtension final TestNode node = new TestNode(3);

    @Test
    void undecidedRound_reportsOnlyWritesAsUnknown() throws Exception {
        node.run("SET b 1");
        assertThat(inFailedRound(true, "INCR b", "GET b", "PING", "SETNX b 2", "LPUSH b x"))
                .containsExactly(UNKNOWN, TRYAGAIN, "+PONG", TRYAGAIN, TRYAGAIN);
        node.expect("GET b", "1");
    }

    @Test
    void undecidedRound_ofADeposedLeader_neverRedirectsAWrite() throws Exception {
        node.replica(0).holdNextCommit();
        RespClient client = node.send("GET b", "MULTI", "SET b 1", "EXEC");
        HeldCommit commit = node.replica(0).awaitCommit();
        node.cluster().setLeader(0, OTHER);
        node.expect("GET b", MOVED_B);

        commit.fail(true);

        assertThat(client.read(4)).containsExactly(MOVED_B, "+OK", "+QUEUED", UNKNOWN);
    }

    @Test
    void rejectedRound_mayBeRepeated() throws Exception {
        assertThat(inFailedRound(false, "SET b 1", "GET b")).containsExactly(TRYAGAIN, TRYAGAIN);
    }

    @Test
    void rejectedRound_duringAnElection_isRedirectedToItsWinner() throws Exception {
        node.replica(0).holdNextCommit();
        RespClient client = node.send("SET b 1");
        HeldCommit commit = node.replica(0).awaitCommit();
        node.cluster().setLeader(0, null);
        commit.fail(false);
        node.run("PING", "PING");

        node.cluster().setLeader(0, OTHER);

        assertThat(client.read()).isEqualTo(MOVED_B);
    }

    @Test
    void abortedTransaction_needsACommitToo() throws Exception {
        node.run("WATCH b", "SET b 1", "MULTI");
        node.replica(0).holdNextCommit();
        node.client().send("EXEC").flush();
        node.replica(0).awaitCommit().fail(true);
        assertThat(node.client().read()).isEqualTo(TRYAGAIN);
    }

    @Test
    void watch_isDirtyAfterAFailureOrAnotherEpochOfItsShard() throws Exception {
        RespClient other = node.connect();
        other.run("WATCH a");

        node.run("WATCH b");
        inFailedRound(false, "GET {b}other");
        assertThat(node.run("MULTI", "EXEC")).isEqualTo("*nil");

        node.run("WATCH b");
        node.replica(0).setLeading(true);
        assertThat(node.run("MULTI", "SET b 1", "EXEC")).isEqualTo("*nil");

        node.run("WATCH b");
        node.cluster().observer().detach(node.replica(0)).join();
        node.cluster().observer().attach(node.replica(0));
        assertThat(node.run("MULTI", "SET b 1", "EXEC")).isEqualTo("*nil");

        other.run("MULTI");
        assertThat(other.run("EXEC")).isEqualTo("[]");
    }

    @Test
    void blockedClient_whoseLeaderChanges_isRedirected() {
        RespClient client = node.send("BLPOP b 0", "PING");
        node.awaitWaiting(1);
        node.cluster().setLeader(0, OTHER);
        assertThat(client.read(2)).containsExactly(MOVED_B, "+PONG");
    }

    @Test
    void blockedClient_whoseReplicaIsDetached_isRedirected() {
        RespClient client = node.send("BLPOP b 0");
        node.awaitWaiting(1);
        node.cluster().observer().detach(node.replica(0)).join();
        node.replica(0).store().close();
        node.cluster().setLeader(0, OTHER);

        assertThat(client.read()).isEqualTo(MOVED_B);
        assertThat(node.run("READONLY", "GET b")).isEqualTo(MOVED_B);
    }

    @Test
    void blockedClient_thatStartedInAFailedRound_seesWhatWasAppliedMeanwhile() throws Exception {
        Effects push = undecidedEffects("RPUSH b x");
        node.replica(0).holdNextCommit();
        RespClient client = node.send("BLPOP b 0.001");
        HeldCommit commit = node.replica(0).awaitCommit();

        node.replica(0).apply(push);
        commit.fail(true);

        assertThat(client.read()).isEqualTo("[b, x]");
    }

    @Test
    void resumedPop_inAnUndecidedRound_isUnknown() throws Exception {
        RespClient client = node.send("BLPOP b 0");
        node.awaitWaiting(1);
        node.run("GET b");
        assertThat(inFailedRound(true, "RPUSH b x")).containsExactly(UNKNOWN);
        assertThat(client.read()).isEqualTo(UNKNOWN);
    }

    @Test
    void timeout_onADeposedLeader_isNotReported() throws Exception {
        node.replica(0).holdNextCommit();
        RespClient client = node.send("BLPOP b 0.001");
        HeldCommit start = node.replica(0).awaitCommit();
        node.replica(0).holdNextCommit();
        start.succeed();
        node.replica(0).awaitCommit().fail(true);

        assertThat(client.read()).isEqualTo(TRYAGAIN);
        assertThat(client.run("BLPOP b 0.001")).isEqualTo("*nil");
    }

    @Test
    void cache_isInvalidatedWhenTheLeadershipEnds() {
        node.run("HELLO 3", "CLIENT TRACKING ON", "GET b");
        node.cluster().setLeader(0, OTHER);
        assertThat(node.client().read()).isEqualTo(INVALIDATE_ALL);
    }

    @Test
    void invalidation_fromAnotherShard_followsAPendingReply() throws Exception {
        node.run("SET b 1", "HELLO 3", "CLIENT TRACKING ON", "GET a");
        node.replica(0).holdNextCommit();
        node.client().send("GET", "b").flush();
        HeldCommit commit = node.replica(0).awaitCommit();
        node.cluster().setLeader(2, OTHER);
        node.connect().runUntil("INFO stats", info -> info.contains("tracking_total_keys:0"));

        commit.succeed();

        assertThat(node.client().read(2)).containsExactly("1", INVALIDATE_ALL);
    }

    @Test
    void sweep_commitsOnlyWhatItDeletes() throws Exception {
        node.run("SET b 1 PX 10");
        node.replica(0).holdNextCommit();
        node.advance(11);

        node.replica(0).awaitCommit().succeed();

        assertThat(Stores.counts(node.replica(0), 0).keys()).isZero();
        assertThat(node.replica(0).commits()).isEqualTo(2);
        assertThat(node.replica(1).commits()).isZero();
    }

    @Test
    void readOnlyConnection_onAFollower_readsWithoutCommitsOrWrites() {
        node.run("SET b 1", "SET {b}old 1 PX 10", "KV.PUT b k v", "KV.PUT b old v PX 10");
        node.cluster().setLeader(0, OTHER);
        node.expect("GET b", MOVED_B);
        long commits = node.replica(0).commits();
        node.replica(0).setAppliedMillis(TestServer.START_MILLIS + 11);

        assertThat(node.run("READONLY", "MGET b {b}old")).isEqualTo("[1, nil]");
        node.expect("KV.SCAN b", "[k, v]");
        node.expect("KV.GET b old", "nil");
        assertThat(node.run("MULTI", "GET b", "EXEC")).isEqualTo("[1]");
        node.expect("SET b 2", MOVED_B);
        node.expect("WATCH b", MOVED_B);

        assertThat(node.replica(0).commits()).isEqualTo(commits);
        assertThat(Stores.counts(node.replica(0), 0).keys()).isEqualTo(2);
        assertThat(node.replica(0).store().stats().snapshots()).isZero();
        assertThat(node.run("READWRITE", "GET b")).isEqualTo(MOVED_B);
    }

    @Test
    void readOnlyConnection_whileTheStoreChanges_seesOneStatePerCommand() throws Exception {
        node.run("MSET b 1 {b}2 1");
        List<Effects> states =
                List.of(undecidedEffects("MSET b 2 {b}2 2"), undecidedEffects("MSET b 3 {b}2 3"));
        node.cluster().setLeader(0, OTHER);
        node.run("READONLY");
        var done = new AtomicBoolean();
        Thread applier =
                Thread.ofPlatform()
                        .start(() -> {
                            while (!done.get()) {
                                states.forEach(node.replica(0)::apply);
                            }
                        });
        try {
            Object[] request = ("MGET" + " b {b}2".repeat(500)).split(" ");
            for (int i = 0; i < 30; i++) {
                assertThat(Set.copyOf(node.client().list(request))).hasSize(1);
            }
        } finally {
            done.set(true);
            applier.join();
        }
    }

    @Test
    void readOnlyConnection_withTracking_cachesNothingFromAFollower() {
        node.cluster().setLeader(0, OTHER);
        node.expect("GET b", MOVED_B);
        assertThat(node.run("HELLO 3", "READONLY", "CLIENT TRACKING ON", "GET b")).isEqualTo("_");
        assertThat(node.client().read()).isEqualTo(">[invalidate, [b]]");
    }

    /** Runs a pipeline in one round of shard 0 that fails, and returns the replies. */
    private List<String> inFailedRound(boolean isUndecided, String... commands) throws Exception {
        node.replica(0).holdNextCommit();
        RespClient client = node.send(commands);
        node.replica(0).awaitCommit().fail(isUndecided);
        return client.read(commands.length);
    }

    /** Returns the effects of a command on shard 0, which are not applied. */
    private Effects undecidedEffects(String command) throws Exception {
        node.replica(0).holdNextCommit();
        RespClient client = node.send(command);
        HeldCommit commit = node.replica(0).awaitCommit();
        commit.fail(true);
        assertThat(client.read()).isEqualTo(UNKNOWN);
        return commit.effects();
    }
}
