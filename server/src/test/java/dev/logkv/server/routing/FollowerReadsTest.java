package dev.logkv.server.routing;

import static dev.logkv.server.testing.FakeCluster.OTHER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.Replica.Freshness;
import dev.logkv.server.testing.FakeReplica;
import dev.logkv.server.testing.FakeReplica.HeldCommit;
import dev.logkv.server.testing.TestNode;
import dev.logkv.testkit.RespClient;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a follower runs a read only after a catch-up that began after its arrival. */
@Timeout(60)
class FollowerReadsTest {
    @RegisterExtension final TestNode node = new TestNode(1);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"GET b|new", "DBSIZE|:1", "KEYS *|[b]", "SCAN 0|[0, [b]]", "RANDOMKEY|b"})
    void read_seesWhatItsCatchUpHasApplied(String command, String reply) throws Exception {
        Effects write = unapplied("SET b new");
        RespClient client = readOnlyClient().sendRaw(command + "\r\n");
        client.flush();

        CompletableFuture<Freshness> catchUp = replica().awaitCatchUp();
        replica().apply(write);
        catchUp.complete(Freshness.CURRENT);

        assertThat(client.read()).isEqualTo(reply);
    }

    @ParameterizedTest
    @CsvSource({"BEHIND, -MOVED 3300 127.0.0.1:7001", "CUT_OFF, nil"})
    void read_withoutACatchUp_isRedirectedUnlessNoLeaderAnswers(Freshness result, String reply)
            throws Exception {
        assertThat(node.run("CONFIG GET replica-serve-stale-data")).endsWith("no]");
        node.run("CONFIG SET replica-serve-stale-data yes");
        unapplied("SET b new");
        RespClient client = readOnlyClient().sendRaw("GET b\r\n".repeat(3));
        client.flush();

        replica().awaitCatchUp().complete(result);

        assertThat(client.read(3)).containsOnly(reply);
        replica().holdCatchUps(false);
        assertThat(client.run("GET b")).isEqualTo("nil");
        assertThat(node.run("INFO stats"))
                .contains(result == Freshness.CUT_OFF ? "stale_reads:3\r" : "stale_reads:0\r");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void read_whileCutOff_isRedirectedIfStaleReadsAreForbidden(boolean byOption) throws Exception {
        if (byOption) {
            node.restart(1, options -> options.replicaServeStaleData(false));
        } else {
            assertThat(node.run("CONFIG SET replica-serve-stale-data no")).isEqualTo("+OK");
        }
        Effects write = unapplied("SET b new");
        RespClient client = readOnlyClient();

        assertThat(afterCatchUp(client, "GET b", Freshness.CUT_OFF)).startsWith("-MOVED");
        replica().apply(write);
        assertThat(afterCatchUp(client, "GET b", Freshness.CURRENT)).isEqualTo("new");
        assertThat(node.run("CONFIG GET slave-serve*")).isEqualTo("[slave-serve-stale-data, no]");
    }

    @Test
    void forbiddenStaleRead_withoutALeader_waitsForOneAndThenFails() throws Exception {
        node.run("CONFIG SET replica-serve-stale-data no");
        unapplied("SET b new");
        node.cluster().setLeader(0, null);
        RespClient client = readOnlyClient().sendRaw("GET b\r\nSCAN 0\r\n");
        client.flush();
        replica().awaitCatchUp().complete(Freshness.CUT_OFF);
        node.awaitWaiting(1);

        node.advance(3_000);

        assertThat(client.read(2)).containsOnly("-CLUSTERDOWN The cluster is down");
    }

    @Test
    void transaction_seesWhatWasAppliedBeforeItsExec() throws Exception {
        Effects write = unapplied("SET b new");
        RespClient client = readOnlyClient();
        client.run("MULTI");
        assertThat(client.run("GET b")).isEqualTo("+QUEUED");
        client.send("EXEC").flush();

        CompletableFuture<Freshness> catchUp = replica().awaitCatchUp();
        replica().apply(write);
        catchUp.complete(Freshness.CURRENT);

        assertThat(client.read()).isEqualTo("[new]");
    }

    /** With three shards, the reads run on a shard thread. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void pipeline_sharesACatchUp_butLaterInputWaitsForTheNext(int shards) throws Exception {
        node.restart(shards, options -> options.shardThreads(2));
        Effects write = unapplied("SET b new");
        RespClient client = readOnlyClient().sendRaw("GET b\r\n".repeat(100));
        client.flush();
        CompletableFuture<Freshness> first = replica().awaitCatchUp();
        long received = receivedBytes();
        client.sendRaw("GET b\r\n".repeat(1_000)).flush();
        while (receivedBytes() < received + 7_000) {
            Thread.onSpinWait();
        }

        first.complete(Freshness.CURRENT);
        assertThat(client.read(100)).isEqualTo(Collections.nCopies(100, "nil"));
        CompletableFuture<Freshness> second = replica().awaitCatchUp();
        replica().apply(write);
        replica().holdCatchUps(false);
        second.complete(Freshness.CURRENT);

        assertThat(client.read(1_000)).containsOnly("new");
    }

    @Test
    void read_thatArrivesDuringAnothersCatchUp_waitsForTheNext() throws Exception {
        Effects write = unapplied("SET b new");
        RespClient early = readOnlyClient();
        RespClient late = readOnlyClient();
        early.send("GET", "b").flush();
        CompletableFuture<Freshness> first = replica().awaitCatchUp();
        late.send("GET", "b").flush();
        node.client().runUntil("INFO clients", info -> info.contains("parked_clients:2"));

        first.complete(Freshness.CURRENT);
        assertThat(early.read()).isEqualTo("nil");
        CompletableFuture<Freshness> second = replica().awaitCatchUp();
        replica().apply(write);
        second.complete(Freshness.CURRENT);

        assertThat(late.read()).isEqualTo("new");
    }

    /** Returns the effects of a command, which the replica lacks when it becomes a follower. */
    private Effects unapplied(String command) throws InterruptedException {
        replica().holdNextCommit();
        RespClient writer = node.send(command);
        HeldCommit commit = replica().awaitCommit();
        commit.fail(true);
        assertThat(writer.read()).startsWith("-UNKNOWN");
        node.cluster().setLeader(0, OTHER);
        replica().holdCatchUps(true);
        return commit.effects();
    }

    private String afterCatchUp(RespClient client, String command, Freshness result)
            throws InterruptedException {
        client.sendRaw(command + "\r\n").flush();
        replica().awaitCatchUp().complete(result);
        return client.read();
    }

    private long receivedBytes() {
        String info = node.run("INFO stats");
        return Long.parseLong(info.replaceFirst("(?s).*total_net_input_bytes:(\\d+).*", "$1"));
    }

    private RespClient readOnlyClient() {
        RespClient client = node.connect();
        client.run("READONLY");
        return client;
    }

    private FakeReplica replica() {
        return node.replica(0);
    }
}
