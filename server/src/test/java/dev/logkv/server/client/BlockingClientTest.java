package dev.logkv.server.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKV;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the client against a standalone server, and the parsing of its address. */
class BlockingClientTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Test
    void call_returnsText_andContinuesAfterAnError() {
        try (LogKV store = LogKV.inMemory();
                var server =
                        LogKVServer.start(
                                store,
                                ServerOptions.builder().port(0).password("gr\u00fcn").build());
                var client =
                        new BlockingClient(
                                new Endpoint("127.0.0.1", server.address().getPort()),
                                new Login(null, "gr\u00fcn"),
                                null,
                                TIMEOUT)) {
            assertThat(client.call("MSET", "a", "x\r\n\u20ac ", "b", "")).isEqualTo("OK");
            assertThat(client.call("INCR", "n")).isEqualTo("1");
            assertThatThrownBy(() -> client.callForArray("LRANGE", "a", "0", "1"))
                    .isInstanceOfSatisfying(
                            ErrorReply.class, e -> assertThat(e.code()).isEqualTo("WRONGTYPE"));
            assertThat(client.callForArray("MGET", "a", "b", "c"))
                    .containsExactly("x\r\n\u20ac ", "", null);

            client.call("QUIT");
            assertThatThrownBy(() -> client.call("PING")).isInstanceOf(UncheckedIOException.class);
        }
    }

    @Test
    void endpoint_isParsedAsItIsPrinted() {
        assertThat(Endpoint.parse("[::1]:7001"))
                .isEqualTo(new Endpoint("::1", 7001))
                .hasToString("[::1]:7001");
        assertThat(Endpoint.parse("db-1.example:65535")).hasToString("db-1.example:65535");
        for (String text :
                List.of(
                        "",
                        "db1",
                        ":1",
                        "::1:7001",
                        "db1:0",
                        "db1:65536",
                        "redis://db1:1",
                        "a b:1")) {
            assertThatThrownBy(() -> Endpoint.parse(text), text)
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }
}
