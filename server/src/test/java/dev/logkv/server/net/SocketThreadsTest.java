package dev.logkv.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that connections behave alike with and without I/O threads, under small limits. */
@ParameterizedClass
@ValueSource(ints = {1, 3})
@Tag("slow")
@Tag("portable")
class SocketThreadsTest {
    private static final int MEMORY_BYTES = 8 << 20;

    @RegisterExtension final TestServer server;

    private final int threads;

    SocketThreadsTest(int threads) {
        this.threads = threads;
        server = new TestServer(options -> options.ioThreads(threads).memoryBytes(MEMORY_BYTES));
    }

    @Test
    void infoAndConfig_reportTheThreads() {
        server.expect("CONFIG GET io-threads", "[io-threads, " + threads + "]");
        assertThat(server.run("CONFIG SET io-threads 2")).contains("immutable");
        assertThat(server.run("INFO server"))
                .contains("io_threads_active:" + (threads > 1 ? 1 : 0));
    }

    @Test
    void pipeline_largerThanTheInputLimit_isThrottledAndAnsweredInOrder() {
        String padding = "x".repeat(1000);
        RespClient client = server.connect();
        CompletableFuture<Void> sending =
                CompletableFuture.runAsync(
                        () -> {
                            var sender = new RespClient(client.socket());
                            for (int i = 0; i < 3000; i++) {
                                sender.send("SET", "k", padding).send("INCR", "n");
                            }
                            sender.flush();
                        },
                        Thread.ofPlatform()::start);

        for (int i = 1; i <= 3000; i++) {
            assertThat(client.read() + client.read()).isEqualTo("+OK:" + i);
        }
        sending.join();
    }

    @Test
    void halfClose_afterRequests_getsEveryReplyAndThenTheEnd() throws IOException {
        String value = "x".repeat(300_000);
        RespClient client = server.connect().send("SET", "k", value);
        IntStream.range(0, 10).forEach(_ -> client.send("GET", "k"));
        client.flush();
        client.socket().shutdownOutput();

        assertThat(client.read()).isEqualTo("+OK");
        assertThat(Stream.generate(client::read).limit(10)).allMatch(value::equals);
        assertThat(client.read()).isEqualTo("closed");
    }

    @Test
    void publish_fanOutBeyondTheOutputLimitThatTheSocketsTake_disconnectsNoSubscriber() {
        String message = "x".repeat(SocketTransport.PIECE_BYTES);
        List<RespClient> subscribers = Stream.generate(server::connect).limit(60).toList();
        subscribers.forEach(subscriber -> subscriber.run("SUBSCRIBE news"));

        server.expect("PUBLISH news " + message, ":60");

        assertThat(subscribers.stream().map(RespClient::read))
                .allMatch(("[message, news, " + message + "]")::equals);
    }

    @Test
    void publish_subscriberThatNeverReads_isDisconnected() {
        server.connect().run("SUBSCRIBE news");

        server.client().runUntil("PUBLISH news " + "x".repeat(200_000), ":0"::equals);

        assertThat(server.run("INFO stats")).contains("evicted_clients:1");
    }

    @Test
    void clientKill_byAddress_closesABlockedClient() {
        RespClient blocked = server.block("BLPOP queue 0");

        server.expect("CLIENT KILL ADDR 127.0.0.1:" + blocked.socket().getLocalPort(), ":1");

        assertThat(blocked.read()).isEqualTo("closed");
        server.expect("RPUSH queue job", ":1");
        server.expect("LLEN queue", ":1");
    }

    @Test
    void disconnect_releasesTheClient() {
        server.block("BLPOP queue 0").close();

        server.client().runUntil("INFO clients", info -> info.contains("connected_clients:1\r"));
    }
}
