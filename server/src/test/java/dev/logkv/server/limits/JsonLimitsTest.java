package dev.logkv.server.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.ChildServer;
import dev.logkv.server.testing.ServerProgram;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests documents at the limits of a 128 MiB heap. The server exits if that is exhausted. */
@Tag("slow")
class JsonLimitsTest {
    private static final int MEBIBYTE = 1 << 20;
    private static final String TOO_LARGE = "-OOM the memory that the command needs exceeds";
    private static final String TOO_MANY = "-ERR the path visits too many values";

    private static ChildServer server;
    private static RespClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        List<String> options = List.of("-Xmx128m", "-XX:+ExitOnOutOfMemoryError");
        server = new ChildServer(ServerProgram.class, options, directory.toString(), "secret");
        client = new RespClient(server.address());
        client.run("AUTH secret");
    }

    @AfterAll
    static void stop() {
        client.close();
        server.close();
    }

    @Test
    void set_oneTokenOfNearlyTheLargestArgument_isStored() {
        String token = "1".repeat(9 * MEBIBYTE);
        for (String json : List.of(token, '"' + token + '"', "{\"" + token + "\":1}")) {
            assertThat(client.call("JSON.SET", "k", "$", json)).isEqualTo("+OK");
            assertThat(client.run("JSON.GET k").equals(json)).isTrue();
        }
    }

    @Test
    void document_largerThanACommandsMemory_isEditedAndRead() {
        String element = "{\"n\":9,\"text\":\"" + "0123456".repeat(MEBIBYTE / 7) + "\"}";
        client.run("JSON.SET k $ []");
        for (int i = 1; i <= 20; i++) {
            assertThat(client.call("JSON.ARRAPPEND", "k", ".", element)).isEqualTo(":" + i);
        }
        assertThat(client.run("JSON.NUMINCRBY k $[0,-1].n 1")).isEqualTo("[10,10]");
        assertThat(client.run("JSON.DEL k $[1:3]")).isEqualTo(":2");

        String edge = element.replace("\"n\":9", "\"n\":10");
        String expected = "[" + edge + ("," + element).repeat(16) + "," + edge + "]";
        assertThat(client.run("JSON.GET k $[*]").equals(expected)).isTrue();
        assertThat(client.run("JSON.GET k . .none")).isEqualTo("-ERR Path '.none' does not exist");
    }

    @Test
    void write_withTooManyMatchesOrBytes_changesNothing() {
        String json = "[" + "1,".repeat(400_000) + "1]";
        client.call("JSON.SET", "k", "$", json);
        assertThat(client.run("JSON.NUMINCRBY k $[*] 1")).startsWith(TOO_LARGE);
        assertThat(client.run("JSON.DEL k $[*]")).startsWith(TOO_LARGE);
        assertThat(client.call("JSON.SET", "k", "$[:1000]", "1".repeat(MEBIBYTE)))
                .startsWith(TOO_MANY);
        assertThat(client.call("JSON.SET", "k", "$", "{" + "\"a\":1,".repeat(400_000) + "\"a\":1}"))
                .startsWith(TOO_LARGE);
        assertThat(client.run("JSON.GET k").equals(json)).isTrue();
    }

    @Test
    void path_whoseMatchesMultiply_isRefused() {
        client.call("JSON.SET", "k", "$", "[".repeat(128) + "]".repeat(128));
        assertThat(client.run("JSON.GET k $" + "..*".repeat(5))).startsWith(TOO_MANY);
        assertThat(client.run("JSON.GET k $" + "[0,0]".repeat(100) + ".x")).startsWith(TOO_MANY);
        assertThat(client.run("JSON.GET k $" + "..[?@".repeat(30) + ".x" + "]".repeat(30)))
                .startsWith(TOO_MANY);
        assertThat(client.call("JSON.GET", "k", "INDENT", " ".repeat(MEBIBYTE)))
                .startsWith(TOO_MANY);
        assertThat(client.run("JSON.GET k $[?" + "(".repeat(64))).contains("at most 64 filters");
        assertThat(client.run("JSON.GET k $" + ".a".repeat(32_768)))
                .contains("at most 65536 bytes");
    }

    @Test
    void work_thatIsRepeatedForEachMatchOrLevel_countsAsScanning() {
        String digits = "0".repeat(100_000);
        String path = "$" + ("[" + "0,".repeat(499) + "0]").repeat(2);
        client.call("JSON.SET", "k", "$", "[[\"" + digits + "\"]]");
        assertThat(client.run("JSON.STRLEN k " + path)).startsWith(TOO_MANY);
        client.run("JSON.SET k $ [[1]]");
        assertThat(client.run("JSON.NUMINCRBY k " + path + " 1." + digits)).startsWith(TOO_MANY);
        String repeats = "{\"a\":0,\"a\":".repeat(127) + "1" + digits.repeat(10) + "}".repeat(127);
        assertThat(client.call("JSON.SET", "k", "$", repeats)).startsWith(TOO_MANY);
    }

    @Test
    void get_manyPathsInALargeDocument_isNotRefused() {
        client.call(
                "JSON.SET", "k", "$", "[\"" + "x".repeat(MEBIBYTE) + "\"" + ",7".repeat(100) + "]");
        String paths =
                IntStream.rangeClosed(1, 100)
                        .mapToObj(i -> " [" + i + "]")
                        .collect(Collectors.joining());
        assertThat(client.run("JSON.GET k" + paths)).endsWith("\"[100]\":7}");
    }

    @Test
    void descent_inADeepAndLargeDocument_staysWithinTheScanLimit() {
        String bulk = "[" + "1,".repeat(MEBIBYTE) + "{\"x\":7}]";
        client.call("JSON.SET", "k", "$", "{\"a\":".repeat(126) + bulk + "}".repeat(126));
        assertThat(client.run("JSON.GET k $..x")).isEqualTo("[7]");
    }
}
