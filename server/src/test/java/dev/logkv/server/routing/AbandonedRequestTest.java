package dev.logkv.server.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestNode;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the requests of clients that close while they wait. The keys b and c are in shards 0 and 1.
 */
@Timeout(60)
class AbandonedRequestTest {
    @RegisterExtension final TestNode node = new TestNode(3);

    @BeforeEach
    void pushJobs() {
        node.run("RPUSH b job", "RPUSH c job");
    }

    @ParameterizedTest
    @ValueSource(strings = {"BRPOP b 1", "LPOP b", "LPOP b; LPOP c", "LLEN b; LPOP b"})
    void request_thatWaitsForAPause_isDropped(String pipeline) throws IOException {
        node.run("CLIENT PAUSE 60000 WRITE");

        abandon(pipeline);

        assertThat(node.run("CLIENT UNPAUSE", "EXISTS b")).isEqualTo(":1");
        node.expect("EXISTS c", ":1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"BRPOP b 1", "LPOP b", "LLEN c; LPOP b"})
    void request_thatWaitsForALeader_isDropped(String pipeline) throws IOException {
        node.replica(0).setLeading(false);

        abandon(pipeline);

        node.replica(0).setLeading(true);
        node.expect("EXISTS b", ":1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"LPOP b; PING; LPOP c", "LPOP b; LPOP c"})
    void request_thatWaits_isDroppedAfterTheEarlierReplies(String pipeline) throws Exception {
        String[] commands = pipeline.split("; ");
        node.replica(1).setLeading(false);
        node.replica(0).holdNextCommit();
        RespClient client = node.send(commands);
        var commit = node.replica(0).awaitCommit();
        client.socket().shutdownOutput();
        node.expect("PING", "+PONG");

        commit.succeed();

        assertThat(client.read(commands.length + 1)).startsWith("job").endsWith("closed");
        node.replica(1).setLeading(true);
        node.expect("EXISTS c", ":1");
    }

    @Test
    void command_thatHasRunOnOneShard_finishesOnTheOthers() throws Exception {
        node.replica(0).holdNextCommit();
        RespClient client = node.send("FLUSHALL");
        var commit = node.replica(0).awaitCommit();
        node.run("CLIENT PAUSE 60000 WRITE");
        commit.succeed();
        node.awaitWaiting(1);

        client.socket().shutdownOutput();
        node.run("PING", "CLIENT UNPAUSE");

        assertThat(client.read()).isEqualTo("+OK");
        node.expect("DBSIZE", ":0");
    }

    /** Sends a pipeline, closes once it waits, and reads until the server has closed too. */
    private void abandon(String pipeline) throws IOException {
        String[] commands = pipeline.split("; ");
        RespClient client = node.send(commands);
        node.awaitWaiting(1);
        client.socket().shutdownOutput();
        List<String> replies = client.read(commands.length + 1);
        assertThat(replies).endsWith("closed");
        if (commands.length == 1) {
            assertThat(replies.getFirst()).startsWith("-ERR the client closed");
        }
        node.awaitWaiting(0);
    }
}
