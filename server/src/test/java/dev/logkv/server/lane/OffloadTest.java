package dev.logkv.server.lane;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Topology;
import dev.logkv.server.testing.AclFiles;
import dev.logkv.server.testing.FakeCluster;
import dev.logkv.server.testing.TestNode;
import dev.logkv.testkit.RespClient;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests commands on shard threads. The keys b, c and a are in shards 0, 1 and 2. */
@Timeout(60)
@Tag("slow")
@Tag("portable")
class OffloadTest {
    @RegisterExtension final TestNode node = new TestNode(3);

    @AfterEach
    void release() {
        node.cluster()
                .topology()
                .shards()
                .forEach(shard -> node.replica(shard.index()).releaseWrites());
    }

    @Test
    void commandsAndTransactions_ofDifferentShards_runAtOnce() {
        RespClient first = hold(0, "INCR b");
        RespClient second = hold(1, "MULTI", "INCR c", "EXEC", "GET c");
        assertThat(node.replica(0).awaitWriter()).isNotEqualTo(node.replica(1).awaitWriter());
        node.expect("PING", "+PONG");
        node.expect("INCR a", ":1");
        release();
        assertThat(first.read()).isEqualTo(":1");
        assertThat(second.read(4)).endsWith("[:1]", "1");
    }

    @ParameterizedTest
    @CsvSource({"1, 3", "3, 0"})
    void commands_withOneShardOrNoThreads_stayOnTheLoop(int shards, int threads) {
        node.restart(shards, options -> options.shardThreads(threads));
        node.run("SET b 1");
        assertThat(node.replica(0).awaitWriter()).startsWith("logkv-server");
    }

    @Test
    void blockedClient_isServedBeforeTheNextCommand() {
        RespClient blocked = node.send("BLPOP b 0");
        node.awaitWaiting(1);
        assertThat(node.send("RPUSH b x", "LPOP b").read(2)).containsExactly(":1", "nil");
        assertThat(blocked.read()).isEqualTo("[b, x]");
    }

    @Test
    void write_ofAClientThatIsKilledMeanwhile_reachesWatchesAndCaches() {
        node.run("HELLO 3", "CLIENT TRACKING ON", "GET b", "WATCH b");
        hold(0, "INCR {b}other", "INCR b");
        node.expect("CLIENT KILL TYPE normal", ":1");
        release();
        assertThat(node.client().read()).isEqualTo(">[invalidate, [b]]");
        assertThat(node.run("MULTI", "EXEC")).isEqualTo("_");
    }

    @Test
    void request_whoseShardSplitsBeforeItsTurn_isRoutedAgain() {
        hold(0, "SET b 1");
        RespClient client = node.send("INCR b");
        node.client().runUntil("CLIENT LIST", list -> list.contains("cmd=incr"));
        node.replica(0).setSlots(new SlotRange(0, 100));
        release();
        node.awaitWaiting(1);
        node.replica(0).setSlots(null);
        assertThat(client.read()).isEqualTo(":2");
    }

    @Test
    void watch_whoseKeyLeavesTheShardDuringARound_abortsTheTransaction() {
        node.run("WATCH b");
        hold(0, "INCR {b}other");
        Topology old = node.cluster().topology();
        Topology.Shard child = old.shards().get(1);
        List<Topology.Shard> shards =
                List.of(
                        withSlots(old.shards().getFirst(), 0, 100),
                        withSlots(child, 101, child.lastSlot()),
                        old.shards().getLast());
        node.cluster()
                .setTopology(
                        new Topology(
                                old.clusterId(),
                                old.version() + 1,
                                old.self(),
                                old.members(),
                                shards,
                                old.settings()));

        assertThat(node.send("SET b 5").read()).isEqualTo("+OK");
        assertThat(node.run("MULTI", "SET b 1", "EXEC")).isEqualTo("*nil");
    }

    @Test
    void detach_waitsForTheThread() {
        RespClient client = hold(0, "INCR b");
        CompletableFuture<Void> detached = node.cluster().observer().detach(node.replica(0));
        node.run("PING", "PING");
        assertThat(detached).isNotDone();
        release();
        detached.join();
        assertThat(client.read()).isEqualTo(":1");
    }

    @Test
    void endOfInput_duringAnOffload_closesAfterTheReplies() throws Exception {
        RespClient client = hold(0, "INCR b");
        client.socket().shutdownOutput();
        node.run("PING", "PING");
        release();
        assertThat(client.read(2)).containsExactly(":1", "closed");
    }

    @Test
    void laterRequests_areCheckedLikeTheFirst(@TempDir Path directory) {
        Path file = AclFiles.write(directory, "user default on nopass ~b ~c +@all");
        node.restart(3, options -> options.aclFile(file));
        for (String refused : List.of("INCR {b}secret", "GET", "MGET b c", "EVAL x 1 b")) {
            assertThat(node.send("GET b", refused).read(2).getLast())
                    .isEqualTo(node.run(refused))
                    .startsWith("-");
        }
        node.cluster().setLeader(0, FakeCluster.OTHER);
        assertThat(node.send("READONLY", "GET b", "INCR b").read(3))
                .containsExactly("+OK", "nil", "-MOVED 3300 127.0.0.1:7001");
    }

    @Test
    void commands_beyondAThreadsMemory_runOnTheLoop_andAllAreRecordedOnce() {
        node.restart(3, options -> options.memoryBytes(11 << 20));
        node.run("CONFIG SET slowlog-log-slower-than 0");
        String value = "v".repeat(300 << 10);
        assertThat(node.send("APPEND b " + value, "GET b", "LLEN b", "STRLEN b").read(4))
                .endsWith(":" + value.length());
        assertThat(node.replica(0).awaitWriter()).startsWith("logkv-server");
        node.expect("SLOWLOG LEN", ":5");
        assertThat(node.run("INFO all"))
                .contains(
                        "append:calls=1,",
                        "cmdstat_get:calls=1,",
                        "strlen:calls=1,",
                        "WRONGTYPE:count=1");
    }

    @Test
    void monitor_seesEveryCommand() {
        node.run("MONITOR");
        node.send("INCR b", "INCR c");
        assertThat(node.client().read(2)).allMatch(line -> line.contains("INCR"));
    }

    private static Topology.Shard withSlots(Topology.Shard shard, int first, int last) {
        return new Topology.Shard(
                shard.index(),
                first,
                last,
                shard.term(),
                shard.leader(),
                shard.assigned(),
                shard.copies(),
                true,
                Topology.Shard.NO_SPLIT);
    }

    /** Sends a pipeline, and returns once a shard thread is inside its first write. */
    private RespClient hold(int shard, String... commands) {
        node.replica(shard).holdWrites();
        RespClient client = node.send(commands);
        assertThat(node.replica(shard).awaitWriter()).startsWith("logkv-shard");
        return client;
    }
}
