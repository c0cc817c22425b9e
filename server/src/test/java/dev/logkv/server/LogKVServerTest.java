package dev.logkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Compression;
import dev.logkv.LogKV;
import dev.logkv.server.resp.Text;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the embedding API: starting, sessions and closing. */
@Tag("slow")
class LogKVServerTest {
    private static final ServerOptions ANY_PORT = ServerOptions.builder().port(0).build();

    @RegisterExtension final TestServer test = new TestServer();

    @Test
    void execute_decodesEveryType_andSharesDataWithClients() {
        LogKVServer server = test.server();
        byte[] binary = {0, '\r', '\n', -1};

        assertThat(server.execute(Text.bytes("SET"), Text.bytes("b"), binary))
                .isEqualTo(new Reply.Status("OK"));
        assertThat(server.execute("INCRBY", "n", "-5")).isEqualTo(new Reply.Int(-5));
        assertThat(server.execute("MGET", "b", "none"))
                .isEqualTo(new Reply.Array(List.of(new Reply.Bulk(binary), new Reply.Nil())));
        assertThatThrownBy(() -> server.execute("LPOP", "n"))
                .isInstanceOf(ReplyException.class)
                .hasMessageStartingWith("WRONGTYPE");
        test.expect("GET n", "-5");
    }

    @Test
    void start_withZstdButWithoutItsArtifact_namesIt(@TempDir Path temp) {
        ServerOptions options =
                ServerOptions.builder().port(0).compression(Compression.ZSTD).build();

        assertThatThrownBy(() -> LogKVServer.start(temp, options))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("add dev.logkv:logkv-zstd");
        LogKVServer.start(temp, ANY_PORT).close();
    }

    @Test
    void session_keepsItsDatabaseAndTransaction_andNeedsNoPassword() {
        test.restart(options -> options.password("secret"));
        try (Session session = test.server().session()) {
            session.execute("SELECT", "3");
            session.execute("MULTI");
            session.execute("SET", "k", "v");
            session.execute("INCR", "k");

            assertThat(((Reply.Array) session.execute("EXEC")).elements())
                    .containsExactly(
                            new Reply.Status("OK"),
                            new Reply.Failure("ERR value is not an integer or out of range"));
            assertThat(test.server().execute("GET", "k")).isEqualTo(new Reply.Nil());
        }
    }

    @Test
    void execute_ofACommandThatNeedsASession_isRefused() {
        for (String command : List.of("multi", "SELECT 1", "WATCH k")) {
            assertThatThrownBy(() -> test.server().execute(command.split(" ")))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("session()");
        }
    }

    @Test
    void session_refusesCommandsThatBreakOneReplyPerRequest() {
        try (Session session = test.server().session()) {
            for (String command : List.of("SUBSCRIBE a b", "HELLO 3", "CLIENT REPLY OFF")) {
                assertThatThrownBy(() -> session.execute(command.split(" ")))
                        .as(command)
                        .isInstanceOf(ReplyException.class);
            }
            assertThat(session.execute("PING")).isEqualTo(new Reply.Status("PONG"));
        }
    }

    @Test
    void session_thatBlocks_isWokenByAPush_orEndedByItsClose() {
        Session session = test.server().session();
        CompletableFuture<Reply> woken = block(session);
        test.run("RPUSH queue job");
        assertThat(((Reply.Array) woken.join()).elements())
                .endsWith(new Reply.Bulk(Text.bytes("job")));

        CompletableFuture<Reply> ended = block(session);
        session.close();

        assertThatThrownBy(ended::join).hasCauseInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> session.execute("PING")).isInstanceOf(IllegalStateException.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void close_endsBlockedSessionsAndClients(int ioThreads) {
        test.restart(options -> options.ioThreads(ioThreads));
        CompletableFuture<Reply> session = block(test.server().session());
        RespClient client = test.block("BLPOP queue 0");

        test.server().close();

        test.server().awaitClose();
        assertThatThrownBy(session::join).hasCauseInstanceOf(IllegalStateException.class);
        assertThat(client.read()).isEqualTo("closed");
        assertThatThrownBy(() -> test.server().execute("PING"))
                .isInstanceOf(IllegalStateException.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void close_withBusySessionsAndClients_repliesToExactlyTheWritesThatRan(int ioThreads)
            throws Exception {
        test.restart(options -> options.ioThreads(ioThreads));
        LogKVServer server = test.server();
        var running = new CountDownLatch(4);
        var counts = new ArrayList<CompletableFuture<Long>>();
        for (int i = 0; i < 2; i++) {
            RespClient client = test.connect();
            counts.add(inThread(() -> incrementUntilClosed(server, running)));
            counts.add(inThread(() -> incrementUntilClosed(client, running)));
        }
        running.await();

        server.close();

        long acknowledged = counts.stream().mapToLong(CompletableFuture::join).sum();
        test.restart();
        test.expect("GET n", Long.toString(acknowledged));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void close_withAClientThatNeverReads_dropsItsOutput(int ioThreads) throws Exception {
        test.restart(options -> options.ioThreads(ioThreads));
        test.client().call("SET", "big", "x".repeat(8 << 20));
        RespClient deaf = test.connect();
        deaf.send("GET", "big").send("GET", "big").flush();
        test.client().runUntil("INFO commandstats", info -> info.contains("cmdstat_get"));

        test.server().close();

        assertThat(deaf.socket().getInputStream().readAllBytes().length).isLessThan(16 << 20);
    }

    @Test
    void start_onAStoreThatHasAServer_isRefused_untilThatCloses() {
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> LogKVServer.start(test.store(), ANY_PORT))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("already has a server");
        }
        test.expect("SET k v", "+OK");

        test.restart();

        test.expect("GET k", "v");
    }

    @Test
    void start_onAPortInUse_changesNothing_andReleasesTheOtherPort() throws Exception {
        int used = test.server().address().getPort();
        int free;
        try (var probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            free = probe.getLocalPort();
        }
        try (LogKV store = LogKV.inMemory()) {
            for (ServerOptions.Builder options :
                    List.of(
                            ServerOptions.builder().port(used),
                            ServerOptions.builder().port(free).httpPort(used))) {
                assertThatThrownBy(() -> LogKVServer.start(store, options.build()))
                        .isInstanceOf(UncheckedIOException.class)
                        .hasMessageContaining("cannot listen on 127.0.0.1:" + used);
            }
            assertThat(store.bucketNames()).isEmpty();
            LogKVServer.start(store, ServerOptions.builder().port(free).build()).close();
        }
    }

    @Test
    void start_withOtherDataInAReservedBucket_changesNothing_andClosesTheStore(@TempDir Path temp) {
        long sequence;
        try (LogKV store = LogKV.open(temp)) {
            store.bucket("redis.expiry").put(Text.bytes("mine"), Text.bytes("v"));
            sequence = store.stats().sequence();
        }

        assertThatThrownBy(() -> LogKVServer.start(temp, ANY_PORT))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("'redis.expiry'");

        try (LogKV store = LogKV.open(temp)) {
            assertThat(store.bucketNames()).containsExactly("redis.expiry");
            assertThat(store.stats().sequence()).isEqualTo(sequence);
        }
    }

    @Test
    void start_onADirectory_sizesTheMemtablesByItsMemory_andOwnsTheStore(@TempDir Path temp) {
        ServerOptions options = ServerOptions.builder().port(0).memoryBytes(64 << 20).build();
        try (LogKVServer server = LogKVServer.start(temp, options)) {
            server.execute("SET", "k", "v");
            assertThat(server.store().stats().memoryBudget()).isEqualTo(32 << 20);
        }
        try (LogKVServer server = LogKVServer.start(temp, options)) {
            assertThat(server.execute("GET", "k")).isEqualTo(new Reply.Bulk(Text.bytes("v")));
        }
    }

    private CompletableFuture<Reply> block(Session session) {
        CompletableFuture<Reply> reply = inThread(() -> session.execute("BLPOP", "queue", "0"));
        test.client().runUntil("INFO clients", info -> info.contains("blocked_clients:1"));
        return reply;
    }

    private static <T> CompletableFuture<T> inThread(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, task -> Thread.ofPlatform().start(task));
    }

    private static long incrementUntilClosed(LogKVServer server, CountDownLatch running) {
        long count = 0;
        try {
            while (true) {
                server.execute("INCR", "n");
                if (++count == 100) {
                    running.countDown();
                }
            }
        } catch (IllegalStateException closed) {
            return count;
        }
    }

    /** Keeps a pipeline in flight, so that the server closes with unread requests. */
    private static long incrementUntilClosed(RespClient client, CountDownLatch running) {
        for (int i = 0; i < 50; i++) {
            client.send("INCR", "n");
        }
        long count = 0;
        while (client.send("INCR", "n").read().startsWith(":")) {
            if (++count == 100) {
                running.countDown();
            }
        }
        return count;
    }
}
