package dev.logkv.server.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.build.GoldenArchive;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.resp.Text;
import dev.logkv.server.search.index.Form;
import dev.logkv.server.search.index.Stemmer;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the layout of search indexes. {@link #main} wrote the newest golden store. */
@Tag("slow")
@Tag("portable")
class SearchLayoutTest {
    /** Just enough vectors to get codes. */
    private static final int VECTORS = 1024;

    @TempDir Path directory;

    public static void main(String[] args) throws IOException {
        Path store = Files.createTempDirectory("golden");
        writeExtended(store);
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

    @Test
    void goldenStore_ofVersion5_isSearchedAndMaintained() throws IOException {
        GoldenArchive.unpack("server-5-search.zip", directory);

        try (LogKVServer server = LayoutTest.start(directory, TestServer.START_MILLIS);
                RespClient client = new RespClient(server.address())) {
            assertThat(client.run("FT.SEARCH live * GEOFILTER g 7 7 1 km LIMIT 0 0"))
                    .isEqualTo("[:" + VECTORS / 8 + "]");
            assertThat(
                            client.call(
                                    "FT.SEARCH",
                                    "live",
                                    "*=>[KNN 1 @v $v]",
                                    "NOCONTENT",
                                    "PARAMS",
                                    2,
                                    "v",
                                    vector(77)))
                    .isEqualTo("[:1, k77]");
            assertThat(client.run("FT.SEARCH w jon NOCONTENT")).isEqualTo("[:1, k1023]");
            IntStream.range(0, VECTORS).forEach(i -> client.run("DEL k" + i));
            assertThat(server.store().bucket(Layout.SCORES).first()).isNull();
        }
    }

    /** The codes are among these entries, so this also pins their rotation. */
    @Test
    void entries_ofANewStoreOfVersion5_equalTheGoldenOnes() throws IOException {
        GoldenArchive.unpack(
                "server-5-search.zip", Files.createDirectory(directory.resolve("golden")));
        writeExtended(directory.resolve("new"));

        assertThat(entries("new")).isEqualTo(entries("golden"));
    }

    /**
     * Stored stems depend on Lucene's stemmers. If a release of Lucene changes one, indexes in its
     * language must be built again.
     */
    @Test
    void stems_inEachLanguage_areThoseOfStoredIndexes() {
        String words =
                "generously nationalities häusern aufeinanderfolgenden continuellement chiquitos abbandonarlo lichamelijke "
                        + "kärlekens havnedistrikterne edeltäjiinsä házaikban boatos abstractizare kitaplarımızdan pembelajaran "
                        + "važiuojančiais etxeetako bhfuinneog gradovima gironines важнейшими ανθρώπων الكتابات լեզուներում लड़कियों மரங்களில் קינדער";
        var digests = new TreeMap<String, Integer>();
        for (String language : Stemmer.LANGUAGES) {
            var stemmer = new Stemmer(language);
            digests.put(
                    language,
                    Stream.of(words.split(" "))
                            .map(word -> stemmer.stem(Text.utf8(word)))
                            .toList()
                            .hashCode());
        }

        assertThat(digests.toString())
                .isEqualTo(
                        "{arabic=-718431333, armenian=95542660, basque=-1284539526, catalan=-447146188, danish=-1117140931, dutch=947985300, english=-1429287812, finnish=-581469411, french=354589604, german=1055135969, greek=625911076, hindi=1947086638, hungarian=1765930421, indonesian=288497368, irish=-581369442, italian=-1674313110, lithuanian=448681580, nepali=-1925507754, norwegian=-1199645925, portuguese=-1877039471, romanian=806030915, russian=1185975733, serbian=-1892426597, spanish=454550925, swedish=857347069, tamil=1243815257, turkish=1976198263, yiddish=-1578868166}");
    }

    @Test
    void sounds_areThoseOfStoredIndexes() {
        assertThat(
                        Stream.of(
                                        "jo",
                                        "john",
                                        "schmidt",
                                        "thumb",
                                        "knight",
                                        "caesar",
                                        "2027",
                                        "metaphone")
                                .map(Form::soundOf))
                .containsExactly("", "JN", "XMT", "0M", "NT", "SSR", "", "MTFN");
    }

    private static void writeExtended(Path store) {
        try (LogKVServer server = LayoutTest.start(store, TestServer.START_MILLIS);
                RespClient client = new RespClient(server.address())) {
            client.run(
                    "FT.CREATE i SKIPINITIALSCAN SCHEMA g GEO v VECTOR HNSW 6 TYPE FLOAT32 DIM 65 DISTANCE_METRIC L2");
            client.run("FT.ALIASADD live i");
            IntStream.range(0, VECTORS)
                    .forEach(i ->
                            client.send("HSET", "k" + i, "g", i % 8 + "," + i % 8, "v", vector(i)));
            client.read(VECTORS);
            // Each document has three entries, and the codes fill 33 chunks.
            client.runUntil(
                    "PING",
                    _ ->
                            server.store().bucket(Layout.SCORES).stream(Range.all()).count()
                                    == 3 * VECTORS + 33);
            client.run("FT.CREATE w PREFIX 1 k1023 SKIPINITIALSCAN SCHEMA t TEXT PHONETIC dm:en");
            client.run("HSET k1023 t mary");
            client.run("HSET k1023 t john");
        }
    }

    private static byte[] vector(int number) {
        ByteBuffer bytes = ByteBuffer.allocate(65 * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        return bytes.putFloat(number % 65 * Float.BYTES, number + 1).array();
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
