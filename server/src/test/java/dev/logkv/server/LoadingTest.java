package dev.logkv.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKV;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a server that opens its ports before it has a store. */
class LoadingTest {
    private static final String LOADING = "-LOADING Redis is loading the dataset in memory";

    private final LogKV store = LogKV.inMemory();
    private final LogKVServer server =
            LogKVServer.startLoading(
                    ServerOptions.builder().port(0).httpPort(0).password("secret").build());
    private final RespClient client = new RespClient(server.address());

    @AfterEach
    void close() {
        try (store;
                server;
                client) {}
    }

    @Test
    void loading_refusesPingAndData_butOnlyAfterThePassword() {
        assertThat(client.run("GET k")).startsWith("-NOAUTH");
        assertThat(client.run("HELLO 2 AUTH default secret")).contains("standalone");

        for (String refused :
                List.of("PING", "GET k", "DBSIZE", "SAVE", "WAIT 0 0", "KV.GET b k")) {
            assertThat(client.run(refused)).as(refused).isEqualTo(LOADING);
        }
        for (String served :
                List.of("ECHO a", "CONFIG GET *", "ROLE", "LASTSAVE", "MEMORY STATS", "TIME")) {
            assertThat(client.run(served)).as(served).doesNotStartWith("-");
        }
        assertThat(client.run("INFO all")).contains("\nloading:1");
        assertThatThrownBy(server::store).hasMessageContaining("is loading");
    }

    @Test
    void serve_keepsTheConnectionsWithTheirState() {
        try (var earlier = LogKVServer.start(store, ServerOptions.builder().port(0).build());
                Session session = earlier.session()) {
            session.execute("SET", "k", "loaded");
            session.execute("SWAPDB", "0", "2");
        }
        try (var subscriber = new RespClient(server.address());
                var queuing = new RespClient(server.address())) {
            List.of(client, subscriber, queuing).forEach(each -> each.run("AUTH secret"));
            List.of("SELECT 2", "INFO keyspace").forEach(client::run);
            subscriber.run("SUBSCRIBE news");
            List.of("MULTI", "SET k lost").forEach(queuing::run);

            server.serve(store);

            assertThat(client.run("GET k")).isEqualTo("loaded");
            assertThat(client.run("INFO persistence")).contains("\nloading:0");
            assertThat(client.run("PUBLISH news ready")).isEqualTo(":1");
            assertThat(subscriber.read()).contains("ready");
            assertThat(queuing.run("EXEC")).startsWith("-EXECABORT");
        }
    }

    @ParameterizedTest
    @CsvSource({"GET k, [+OK]", "SET k new, *nil", "FLUSHALL, *nil", "SET other new, [+OK]"})
    void watch_duringLoading_seesTheChangesAfterIt(String other, String result) {
        client.run("AUTH secret");
        assertThat(client.run("WATCH k")).isEqualTo("+OK");
        server.serve(store);

        server.execute(other.split(" ", -1));

        List.of("MULTI", "SET k mine").forEach(client::run);
        assertThat(client.run("EXEC")).isEqualTo(result);
    }

    @Test
    void exec_duringLoading_runsAfterAWatch() {
        List.of("AUTH secret", "WATCH k", "MULTI", "ECHO a").forEach(client::run);

        assertThat(client.run("EXEC")).isEqualTo("[a]");
    }

    @Test
    void serve_duringAPipeline_answersEachRequestOnce_inOrder() {
        int count = 20_000;
        client.run("AUTH secret");
        client.sendRaw("INCR n\r\n".repeat(count)).flush();

        server.serve(store);

        List<String> served = client.read(count).stream().dropWhile(LOADING::equals).toList();
        for (int i = 0; i < served.size(); i++) {
            assertThat(served.get(i)).isEqualTo(":" + (i + 1));
        }
        assertThat(client.run("INCR n")).isEqualTo(":" + (served.size() + 1));
    }

    @Test
    void http_isHealthyAtOnce_andReadyOnlyWithTheStore() throws IOException {
        assertThat(get("/health")).startsWith("HTTP/1.1 200").contains("is loading");
        assertThat(get("/health/ready")).startsWith("HTTP/1.1 503").contains("is loading");
        assertThat(get("/health/leader")).startsWith("HTTP/1.1 503");
        assertThat(get("/health/ready", "")).startsWith("HTTP/1.1 503");
        assertThat(get("/health", "")).startsWith("HTTP/1.1 401");
        assertThat(get("/status.json")).startsWith("HTTP/1.1 200").contains("is loading");
        assertThat(get("/metrics")).startsWith("HTTP/1.1 200").doesNotContain("logkv_writable");

        server.serve(store);

        assertThat(get("/health/ready")).startsWith("HTTP/1.1 200").endsWith("\nok\n");
        assertThat(get("/metrics")).contains("logkv_writable");
        assertThat(get("/health/ready", "")).startsWith("HTTP/1.1 401");
    }

    @Test
    void serve_storeWithForeignData_leavesTheServerLoading() {
        store.bucket("redis.keys").put(new byte[1], new byte[1]);

        assertThatThrownBy(() -> server.serve(store)).hasMessageContaining("holds data");
        assertThatThrownBy(() -> server.execute("GET", "k")).hasMessageStartingWith("LOADING");
    }

    @Test
    void serve_twice_isRefused() {
        server.serve(store);

        assertThatThrownBy(() -> server.serve(store)).hasMessageContaining("is not loading");
    }

    private String get(String path) throws IOException {
        return get(path, "secret");
    }

    private String get(String path, String password) throws IOException {
        InetSocketAddress address = server.httpAddress().orElseThrow();
        String login = Base64.getEncoder().encodeToString(("default:" + password).getBytes(UTF_8));
        try (var socket = new Socket(address.getAddress(), address.getPort())) {
            String request = "GET " + path + " HTTP/1.0\r\nAuthorization: Basic " + login;
            socket.getOutputStream().write((request + "\r\n\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
