package dev.logkv.server.routing;

import static dev.logkv.server.testing.FakeCluster.OTHER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Cluster.Publication;
import dev.logkv.server.testing.FakeCluster;
import dev.logkv.server.testing.FakeReplica.HeldCommit;
import dev.logkv.server.testing.TestNode;
import dev.logkv.testkit.RespClient;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the messages that a node sends to the others and receives from them. */
@Timeout(60)
class ClusterPubSubTest {

    @RegisterExtension final TestNode node = new TestNode(3);

    @Test
    void localKeyspaceEvents_reachOnlyThisNodesSubscribers() {
        node.restart(3, options -> options.notifyKeyspaceEvents("E$"));
        RespClient subscriber = node.send("SUBSCRIBE __keyevent@0__:set");
        subscriber.read();

        node.run("SET b 1", "PUBLISH news 1");

        assertThat(subscriber.read()).isEqualTo("[message, __keyevent@0__:set, b]");
        assertThat(node.cluster().published())
                .singleElement()
                .matches(each -> each.channel()[0] == 'n');
    }

    @Test
    void publish_reachesLocalSubscribersAndTheCluster() {
        RespClient subscriber = subscribe("SUBSCRIBE news");
        subscriber.run("SSUBSCRIBE b");
        node.cluster().setLeader(0, OTHER);

        node.expect("PUBLISH news 1", ":1");
        node.expect("SPUBLISH b 2", ":1");

        assertThat(subscriber.read()).isEqualTo("[message, news, 1]");
        assertThat(subscriber.read()).isEqualTo("[smessage, b, 2]");
        assertThat(published()).containsExactly("news 1", "b 2");
        assertThat(node.cluster().published())
                .extracting(Publication::isSharded)
                .containsExactly(false, true);
    }

    @Test
    void publish_tooLargeForTheOtherNodes_isRefused() {
        assertThat(node.client().send("PUBLISH", "c", "x".repeat(Publication.BYTES_MAX)).read())
                .isEqualTo("-ERR a message in a cluster is limited to 3 MiB");
        assertThat(published()).isEmpty();
    }

    @Test
    void received_isDeliveredButNotSentOn() {
        RespClient subscriber = subscribe("PSUBSCRIBE n*");
        node.cluster()
                .observer()
                .received(new Publication(Text.bytes("news"), Text.bytes("1"), false));
        assertThat(subscriber.read()).isEqualTo("[pmessage, n*, news, 1]");
        assertThat(published()).isEmpty();
    }

    @Test
    void received_fasterThanDelivered_isDroppedBeyondTheLimit() {
        var large = new Publication(Text.bytes("news"), new byte[600 << 10], false);
        var cluster =
                new FakeCluster(1) {
                    /** Runs on the event loop, which thus delivers nothing meanwhile. */
                    @Override
                    public void publish(Publication publication) {
                        IntStream.range(0, 100).forEach(_ -> observer().received(large));
                    }
                };
        ServerOptions options = ServerOptions.builder().port(0).memoryBytes(11 << 20).build();
        try (LogKVServer server = cluster.serve(options);
                var subscriber = new RespClient(server.address())) {
            subscriber.run("SUBSCRIBE news");
            server.execute("PUBLISH", "other", "start");

            assertThat(subscriber.read()).startsWith("[message, news");
            assertThat(subscriber.read()).startsWith("[message, news");
            assertThat(subscriber.run("PING")).isEqualTo("[pong, ]");
        }
    }

    @Test
    void notification_withoutALocalSubscriber_isSentAfterItsCommit() throws Exception {
        node.restart(3, options -> options.localKeyspaceEvents(false));
        node.cluster().configure("notify-keyspace-events", "KEA").join();
        node.replica(0).holdNextCommit();
        RespClient writer = node.send("SET b 1");
        HeldCommit commit = node.replica(0).awaitCommit();
        assertThat(published()).isEmpty();

        commit.succeed();

        assertThat(writer.read()).isEqualTo("+OK");
        assertThat(published()).containsExactly("__keyspace@0__:b set", "__keyevent@0__:set b");
    }

    @Test
    void messages_ofAFailedRound_areDropped() throws Exception {
        node.cluster().configure("notify-keyspace-events", "KEA").join();
        RespClient subscriber = subscribe("PSUBSCRIBE *");
        node.run("MULTI", "SET b 1", "PUBLISH news lost");
        node.replica(0).holdNextCommit();
        node.client().send("EXEC").flush();
        node.replica(0).awaitCommit().fail(true);
        assertThat(node.client().read()).startsWith("-UNKNOWN");

        node.run("PUBLISH news kept");

        assertThat(subscriber.read()).isEqualTo("[pmessage, *, news, kept]");
        assertThat(published()).containsExactly("news kept");
    }

    @Test
    void message_duringACommit_goesToTheSubscribersAtItsEnd() throws Exception {
        RespClient leaving = subscribe("SUBSCRIBE news");
        node.replica(0).holdNextCommit();
        node.send("MULTI", "SET b 1", "PUBLISH news 1", "EXEC");
        HeldCommit commit = node.replica(0).awaitCommit();
        leaving.run("UNSUBSCRIBE");
        RespClient joining = subscribe("SUBSCRIBE news");

        commit.succeed();

        assertThat(joining.read()).isEqualTo("[message, news, 1]");
        assertThat(leaving.run("PING")).isEqualTo("+PONG");
    }

    @Test
    void invalidation_duringACommit_doesNotFollowAnUnsubscription() throws Exception {
        RespClient receiver = node.connect();
        String id = receiver.run("CLIENT ID").substring(1);
        receiver.run("SUBSCRIBE __redis__:invalidate");
        node.run("CLIENT TRACKING ON REDIRECT " + id, "GET b");
        node.replica(0).holdNextCommit();
        RespClient writer = node.send("SET b 1");
        HeldCommit commit = node.replica(0).awaitCommit();
        receiver.run("UNSUBSCRIBE");

        commit.succeed();

        assertThat(writer.read()).isEqualTo("+OK");
        assertThat(receiver.run("PING")).isEqualTo("+PONG");
    }

    @Test
    void subscribe_afterAPendingReply_isConfirmedBeforeAnyMessage() throws Exception {
        node.replica(0).holdNextCommit();
        RespClient subscriber = node.send("GET b", "SUBSCRIBE news");
        HeldCommit commit = node.replica(0).awaitCommit();
        node.expect("PUBLISH news early", ":0");

        commit.succeed();

        assertThat(subscriber.read()).isEqualTo("nil");
        assertThat(subscriber.read()).isEqualTo("[subscribe, news, :1]");
        assertThat(node.run("MULTI", "SUBSCRIBE news"))
                .isEqualTo("-ERR Command not allowed inside a transaction");
    }

    private RespClient subscribe(String command) {
        RespClient subscriber = node.connect();
        subscriber.run(command);
        return subscriber;
    }

    private List<String> published() {
        return node.cluster().published().stream()
                .map(message -> Text.of(message.channel()) + " " + Text.of(message.payload()))
                .toList();
    }
}
