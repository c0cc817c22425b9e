package dev.logkv.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.build.TestIdentity;
import dev.logkv.server.testing.AclFiles;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.SocketFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests the HTTP port through sockets. */
@Tag("slow")
@Tag("portable")
class HttpPortTest {
    @RegisterExtension
    final TestServer server =
            new TestServer(options -> options.httpPort(0).httpHost("Db1.example"));

    private SocketFactory sockets = SocketFactory.getDefault();

    @Test
    void port_unlessAskedFor_isOff() {
        server.restart(_ -> {});

        assertThat(server.server().httpAddress()).isEmpty();
    }

    @Test
    void metrics_coverServerStoreAndJvm_andFollowLaterCommands() throws IOException {
        server.run("SET k v");
        assertThat(get("/metrics"))
                .contains("text/plain; version=0.0.4")
                .doesNotContain("\"get\"}");
        server.run("GET k");
        server.run("GET k");
        server.run("GET missing");
        server.run("INCR k");

        String page = get("/metrics?ignored");

        assertThat(page.lines())
                .contains(
                        "logkv_server_commands_processed_total 5.0",
                        "logkv_server_command_calls_total{command=\"get\"} 3.0",
                        "logkv_server_command_failed_calls_total{command=\"incr\"} 1.0",
                        "logkv_server_errors_total{code=\"ERR\"} 1.0",
                        "logkv_server_keyspace_misses_total 1.0",
                        "logkv_server_connected_clients 1.0",
                        "# TYPE logkv_server_request_seconds histogram",
                        "logkv_server_request_seconds_bucket{le=\"68.719476736\"} 5",
                        "logkv_server_request_seconds_count 5",
                        "logkv_server_delay_seconds{cause=\"stall\"} 0.0",
                        "logkv_writable{store=\"server\"} 1.0");
        assertThat(page).contains("logkv_server_delay_seconds{cause=\"event_loop\"}");
        assertThat(page).contains("jvm_memory_used_bytes{", "jvm_gc_", "server_headroom_bytes");
    }

    @Test
    void head_hasTheLengthButNoBody() throws IOException {
        assertThat(get("/health")).startsWith("HTTP/1.1 200").endsWith("\r\n\r\nok\n");
        assertThat(get("/health/leader?shard=0")).startsWith("HTTP/1.1 200");
        assertThat(exchange("HEAD /health HTTP/1.0\r\n\r\n"))
                .contains("content-length: 3")
                .endsWith("\r\n\r\n");
    }

    @Test
    void otherRequests_getTheirStatus() throws IOException {
        assertThat(get("/assets/../health"))
                .startsWith("HTTP/1.1 404")
                .contains("/health, /health/leader, /health/ready, /metrics");
        assertThat(exchange("POST /health HTTP/1.1\r\nContent-Length: 1\r\n\r\nx"))
                .startsWith("HTTP/1.1 405")
                .contains("allow: GET, HEAD");
        assertThat(exchange("PING\r\n")).startsWith("HTTP/1.1 400");
        assertThat(get("/health", "Host: localhost", "Host: other")).startsWith("HTTP/1.1 400");
        assertThat(exchange("GET /" + "x".repeat(4_200))).startsWith("HTTP/1.1 400");
        assertThat(exchange("GET /health HTTP/1.1\r\n\r\n".repeat(3)).split("HTTP/1.1")).hasSize(2);
    }

    @Test
    void host_mustBeAnAddressOrAKnownName() throws IOException {
        for (String host :
                List.of("localhost", "LOCALHOST.:1", "127.0.0.1:80", "[::1]:9", "db1.example:9")) {
            assertThat(get("/health", "Host: " + host)).as(host).startsWith("HTTP/1.1 200");
        }
        for (String host : List.of("other.example", "127.0.0.1.example", "localhost.example:1")) {
            assertThat(get("/health", "Host: " + host)).as(host).startsWith("HTTP/1.1 421");
        }
    }

    @Test
    void password_isRequired_asBasicOrBearer() throws IOException {
        String password = "gr\u00fcn: 1";
        server.restart(options -> options.httpPort(0).password(password));

        assertThat(get("/health")).startsWith("HTTP/1.1 401").contains("www-authenticate: Basic");
        for (String wrong :
                List.of("Bearer", "Bearer x", "Basic *", basic("gr"), basic(":"), password)) {
            assertThat(get("/metrics", "Authorization: " + wrong))
                    .as(wrong)
                    .startsWith("HTTP/1.1 401");
        }
        for (String right :
                List.of("bearer " + password, basic(":" + password), basic("any:" + password))) {
            assertThat(get("/health", "Authorization: " + right))
                    .as(right)
                    .startsWith("HTTP/1.1 200");
        }
    }

    @Test
    void users_needTheCommandsWhoseRepliesAPageShows(@TempDir Path temp) throws IOException {
        Path users =
                AclFiles.write(
                        temp,
                        """
                        user default on nopass
                        user probe on #(pw)
                        user metrics on #(pw) +info
                        user admin on #(pw) +info +slowlog|get
                        """);
        server.restart(options -> options.httpPort(0).aclFile(users));

        assertThat(get("/health")).startsWith("HTTP/1.1 200");
        assertThat(get("/metrics")).startsWith("HTTP/1.1 401");
        for (String line :
                List.of(
                        "probe:pw /health/leader?shard=0 200",
                        "probe:pw /health/ready 200",
                        "probe:x /health 401",
                        "other:pw /health 401",
                        "probe:pw /metrics 403",
                        "metrics:pw /metrics 200",
                        "metrics:pw /other 403",
                        "admin:pw /other 404")) {
            String[] words = line.split(" ");
            assertThat(get(words[1], "Authorization: " + basic(words[0])))
                    .as(line)
                    .startsWith("HTTP/1.1 " + words[2]);
        }
    }

    @Test
    void users_thatACommandHasCreated_logInByTheirNames() throws IOException {
        server.restart(options -> options.httpPort(0).password("main"));
        server.server().execute("ACL", "SETUSER", "probe", "on", ">pw");

        assertThat(get("/health", "Authorization: " + basic("probe:pw")))
                .startsWith("HTTP/1.1 200");
        assertThat(get("/metrics", "Authorization: " + basic("probe:pw")))
                .startsWith("HTTP/1.1 403");
        assertThat(get("/metrics", "Authorization: " + basic("any:main")))
                .startsWith("HTTP/1.1 200");
    }

    @Test
    void mutualTls_appliesToHttpToo(@TempDir Path temp) throws Exception {
        Path own = TestIdentity.server().write(temp);
        Path authority = TestIdentity.client().write(temp);
        server.restart(options -> options.httpPort(0).mutualTls(own, own, authority));

        sockets = TestIdentity.server().trustedBy(null).getSocketFactory();
        assertThatThrownBy(() -> get("/health")).isInstanceOf(IOException.class);
        sockets = TestIdentity.server().trustedBy(TestIdentity.client()).getSocketFactory();
        assertThat(get("/health")).endsWith("ok\n");
    }

    @Test
    void connections_beyondTheLimit_areClosed_andRedisClientsAreServed() throws IOException {
        var idle = new ArrayList<RespClient>();
        try {
            while (idle.size() <= 64) {
                idle.add(new RespClient(address()));
            }

            assertThat(idle.getLast().read()).isEqualTo("closed");
            server.expect("PING", "+PONG");
        } finally {
            idle.forEach(RespClient::close);
        }
    }

    @Test
    void pages_whileTheExecutorIsStuck_areServed_andHealthFailsOnceItStops() throws IOException {
        var holding = new AtomicBoolean();
        var stuck = new CompletableFuture<Boolean>();
        var released = new CompletableFuture<Boolean>();
        server.restart(options ->
                options.httpPort(0)
                        .clock(() -> {
                            if (holding.get()) {
                                stuck.complete(true);
                                released.join();
                            }
                            return Instant.EPOCH;
                        }));
        server.run("SET k v");
        holding.set(true);
        try {
            stuck.join(); // the expiry sweep reads the clock
            assertThat(get("/metrics")).startsWith("HTTP/1.1 200");
            assertThat(get("/")).startsWith("HTTP/1.1 200");
            assertThat(get("/status.json")).contains("\"keys\":1,");

            Thread.ofPlatform().start(server.server()::close);
            String page = get("/health");
            while (!page.contains("stopping")) {
                page = get("/health");
            }
            assertThat(page).startsWith("HTTP/1.1 503");
        } finally {
            released.complete(true);
        }
    }

    private static String basic(String pair) {
        return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
    }

    private String get(String path, String... headers) throws IOException {
        var request = new StringBuilder("GET " + path + " HTTP/1.1\r\n");
        List.of(headers).forEach(header -> request.append(header).append("\r\n"));
        return exchange(request + "\r\n");
    }

    private String exchange(String request) throws IOException {
        try (Socket socket = sockets.createSocket(address().getAddress(), address().getPort())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private InetSocketAddress address() {
        return server.server().httpAddress().orElseThrow();
    }
}
