package dev.logkv.server.control.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestNode;
import dev.logkv.testkit.RespClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code WAIT} on a node with three shards, which have the keys b, c and a. */
@Timeout(60)
class ReplicaWaitsTest {
    @RegisterExtension final TestNode node = new TestNode(3);

    @ParameterizedTest
    @ValueSource(strings = {"WAIT 2 0", "WAIT 9 0", "WAITAOF 0 2 0"})
    void wait_endsWhenTheShardsThatTheClientChangedAreReplicated(String command) {
        node.replica(0).setFollowers(2);
        RespClient client = node.send("SET b 1", "SET c 1", command);
        assertThat(client.read(2)).containsOnly("+OK");
        node.awaitWaiting(1);

        node.replica(1).setFollowers(2);

        assertThat(client.read()).isIn(":2", "[:1, :2]");
    }

    @Test
    void wait_afterItsTimeoutOrInATransaction_returnsThoseThatHaveTheWrites() {
        assertThat(node.run("SET b 1", "WAIT 2 1")).isEqualTo(":1");
        assertThat(node.run("MULTI", "WAIT 2 0", "EXEC")).isEqualTo("[:1]");
    }

    @Test
    void wait_countsOnlyReplicasThatShowTheWrites_butWaitaofTheMajorityThatHasSyncedThem() {
        node.replica(0).setFollowers(0);
        assertThat(node.run("SET b 1", "WAIT 1 1")).isEqualTo(":0");
        node.expect("WAITAOF 0 1 0", "[:1, :1]");
        RespClient client = node.send("SET b 2", "WAIT 1 0");
        node.awaitWaiting(1);

        node.replica(0).setFollowers(1);

        assertThat(client.read(2)).containsExactly("+OK", ":1");
    }

    @Test
    void wait_ofAClientThatLeaves_ends() {
        RespClient client = node.send("WAIT 2 0");
        node.awaitWaiting(1);

        client.close();

        assertThat(node.client().runUntil("CLIENT LIST", list -> list.lines().count() == 1))
                .doesNotContain("cmd=wait");
    }
}
