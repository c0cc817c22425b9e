package dev.logkv.server.routing;

import static dev.logkv.server.testing.FakeCluster.OTHER;
import static dev.logkv.server.testing.FakeCluster.SELF;
import static dev.logkv.server.testing.FakeCluster.THIRD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.testing.AclFiles;
import dev.logkv.server.testing.FakeCluster;
import dev.logkv.server.testing.FakeReplica.HeldCommit;
import dev.logkv.server.testing.TestNode;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what the clients of a node with a Sentinel name see. */
@Timeout(60)
@Tag("slow")
@Tag("portable")
class SentinelTest {
    private static final String ADDRESS = "SENTINEL GET-MASTER-ADDR-BY-NAME jobs";
    private static final String READONLY =
            "-READONLY this node is not the primary; SENTINEL MASTERS names it\r\n";

    @RegisterExtension final TestNode node = new TestNode(1);

    @BeforeEach
    void start() {
        node.restart(1, options -> options.sentinelName("jobs"));
    }

    @Test
    void queries_describeTheLeaderAndTheOtherNodes() {
        node.cluster().setLeader(0, OTHER);

        node.expect(ADDRESS, "[127.0.0.1, 7001]");
        node.expect(ADDRESS + "2", "*nil");
        node.expect("SENTINEL MYID", SELF);
        node.expect("SENTINEL REPLICAS mail", "-ERR No such master with that name");
        assertThat(node.run("SENTINEL MASTERS"))
                .startsWith("[[name, jobs, ip, 127.0.0.1, port, 7001,")
                .contains("flags, master,", "num-other-sentinels, 2, quorum, 2");
        node.expect("SENTINEL SLAVES jobs", "[]");
        assertThat(node.run("SENTINEL SENTINELS jobs"))
                .contains("port, 7001", "port, 7002")
                .doesNotContain("7000");
        assertThat(node.run("SENTINEL CKQUORUM jobs")).startsWith("+OK 3 usable");
        assertThat(node.run("HELLO 3")).contains("standalone", "replica");
        assertThat(node.run("SENTINEL MASTER jobs")).startsWith("%");
        assertThat(node.run("INFO")).contains("role:slave", "cluster_enabled:0");
        node.expect("CLUSTER MYID", SELF);
    }

    @Test
    void queries_duringAnElection_waitForItsWinner() {
        node.cluster().setLeader(0, null);
        RespClient client = node.send(ADDRESS, "ROLE");
        node.awaitWaiting(1);
        node.cluster().setLeader(0, SELF);
        assertThat(client.read()).isEqualTo("[127.0.0.1, 7000]");
        assertThat(client.read()).startsWith("[master");
    }

    @Test
    void nodeWithoutALeader_namesNoMasterAndClosesItsClients() throws IOException {
        RespClient served = node.connect();
        served.run("GET k");
        node.cluster().setLeader(0, null);
        RespClient client = node.send(ADDRESS);
        node.awaitWaiting(1);
        node.advance(3_000);

        assertThat(client.read()).isEqualTo("*nil");
        assertThat(node.run("SENTINEL MASTERS")).contains("s_down,o_down");
        assertThat(node.run("ROLE")).startsWith("[slave");
        assertThat(rest(served)).isEmpty();
        assertThat(rest(node.send("GET k"))).isEqualTo(READONLY);
    }

    @Test
    void newLeader_isAnnouncedAndTheFormerClosesItsClients() throws IOException {
        RespClient listener = node.connect();
        listener.run("SUBSCRIBE +switch-master");
        RespClient subscriber = node.connect();
        subscriber.run("SUBSCRIBE news");
        RespClient idle = node.connect();
        idle.run("SET k v");
        RespClient blocked = node.send("BRPOP queue 0", "PING");
        RespClient reading = node.send("XREAD BLOCK 0 STREAMS stream $");
        node.awaitWaiting(2);

        node.cluster().setLeader(0, OTHER);

        assertThat(listener.read())
                .isEqualTo("[message, +switch-master, jobs 127.0.0.1 7000 127.0.0.1 7001]");
        for (RespClient client : new RespClient[] {subscriber, idle, blocked, reading}) {
            assertThat(rest(client)).isEmpty();
        }
        assertThat(listener.run("PING")).contains("pong");
        assertThat(node.cluster().published()).isEmpty();
        assertThat(node.run("PUBLISH +switch-master x")).startsWith("-ERR only the server");
    }

    @Test
    void patternForEverything_hearsEitherSentinelOrTheApplication() throws IOException {
        RespClient application = node.send("PSUBSCRIBE *");
        RespClient asking = node.send("SENTINEL MASTERS", "PSUBSCRIBE *");
        application.read();
        asking.read(2);

        node.expect("PUBLISH news 1", ":1");
        assertThat(node.run("PUBLISH +sdown x")).startsWith("-ERR only the server");
        node.cluster().setLeader(0, OTHER);

        assertThat(asking.read()).startsWith("[pmessage, *, +switch-master");
        assertThat(rest(application)).contains("news").doesNotContain("switch-master");
        RespClient onFollower = node.send("PSUBSCRIBE *");
        onFollower.read();
        node.expect("PUBLISH news 2", ":0");
        node.cluster().setLeader(0, THIRD);
        assertThat(onFollower.read()).endsWith("127.0.0.1 7002]");
        node.cluster().setLeader(0, SELF);
        assertThat(rest(onFollower)).contains("7002 127.0.0.1 7000");
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET k", "SET k v", "SCAN 0", "DBSIZE", "SWAPDB 0 1", "BLPOP k 0"})
    void follower_refusesAndCloses(String command) throws IOException {
        node.cluster().setLeader(0, OTHER);
        assertThat(rest(node.send("PING", command, "PING"))).isEqualTo("+PONG\r\n" + READONLY);
        assertThat(rest(node.send("MULTI", command, "EXEC"))).isEqualTo("+OK\r\n" + READONLY);
    }

    @Test
    void follower_servesExplicitStaleReadsAndRedirectsTheHost() {
        node.server().execute("SET", "k", "v");
        node.cluster().setLeader(0, OTHER);
        assertThat(node.run("READONLY", "GET k")).isEqualTo("v");
        assertThatThrownBy(() -> node.server().execute("GET", "k")).hasMessageContaining("MOVED");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failedRound_closesWithoutAnyClaim(boolean isUndecided) throws Exception {
        node.replica(0).holdNextCommit();
        RespClient client = node.send("MULTI", "INCR k", "EXEC", "PING");
        node.replica(0).awaitCommit().fail(isUndecided);
        assertThat(rest(client)).isEqualTo("+OK\r\n+QUEUED\r\n");
    }

    @Test
    void blockingPops_committedWithoutAReply_areUndoneInOrder() throws Exception {
        node.run("RPUSH queue a b c d e");
        node.replica(0).holdNextCommit();
        RespClient worker = node.send("BRPOP queue 0", "BRPOP queue 0", "BLPOP queue 0");
        HeldCommit commit = node.replica(0).awaitCommit();
        node.replica(0).apply(commit.effects());
        commit.fail(true);

        assertThat(rest(worker)).isEmpty();
        node.expect("LRANGE queue 0 -1", "[a, b, c, d, e]");
        node.replica(0).setLeading(true);
        node.expect("LLEN queue", ":5");
    }

    @Test
    void blockingPop_whoseClientIsGoneAtTheCommit_isUndone() throws Exception {
        node.run("RPUSH queue a");
        RespClient worker = node.connect();
        String id = worker.run("CLIENT ID").substring(1);
        node.replica(0).holdNextCommit();
        worker.send("BRPOP", "queue", "0").flush();
        HeldCommit commit = node.replica(0).awaitCommit();
        node.run("CLIENT KILL ID " + id);
        commit.succeed();
        node.expect("BRPOP queue 0", "[queue, a]");
    }

    @Test
    void blockingPop_atAFailover_isUndoneUnlessItsClientHasContinued() {
        node.run("RPUSH queue a b", "BRPOP queue 0", "PING");
        assertThat(node.connect().run("BRPOP queue 0")).isEqualTo("[queue, a]");
        node.replica(0).setLeading(true);
        node.expect("LRANGE queue 0 -1", "[a]");
        assertThat(hasReceipt()).isFalse();
    }

    @Test
    void blockingPop_ofASilentClient_becomesFinal() {
        node.run("RPUSH queue a");
        node.connect().run("BRPOP queue 0");
        assertThat(hasReceipt()).isTrue();
        node.advance(500);
        node.client().runUntil("LLEN queue", _ -> !hasReceipt());
        node.replica(0).setLeading(true);
        node.expect("LLEN queue", ":0");
    }

    @Test
    void handover_waitsForEarlierPops_andHoldsLaterOnes() throws Exception {
        node.run("RPUSH queue a b");
        node.connect().run("BRPOP queue 0");

        var drained = node.replica(0).drain().begin();
        node.expect("LLEN queue", ":1");
        RespClient late = node.send("BRPOP queue 0");
        node.client().runUntil("INFO clients", info -> info.contains("blocked_clients:1"));
        assertThat(drained).isNotDone();
        node.advance(500);
        node.client().runUntil("LLEN queue", _ -> drained.isDone());

        assertThat(hasReceipt()).isFalse();
        node.expect("LRANGE queue 0 -1", "[a]");
        node.replica(0).drain().end();
        assertThat(late.read()).isEqualTo("[queue, a]");
    }

    @Test
    void blockingPop_withASlowCommit_leavesItsClientTheFullTime() throws Exception {
        node.run("RPUSH queue a");
        node.replica(0).holdNextCommit();
        RespClient worker = node.send("BRPOP queue 0");
        HeldCommit commit = node.replica(0).awaitCommit();
        node.advance(500);
        commit.succeed();
        assertThat(worker.read()).isEqualTo("[queue, a]");
        node.expect("LLEN queue", ":0");

        node.replica(0).setLeading(true);
        node.expect("LRANGE queue 0 -1", "[a]");
    }

    /** The failed round may also have had the write by which the client stored the element. */
    @Test
    void blockingPop_ofASilentClient_isUndoneIfItsFinalCommitFails() throws Exception {
        node.run("RPUSH queue a");
        node.connect().run("BRPOP queue 0");
        node.replica(0).holdNextCommit();
        node.advance(500);
        node.send("HSET unacked tag a");
        node.replica(0).awaitCommit().fail(true);

        node.expect("LRANGE queue 0 -1", "[a]");
    }

    @Test
    void restrictedUser_withTheDocumentedRules_findsAndVerifiesThePrimary(@TempDir Path directory)
            throws IOException {
        Path file =
                AclFiles.write(
                        directory,
                        "user app on #(pw) +sentinel +subscribe &+switch-master &+replica-reconf-done +role +info");
        node.restart(1, options -> options.sentinelName("jobs").aclFile(file));
        node.expect("AUTH app pw", "+OK");

        node.expect(ADDRESS, "[127.0.0.1, 7000]");
        assertThat(node.run("ROLE")).startsWith("[master");
        assertThat(node.run("INFO")).contains("role:master");
        assertThat(node.run("SUBSCRIBE +switch-master +replica-reconf-done"))
                .startsWith("[subscribe");
    }

    @Test
    void option_withoutExactlyOneShard_isRefused() {
        ServerOptions.Builder options = ServerOptions.builder().port(0).sentinelName("jobs");
        assertThatThrownBy(() -> new FakeCluster(3).serve(options.build()))
                .hasMessage("a Sentinel name needs a cluster with one shard, not 3");
        try (LogKV store = LogKV.inMemory()) {
            assertThatThrownBy(() -> LogKVServer.start(store, options.build()))
                    .hasMessageContaining("a node of a cluster");
        }
        assertThatThrownBy(() -> options.clusterInit(2).build()).hasMessageEndingWith("not 2");
        assertThatThrownBy(() -> options.sentinelName("a b")).hasMessageContaining("'a b'");
    }

    private boolean hasReceipt() {
        var range = Range.prefix("receipt".getBytes(StandardCharsets.UTF_8));
        try (var cursor = node.replica(0).store().bucket("redis.state").scan(range)) {
            return cursor.next();
        }
    }

    /** Reads until the server closes the connection. */
    private static String rest(RespClient client) throws IOException {
        return new String(client.socket().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
