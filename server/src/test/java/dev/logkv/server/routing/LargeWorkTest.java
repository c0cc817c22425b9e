package dev.logkv.server.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.FakeCluster;
import dev.logkv.server.testing.FakeReplica.HeldCommit;
import dev.logkv.server.testing.TestNode;
import dev.logkv.testkit.RespClient;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests large replies and writes on a node with three shards, which have the keys b, c and a. */
@Timeout(60)
@Tag("slow")
@Tag("portable")
class LargeWorkTest {
    private static final String PADDING = "-".repeat(400);

    @RegisterExtension final TestNode node = new TestNode(3);

    @BeforeEach
    void start() {
        restart(3);
    }

    @Test
    void keys_ofAllShards_areOneReplyOfAnySize() {
        node.run("SET {a}only 1");
        repeat(3000, i -> "SET {" + (i % 2 == 0 ? "b}" : "c}") + i + PADDING + " 1");

        assertThat(Set.copyOf(node.client().list("KEYS", "*"))).hasSize(3001).contains("{a}only");
    }

    @Test
    void largeReplies_inAPipelineOverSeveralShards_keepTheirOrder() {
        node.run("SETRANGE b 2000000 x", "SETRANGE c 3000000 x", "SET a 1");

        assertThat(node.send("GET a", "GET b", "GET c", "INCR a", "GET b", "PING").read(6))
                .map(String::length)
                .containsExactly(1, 2_000_001, 3_000_001, 2, 2_000_001, 5);
    }

    @Test
    void largeReply_needsTheLeadersProof_orReadOnly() throws InterruptedException {
        node.run("SETRANGE b 2000000 x");
        RespClient client = node.connect();
        client.run("MULTI");
        client.run("PING"); // keeps the request on the event loop, and so in one round
        client.run("GET b");
        node.replica(0).holdNextCommit();
        client.send("EXEC").flush();

        node.replica(0).awaitCommit().fail(false);

        assertThat(client.read()).startsWith("-TRYAGAIN");
        node.cluster().setLeader(0, FakeCluster.OTHER);
        assertThat(node.run("READONLY", "GET b").length()).isEqualTo(2_000_001);
        node.client().runUntil("PING", _ -> node.replica(0).store().stats().snapshots() == 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void largeCommand_waitingForItsCommits_leavesOtherShardsServed(int threads)
            throws InterruptedException {
        restart(threads);
        repeat(1500, i -> "SADD b " + i + PADDING);
        node.replica(0).holdNextCommit();

        RespClient client = node.send("SUNIONSTORE {b}all b b");
        HeldCommit part = node.replica(0).awaitCommit();

        node.expect("INCR c", ":1");
        part.succeed();
        assertThat(client.read()).isEqualTo(":1500");
        assertThat(node.run("INFO commandstats")).contains("sunionstore:calls=1,");
    }

    @Test
    void largeTransaction_waitingForItsCommits_leavesOtherShardsServed()
            throws InterruptedException {
        node.run("MULTI");
        repeat(20_000, i -> "SET {b}" + i + " v");
        node.replica(0).holdNextCommit();

        node.client().send("EXEC").flush();
        HeldCommit part = node.replica(0).awaitCommit();

        assertThat(node.send("INCR c").read()).isEqualTo(":1");
        part.succeed();
        assertThat(node.client().read()).startsWith("[+OK, +OK");
        node.expect("DBSIZE", ":20001");
        assertThat(node.run("INFO commandstats")).contains("cmdstat_set:calls=20000,");
    }

    private void restart(int threads) {
        node.restart(3, options -> options.memoryBytes(11 << 20).shardThreads(threads));
    }

    private void repeat(int count, IntFunction<String> command) {
        for (int from = 0; from < count; from += 500) {
            IntStream.range(from, from + 500)
                    .forEach(i -> node.client().send((Object[]) command.apply(i).split(" ")));
            assertThat(node.client().read(500)).noneMatch(reply -> reply.startsWith("-"));
        }
    }
}
