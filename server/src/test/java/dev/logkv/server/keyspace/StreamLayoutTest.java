package dev.logkv.server.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.GoldenArchive;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the layout of streams in docs/format/server.md. The golden store is never replaced; {@link
 * #main} writes one for a new version.
 */
class StreamLayoutTest {
    private static final long NOW = TestServer.START_MILLIS;
    private static final String LONG = "n".repeat(600);
    private static final int ENTRIES = 1050;

    @TempDir Path directory;

    public static void main(String[] args) throws IOException {
        Path store = Files.createTempDirectory("golden");
        try (LogKVServer server = LayoutTest.start(store, NOW);
                RespClient client = new RespClient(server.address())) {
            for (int id = 1; id <= ENTRIES; id++) {
                client.call("XADD", "s", id, "f", id);
            }
            List.of(
                            "XGROUP CREATE empty g $ MKSTREAM",
                            "XGROUP CREATE s g 0",
                            "XREADGROUP GROUP g deleted COUNT 700 STREAMS s >",
                            "XCLAIM s g " + LONG + " 0 650 IDLE 9 RETRYCOUNT 5",
                            "XGROUP CREATE s " + LONG + " $",
                            "XTRIM s MINID 11",
                            "XDEL s 250",
                            "XGROUP DELCONSUMER s g deleted")
                    .forEach(client::run);
            server.store().flush();
            client.run("XADD s 18446744073709551615-7 a 1 b 2");
        }
        GoldenArchive.pack(store, Path.of(args[0]));
    }

    @Test
    void goldenStore_ofVersion1_hasEveryStreamAndAcceptsWrites() throws IOException {
        GoldenArchive.unpack("server-1-streams.zip", directory);
        try (LogKVServer server = LayoutTest.start(directory, NOW + 1);
                RespClient client = new RespClient(server.address())) {
            assertThat(client.run("TYPE empty")).isEqualTo("+stream");
            assertThat(client.run("XINFO STREAM s"))
                    .isEqualTo(
                            """
                            [length, :1040, radix-tree-keys, :11, radix-tree-nodes, :12, \
                            last-generated-id, 18446744073709551615-7, max-deleted-entry-id, 250-0, \
                            entries-added, :1051, recorded-first-entry-id, 11-0, groups, :2, \
                            first-entry, [11-0, [f, 11]], last-entry, [18446744073709551615-7, [a, 1, b, 2]]]\
                            """);
            assertThat(client.run("XINFO GROUPS s").replace(LONG, "LONG"))
                    .isEqualTo(
                            """
                            [[name, g, consumers, :1, pending, :1, last-delivered-id, 700-0, entries-read, :700, lag, :351], \
                            [name, LONG, consumers, :0, pending, :0, last-delivered-id, 1050-0, entries-read, nil, lag, nil]]\
                            """);
            String pending = "[[650-0, " + LONG + ", :10, :5]]";
            assertThat(client.run("XPENDING s g - + 9")).isEqualTo(pending);
            assertThat(client.run("XPENDING s g - + 9 " + LONG)).isEqualTo(pending);
            assertThat(client.run("XINFO CONSUMERS s g")).endsWith("pending, :1, idle, :1]]");

            assertThat(client.run("XREADGROUP GROUP g new COUNT 1 STREAMS s >"))
                    .isEqualTo("[[s, [[701-0, [f, 701]]]]]");
            assertThat(client.run("XPENDING s g")).startsWith("[:2, 650-0, 701-0, [[new, 1], [n");
            assertThat(client.run("XTRIM s MINID ~ 350")).isEqualTo(":289");
            assertThat(client.run("XADD s * f v")).isEqualTo("18446744073709551615-8");
            assertThat(client.run("DEL s empty")).isEqualTo(":2");
            assertThat(server.store().bucket(Layout.ELEMENTS).first()).isNull();
        }
    }
}
