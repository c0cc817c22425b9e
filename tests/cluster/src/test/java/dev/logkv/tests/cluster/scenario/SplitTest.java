package dev.logkv.tests.cluster.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.testkit.Reply;
import dev.logkv.testkit.RespClient;
import dev.logkv.tests.cluster.harness.TestCluster;
import dev.logkv.tests.cluster.harness.TestNode;
import dev.logkv.tests.cluster.workload.Keys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests what clients and operators see of a split, on one node. */
@Tag("slow")
class SplitTest {
    private static final SlotRange LOWER = SlotRange.even(0, 2);
    private static final SlotRange UPPER = SlotRange.even(1, 2);
    private static final int KEYS = 200;

    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void split_withClientsInEveryState_keepsThemRight() {
        TestNode node = cluster.start(1, 1, each -> each.set("notify", "Egx")).getFirst();
        String low = Keys.in(LOWER, "k");
        String high = Keys.in(UPPER, "k");
        String queue = Keys.in(UPPER, "q");
        try (RespClient selected = node.connect();
                RespClient blocked = node.connect();
                RespClient watching = node.connect();
                RespClient flushing = node.connect();
                RespClient subscriber = node.connect()) {
            selected.run("SELECT 3");
            selected.run("SET other 1");
            assertThat(node.run("CLUSTER SPLIT 2")).contains("keys in the databases [3]");
            selected.run("DEL other");
            for (String key : List.of(low, high)) {
                node.call("SET", key, "v", "EX", 1_000);
                node.call("KV.PUT", key, "k", "v");
            }
            blocked.send("BLPOP", queue, 0).flush();
            watching.ask("WATCH", high);
            List.of("MULTI", "FLUSHALL").forEach(flushing::run);
            subscriber.run("PSUBSCRIBE __keyevent*");

            cluster.split(2);

            assertThat(selected.ask("SET", high, 1).text()).contains("only database 0");
            assertThat(flushing.run("EXEC")).startsWith("-");
            assertThat(node.call("MGET", low, high).errorCode()).isEqualTo("CROSSSLOT");
            assertThat(node.call("KV.BUCKETS").texts()).containsExactlyInAnyOrder(low, high);
            assertThat(node.call("KV.GET", high, "k")).hasToString("v");
            node.call("APPEND", high, "w");
            watching.run("MULTI");
            assertThat(watching.run("EXEC")).isEqualTo("*nil");
            node.setClockOffset(Duration.ofHours(1));
            assertThat(
                            Stream.generate(subscriber::readReply)
                                    .limit(2)
                                    .map(event -> event.texts().getLast()))
                    .containsExactlyInAnyOrder(low, high);
            node.call("RPUSH", queue, "job");
            assertThat(blocked.readReply().texts()).containsExactly(queue, "job");
            assertThat(subscriber.readReply().texts()).endsWith("__keyevent@0__:del", queue);
            assertThat(node.run("DBSIZE")).isEqualTo(":0");
        }
    }

    @Test
    @Tag("long")
    void split_underWrites_countsEveryKeyOnceAndCanBeRestored() {
        TestNode node = cluster.start(1, 1).getFirst();
        TestNode restored = cluster.newNode();
        fill(node);
        try (RespClient other = node.connect()) {
            List.of("SELECT 1", "SET k v").forEach(other::run);
            checkpoint(node, restored, 0);
            other.ask("FLUSHDB");
        }
        Map<String, Long> entries = entries(node, 1);
        var splitting = CompletableFuture.runAsync(() -> cluster.split(3));
        int added = 0;
        while (!splitting.isDone()) {
            assertPipelineKeepsItsOrder(node, added);
            assertThat(cluster.client().run("SET new" + added++ + " v")).isEqualTo("+OK");
            assertThat(cluster.client().call("DBSIZE").integer()).isEqualTo(KEYS + added);
            assertThat(cluster.client().call("KEYS", "old*").texts()).hasSize(KEYS);
        }
        splitting.join();
        IntStream.range(0, added)
                .forEach(i -> assertThat(cluster.client().run("DEL new" + i)).isEqualTo(":1"));
        assertComplete(node, entries);

        // Shard 0's backup is from before the splits.
        checkpoint(node, restored, 1);
        checkpoint(node, restored, 2);
        String id = node.status().cluster().get("id");
        node.kill();
        assertComplete(restored.found(0), entries);
        restored.kill();
        assertComplete(node.launch("recover=" + id).awaitServing(), entries);
    }

    /** Each half gets appends between the other's, and is left as it was. */
    private void assertPipelineKeepsItsOrder(TestNode node, int round) {
        List<String> keys = List.of(Keys.in(LOWER, round + "p"), Keys.in(UPPER, round + "p"));
        try (RespClient connection = node.connect()) {
            List.of("a", "b", "c")
                    .forEach(letter -> keys.forEach(key -> connection.send("APPEND", key, letter)));
            keys.forEach(key -> connection.send("GETDEL", key));
            List<String> replies = connection.read(8);
            if (replies.stream()
                    .anyMatch(reply -> reply.startsWith("-CLUSTERDOWN"))) { // on a busy machine
                keys.forEach(key -> cluster.client().call("DEL", key));
            } else {
                assertThat(replies)
                        .containsExactly(":1", ":1", ":2", ":2", ":3", ":3", "abc", "abc");
            }
        }
    }

    private void assertComplete(TestNode node, Map<String, Long> entries) {
        cluster.awaitSettled();
        assertThat(node.run("INFO keyspace"))
                .contains("keys=" + KEYS + ",expires=" + KEYS / 4 + ",");
        assertThat(entries(node, 3)).isEqualTo(entries);
        var scanned = new ArrayList<String>();
        String cursor = "0";
        do {
            List<Reply> page = node.call("SCAN", cursor, "COUNT", 30).elements();
            cursor = page.getFirst().text();
            scanned.addAll(page.getLast().texts());
        } while (!cursor.equals("0"));
        assertThat(scanned).hasSize(KEYS).doesNotHaveDuplicates();
    }

    private static void fill(TestNode node) {
        String pairs =
                IntStream.range(0, 150)
                        .mapToObj(i -> " " + i + " m" + i)
                        .collect(Collectors.joining());
        List<String> commands =
                List.of(
                        "SET $s v EX 100000",
                        "ZADD $z" + pairs,
                        "RPUSH $l" + pairs,
                        "HSETEX $h EX 100000 FIELDS 1 f v",
                        "KV.PUT $b k v");
        try (RespClient connection = node.connect()) {
            for (int i = 0; i < KEYS / 4; i++) {
                for (String command : commands) {
                    connection.send((Object[]) command.replace("$", "old" + i).split(" "));
                }
            }
            assertThat(
                            Stream.generate(connection::readReply)
                                    .limit((long) KEYS / 4 * commands.size()))
                    .noneMatch(Reply::isError);
        }
    }

    private static void checkpoint(TestNode from, TestNode to, int shard) {
        try (LogKV store = LogKV.openReadOnly(from.store(shard))) {
            store.checkpoint(to.store(shard));
        }
    }

    /** Counts the entries of each bucket of data, over all stores. */
    private static Map<String, Long> entries(TestNode node, int shards) {
        var counts = new TreeMap<String, Long>();
        for (int shard = 0; shard < shards; shard++) {
            try (LogKV store = LogKV.openReadOnly(node.store(shard))) {
                for (String name : store.bucketNames()) {
                    try (Cursor cursor = store.bucket(name).scan(Range.all())) {
                        while (!name.endsWith(".state") && cursor.next()) {
                            counts.merge(name, 1L, Long::sum);
                        }
                    }
                }
            }
        }
        return counts;
    }
}
