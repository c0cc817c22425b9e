package dev.logkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKV;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a server with several addresses. */
class BindTest {
    private static List<InetAddress> addresses(String literals) {
        return Stream.of(literals.split(" ")).map(InetAddress::ofLiteral).toList();
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1 ::1 127.0.0.1, 127.0.0.1 ::1",
        "127.0.0.1 192.0.2.1, 192.0.2.1 127.0.0.1",
        "::1 192.0.2.1 0.0.0.0, 0.0.0.0 ::1",
        "0.0.0.0 ::, ::"
    })
    void toBind_putsAnExposedAddressFirst_andDropsThoseThatAnotherIncludes(
            String given, String bound) {
        assertThat(PortOptions.toBind(addresses(given))).isEqualTo(addresses(bound));
    }

    @Test
    void options_thatWouldExposeTheServer_areRefused() {
        assertThatThrownBy(() -> ServerOptions.builder().bind(addresses("127.0.0.1 ::")))
                .hasMessageContaining("all IPv4");
        assertThatThrownBy(() ->
                        ServerOptions.builder().bind(addresses("127.0.0.1 192.0.2.1")).build())
                .hasMessageContaining("192.0.2.1");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void start_servesBothPortsOnEveryAddress() throws IOException {
        List<InetAddress> both = addresses("127.0.0.1 127.0.0.2");
        try (LogKV store = LogKV.inMemory();
                var server =
                        LogKVServer.start(
                                store,
                                ServerOptions.builder().bind(both).port(0).httpPort(0).build())) {
            for (InetAddress address : both) {
                try (var client =
                                new RespClient(
                                        new InetSocketAddress(
                                                address, server.address().getPort()));
                        var http =
                                new Socket(address, server.httpAddress().orElseThrow().getPort())) {
                    assertThat(client.run("CONFIG GET bind")).contains("127.0.0.1 127.0.0.2");
                    http.getOutputStream()
                            .write(
                                    "GET /health HTTP/1.0\r\n\r\n"
                                            .getBytes(StandardCharsets.US_ASCII));
                    assertThat(http.getInputStream().readAllBytes())
                            .asString(StandardCharsets.US_ASCII)
                            .contains(" 200 ");
                }
            }
        }
    }
}
