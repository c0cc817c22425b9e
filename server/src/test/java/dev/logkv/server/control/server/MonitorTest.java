package dev.logkv.server.control.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests {@code MONITOR}. */
@Timeout(60)
class MonitorTest {
    @RegisterExtension
    final TestServer server = new TestServer(options -> options.memoryBytes(8 << 20));

    private RespClient monitor;

    @BeforeEach
    void start() {
        monitor = server.connect();
        assertThat(monitor.run("MONITOR")).isEqualTo("+OK");
    }

    @Test
    void line_hasTheTimeTheClientAndQuotedArguments() {
        server.advance(42);
        server.client().call("set", "a \"b\\", "\r\n\0\377");

        assertThat(monitor.read())
                .isEqualTo(
                        "+1800000000.042000 [0 127.0.0.1:"
                                + server.client().socket().getLocalPort()
                                + "] \"set\" \"a \\\"b\\\\\" \"\\r\\n\\x00\\xff\"");
    }

    @Test
    void passwords_areNeverShown() {
        List.of(
                        "AUTH pw",
                        "ATUH pw",
                        "CONFIG SET requirepass pw",
                        "ACL SETUSER u >pw",
                        "HELLO 2 AUTH u pw")
                .forEach(server::run);

        assertThat(lines(2)).containsExactly("AUTH (redacted)", "HELLO" + " (redacted)".repeat(4));
    }

    @Test
    void blockedCommand_isShownOnce() {
        RespClient blocked = server.block("BLPOP l 0");
        server.run("RPUSH l x");
        blocked.read();
        server.run("ECHO end");

        assertThat(lines(4)).containsExactly("PING", "BLPOP l 0", "RPUSH l x", "ECHO end");
    }

    @Test
    void longRequest_isAbbreviated() {
        server.client().call("MSET", "a", "x".repeat(100_000), "b", 1);

        assertThat(lines(1).getFirst())
                .hasSizeLessThan(33_000)
                .endsWith(" more bytes) ... (2 more arguments)");
    }

    @Test
    void moreLinesThanFit_closeOnlyTheMonitor() {
        server.run("MULTI");
        for (int i = 0; i < 40; i++) {
            server.client().call("EXISTS", new byte[8000]);
        }

        assertThat(server.client().list("EXEC")).hasSize(40);
        assertThat(lines(2)).containsExactly("MULTI", "closed");
    }

    @Test
    void reset_endsIt_alsoInTheSamePipeline() {
        assertThat(server.run("CLIENT LIST")).contains(" flags=O ");
        monitor.send("RESET").send("MONITOR").send("RESET");
        assertThat(lines(3)).containsExactly("+RESET", "+OK", "+RESET");

        server.run("GET k");
        assertThat(monitor.run("PING")).isEqualTo("+PONG");
    }

    private List<String> lines(int count) {
        return Stream.generate(monitor::read)
                .limit(count)
                .map(line -> line.replaceAll("^.*?] |\"", ""))
                .toList();
    }
}
