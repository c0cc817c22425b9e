package dev.logkv.server.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.offset;

import dev.logkv.server.resp.Text;
import dev.logkv.server.testing.TestServer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the search commands one by one. */
@Tag("slow")
@Tag("portable")
class SearchTest {
    @RegisterExtension final TestServer server = new TestServer();

    @BeforeEach
    void createIndex() {
        server.expect(
                "FT.CREATE i PREFIX 1 k SCHEMA title TEXT WEIGHT 5 body TEXT t TAG n NUMERIC v VECTOR HNSW 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC COSINE",
                "+OK");
        call(
                "HSET",
                "k1",
                "title",
                "Running dogs",
                "body",
                "The cat, it sleeps",
                "t",
                "A, b",
                "n",
                1);
        call("HSET", "k2", "title", "A cat", "body", "runs after dogs_2", "t", "b", "n", 2);
        call("HSET", "k3", "body", Text.utf8("ÉCOLE e\\-mail"), "t", "c-d", "n", "-inf");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            textBlock =
                    """
                    2; cat;                      k2 k1
                    2; run;                      k2 k1
                    2; "runs";                   k2
                    2; "cat sleeps";             k1
                    2; "sleeps cat";             ``
                    2; the;                      ``
                    2; the sleeping;             k1
                    2; dog*;                     k1 k2
                    2; école;                    k3
                    2; e\\-mail;                 k3
                    2; @title|body:cat;          k2 k1
                    2; @t:{a} ~runs;             k1
                    2; @t:{"C-D" | a};           k3 k1
                    2; @n:[-inf (1];             k3
                    2; @n:[(-inf +inf];          k1 k2
                    2; @n>=2;                    k2
                    2; @n!=2;                    k1 k3
                    2; @title:cat after;         k2
                    1; @title:cat after;         ``
                    2; -sleeps cat;              k2
                    1; -sleeps cat;              k2 k3
                    2; @t:{a} | @t:{b} @n:[2 2]; k1 k2
                    1; @t:{a} | @t:{b} @n:[2 2]; k2
                    2; *ing;                     k1
                    1; @body:*og* after;         k2
                    2; "dogs_"*;                 k2
                    2; "cat sleeps"*;            k1
                    2; @t:{*\\-d | *x*};         k3
                    2; @t:{*"-"*};               k3
                    2; %cot%;                    k2 k1
                    2; %%ecoles%%;               k3
                    2; %%%eclesx%%%;             ``
                    2; %%%xecoles%%%;            k3
                    2; %%%écxyz%%%;              k3
                    2; %ecoles%;                 ``
                    2; @title:"A" @t:{b};        ``
                    2; @title:cat | @body:cat => { $weight: 9 }; k1 k2
                    """)
    void search_query_matchesInOrder(int dialect, String query, String keys) {
        assertThat(
                        server
                                .client()
                                .list(
                                        "FT.SEARCH",
                                        "i",
                                        Text.utf8(query),
                                        "NOCONTENT",
                                        "DIALECT",
                                        dialect)
                                .stream()
                                .skip(1)
                                .collect(Collectors.joining(" ")))
                .isEqualTo(keys);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            textBlock =
                    """
                    FT.SEARCH x *;                                x: no such index
                    FT.DROPINDEX x;                               Unknown Index name
                    FT.CREATE i SCHEMA a TAG;                     Index already exists
                    FT.CREATE x SCHEMA a GEOSHAPE;                'GEOSHAPE' is not supported
                    FT.CREATE x SCHEMA a TAG a TEXT;              Duplicate field
                    FT.CREATE x ON JSON SCHEMA $[ TAG;            ERR
                    FT.CREATE x PREFIX 9 a SCHEMA a TAG;          PREFIX must be
                    FT.ALTER i SCHEMA ADD SORTABLE z TAG;         needs a field
                    FT.SEARCH i (cat;                             Syntax error at offset 4
                    FT.SEARCH i %%%%cat%%%%;                      Syntax error
                    FT.SEARCH i %cat;                             expected %
                    FT.SEARCH i cat=>{$slop:1};                   'slop' is not supported
                    FT.SEARCH i cat=>{$weight:-1};                not negative
                    FT.SEARCH i * GEOFILTER n 1 2 3 km;           Expected a GEO field
                    FT.SEARCH i * GEOFILTER n 1 89 3 km;          invalid longitude,latitude
                    FT.SEARCH i * GEOFILTER n 1 2 0 km;           radius
                    FT.SEARCH i * GEOFILTER n 1 2 3 yd;           unsupported unit
                    FT.TAGVALS i n;                               Expected a TAG field
                    FT.ALIASADD i i;                              existing index name
                    FT.ALIASADD a x;                              Unknown index name
                    FT.ALIASDEL i;                                Alias does not exist
                    FT.CONFIG SET DEFAULT_DIALECT 5;              between 1 and 4
                    FT.SEARCH i @nope:{a};                        Unknown field
                    FT.SEARCH i @n:{a};                           Expected a TAG field
                    FT.SEARCH i @n:[nan,1];                       is not a number
                    FT.SEARCH i ismissing(@t);                    INDEXMISSING
                    FT.SEARCH i $p;                               No such parameter
                    FT.SEARCH i * HIGHLIGHT FIELDS 1 nope;        not in the schema
                    FT.SEARCH i * EXPLAINSCORE;                   'EXPLAINSCORE' is not supported
                    FT.SEARCH i cat INFIELDS 1 t;                 Expected a TEXT field
                    FT.CREATE x SCHEMA a TEXT PHONETIC soundex;   dm:en
                    FT.CONFIG SET DEFAULT_SCORER best;            not supported
                    FT.SEARCH i * DIALECT 5;                      DIALECT 5 is not supported
                    FT.SEARCH i * LIMIT 0 1000001;                LIMIT must be
                    FT.SEARCH i * SORTBY nope;                    not loaded nor in schema
                    FT.AGGREGATE i * APPLY matched_terms();       'matched_terms' is not supported
                    FT.AGGREGATE i * GROUPBY 1 @t FILTER @n>1;    not loaded nor in schema
                    """)
    void command_thatIsNotValid_failsAndChangesNothing(String command, String error) {
        long entries = server.elements();

        assertThat(server.run(command)).startsWith("-").contains(error);
        server.expect("FT._LIST", "[i]");
        assertThat(server.elements()).isEqualTo(entries);
    }

    @Test
    void search_pastALimit_fails() {
        assertThat(call("FT.SEARCH", "i", "%" + "a".repeat(101) + "%"))
                .contains("more than 100 bytes");
        assertThat(call("FT.SEARCH", "i", "(".repeat(100_000))).contains("nested at most");
        assertThat(call("FT.SEARCH", "i", "x ".repeat(20_001))).contains("at most 20000 terms");
        assertThat(call("FT.SEARCH", "i", "$p ".repeat(20), "PARAMS", 2, "p", "x".repeat(60_000)))
                .contains("values of its parameters");
        assertThat(call("FT.AGGREGATE", "i", "*", "FILTER", "1||".repeat(30_000) + "1"))
                .contains("64 KiB");
        assertThat(nearest(SearchModelTest.vector(1, 2, 3))).contains("has 12 bytes");
        assertThat(nearest(SearchModelTest.vector(Float.NaN))).contains("NaN");
    }

    @Test
    void search_withOptions_shapesTheReplyInBothProtocols() {
        server.expect(
                "FT.SEARCH i @t:{b} SORTBY n DESC LIMIT 1 5 RETURN 4 t AS tags absent",
                "[:2, k1, [tags, A, b]]");
        server.expect("FT.SEARCH i run VERBATIM", "[:0]");
        server.run("HELLO 3");
        server.expect(
                "FT.SEARCH i @n:[2] RETURN 1 n",
                "%[+attributes, [], +format, +STRING, +results, [%[+id, k2, +extra_attributes, %[n, 2], +values, []]], +total_results, :1, +warning, []]");
    }

    /** The scores are those that Redis 8 gives for these documents. */
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    text ~more;  0.7942396779178669; 0.203092367479523
                    text | ~more; 0.7942396779178669; 0.203092367479523
                    *;           1.1139240529250303; 0.9072164933249958
                    """)
    void search_withScores_givesThoseOfRedis(String query, double first, double second) {
        server.run("FT.CREATE j PREFIX 1 j SCHEMA title TEXT");
        call("HSET", "j1", "title", "some text here");
        call("HSET", "j2", "title", "some text more words here");

        List<String> reply =
                server.client().list("FT.SEARCH", "j", query, "WITHSCORES", "NOCONTENT");

        assertThat(Double.parseDouble(reply.get(2))).isCloseTo(first, offset(1e-12));
        assertThat(Double.parseDouble(reply.get(4))).isCloseTo(second, offset(1e-12));
    }

    @Test
    void search_withParameters_unescapesThemAndMatchesInfixes() {
        assertThat(call("FT.SEARCH", "i", "@t:{$p}", "NOCONTENT", "PARAMS", 2, "p", "c\\-d"))
                .isEqualTo("[:1, k3]");
        assertThat(call("FT.SEARCH", "i", "@body:$p", "NOCONTENT", "PARAMS", 2, "p", "E\\-mail"))
                .isEqualTo("[:1, k3]");
        assertThat(call("FT.SEARCH", "i", "*$p*", "NOCONTENT", "PARAMS", 2, "p", "LEEP"))
                .isEqualTo("[:1, k1]");
    }

    @Test
    void phrase_withALineBreak_matchesWhetherEscapedOrNot() {
        call("HSET", "k4", "body", "first\nsecond");
        call("HSET", "k5", "body", "first\\\nsecond");

        assertThat(call("FT.SEARCH", "i", "\"first\nsecond\"", "NOCONTENT")).isEqualTo("[:1, k4]");
        assertThat(call("FT.SEARCH", "i", "\"first\\\nsecond\"", "NOCONTENT"))
                .contains(":2", "k4", "k5");
    }

    @Test
    void pattern_thatMatchesThousandsOfWords_findsAllDocuments() {
        IntStream.range(0, 1500)
                .forEach(i -> server.client().send("HSET", "k-" + i, "body", "ab" + i));
        server.client().read(1500);

        server.expect("FT.SEARCH i ab* LIMIT 0 0", "[:1500]");
        server.expect("FT.SEARCH i *99 LIMIT 0 0", "[:15]");
        assertThat(server.run("FT.SEARCH i *b* NOCONTENT LIMIT 1499 1")).startsWith("[:1500, k-");
    }

    @Test
    void tag_thatIsShortenedInTheIndex_isMatchedAndListedWhole() {
        String tag = "x".repeat(600) + "end";
        call("HSET", "k4", "t", tag);

        server.expect("FT.SEARCH i @t:{*end} NOCONTENT", "[:1, k4]");
        server.expect("FT.SEARCH i @t:{*xe*} RETURN 1 t", "[:1, k4, [t, " + tag + "]]");
        server.expect("FT.TAGVALS i t", "[a, b, c-d, " + tag + "]");
    }

    @Test
    void geoField_isSearchedByRadius_andRefusesOtherValues() {
        server.run("FT.CREATE j ON JSON SCHEMA $.at AS at GEO $.n AS n NUMERIC");
        server.run("JSON.SET oslo $ {\"at\":\"10.75,59.91\",\"n\":1}");
        server.run("JSON.SET both $ {\"at\":[\"12.5,41.9\",\"10.7,59.9\"],\"n\":2}");
        server.run("JSON.SET pole $ {\"at\":\"0,90\"}");
        server.run("JSON.SET text $ {\"at\":\"Oslo\"}");

        assertThat(
                        call(
                                "FT.SEARCH",
                                "j",
                                "@at:[$x 59.9 5 $unit]",
                                "NOCONTENT",
                                "PARAMS",
                                4,
                                "x",
                                10.7,
                                "unit",
                                "KM"))
                .isEqualTo("[:2, oslo, both]");
        server.expect("FT.SEARCH j * NOCONTENT GEOFILTER at 12.5 41.9 1 mi", "[:1, both]");
        server.expect(
                "FT.SEARCH j * NOCONTENT GEOFILTER at 10.7 59.9 5 km FILTER n -inf (2",
                "[:1, oslo]");
        assertThat(server.run("FT.INFO j")).contains("type, GEO", "hash_indexing_failures, :2");
    }

    @Test
    void alias_standsForItsIndex_untilItIsMovedOrDropped() {
        server.run("FT.CREATE j PREFIX 1 j SCHEMA t TAG");
        server.expect("FT.ALIASADD live i", "+OK");
        server.expect("FT.ALIASADD live j", "-Alias already exists");
        server.expect("FT.CREATE live SCHEMA t TAG", "-Index already exists");
        server.expect("FT.ALTER live SCHEMA ADD more TAG", "+OK");
        server.restart();
        server.expect("FT.SEARCH live * LIMIT 0 0", "[:3]");
        server.expect("FT._LIST", "[i, j]");

        server.expect("FT.ALIASUPDATE live j", "+OK");
        server.expect("FT.ALIASUPDATE live j", "+OK");
        assertThat(server.run("FT.INFO live")).startsWith("[index_name, j,");

        server.expect("FT.DROPINDEX j", "+OK");
        server.expect("FT.ALIASDEL live", "-Alias does not exist");
    }

    @Test
    void alias_ofAnIndexThatAUserCannotWrite_isNotMovedByThatUser() {
        server.run("FT.CREATE j PREFIX 1 j SCHEMA t TAG");
        server.run("FT.ALIASADD live i");
        server.run("ACL SETUSER u on nopass +@search ~j*");
        server.run("AUTH u any");

        for (String command :
                List.of(
                        "FT.ALIASUPDATE live j",
                        "FT.ALIASDEL live",
                        "FT.ALIASADD own i",
                        "FT.SEARCH live *",
                        "FT.TAGVALS live t")) {
            assertThat(server.run(command)).startsWith("-NOPERM");
        }
    }

    @Test
    void create_withSkipInitialScan_indexesOnlyLaterWrites() {
        server.expect("FT.CREATE j SKIPINITIALSCAN SCHEMA t TAG", "+OK");
        server.run("HSET k2 other 1");

        server.expect("FT.SEARCH j @t:{b} NOCONTENT", "[:1, k2]");
    }

    @Test
    void defaultDialect_onceSet_appliesToQueriesThatNameNone() {
        server.expect("FT.CONFIG GET default_dialect", "[[DEFAULT_DIALECT, 1]]");
        assertThat(call("FT.SEARCH", "i", "@title:cat after", "NOCONTENT")).isEqualTo("[:0]");

        server.expect("FT.CONFIG SET DEFAULT_DIALECT 2", "+OK");

        assertThat(call("FT.SEARCH", "i", "@title:cat after", "NOCONTENT")).isEqualTo("[:1, k2]");
        server.expect("CONFIG GET search-default-dialect", "[search-default-dialect, 2]");
        server.run("HELLO 3");
        server.expect("FT.CONFIG GET DEF*CT", "%[DEFAULT_DIALECT, 2]");
    }

    @Test
    void info_hasNoNilAndOmitsTheDefaultLanguage() {
        server.run("FT.CREATE j LANGUAGE German SCHEMA t TEXT");

        assertThat(server.run("FT.INFO i")).doesNotContain("nil", "default_language");
        assertThat(server.run("FT.INFO j")).contains("default_language, german");
    }

    @ParameterizedTest
    @CsvSource({
        "FLOAT32,COSINE,1",
        "FLOAT32,IP,1",
        "FLOAT32,L2,25",
        "FLOAT64,L2,25",
        "FLOAT64,IP,1"
    })
    void search_amongSeveralVectorsOfADocument_usesTheNearest(
            String type, String metric, String distance) {
        server.expect(
                "FT.CREATE j ON JSON SCHEMA $.v[*] AS v VECTOR FLAT 6 TYPE "
                        + type
                        + " DIM 2 DISTANCE_METRIC "
                        + metric,
                "+OK");
        server.run("JSON.SET j1 $ {\"v\":[[-9,0],[0,4]]}");
        byte[] query =
                type.equals("FLOAT32")
                        ? SearchModelTest.vector(3, 0)
                        : ByteBuffer.allocate(16)
                                .order(ByteOrder.LITTLE_ENDIAN)
                                .putDouble(3)
                                .array();

        assertThat(
                        call(
                                "FT.SEARCH",
                                "j",
                                "*=>[KNN 1 @v $q AS d]",
                                "RETURN",
                                1,
                                "d",
                                "PARAMS",
                                2,
                                "q",
                                query))
                .isEqualTo("[:1, j1, [d, " + distance + "]]");
    }

    @Test
    void search_withHugeNumbers_doesNotOverflow() {
        server.run(
                "FT.CREATE j PREFIX 1 j SCHEMA v VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2");
        server.run("HSET j1 v bbbbbbbb");
        server.run("HSET j2 v aaaaaaab");

        assertThat(
                        call(
                                "FT.SEARCH",
                                "j",
                                "*=>[KNN 2 @v $q]",
                                "NOCONTENT",
                                "PARAMS",
                                2,
                                "q",
                                "aaaaaaaa"))
                .isEqualTo("[:2, j2, j1]");
    }

    @Test
    void aggregate_withSteps_runsThemInOrder() {
        server.run("HSET k4 t b n 10");

        server.expect(
                "FT.AGGREGATE i @n:[0,99] GROUPBY 1 @t REDUCE SUM 1 @n AS s REDUCE AVG 1 @n AS a REDUCE MIN 1 @n AS l REDUCE MAX 1 @n AS h REDUCE TOLIST 1 @n AS all REDUCE COUNT_DISTINCT 1 @t SORTBY 2 @s DESC MAX 1",
                "[:2, [t, b, s, 12, a, 6, l, 2, h, 10, all, [2, 10], __generated_aliascount_distinctt, 1]]");
        server.expect(
                "FT.AGGREGATE i * LOAD 1 @__key FILTER @n>1&&!(@t!='b')||@n<0 SORTBY 1 @n LIMIT 1 1",
                "[:3, [__key, k2, n, 2, t, b]]");
    }

    @Test
    void write_withAValueThatDoesNotFit_isStoredButNotIndexed() {
        server.expect("HSET k1 n many", ":0");

        server.expect("FT.SEARCH i * NOCONTENT", "[:2, k2, k3]");
        assertThat(server.run("FT.INFO i"))
                .contains(
                        "num_docs, :2",
                        "hash_indexing_failures, :1",
                        "n: the value is not a number, last indexing error key, k1");
    }

    @Test
    void write_withTooManyWordsInAllFields_isNotIndexed() {
        String words =
                IntStream.range(0, 13_000)
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining(" "));
        call("HSET", "k1", "title", words);
        server.expect("FT.SEARCH i 77 NOCONTENT", "[:1, k1]");

        call("HSET", "k1", "body", words);

        server.expect("FT.SEARCH i 77", "[:0]");
        assertThat(server.run("FT.INFO i")).contains("body: the key has more than 25000");
        assertThat(call("FT.DROPINDEX", "i", "")).isEqualTo("+OK");
    }

    @Test
    void aggregate_ofTheNearest_beginsWithTheNearest() {
        call("HSET", "k1", "v", SearchModelTest.vector(0, 1));
        call("HSET", "k2", "v", SearchModelTest.vector(1, 0));

        assertThat(
                        call(
                                "FT.AGGREGATE",
                                "i",
                                "*=>[KNN 2 @v $q AS d]",
                                "PARAMS",
                                2,
                                "q",
                                SearchModelTest.vector(1, 0)))
                .isEqualTo("[:2, [d, 0], [d, 1]]");
    }

    @Test
    void write_toOneField_changesOnlyItsEntries() {
        long before = server.store().stats().sequence();
        server.run("HSET k1 unindexed 1");
        long unindexed = server.store().stats().sequence() - before;
        server.run("HSET k1 n 7");

        assertThat(unindexed).isEqualTo(1);
        // The key, its record, and the old and the new posting.
        assertThat(server.store().stats().sequence() - before - unindexed).isEqualTo(4);
    }

    @Test
    void index_followsKeysThatAreCopiedRestoredAndMoved() {
        server.run("COPY k1 k4");
        server.client().call("RESTORE", "k5", 0, server.run("DUMP k1"));
        server.run("MOVE k1 1");

        server.expect("FT.SEARCH i @t:{a} NOCONTENT", "[:2, k4, k5]");
    }

    @Test
    void transaction_seesItsWritesAndUndoesAFailedDefinition() {
        List.of(
                        "MULTI",
                        "DEL k1",
                        "FT.CREATE j SCHEMA t TAG",
                        "HSET k9 t b",
                        "FT.SEARCH j @t:{b} NOCONTENT",
                        "FT.ALTER j SCHEMA ADD t TAG")
                .forEach(server::run);

        assertThat(server.run("EXEC")).startsWith("[:1, +OK, :1, [:2, k2, k9], -ERR Duplicate");
    }

    @Test
    void index_belongsToItsDatabase() {
        server.run("SWAPDB 0 1");
        server.expect("FT._LIST", "[]");
        server.run("SELECT 1");
        server.expect("FT.SEARCH i @t:{a} NOCONTENT", "[:1, k1]");

        server.run("FLUSHDB");

        server.expect("FT._LIST", "[]");
        assertThat(server.elements()).isZero();
    }

    @Test
    void build_ofManyKeys_survivesARestartAndIsAwaited() {
        IntStream.range(0, 3000).forEach(i -> server.client().send("HSET", "k" + i, "late", i));
        server.client().read(3000);
        List.of(
                        "MULTI",
                        "FT.ALTER i SCHEMA ADD late NUMERIC",
                        "FT.SEARCH i @late:[0,1]",
                        "CLIENT PAUSE 600000 WRITE")
                .forEach(server::run);
        assertThat(server.run("EXEC")).contains("still being built");
        assertThat(server.run("FT.INFO i")).contains("indexing, :1");
        assertThat(server.run("FT.SEARCH i -@late:[0,1] TIMEOUT 1")).contains("still being built");
        server.expect("FT.SEARCH i @t:{b} NOCONTENT SORTBY late DESC", "[:2, k2, k1]");

        server.restart();

        server.expect("FT.SEARCH i @late:[0,inf] LIMIT 0 0", "[:3000]");
        server.expect("FT.DROPINDEX i DD", "+OK");
        server.expect("DBSIZE", ":0");
        assertThat(server.elements()).isZero();
    }

    @Test
    void search_whileExpiredDataCannotBeDeleted_hidesIt() {
        server.run("PEXPIRE k1 5");
        server.run("HPEXPIRE k2 5 FIELDS 1 t");
        server.run("CLIENT PAUSE 600000 WRITE");
        server.advance(10);

        server.expect("FT.SEARCH i @t:{b}", "[:0]");
        server.expect("FT.SEARCH i cat NOCONTENT", "[:1, k2]");
    }

    @ParameterizedTest
    @CsvSource({
        "~*,true",
        "%R~k*,true",
        "~k1*,false",
        "~k,false",
        "~k?,false",
        "%W~k*,false",
        "~[k*,false"
    })
    void search_needsToReadAllKeysOfThePrefix(String keys, boolean isAllowed) {
        server.expect("ACL SETUSER u on nopass +@search " + keys, "+OK");
        server.run("AUTH u any");

        assertThat(server.run("FT.SEARCH i * LIMIT 0 0"))
                .startsWith(isAllowed ? "[:3]" : "-NOPERM");
        assertThat(server.run("FT.DROPINDEX i DD"))
                .startsWith(keys.equals("~*") ? "+OK" : "-NOPERM");
    }

    private String nearest(byte[] vector) {
        return call("FT.SEARCH", "i", "*=>[KNN 1 @v $q]", "PARAMS", 2, "q", vector);
    }

    private String call(Object... arguments) {
        return server.client().call(arguments);
    }

    @Test
    void sortBy_withMissingValuesAndDeletedKeys_findsEveryDocument() {
        server.run("FT.CREATE j ON JSON PREFIX 1 j SCHEMA $.n AS n NUMERIC");
        for (int i = 1; i < 300; i++) {
            call("JSON.SET", "j" + i, "$", i >= 130 && i < 150 ? "{\"n\":" + i + "}" : "{}");
        }
        IntStream.rangeClosed(9, 108).forEach(i -> call("DEL", "j" + i));

        assertThat(server.run("FT.SEARCH j * SORTBY n LIMIT 0 30")).startsWith("[:199, j130,");
    }

    @Test
    void aliasList_namesTheAliasesOfOneIndex() {
        server.run("FT.ALIASADD live i");

        server.expect("FT.ALIASLIST i", "[live]");
    }
}
