package dev.logkv.server.routing;

import static dev.logkv.server.testing.FakeCluster.OTHER;
import static dev.logkv.server.testing.FakeCluster.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Bucket;
import dev.logkv.server.node.Stores;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.testing.FakeCluster;
import dev.logkv.server.testing.FakeReplica.HeldCommit;
import dev.logkv.server.testing.TestNode;
import dev.logkv.testkit.RespClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests which node and which shard serve a request. */
@Timeout(60)
@Tag("slow")
@Tag("portable")
class RoutingTest {
    private static final String MOVED_B = "-MOVED 3300 127.0.0.1:7001";
    private static final String CROSSSLOT =
            "-CROSSSLOT Keys in request don't hash to the same slot";
    private static final String EXECABORT =
            "-EXECABORT Transaction discarded because of previous errors.";

    @RegisterExtension final TestNode node = new TestNode(3);

    @Test
    void write_goesToTheShardOfItsKeyOrBucket() {
        node.run("SET b 1", "SET a 2", "SET {a}x 3", "KV.PUT c k v");

        assertThat(node.cluster().topology().shards())
                .extracting(shard -> Stores.counts(node.replica(shard.index()), 0).keys())
                .containsExactly(1L, 0L, 2L);
        assertThat(node.replica(1).store().bucketNames()).contains("c");
        node.expect("MGET a {a}x", "[2, 3]");
    }

    @Test
    void streamRead_isRoutedByItsKeys_andWaitsOnlyOnALeader() {
        node.run("XGROUP CREATE b g $ MKSTREAM");
        RespClient reader = node.send("XREADGROUP GROUP g a BLOCK 0 STREAMS b >");
        node.awaitWaiting(1);
        node.run("XADD b 1 f v");
        assertThat(reader.read()).isEqualTo("[[b, [[1-0, [f, v]]]]]");
        node.expect("XREAD STREAMS a b 0 0", CROSSSLOT);

        node.cluster().setLeader(0, OTHER);
        node.run("READONLY");
        node.expect("XREAD STREAMS b 0", "[[b, [[1-0, [f, v]]]]]");
        node.expect("XREAD BLOCK 0 STREAMS b $", MOVED_B);
        node.expect("XREADGROUP GROUP g a STREAMS b >", MOVED_B);
    }

    @Test
    void request_forAnotherLeader_isRedirected() {
        node.cluster().setLeader(0, OTHER);

        node.expect("GET b", MOVED_B);
        node.expect("KV.GET b k", MOVED_B);
        node.expect("WATCH b", MOVED_B);
        node.expect("SET a 1", "+OK");
        assertThat(node.replica(0).commits()).isZero();
    }

    @Test
    void keys_inSeveralSlots_areRefused() {
        node.expect("MSET a 1 b 2", CROSSSLOT);
        node.expect("ZUNIONSTORE a 1 d", CROSSSLOT);
        node.expect("SORT a STORE b", CROSSSLOT);
        node.expect("SORT a BY w*", CROSSSLOT);
        node.expect("SORT a GET {b}*", CROSSSLOT);
        node.expect("SORT a GET {a*}", CROSSSLOT);
        assertThat(node.run("MULTI", "SET a 1", "SET b 1", "EXEC")).isEqualTo(CROSSSLOT);
        assertThat(node.run("WATCH b", "MULTI", "SET a 1", "EXEC")).isEqualTo(CROSSSLOT);
        assertThat(node.run("MULTI", "MSET a 1 b 2", "EXEC")).isEqualTo(EXECABORT);
        node.expect("DBSIZE", ":0");
        node.expect(
                "ZUNIONSTORE a 0 d",
                "-ERR at least 1 input key is needed for 'zunionstore' command");
    }

    @Test
    void sort_withPatternsInItsSlot_works() {
        node.run("RPUSH a 1 2", "MSET {a}1 9 {a}2 8");
        node.expect("SORT a BY {a}* GET # GET {a}*", "[2, 8, 1, 9]");
    }

    @Test
    void oneShard_allowsCommandsAcrossSlots() {
        node.restart(1, _ -> {});
        assertThat(node.run("WATCH c", "MULTI", "MSET a 1 b 2", "DBSIZE", "SORT c BY w*", "EXEC"))
                .isEqualTo("[+OK, :2, []]");
        node.cluster().setLeader(0, OTHER);
        node.expect("MGET b a", MOVED_B);
        node.expect("FLUSHALL", "-MOVED 0 127.0.0.1:7001");
    }

    @Test
    void transaction_redirectedWhileQueueing_isAborted() {
        node.cluster().setLeader(0, OTHER);
        assertThat(node.run("MULTI", "SET b 1")).isEqualTo(MOVED_B);
        node.expect("EXEC", EXECABORT);
    }

    @Test
    void transaction_redirectedAtExec_isDiscarded() {
        node.run("MULTI", "SET b 1");
        node.cluster().setLeader(0, OTHER);
        node.expect("EXEC", MOVED_B);
        node.expect("EXEC", "-ERR EXEC without MULTI");
    }

    @Test
    void transaction_afterARefusedWatch_isAbortedIfThatWasPipelined() {
        node.cluster().setLeader(0, OTHER);
        node.expect("WATCH b", MOVED_B);
        RespClient pipelined = node.send("WATCH b", "MULTI");
        assertThat(List.of(pipelined.read(), pipelined.read())).containsExactly(MOVED_B, "+OK");
        node.cluster().setLeader(0, SELF);

        assertThat(node.run("MULTI", "SET b 1", "EXEC")).isEqualTo("[+OK]");
        pipelined.run("SET b 2");
        assertThat(pipelined.run("EXEC")).isEqualTo("*nil");
        node.expect("GET b", "1");
    }

    @Test
    void otherDatabasesAndTheClustersBucket_areRefused() {
        node.replica(0).store().bucket(Replica.STATE_BUCKET).put(new byte[1], new byte[1]);
        node.expect("SELECT 0", "+OK");
        node.expect("SELECT 1", "-ERR SELECT is not allowed in cluster mode");
        node.expect("MOVE a 1", "-ERR MOVE is not allowed in cluster mode");
        node.expect("SWAPDB 0 1", "-ERR SWAPDB is not allowed in cluster mode");
        node.expect(
                "COPY a {a}2 DB 1",
                "-ERR Copying to another database is not allowed in cluster mode");
        node.expect(
                "KV.GET cluster.state k",
                "-ERR the bucket 'cluster.state' is reserved for the cluster");
        node.expect("KV.BUCKETS", "[]");
    }

    @Test
    void request_duringAnElection_waitsForItsResult() {
        node.cluster().setLeader(0, null);
        node.cluster().setLeader(2, null);
        RespClient redirected = node.send("SET b 1");
        RespClient served = node.send("SET a 1", "GET a");
        node.awaitWaiting(2);

        node.cluster().setLeader(0, OTHER);
        node.cluster().setLeader(2, SELF);

        assertThat(redirected.read()).isEqualTo(MOVED_B);
        assertThat(List.of(served.read(), served.read())).containsExactly("+OK", "1");
    }

    @Test
    void request_beforeTheNamedLeaderLeads_waits() {
        node.replica(0).setLeading(false);
        RespClient client = node.send("SET b 1");
        node.awaitWaiting(1);
        node.replica(0).setLeading(true);
        assertThat(client.read()).isEqualTo("+OK");
    }

    @Test
    void pipeline_withoutALeader_failsAfterOneWait() {
        node.cluster().setLeader(0, null);
        RespClient client = node.send("SET b 1", "GET b", "GET a");
        node.awaitWaiting(1);

        node.advance(3_000);

        String down = "-CLUSTERDOWN The cluster is down";
        assertThat(List.of(client.read(), client.read(), client.read()))
                .containsExactly(down, down, "nil");
    }

    @Test
    void commit_inProgress_delaysOnlyItsShardAndItsClients() throws Exception {
        node.run("GET b");
        node.replica(0).holdNextCommit();
        RespClient client = node.send("SET b 1", "SET a 1", "PING");
        HeldCommit commit = node.replica(0).awaitCommit();

        node.expect("PING", "+PONG");
        node.client().runUntil("GET a", "1"::equals);
        commit.succeed();

        assertThat(List.of(client.read(), client.read(), client.read()))
                .containsExactly("+OK", "+OK", "+PONG");
    }

    @Test
    void pipelines_acrossShards_getTheirRepliesInOrder() {
        var random = new SplittableRandom(1);
        var expected = new HashMap<RespClient, List<String>>();
        for (int id = 0; id < 8; id++) {
            var commands = new ArrayList<String>();
            var replies = new ArrayList<String>();
            int[] counts = new int[3];
            for (int i = 0; i < 300; i++) {
                int key = random.nextInt(4);
                commands.add(key == 3 ? "ECHO " + i : "INCR {" + "abc".charAt(key) + "}" + id);
                replies.add(key == 3 ? Integer.toString(i) : ":" + ++counts[key]);
            }
            expected.put(node.send(commands.toArray(String[]::new)), replies);
        }
        expected.forEach((client, replies) ->
                assertThat(replies.stream().map(_ -> client.read()).toList()).isEqualTo(replies));
    }

    @Test
    void unfinishedCommand_ofAnotherLeader_isNotReadAndIsUndone() {
        node.run("SET b whole");
        node.cluster().setLeader(0, OTHER);
        node.run("READONLY");
        node.expect("GET b", "whole");
        Bucket state = node.replica(0).store().bucket("redis.state");
        state.put(Text.bytes("partial"), new byte[0]);
        state.put(Text.bytes("undo" + "\0".repeat(8)), Text.bytes("\013redis.state\7partial\0"));

        node.expect("GET b", MOVED_B);
        node.cluster().setLeader(0, FakeCluster.SELF);
        node.expect("GET b", "whole");
        assertThat(state.get(Text.bytes("partial"))).isNull();
    }

    @Test
    void value_largerThanACommit_isWrittenAndRead() {
        assertThat(node.client().call("SET", "a", "v".repeat(3 << 20))).isEqualTo("+OK");
        node.replica(0).store().bucket("b").put(Text.bytes("k"), new byte[5 << 20]);
        assertThat(node.run("KV.GET b k")).hasSize(5 << 20);
    }

    @Test
    void transaction_onManyBuckets_countsTheirNames() {
        node.restart(1, _ -> {});
        RespClient client = node.client().send("MULTI");
        int buckets = 9_000;
        for (int i = 0; i < buckets; i++) {
            client.send("KV.PUT", "n".repeat(250) + i, "k", "v");
        }
        assertThat(Stream.generate(client::read).limit(buckets + 1L))
                .containsOnly("+OK", "+QUEUED");
        assertThat(client.run("EXEC"))
                .startsWith("-EXECABORT")
                .contains("3,145,728 bytes for one commit");
    }

    @Test
    void rounds_whileOthersHoldTooMuchMemory_arePostponed() throws Exception {
        node.restart(3, options -> options.memoryBytes(11 << 20));
        String value = "v".repeat(600 << 10);
        var writers = new ArrayList<RespClient>();
        var commits = new ArrayList<HeldCommit>();
        for (int shard = 0; shard < 2; shard++) {
            node.replica(shard).holdNextCommit();
            writers.add(node.send("SET " + "bc".charAt(shard) + " " + value));
            commits.add(node.replica(shard).awaitCommit());
        }
        writers.add(node.send("SET a 1"));
        node.client().runUntil("CLIENT LIST", list -> list.split("cmd=set").length == 4);
        assertThat(node.replica(2).commits()).isZero();

        commits.forEach(HeldCommit::succeed);

        assertThat(writers).extracting(RespClient::read).containsOnly("+OK");
    }

    @Test
    void requests_forABusyLanePastTheInputLimit_waitAndSucceed() throws Exception {
        node.restart(3, options -> options.memoryBytes(11 << 20));
        node.replica(0).holdNextCommit();
        node.send("SET b 1");
        HeldCommit commit = node.replica(0).awaitCommit();
        String value = "v".repeat(600 << 10);
        try (var threads = Executors.newCachedThreadPool()) {
            List<Future<String>> replies =
                    Stream.generate(node::connect)
                            .limit(5)
                            .map(writer -> threads.submit(() -> writer.call("SET", "b", value)))
                            .toList();
            node.client().runUntil("CLIENT LIST", list -> list.split("cmd=set").length > 2);
            node.expect("SET a 1", "+OK");

            commit.succeed();

            for (Future<String> reply : replies) {
                assertThat(reply.get()).isEqualTo("+OK");
            }
        }
    }
}
