package dev.logkv.server.net;

import static dev.logkv.build.TestIdentity.pem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKV;
import dev.logkv.build.TestIdentity;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.Reply;
import dev.logkv.server.ServerOptions;
import dev.logkv.testkit.RespClient;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests TLS on the Redis port, with and without I/O threads, and the reading of its files. */
@Tag("slow")
@ParameterizedClass
@ValueSource(ints = {1, 3})
class TlsTest {
    private static final TestIdentity SERVER = TestIdentity.server();

    @Parameter int ioThreads;
    @TempDir Path temp;

    private final LogKV store = LogKV.inMemory();
    private LogKVServer server;

    @AfterEach
    void stop() {
        if (server != null) {
            server.close();
        }
        store.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void quit_afterALargeValue_deliversEverythingAndEndsCleanly(String protocol) throws Exception {
        start(tls());
        String value = "0123456789".repeat(300_000);
        try (RespClient client = connect(SERVER, null)) {
            ((SSLSocket) client.socket()).setEnabledProtocols(new String[] {protocol});

            client.send("SET", "k", value).send("GET", "k").send("QUIT").send("DEL", "k");

            assertThat(List.of(client.read(), client.read(), client.read(), client.read()))
                    .containsExactly("+OK", value, "+OK", "closed");
        }
        assertThat(server.execute("EXISTS", "k")).isEqualTo(new Reply.Int(1));
    }

    /** The sockets' buffers take only some of the 24 MB, and then a part of the rest. */
    @Test
    @Timeout(60)
    void reply_thatIsReadInPart_releasesThatPartOfItsMemory() throws Exception {
        start(tls().memoryBytes(512 << 20));
        try (RespClient reader = connect(SERVER, null);
                RespClient observer = connect(SERVER, null)) {
            observer.call("SETRANGE", "k", 23_999_999, "x");
            reader.socket().setReceiveBufferSize(1 << 16);
            reader.send("GETEX", "k").flush();
            observer.runUntil("CLIENT LIST", list -> list.matches("(?s).*omem=\\d{8} .*"));

            reader.socket().getInputStream().skipNBytes(15_000_000);

            assertThat(
                            observer.runUntil(
                                    "CLIENT LIST", list -> !list.matches("(?s).*omem=\\d{8} .*")))
                    .contains("cmd=getex");
        }
    }

    @Test
    void closeNotify_afterAPipeline_stillGetsAllReplies() throws Exception {
        start(tls());
        try (RespClient client = connect(SERVER, null)) {
            for (int i = 0; i < 500; i++) {
                client.send("INCR", "n");
            }
            client.flush();
            client.socket().shutdownOutput();

            for (int i = 1; i <= 500; i++) {
                assertThat(client.read()).isEqualTo(":" + i);
            }
            assertThat(client.read()).isEqualTo("closed");
        }
    }

    @Test
    void errorsThatClose_reachTheClient() throws Exception {
        start(tls().clientsMax(1));
        try (RespClient first = connect(SERVER, null)) {
            assertThat(first.run("PING")).isEqualTo("+PONG");
            try (RespClient second = connect(SERVER, null)) {
                assertThat(second.read()).isEqualTo("-ERR max number of clients reached");
                assertThat(second.read()).isEqualTo("closed");
            }
            assertThat(first.sendRaw("*1\r\n$x\r\n").read()).startsWith("-ERR Protocol error");
            assertThat(first.read()).isEqualTo("closed");
        }
    }

    @Test
    void plainClient_runsNothing() throws Exception {
        start(tls());
        try (var plain = new Socket(server.address().getAddress(), server.address().getPort())) {
            plain.getOutputStream().write("SET k v\r\n".getBytes(StandardCharsets.UTF_8));

            assertThat(plain.getInputStream().readAllBytes()).asString().doesNotContain("OK");
        }
        assertThat(server.execute("DBSIZE")).isEqualTo(new Reply.Int(0));
    }

    @Test
    void peerThatEndsBeforeTheHandshake_isClosed() throws Exception {
        start(tls());
        try (var probe = new RespClient(server.address())) {
            probe.socket().shutdownOutput();

            assertThat(probe.socket().getInputStream().readAllBytes()).isEmpty();
        }
    }

    @Test
    void close_endsEstablishedAndHandshakingConnections() throws Exception {
        start(tls());
        try (var silent = new RespClient(server.address());
                RespClient idle = connect(SERVER, null)) {
            assertThat(idle.run("PING")).isEqualTo("+PONG");

            server.close();

            assertThat(idle.read()).isEqualTo("closed");
            assertThat(silent.read()).isEqualTo("closed");
        }
    }

    @Test
    void handshake_hasATimeout() throws Exception {
        Path file = SERVER.write(temp);
        var channel = new NioSocketChannel();
        SslHandler handler = new Tls(file, file, null).newHandler(channel, "peer");
        channel.unsafe().closeForcibly();

        assertThat(handler.getHandshakeTimeoutMillis()).isEqualTo(10_000);
    }

    @Test
    void mutualTls_acceptsOnlyKnownClients_andStillAsksForThePassword() throws Exception {
        Path file = SERVER.write(temp);
        start(
                ServerOptions.builder()
                        .mutualTls(file, file, TestIdentity.client().write(temp))
                        .password("secret"));

        for (TestIdentity stranger : Arrays.asList(null, SERVER)) {
            try (RespClient client = connect(SERVER, stranger)) {
                assertThatThrownBy(() -> client.run("AUTH secret"))
                        .isInstanceOf(UncheckedIOException.class);
            }
        }
        try (RespClient client = connect(SERVER, TestIdentity.client())) {
            assertThat(client.run("GET k")).startsWith("-NOAUTH");
            assertThat(client.run("AUTH secret")).isEqualTo("+OK");
        }
    }

    @Test
    void options_withAnAddressBeyondLoopback_needAPasswordOrMutualTls() throws Exception {
        Path file = SERVER.write(temp);
        for (String literal : List.of("0.0.0.0", "::", "192.0.2.1")) {
            InetAddress address = InetAddress.ofLiteral(literal);

            for (ServerOptions.Builder open : List.of(ServerOptions.builder(), tls())) {
                assertThatThrownBy(open.bind(address)::build)
                        .hasMessageContaining("requires a password or mutual TLS");
            }
            ServerOptions.builder().bind(address).password("secret").build();
            ServerOptions.builder().bind(address).mutualTls(file, file, file).build();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"RSA", "EC"})
    void key_inTheTraditionalFormat_withOtherTextAndCrlf_isUsed(String type) throws Exception {
        TestIdentity identity = type.equals("RSA") ? TestIdentity.rsa() : SERVER;
        byte[] pkcs8 = identity.key();
        // The bare key follows the headers, the version and the algorithm.
        byte[] bare = Arrays.copyOfRange(pkcs8, type.equals("RSA") ? 26 : 28, pkcs8.length);
        String text = "Bag Attributes\n" + pem("EC PARAMETERS", new byte[8]);
        Path key = write((text + pem(type + " PRIVATE KEY", bare)).replace("\n", "\r\n"));

        start(ServerOptions.builder().tls(write(identity.certificatePem()), key));

        try (RespClient client = connect(identity, null)) {
            assertThat(client.run("PING")).isEqualTo("+PONG");
        }
    }

    @Test
    void unusableFiles_areNamed_withTheReason() throws Exception {
        String certificate = SERVER.certificatePem();
        String key = pem("PRIVATE KEY", SERVER.key());
        String mismatch = "does not belong to the first certificate";

        refuses(certificate, pem("PRIVATE KEY", TestIdentity.client().key()), mismatch);
        refuses(certificate, pem("PRIVATE KEY", TestIdentity.rsa().key()), mismatch);
        refuses(TestIdentity.client().certificatePem() + certificate, key, mismatch);
        refuses(certificate, pem("ENCRYPTED PRIVATE KEY", new byte[9]), "openssl pkey -in");
        refuses(
                certificate,
                pem("EC PRIVATE KEY", new byte[9]).replaceFirst("\n", "\nProc-Type: 4,ENCRYPTED\n"),
                "has an encrypted key");
        refuses(certificate, pem("OPENSSH PRIVATE KEY", new byte[9]), "unsupported type OPENSSH");
        refuses(certificate, certificate, "has no private key; it begins with CERTIFICATE");
        refuses(certificate, key.substring(0, 60), "has no complete PEM block");
        refuses(certificate, key.replaceFirst("\n", "\n*"), "not valid Base64");
        refuses(key, key, "has no certificate; it begins with PRIVATE KEY");
        refuses("", key, "openssl x509 -inform DER");
        refuses(pem("CERTIFICATE", new byte[9]), key, "has a malformed certificate");
    }

    private void refuses(String certificate, String key, String reason) {
        assertThatThrownBy(() -> ServerOptions.builder().tls(write(certificate), write(key)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason)
                .hasMessageContaining(temp.toString());
    }

    private Path write(String text) throws Exception {
        return Files.writeString(Files.createTempFile(temp, "file", ".pem"), text);
    }

    private ServerOptions.Builder tls() throws Exception {
        Path file = SERVER.write(temp);
        return ServerOptions.builder().tls(file, file);
    }

    private void start(ServerOptions.Builder options) {
        server = LogKVServer.start(store, options.port(0).ioThreads(ioThreads).build());
    }

    private RespClient connect(TestIdentity trusted, TestIdentity own) throws Exception {
        return new RespClient(
                trusted.trustedBy(own)
                        .getSocketFactory()
                        .createSocket(server.address().getAddress(), server.address().getPort()));
    }
}
