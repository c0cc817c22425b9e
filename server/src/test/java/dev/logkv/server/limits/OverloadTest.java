package dev.logkv.server.limits;

import static dev.logkv.server.limits.SmallHeapServer.inParallel;
import static dev.logkv.server.limits.SmallHeapServer.outcome;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Effort;
import dev.logkv.testkit.RespClient;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clients that exceed the limits of a server with a 256 MB heap. Each gets an error or is
 * disconnected, while the server stays alive and serves the bystander.
 */
@Tag("slow")
class OverloadTest extends SmallHeapSuite {
    private static final String PROTOCOL_ERROR = "-ERR Protocol error: ";
    private static final String TOO_MUCH_INPUT = "-OOM this connection holds ";
    private static final String TOO_LARGE_REPLY = "-OOM the reply exceeds the limit ";

    /** Past the limit for all clients together; with full effort, past the heap too. */
    private static final int FLOOD_MEGABYTES = Effort.of(80, 400);

    @Test
    void request_malformedOrOversized_getsAProtocolErrorAndTheEnd() {
        assertRefused(server.connect(), "*1\r\nGET\r\n", "expected '$', got 'G'");
        assertRefused(server.connect(), "*2000000\r\n", "invalid multibulk length");
        assertRefused(server.connect(), MEGABYTE, "too big inline request");
        assertRefused(server.connect(), "*1\r\n$" + MEGABYTE, "too big inline request");
        RespClient client = server.connect();
        client.send("SET", "key", "x".repeat(server.valueBytesMax() + 1));
        assertRefused(client, "", "invalid bulk length: ");
    }

    @Test
    void request_beforeAuthentication_hasSmallLimits() {
        assertRefused(server.connectWithoutPassword(), "*11\r\n", "unauthenticated multibulk");
        RespClient client = server.connectWithoutPassword().send("AUTH", MEGABYTE);
        assertRefused(client, "", "unauthenticated bulk length");
    }

    @Test
    void request_http_endsBeforeItsBodyRuns() {
        String body = "AUTH " + server.password() + "\r\nSET key value\r\n";
        for (String method : List.of("POST", "GET", "PUT")) {
            assertRefused(
                    server.connectWithoutPassword(),
                    method + " / HTTP/1.1\r\nHost: localhost\r\n\r\n" + body,
                    "this port speaks the Redis protocol, not HTTP");
        }
        assertThat(server.connect().run("EXISTS key")).isEqualTo(":0");
    }

    @Test
    void request_manyArgumentsThatAreTooLargeTogether_isRefused() {
        RespClient client = server.connect().sendRaw("*1000\r\n$4\r\nMSET\r\n");
        repeat(60, _ -> client.sendRaw("$1048576\r\n" + MEGABYTE + "\r\n"));
        assertDisconnected(client);
        assertDisconnected(
                server.connect()
                        .sendRaw(
                                "*1000000\r\n"
                                        + ("$30\r\n" + "k".repeat(30) + "\r\n").repeat(999_999)));
    }

    @Test
    void request_manyUnauthenticatedHalfSent_displacesNoAuthenticatedClient() {
        String part = "*10\r\n" + ("$16384\r\n" + "x".repeat(16_384) + "\r\n").repeat(9);
        RespClient member = server.connect().sendRaw("*2\r\n$6\r\nEXISTS\r\n$1048576\r\n");
        member.sendRaw(MEGABYTE).flush();
        repeat(7 * FLOOD_MEGABYTES, _ -> server.connectWithoutPassword().sendRaw(part).flush());
        assertThat(member.sendRaw("\r\n").read()).isEqualTo(":0");
    }

    @Test
    void set_severalMaximalRequestsAtOnce_allSucceed() {
        String value = "x".repeat(server.valueBytesMax());
        List<RespClient> clients = connect(Effort.of(4, 16));
        String header = "*4\r\n$3\r\nSET\r\n$3\r\nkey\r\n$" + value.length() + "\r\n";
        List<String> replies =
                inParallel(
                        clients.size(),
                        i -> {
                            RespClient client = clients.get(i).sendRaw(header).sendRaw(value);
                            String reply = outcome(client.sendRaw("\r\n$3\r\nGET\r\n"));
                            return reply.equals(value) ? "the old value" : reply;
                        });
        assertThat(replies).allMatch(reply -> reply.matches("nil|the old value")).contains("nil");
    }

    @Test
    void multi_queueTooLarge_failsAndWritesNothing() {
        RespClient client = server.connect().send("MULTI");
        repeat(60, i -> client.send("SET", i, MEGABYTE));
        assertThat(client.read(61)).anyMatch(reply -> reply.startsWith("-OOM the transaction"));
        assertThat(client.run("EXEC")).startsWith("-EXECABORT");
        assertThat(client.run("DBSIZE")).isEqualTo(":0");
    }

    @Test
    @Tag("long")
    void multi_atTheLimitOfItsQueue_runs() {
        RespClient client = server.connect();
        client.run("MULTI");
        String value = "v".repeat(100);
        for (int batch = 0; batch < 350; batch++) {
            int from = 1000 * batch;
            repeat(1000, i -> client.send("SET", "session:" + (from + i), value));
            assertThat(client.read(1000)).containsOnly("+QUEUED");
        }
        assertThat(client.list("EXEC").size()).isEqualTo(350_000);
        assertThat(client.run("DBSIZE")).isEqualTo(":350000");
    }

    @Test
    void subscribe_tooManyChannels_isRefused() {
        assertThat(server.connect().call(numbered("SUBSCRIBE", 0, 200_000)))
                .startsWith("-OOM the memory that the command needs exceeds");
        RespClient client = server.connect();
        repeat(45, i -> client.send(numbered("SUBSCRIBE", 5_000 * i, 5_000)));
        assertDisconnected(client);
        assertThat(server.connect().run("PUBSUB CHANNELS")).isEqualTo("[]");
    }

    @Test
    @Tag("long")
    void watch_tooManyKeysQueuedBehindAWait_disconnects() {
        RespClient client = server.connect().send("BLPOP", "list", 0);
        repeat(Effort.of(4, 20), i -> client.send(numbered("WATCH", 80_000 * i, 80_000)));
        client.flush();
        RespClient other = server.connect();
        repeat(200, _ -> other.run("PING")); // each polls the sockets
        other.run("RPUSH list element");
        assertDisconnected(client);
    }

    @Test
    void blockingPop_tooManyKeys_isRefused() {
        for (RespClient client : connect(Effort.of(1, 4))) {
            assertThat(client.call(numbered("BLPOP", 0, 550_000))).startsWith("-OOM ");
        }
    }

    @Test
    @Tag("long")
    void blockingMove_manyClientsWithHugeArguments_disconnectsSome() {
        String destination = MEGABYTE.repeat(4);
        List<RespClient> clients = connect(FLOOD_MEGABYTES / 4);
        clients.forEach(client -> client.send("BRPOPLPUSH", "list", destination, 0).flush());
        RespClient other = server.connect();
        repeat(200, _ -> other.run("PING")); // each polls the sockets
        other.call(numbered("RPUSH list", 0, clients.size()));
        assertThat(clients.stream().map(SmallHeapServer::outcome))
                .anyMatch(reply -> reply.startsWith(TOO_MUCH_INPUT));
    }

    @Test
    void reply_largerThanTheLimit_isSentInPiecesOrIsAnError() {
        RespClient client = server.connect();
        repeat(
                Effort.of(24, 300),
                i -> {
                    assertThat(client.call("HSET", "hash", i, MEGABYTE)).isEqualTo(":1");
                    assertThat(client.call("SET", i + MEGABYTE, "")).isEqualTo("+OK");
                });
        assertThat(client.run("SETRANGE sparse 500000000 x")).isEqualTo(":500000001");

        assertThat(client.list("HVALS", "hash").size()).isEqualTo(Effort.of(24, 300));
        assertThat(client.list("KEYS", "*").size()).isEqualTo(Effort.of(24, 300) + 2);
        assertThat(client.run("GETDEL sparse")).startsWith(TOO_LARGE_REPLY);
        assertThat(client.run("HRANDFIELD hash -1000000000")).startsWith("-OOM ");
        assertThat(
                        client.send("MULTI")
                                .send("DEL", "hash")
                                .send("GETDEL", "sparse")
                                .send("EXEC")
                                .read())
                .isEqualTo("+OK");
        assertThat(client.read() + client.read()).isEqualTo("+QUEUED+QUEUED");
        assertThat(client.read()).startsWith("-EXECABORT").contains(TOO_LARGE_REPLY.substring(1));
        assertThat(client.run("EXISTS hash")).isEqualTo(":1");
    }

    @Test
    void get_manyClientsThatReadLate_allGetTheirReplies() {
        RespClient other = server.connect();
        other.call("KV.PUT", "b", "key", MEGABYTE.repeat(16));
        List<RespClient> clients = connect(FLOOD_MEGABYTES / 10);
        clients.forEach(client -> client.send("KV.GET", "b", "key").flush());
        repeat(2 * clients.size(), _ -> other.run("PING")); // a round each
        assertThat(inParallel(clients.size(), i -> clients.get(i).read().length()))
                .containsOnly(16 << 20);
    }

    @Test
    void publish_subscriberThatNeverReads_isDisconnected() {
        subscribe(1);
        RespClient publisher = server.connect();
        int published = 0;
        while (publisher.call("PUBLISH", "channel", MEGABYTE).equals(":1")) {
            assertThat(++published).isLessThan(100);
        }
        assertThat(published).isGreaterThan(40);
    }

    /** Each message is sent in a round of its own, and must not retain a buffer of its own. */
    @Test
    @Tag("long")
    void publish_tinyMessagesToSubscribersThatNeverRead_takeLittleMemory() {
        int subscribers = Effort.of(4, 100);
        subscribe(subscribers);
        RespClient publisher = server.connect();
        String filler = "x".repeat(100_000);
        while (publisher.call("PUBLISH", "channel", filler).equals(":" + subscribers)) {
            // Fills the sockets, until the output of all subscribers reaches its limit.
        }
        repeat(
                Effort.of(300, 50_000),
                _ -> assertThat(publisher.run("PUBLISH channel x")).startsWith(":"));
    }

    @Test
    void publish_transactionThatFansOutToManyPatterns_isBounded() {
        RespClient subscriber = server.connect();
        repeat(2_000, i -> assertThat(subscriber.run("PSUBSCRIBE [c" + i + "]")).startsWith("[p"));
        RespClient publisher = server.connect().send("MULTI");
        int messages = Effort.of(500, 5_000);
        repeat(messages, _ -> publisher.send("PUBLISH", "c", "x"));
        publisher.send("EXEC");
        repeat(1 + messages, _ -> assertThat(publisher.read()).startsWith("+"));
        assertThat(publisher.read()).startsWith("-EXECABORT").contains("OOM");
    }

    @Test
    void mset_notificationsThatFanOutToManyPatterns_disconnectTheSubscriber() {
        RespClient subscriber = server.connect();
        repeat(200, i -> assertThat(subscriber.run("PSUBSCRIBE [_" + i + "]*")).startsWith("[p"));
        RespClient writer = server.connect();
        writer.run("CONFIG SET notify-keyspace-events KE$");
        assertThat(writer.call(numbered("MSET", 0, Effort.of(1_000, 20_000)))).isEqualTo("+OK");
        writer.call("CONFIG", "SET", "notify-keyspace-events", "");
        String message = outcome(subscriber);
        while (message.contains("bystander") || message.contains("incrby")) {
            message = outcome(subscriber);
        }
        assertThat(message).isEqualTo("closed");
    }

    @Test
    @Tag("long")
    void tracking_moreKeysThanFit_invalidatesTheOldest() {
        RespClient client = server.connect();
        client.run("HELLO 3");
        assertThat(client.run("CLIENT TRACKING ON")).isEqualTo("+OK");
        assertThat(client.call(numbered("EXISTS", 0, 550_000))).startsWith("-OOM ");
        String name = "x".repeat(100_000);
        int invalidated = 0;
        for (int i = 0; i < Effort.of(300, 4_000); i++) {
            client.send("EXISTS", i + name);
            for (String reply = client.read(); !reply.equals(":0"); reply = client.read()) {
                assertThat(reply).isEqualTo(">[invalidate, [" + invalidated++ + name + "]]");
            }
        }
        assertThat(invalidated).isPositive();
    }

    private static void subscribe(int count) {
        for (RespClient client : connect(count)) {
            assertThat(client.run("SUBSCRIBE channel")).isEqualTo("[subscribe, channel, :1]");
        }
    }

    private static void assertRefused(RespClient client, String input, String problem) {
        assertThat(client.sendRaw(input).read()).startsWith(PROTOCOL_ERROR + problem);
        assertThat(client.read()).isEqualTo("closed");
    }

    /** Skips the replies to the requests that fitted. */
    private static void assertDisconnected(RespClient client) {
        String reply = client.read();
        while (!reply.startsWith("-") && !reply.equals("closed")) {
            reply = client.read();
        }
        assertThat(reply).startsWith(TOO_MUCH_INPUT);
        assertThat(client.read()).isEqualTo("closed");
    }

    private static List<RespClient> connect(int count) {
        return Stream.generate(server::connect).limit(count).toList();
    }

    private static void repeat(int count, IntConsumer action) {
        for (int i = 0; i < count; i++) {
            action.accept(i);
        }
    }
}
