package dev.logkv.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKV;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.testing.TestServer;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import jdk.net.ExtendedSocketOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the Unix socket and TCP keepalive. */
@DisabledOnOs(OS.WINDOWS)
@DisabledIfSystemProperty(
        named = "logkv.standIn",
        matches = ".+",
        disabledReason = "the JDK opens Unix sockets only on its own file system")
@Tag("slow")
@Tag("portable")
class SocketsTest {
    @RegisterExtension final TestServer server = new TestServer();
    @TempDir Path temp;

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void unixSocket_overAStaleFile_servesWithThePassword_andIsDeleted(int ioThreads)
            throws IOException {
        Path file = temp.resolve("s");
        ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                .bind(UnixDomainSocketAddress.of(file))
                .close();
        server.restart(
                options -> options.unixSocket(file, 0660).password("pw").ioThreads(ioThreads));

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-rw----");
        assertThat(exchange(file, "GET k\nAUTH pw\nCLIENT INFO\nSETRANGE k 999999 z\nGET k\n"))
                .startsWith("-NOAUTH")
                .contains(" addr=" + file + ":0 ", "flags=U")
                .endsWith("z\r\n");

        assertThat(exchange(file, "QUIT\nPING\n")).isEqualTo("+OK\r\n");

        server.server().close();
        assertThat(file).doesNotExist();
    }

    @Test
    void unixSocket_ofARunningServer_isLeftToIt() throws IOException {
        Path file = temp.resolve("s");
        server.restart(options -> options.unixSocket(file, 0600));
        try (LogKV other = LogKV.inMemory()) {
            assertThatThrownBy(() ->
                            LogKVServer.start(
                                    other,
                                    ServerOptions.builder().port(0).unixSocket(file, 0600).build()))
                    .hasMessageContaining("another server listens there");
        }
        assertThat(exchange(file, "PING\n")).isEqualTo("+PONG\r\n");
    }

    @Test
    void unixSocket_atAnotherFile_isRefusedAndKeepsIt() throws IOException {
        Path file = temp.resolve("s");
        ServerOptions earlier = ServerOptions.builder().port(0).unixSocket(file, 0600).build();
        Files.writeString(file, "kept");

        assertThatThrownBy(() -> ServerOptions.builder().unixSocket(file, 0600))
                .hasMessageContaining("is not a socket");
        try (LogKV other = LogKV.inMemory()) {
            assertThatThrownBy(() -> LogKVServer.start(other, earlier))
                    .hasMessageContaining("cannot listen on " + file);
        }
        assertThat(file).hasContent("kept");
    }

    @Test
    void keepAlive_probesThreeTimesWithinTheIdleTime() throws IOException {
        try (SocketChannel socket = SocketChannel.open()) {
            var channel = new NioSocketChannel(socket);
            KeepAlive.enable(channel, 0);
            assertThat(channel.config().isKeepAlive()).isFalse();

            KeepAlive.enable(channel, 60);
            assertThat(channel.config().isKeepAlive()).isTrue();
            assertThat(socket.getOption(ExtendedSocketOptions.TCP_KEEPIDLE)).isEqualTo(60);
            assertThat(socket.getOption(ExtendedSocketOptions.TCP_KEEPINTERVAL)).isEqualTo(20);
            assertThat(socket.getOption(ExtendedSocketOptions.TCP_KEEPCOUNT)).isEqualTo(3);
        }
        assertThat(server.run("CONFIG GET tcp-keepalive")).contains("300");
        server.expect("CONFIG SET tcp-keepalive 60", "+OK");
    }

    private static String exchange(Path file, String requests) throws IOException {
        try (SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(file))) {
            socket.write(StandardCharsets.UTF_8.encode(requests));
            socket.shutdownOutput();
            return new String(
                    Channels.newInputStream(socket).readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
