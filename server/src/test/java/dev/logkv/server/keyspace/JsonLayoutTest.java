package dev.logkv.server.keyspace;

import static dev.logkv.server.keyspace.FieldLayoutTest.version;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.GoldenArchive;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.resp.Text;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the layout of JSON documents. {@link #main} wrote the golden store. */
class JsonLayoutTest {
    private static final String SMALL = "{\"a\":[1.50,\"\\n\"],\"b\":null}";
    private static final String LARGE = "[" + "\"0123456789\",".repeat(1_999) + "true]";

    @TempDir Path directory;

    public static void main(String[] args) throws IOException {
        Path store = Files.createTempDirectory("golden");
        try (LogKVServer server = start(store)) {
            server.execute("JSON.MSET", "small", "$", SMALL, "large", "$", LARGE);
            server.execute("PEXPIREAT", "large", Long.toString(Long.MAX_VALUE / 2));
        }
        GoldenArchive.pack(store, Path.of(args[0]));
    }

    @Test
    void goldenStore_ofVersion3_hasItsDocumentsWithoutTheOption() throws IOException {
        GoldenArchive.unpack("server-3-json.zip", directory);

        try (LogKVServer server = LayoutTest.start(directory, TestServer.START_MILLIS);
                RespClient client = new RespClient(server.address())) {
            assertThat(client.list("JSON.MGET", "small", "large", "."))
                    .containsExactly(SMALL, LARGE);
            assertThat(client.run("JSON.ARRAPPEND large . 1")).isEqualTo(":2001");
            assertThat(client.run("JSON.GET large $[-2:]")).isEqualTo("[true,1]");
            assertThat(client.run("PEXPIRETIME large")).isEqualTo(":" + Long.MAX_VALUE / 2);
        }
    }

    @Test
    void documents_ofANewStore_haveTheDocumentedBytes() {
        try (LogKVServer server = start(directory)) {
            server.execute("JSON.SET", "k", "$", "[ 1 ]");
            assertThat(entry(server)).isEqualTo("07" + "03" + "5b315d");

            server.execute("JSON.SET", "k", "$", LARGE);
            // The length of 25,993 bytes and the count of 2,000 elements, as varints.
            assertThat(entry(server)).isEqualTo("27" + "0000000000000001" + "89cb01" + "d00f");
            assertThat(server.store().bucket(Layout.ELEMENTS).first().value())
                    .isEqualTo(Text.bytes(LARGE.substring(0, Elements.PAGE_BYTES)));
        }
    }

    @Test
    void version_withTheOption_isTheLowestThatTheDataNeeds() {
        try (LogKVServer server = start(directory)) {
            assertThat(version(server)).isEqualTo(1);
            server.execute("HSETEX", "hash", "EX", "100", "FIELDS", "1", "a", "1");
            assertThat(version(server)).isEqualTo(2);
            server.execute("JSON.SET", "k", "$", "1");
            assertThat(version(server)).isEqualTo(3);
            server.execute("HSETEX", "other", "EX", "100", "FIELDS", "1", "a", "1");
            assertThat(version(server)).isEqualTo(3);
        }
    }

    private static LogKVServer start(Path store) {
        return LogKVServer.start(store, ServerOptions.builder().port(0).jsonType(true).build());
    }

    private static String entry(LogKVServer server) {
        return HexFormat.of().formatHex(server.store().bucket(Layout.KEYS).first().value());
    }
}
