package dev.logkv.server.routing;

import static dev.logkv.server.testing.FakeCluster.OTHER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.AclFiles;
import dev.logkv.server.testing.TestNode;
import dev.logkv.testkit.RespClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests pipelines over several shards. The keys b, c and a are in shards 0, 1 and 2. */
@Timeout(60)
@Tag("slow")
@Tag("portable")
class FanoutTest {
    @RegisterExtension final TestNode node = new TestNode(3);

    @Test
    void pipeline_overThreeShards_commitsOnAllAtOnceAndRepliesInOrder() throws Exception {
        IntStream.range(0, 3).forEach(shard -> node.replica(shard).holdNextCommit());
        RespClient client =
                node.send(
                        "INCR b",
                        "INCRBY c 10",
                        "INCRBY a 100",
                        "INCR b",
                        "INCR c",
                        "GET a",
                        "PING");
        for (int shard = 2; shard >= 0; shard--) {
            node.replica(shard).awaitCommit().succeed();
        }
        assertThat(client.read(7))
                .containsExactly(":1", ":10", ":100", ":2", ":11", "100", "+PONG");
    }

    @Test
    void failedCommitAndRedirection_affectOnlyTheirShards() throws Exception {
        node.cluster().setLeader(2, OTHER);
        RespClient client = sendWithHeldCommit("INCR c", "INCR b", "INCR a", "INCR c");
        assertThat(client.read()).isEqualTo(":1");
        node.replica(0).awaitCommit().fail(true);
        assertThat(client.read()).startsWith("-UNKNOWN");
        assertThat(client.read(2)).containsExactly("-MOVED 15495 127.0.0.1:7001", ":2");
    }

    @Test
    void transactions_fanOutToo() throws Exception {
        RespClient client =
                sendWithHeldCommit(
                        "MULTI", "INCR b", "EXEC", "MULTI", "INCR c", "EXEC", "MULTI", "INCR a");
        node.client().runUntil("GET c", "1"::equals);
        node.replica(0).awaitCommit().succeed();
        assertThat(client.read(8))
                .containsExactly(
                        "+OK", "+QUEUED", "[:1]", "+OK", "+QUEUED", "[:1]", "+OK", "+QUEUED");
        assertThat(client.run("EXEC")).isEqualTo("[:1]");
    }

    @Test
    void watch_outlastsAFanout() {
        RespClient client = node.send("WATCH a", "INCR b", "INCR a", "MULTI", "INCR a", "EXEC");
        assertThat(client.read(6)).endsWith("*nil");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PING", "BLPOP {c}list 0.001", "DBSIZE", "GET", "MGET a b"})
    void barrier_holdsLaterRequestsBack(String barrier) throws Exception {
        RespClient client = sendWithHeldCommit("INCR b", "INCR c", barrier, "INCR a");
        node.client().runUntil("GET c", "1"::equals);
        node.expect("GET a", "nil");
        node.replica(0).awaitCommit().succeed();
        assertThat(client.read(4)).endsWith(":1");
    }

    @Test
    void tracking_keepsInvalidationsBehindTheirReplies() {
        RespClient client = node.send("HELLO 3", "CLIENT TRACKING ON", "GET b", "GET c", "INCR c");
        assertThat(client.read(6)).endsWith("_", "_", ":1", ">[invalidate, [c]]");
    }

    @Test
    void mutedReplies_areLeftOut() {
        assertThat(node.send("CLIENT REPLY SKIP", "INCR b", "GET c", "GET b").read(2))
                .containsExactly("nil", "1");
    }

    @Test
    void parkedShard_doesNotHoldTheOthersBack() {
        node.run("SET b 5");
        node.replica(0).holdReads();
        RespClient client = node.send("INCR b", "INCR c", "INCR b");
        node.client().runUntil("GET c", "1"::equals);
        node.replica(0).releaseReads();
        assertThat(client.read(3)).containsExactly(":6", ":1", ":7");
    }

    @Test
    void pause_holdsEachBranch_andAKillDropsThem() {
        node.run("CLIENT PAUSE 60000 WRITE");
        RespClient client = node.send("GET b", "INCR c", "INCR a");
        assertThat(client.read()).isEqualTo("nil");
        node.awaitWaiting(1);
        node.expect("CLIENT KILL TYPE normal", ":1");
        node.awaitWaiting(0);
        assertThat(node.run("CLIENT UNPAUSE", "DBSIZE")).isEqualTo(":0");
    }

    @Test
    void fanout_whoseLastBranchesEndInOneRound_leavesTheNextAlone() {
        for (int shard = 1; shard < 3; shard++) {
            node.cluster().setLeader(shard, OTHER);
            node.cluster().observer().detach(node.replica(shard)).join();
        }
        node.run("CLIENT PAUSE 60000 WRITE");
        RespClient client = node.send("GET b", "INCR c", "INCR a");
        client.read();
        client.send("INCR", "b").send("GET", "c").flush();
        node.client().runUntil("CLIENT LIST", list -> list.matches("(?s).*qbuf=[1-9].*"));
        node.run("CLIENT UNPAUSE");
        assertThat(client.read(4).get(2)).isEqualTo(":1");
    }

    @Test
    void reloadedUsers_applyToWaitingBranches(@TempDir Path directory) throws Exception {
        Path file = AclFiles.write(directory, "user default on nopass ~* +@all");
        node.restart(3, options -> options.aclFile(file));
        node.cluster().setLeader(1, null);
        RespClient client = node.send("INCR b", "INCR c");
        assertThat(client.read()).isEqualTo(":1");
        Files.writeString(file, "user default on nopass ~b +@all");
        node.expect("ACL LOAD", "+OK");
        assertThat(client.read()).startsWith("-NOPERM");
    }

    @Test
    void protocolErrorAndHalfClose_followAllReplies() throws Exception {
        RespClient client = node.connect().sendRaw("INCR b\r\nINCR c\r\n*x\r\n");
        client.flush();
        client.socket().shutdownOutput();
        assertThat(client.read(2)).containsExactly(":1", ":1");
        assertThat(client.read()).startsWith("-ERR Protocol error");
    }

    @Test
    void smallReply_afterOneThatFillsItsBranch_doesNotInterruptTheTurn() {
        node.run("SETRANGE b 2000000 x");

        RespClient client = node.send("GET b", "DEL b", "GET c");

        assertThat(client.read(3)).endsWith(":1", "nil");
        assertThat(node.run("INFO stats")).contains("total_interrupted_pipelines:0");
    }

    @Test
    void largeReplies_waitForTheirTurn_andRunOnce() throws Exception {
        node.restart(3, options -> options.memoryBytes(16 << 20));
        String value = "v".repeat(1 << 20);
        node.run("SET c " + value, "SET a " + value);
        var pipeline =
                new ArrayList<>(
                        List.of("INCR b", "INCR {c}n", "MULTI", "INCR {c}n", "GET c", "EXEC"));
        IntStream.range(0, 12).forEach(i -> pipeline.add(i % 2 == 0 ? "GET a" : "GET c"));
        RespClient client = sendWithHeldCommit(pipeline.toArray(String[]::new));
        node.client().runUntil("GET {c}n", "1"::equals);
        node.replica(0).awaitCommit().succeed();
        assertThat(client.read(6).getLast()).startsWith("[:2, vvv");
        assertThat(client.read(12).stream().filter(value::equals).count()).isEqualTo(12);
        assertThat(node.run("INFO commandstats")).contains("cmdstat_incr:calls=3,");
    }

    private RespClient sendWithHeldCommit(String... commands) {
        node.replica(0).holdNextCommit();
        return node.send(commands);
    }
}
