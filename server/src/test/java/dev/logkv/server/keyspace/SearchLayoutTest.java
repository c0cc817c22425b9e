package dev.logkv.server.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.build.GoldenArchive;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the layout of search indexes. {@link #main} wrote the golden store. */
class SearchLayoutTest {
    @TempDir Path directory;

    public static void main(String[] args) throws IOException {
        Path store = Files.createTempDirectory("golden");
        write(store);
        GoldenArchive.pack(store, Path.of(args[0]));
    }

    @Test
    void goldenStore_ofVersion4_isSearchedAndMaintained() throws IOException {
        GoldenArchive.unpack("server-4-search.zip", directory);

        try (LogKVServer server = LayoutTest.start(directory, TestServer.START_MILLIS);
                RespClient client = new RespClient(server.address())) {
            assertThat(
                            client.call(
                                    "FT.SEARCH",
                                    "i",
                                    "@t:{red} @n:[-2 0] run \"running dogs\"=>[KNN 1 @v $v]",
                                    "RETURN",
                                    1,
                                    "__v_score",
                                    "PARAMS",
                                    2,
                                    "v",
                                    new byte[8],
                                    "DIALECT",
                                    2))
                    .isEqualTo("[:1, k1, [__v_score, 25]]");
            assertThat(client.run("FT.SEARCH i ismissing(@t) NOCONTENT")).isEqualTo("[:1, k2]");
            client.run("DEL k1 k2");
            assertThat(server.store().bucket(Layout.SCORES).first()).isNull();
        }
    }

    @Test
    void entries_ofANewStore_equalTheGoldenOnes() throws IOException {
        GoldenArchive.unpack(
                "server-4-search.zip", Files.createDirectory(directory.resolve("golden")));
        write(directory.resolve("new"));

        assertThat(entries("new"))
                .isEqualTo(entries("golden"))
                .contains("0000000000000001" + "010000" + "72656400" + "0000000000000001" + "=");
    }

    private List<String> entries(String name) {
        var entries = new ArrayList<String>();
        try (LogKV db = LogKV.open(directory.resolve(name))) {
            for (String bucket : List.of(Layout.ELEMENTS, Layout.SCORES)) {
                try (Cursor cursor = db.bucket(bucket).scan(Range.all())) {
                    while (cursor.next()) {
                        entries.add(
                                HexFormat.of().formatHex(cursor.key())
                                        + "="
                                        + HexFormat.of()
                                                .formatHex(
                                                        cursor.valueSegment()
                                                                .toArray(ValueLayout.JAVA_BYTE)));
                    }
                }
            }
        }
        return entries;
    }

    private static void write(Path store) {
        try (LogKVServer server = LayoutTest.start(store, TestServer.START_MILLIS);
                RespClient client = new RespClient(server.address())) {
            client.run(
                    "FT.CREATE i ON JSON PREFIX 1 k SCHEMA $.t AS t TAG INDEXMISSING $.n AS n NUMERIC $.w AS w TEXT NOSTEM $.w AS s TEXT $.v AS v VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2");
            client.call(
                    "JSON.SET",
                    "k1",
                    "$",
                    "{\"t\":[\"Red\"],\"n\":-1.5,\"w\":\"The running dogs\",\"v\":[3,4]}");
            client.run("JSON.SET k2 $ {}");
            client.run("JSON.SET k3 $ {\"n\":true}");
        }
    }
}
