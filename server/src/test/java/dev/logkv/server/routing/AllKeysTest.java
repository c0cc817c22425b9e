package dev.logkv.server.routing;

import static dev.logkv.server.testing.FakeCluster.OTHER;
import static dev.logkv.server.testing.FakeCluster.SELF;
import static dev.logkv.server.testing.FakeCluster.THIRD;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.keyspace.Database;
import dev.logkv.server.testing.FakeReplica.HeldCommit;
import dev.logkv.server.testing.TestNode;
import dev.logkv.testkit.RespClient;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the commands on all keys, with several shards. */
@Timeout(60)
@Tag("slow")
@Tag("portable")
class AllKeysTest {

    @RegisterExtension final TestNode node = new TestNode(3);

    @BeforeEach
    void fill() {
        node.run(
                "SET a 1",
                "SET b 1",
                "SET {b}2 1",
                "SET c 1",
                "KV.PUT a k v",
                "KV.PUT b k v",
                "KV.PUT c k v");
    }

    @Test
    void commands_coverTheShardsThatTheNodeLeads() {
        node.cluster().setLeader(1, OTHER);

        node.expect("DBSIZE", ":3");
        node.expect("KV.BUCKETS", "[a, b]");
        assertThat(node.client().list("KEYS", "*")).containsExactlyInAnyOrder("a", "b", "{b}2");
        assertThat(node.run("RANDOMKEY")).isIn("a", "b", "{b}2");
        assertThat(scan()).containsExactlyInAnyOrder("a", "b", "{b}2");
        node.expect("FLUSHALL NOW", "-ERR syntax error");
        node.expect("FLUSHALL", "+OK");
        node.expect("RANDOMKEY", "nil");

        node.cluster().setLeader(1, SELF);
        node.expect("RANDOMKEY", "c");
        assertThat(scan()).containsExactly("c");
    }

    @Test
    void commands_onANodeThatLeadsNothing_areRedirectedUnlessReadOnly() {
        node.cluster().setLeader(0, THIRD);
        node.cluster().setLeader(1, THIRD);
        node.cluster().setLeader(2, OTHER);

        for (String command : List.of("DBSIZE", "KEYS *", "FLUSHDB", "KV.BUCKETS")) {
            node.expect(command, "-MOVED 0 127.0.0.1:7002");
        }
        assertThat(node.run("CLUSTER NODES")).contains("myself,slave " + THIRD);
        assertThat(node.run("READONLY", "DBSIZE")).isEqualTo(":3");
        assertThat(scan()).containsExactlyInAnyOrder("b", "{b}2", "c");
        node.expect("FLUSHDB", "-MOVED 0 127.0.0.1:7002");
    }

    @ParameterizedTest
    @ValueSource(strings = {"READWRITE", "READONLY"})
    void commands_whileAShardHasNoLeader_waitForIt(String mode) throws Exception {
        node.cluster().setLeader(1, null);
        RespClient client = node.send(mode, "DBSIZE");
        assertThat(client.read()).isEqualTo("+OK");
        while (!node.run("INFO clients").contains("blocked_clients:1")) {
            Thread.onSpinWait();
        }

        node.cluster().setLeader(1, SELF);

        assertThat(client.read()).isEqualTo(":4");
    }

    @Test
    void flush_onAFollowerWithoutALeader_waitsForTheElection() {
        node.cluster().setLeader(0, OTHER);
        node.cluster().setLeader(1, null);
        node.cluster().setLeader(2, OTHER);
        RespClient client = node.send("FLUSHALL");
        node.awaitWaiting(1);

        node.cluster().setLeader(1, SELF);

        assertThat(client.read()).isEqualTo("+OK");
        node.expect("GET c", "nil");
    }

    @Test
    void scan_onANodeThatFollowsEveryShard_readsItsReplicas() {
        List.of(0, 1, 2).forEach(shard -> node.cluster().setLeader(shard, OTHER));

        assertThat(scan()).hasSize(4);
        node.expect("KEYS *", "-MOVED 0 127.0.0.1:7001");
    }

    @Test
    void scan_whoseShardHasMoved_isRedirected() {
        node.cluster().setLeader(1, OTHER);
        node.expect("SCAN " + Database.cursorOf(6000), "-MOVED 6000 127.0.0.1:7001");
        node.expect("SCAN -1", "[0, []]");
        node.expect("SCAN x", "-ERR invalid cursor");
    }

    @Test
    void monitor_seesACommandOnAllShardsAndAParkedOneOnce() {
        RespClient monitor = node.connect();
        monitor.run("MONITOR");
        node.run("DBSIZE");
        node.replica(0).holdReads();
        RespClient parked = node.send("MULTI", "ECHO x", "GET b", "EXEC");
        node.client().runUntil("CLIENT LIST", list -> list.contains("cmd=exec"));
        node.replica(0).releaseReads();
        assertThat(Stream.generate(parked::read).limit(4)).endsWith("[x, 1]");

        assertThat(Stream.generate(monitor::read).limit(5).map(line -> line.split("\"")[1]))
                .containsExactly("DBSIZE", "MULTI", "ECHO", "GET", "EXEC");
    }

    @Test
    void keysInSlot_areReadOnItsLeader() {
        node.run("SET f 1"); // in an earlier slot of the same shard
        node.expect("CLUSTER COUNTKEYSINSLOT 3300", ":2");
        node.expect("CLUSTER COUNTKEYSINSLOT 3299", ":0");
        node.expect("CLUSTER GETKEYSINSLOT 15495 9", "[a]");
        assertThat(node.run("CLUSTER GETKEYSINSLOT 3300 1")).isIn("[b]", "[{b}2]");
        node.expect("CLUSTER COUNTKEYSINSLOT 16384", "-ERR Invalid slot");
        assertThat(node.run("CLUSTER MYSHARDID")).matches("[0-9a-f]{39}0");

        node.cluster().setLeader(0, OTHER);
        node.expect("CLUSTER COUNTKEYSINSLOT 3300", "-MOVED 3300 127.0.0.1:7001");
        assertThat(node.run("CLUSTER MYSHARDID")).matches("[0-9a-f]{39}1");
    }

    @Test
    void commands_inATransaction_areRefused() {
        assertThat(node.run("MULTI", "DBSIZE"))
                .isEqualTo("-ERR Command not allowed inside a transaction");
    }

    @Test
    void read_whoseShardMovesMeanwhile_failsAsAWhole() throws Exception {
        node.replica(1).holdNextCommit();
        RespClient client = node.send("DBSIZE", "PING");
        HeldCommit commit = node.replica(1).awaitCommit();
        node.cluster().setLeader(1, OTHER);
        commit.fail(true);

        assertThat(client.read()).startsWith("-TRYAGAIN");
        assertThat(client.read()).isEqualTo("+PONG");
    }

    @Test
    void flush_thatFailsAfterAnotherShard_isUnknown() throws Exception {
        node.replica(1).holdNextCommit();
        RespClient client = node.send("FLUSHALL");
        node.replica(1).awaitCommit().fail(false);

        String reply = client.read();

        assertThat(reply).startsWith(node.run("DBSIZE").equals(":4") ? "-TRYAGAIN" : "-UNKNOWN");
        node.expect("GET c", "1");
    }

    @Test
    void flush_leavesTheWatchOfAnAbsentKeyIntact() {
        node.run("WATCH {a}absent");
        assertThat(node.connect().run("FLUSHALL")).isEqualTo("+OK");
        assertThat(node.run("MULTI", "EXEC")).isEqualTo("[]");
    }

    private List<Object> scan() {
        var names = new ArrayList<Object>();
        Object cursor = "0";
        do {
            List<Object> page = elements(node.client().send("SCAN", cursor, "COUNT", 1).readTree());
            cursor = page.getFirst();
            names.addAll(elements(page.getLast()));
        } while (!cursor.equals("0"));
        return names;
    }

    private static List<Object> elements(Object reply) {
        return ((RespClient.Aggregate) reply).elements();
    }
}
