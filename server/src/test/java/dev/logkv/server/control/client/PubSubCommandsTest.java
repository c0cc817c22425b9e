package dev.logkv.server.control.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests publish and subscribe, and keyspace notifications. */
class PubSubCommandsTest {
    @RegisterExtension final TestServer server = new TestServer();
    private RespClient subscriber;

    @BeforeEach
    void connect() {
        subscriber = server.connect();
    }

    @Test
    void publish_channelAndPatternMatch_deliversOnceForEach() {
        assertThat(subscriber.run("SUBSCRIBE news")).isEqualTo("[subscribe, news, :1]");
        assertThat(subscriber.run("PSUBSCRIBE n*")).isEqualTo("[psubscribe, n*, :2]");
        server.expect("PUBLISH other x", ":0");
        server.expect("PUBLISH news hello", ":2");
        assertThat(drain())
                .containsExactly("[message, news, hello]", "[pmessage, n*, news, hello]");
    }

    @Test
    void shardChannels_sameNameAsAChannel_areSeparate() {
        subscriber.run("SUBSCRIBE c");
        assertThat(subscriber.run("SSUBSCRIBE c")).isEqualTo("[ssubscribe, c, :1]");
        server.expect("SPUBLISH c x", ":1");
        assertThat(drain()).containsExactly("[smessage, c, x]");
        server.expect("PUBSUB SHARDNUMSUB c d", "[c, :1, d, :0]");
        server.expect("PUBSUB SHARDCHANNELS", "[c]");
    }

    @Test
    void subscribed_inResp2_refusesOtherCommandsUntilUnsubscribed() {
        subscriber.send("SUBSCRIBE", "a", "b").send("UNSUBSCRIBE", "a");
        assertThat(drain())
                .containsExactly(
                        "[subscribe, a, :1]", "[subscribe, b, :2]", "[unsubscribe, a, :1]");
        assertThat(subscriber.run("GET k")).startsWith("-ERR Can't execute 'get': only ");
        assertThat(subscriber.run("UNSUBSCRIBE")).isEqualTo("[unsubscribe, b, :0]");
        assertThat(subscriber.run("UNSUBSCRIBE")).isEqualTo("[unsubscribe, nil, :0]");
        assertThat(subscriber.run("GET k")).isEqualTo("nil");
    }

    @Test
    void publish_toItselfInsideATransaction_pushesAfterTheReply() {
        List.of("HELLO 3", "SUBSCRIBE c", "MULTI", "PUBLISH c x", "PING").forEach(server::run);
        server.expect("EXEC", "[:1, +PONG]");
        assertThat(server.client().read()).isEqualTo(">[message, c, x]");
    }

    @Test
    void pubsub_subscriberDisconnects_forgetsItsSubscriptions() {
        subscriber.send("SUBSCRIBE", "ab", "cd").send("PSUBSCRIBE", "x*");
        drain();
        server.expect("PUBSUB CHANNELS a*", "[ab]");
        server.expect("PUBSUB NUMSUB ab no", "[ab, :1, no, :0]");
        server.expect("PUBSUB NUMPAT", ":1");
        subscriber.close();
        server.client().runUntil("PUBSUB CHANNELS", "[]"::equals);
        server.expect("PUBSUB NUMPAT", ":0");
    }

    @Test
    void notifications_bothKinds_nameKeyEventAndDatabase() {
        subscriber.run("PSUBSCRIBE *");
        List.of(
                        "SET off 1",
                        "CONFIG SET notify-keyspace-events KEA",
                        "SELECT 2",
                        "SET k v",
                        "INCR k")
                .forEach(server::run);
        assertThat(drain())
                .containsExactly(
                        "[pmessage, *, __keyspace@2__:k, set]",
                        "[pmessage, *, __keyevent@2__:set, k]");
    }

    @Test
    void notifications_someClasses_omitTheOthers() {
        subscriber.run("SUBSCRIBE __keyspace@0__:k");
        List.of("CONFIG SET notify-keyspace-events Kgmn", "GET k", "SET k v", "EXPIRE k 9", "DEL k")
                .forEach(server::run);
        assertThat(drain())
                .containsExactlyElementsOf(
                        Stream.of("keymiss", "new", "expire", "del")
                                .map(event -> "[message, __keyspace@0__:k, " + event + "]")
                                .toList());
    }

    @Test
    void notifications_keyExpiresUntouched_areSentByTheSweep() {
        subscriber.run("SUBSCRIBE __keyevent@0__:expired");
        List.of("CONFIG SET notify-keyspace-events Ex", "SET k v PX 10").forEach(server::run);
        server.advance(11);
        assertThat(subscriber.read()).isEqualTo("[message, __keyevent@0__:expired, k]");
    }

    /** Returns what the subscriber has been sent so far. */
    private List<String> drain() {
        subscriber.send("PING", "end");
        return Stream.generate(subscriber::read)
                .takeWhile(reply -> !reply.equals("[pong, end]"))
                .toList();
    }
}
