package dev.logkv.benchmarks.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The parsers of replies and of the kernel's files. */
class ParsingTest {

    private final ByteArrayOutputStream sent = new ByteArrayOutputStream();

    @Test
    void read_everyReplyType_returnsItsText() throws IOException {
        var connection = replying("+OK\r\n:7\r\n$-1\r\n*2\r\n$4\r\na\r\nb\r\n$1\r\n5\r\n");

        assertThat(connection.call("GET", "key")).isEqualTo("OK");
        assertThat(List.of(connection.read(), connection.read(), connection.read()))
                .containsExactly("7", Connection.NIL, "a\r\nb 5");
        assertThat(sent.toString(StandardCharsets.US_ASCII))
                .isEqualTo("*2\r\n$3\r\nGET\r\n$3\r\nkey\r\n");
    }

    @Test
    void expect_errorWrongOrTruncatedReply_throws() {
        assertThatIOException()
                .isThrownBy(() -> replying("-ERR full\r\n").expect("OK", "SET"))
                .withMessage("error reply: ERR full");
        assertThatIOException()
                .isThrownBy(() -> replying(":4\r\n").expect("5", "DBSIZE"))
                .withMessage("DBSIZE returned 4; expected 5");
        assertThatIOException()
                .isThrownBy(() -> replying("$5\r\nab").expect("ab", "GET"))
                .withMessage("the server closed the connection");
    }

    @Test
    void load_severalBatches_sendsEachKeyOnceAndChecksTheLastReply() {
        var connection = replying("+OK\r\n".repeat(1_233) + "-ERR last\r\n");

        assertThatIOException()
                .isThrownBy(() -> new Dataset(100).load(connection, 10, 1_244))
                .withMessageContaining("ERR last");
        assertThat(sent.toString(StandardCharsets.US_ASCII).lines().filter(s -> s.length() == 16))
                .containsExactlyElementsOf(
                        IntStream.range(10, 1_244).mapToObj(RedisBenchmark::key).toList());
    }

    @Test
    void parseCpuTicks_nameWithSpaces_sumsOwnAndChildrenTimes() {
        assertThat(Server.parseCpuTicks("7 (a) b) S 1 7 7 0 -1 4194304 9 9 9 9 1000 200 30 4 20 0"))
                .isEqualTo(1_234);
    }

    @Test
    void memoryGroupDirectory_eitherVersion_isTheMemoryControllers() {
        assertThat(MemoryGroup.directory(List.of("4:cpu,memory:/a/b", "0::/c")))
                .isEqualTo(Path.of("/sys/fs/cgroup/memory/a/b"));
        assertThat(MemoryGroup.directory(List.of("0::/c"))).isEqualTo(Path.of("/sys/fs/cgroup/c"));
    }

    private Connection replying(String replies) {
        return new Connection(
                new ByteArrayInputStream(replies.getBytes(StandardCharsets.US_ASCII)), sent);
    }
}
