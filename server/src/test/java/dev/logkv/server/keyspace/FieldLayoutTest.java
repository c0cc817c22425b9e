package dev.logkv.server.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.GoldenArchive;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.resp.Text;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the layout of field deadlines. {@link #main} wrote the golden store. */
class FieldLayoutTest {
    private static final long NOW = TestServer.START_MILLIS;
    private static final String LONG = "n".repeat(600);

    @TempDir Path directory;

    public static void main(String[] args) throws IOException {
        Path store = Files.createTempDirectory("golden");
        try (LogKVServer server = LayoutTest.start(store, NOW)) {
            server.execute("HSET", "mixed", "kept", "1");
            server.execute("HSETEX", "mixed", "PX", "10", "FIELDS", "2", "soon", "2", LONG, "3");
            server.execute("HSETEX", "mixed", "PX", "99", "FIELDS", "1", "late", "4");
            server.execute("HSETEX", LONG, "PX", "10", "FIELDS", "1", "only", "5");
            server.execute("PEXPIRE", LONG, "99");
        }
        GoldenArchive.pack(store, Path.of(args[0]));
    }

    @Test
    void goldenStore_ofVersion2_expiresItsFields() throws IOException {
        GoldenArchive.unpack("server-2-fields.zip", directory);

        try (LogKVServer server = LayoutTest.start(directory, NOW + 50);
                RespClient client = new RespClient(server.address())) {
            assertThat(client.run("HPTTL mixed FIELDS 4 kept late soon " + LONG))
                    .isEqualTo("[:-1, :49, :-2, :-2]");
            client.runUntil("INFO stats", info -> info.contains("expired_subkeys:3\r"));
            assertThat(client.run("INFO keyspace"))
                    .contains("keys=1,expires=0,avg_ttl=0,subexpiry=1");
            assertThat(client.run("HGETDEL mixed FIELDS 2 kept late")).isEqualTo("[1, 4]");
            assertThat(server.store().bucket(Layout.ELEMENTS).first()).isNull();
        }
    }

    @Test
    void firstDeadline_ofAStore_raisesTheLayoutAndHasTheDocumentedBytes() {
        try (LogKVServer server = LayoutTest.start(directory, NOW)) {
            server.execute("HSETEX", "k", "FIELDS", "2", "a", "1", "b", "2");
            assertThat(version(server)).isEqualTo(1);

            server.execute("HPEXPIREAT", "k", Long.toString(0x2000_0000_00ffL), "FIELDS", "1", "a");
            assertThat(version(server)).isEqualTo(2);
            assertThat(HexFormat.of().formatHex(server.store().bucket(Layout.KEYS).first().value()))
                    .isEqualTo(
                            "a2"
                                    + "0000000000000001".repeat(2)
                                    + "00002000000000ff".repeat(2)
                                    + "02");
        }
    }

    static int version(LogKVServer server) {
        return ByteBuffer.wrap(server.store().bucket(Layout.STATE).get(Text.bytes("layout")))
                .getInt(8);
    }
}
