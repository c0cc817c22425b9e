package dev.logkv.server.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Effort;
import dev.logkv.server.testing.TestServer;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the options that restrict a search, change its scores, or shape the returned texts. */
@Tag("slow")
@Tag("portable")
class SearchOptionsTest {
    @RegisterExtension final TestServer server = new TestServer();

    @BeforeEach
    void createIndex() {
        server.run(
                "FT.CREATE i PREFIX 1 k SCHEMA title TEXT WEIGHT 2 body TEXT name TEXT PHONETIC dm:en n NUMERIC NOINDEX SORTABLE");
        call(
                "HSET",
                "k1",
                "title",
                "Green tea",
                "body",
                "The teas of  Japan are green",
                "name",
                "John",
                "n",
                2);
        call(
                "HSET",
                "k2",
                "title",
                "Black coffee",
                "body",
                "tea, coffee and more coffee",
                "name",
                "Jon",
                "n",
                1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    tea INFIELDS 1 title;                [:1, k1]
                    @body:coffee INFIELDS 1 title;       [:0]
                    tea INKEYS 3 k2 k2 absent;           [:1, k2]
                    the INKEYS 1 k1;                     [:0]
                    japan,green SLOP 0;                  [:1, k1]
                    @body:(japan,teas,green) SLOP 0;     [:1, k1]
                    @body:(teas,green) SLOP 0;           [:0]
                    tea INKEYS 0;                        [:0]
                    @name:jon;                           [:2, k2, k1]
                    @name:jon VERBATIM;                  [:1, k2]
                    @n:[0,9];                            [:0]
                    * SORTBY n;                          [:2, k2, k1]
                    black WITHPAYLOADS;                  [:1, k2, nil]
                    coffee WITHSCORES SCORER DISMAX;     [:1, k2, 4]
                    more|black WITHSCORES SCORER DISMAX; [:1, k2, 2]
                    black WITHSCORES SCORER TFIDF;       [:1, k2, 1]
                    black WITHSCORES SCORER DOCSCORE;    [:1, k2, 1]
                    black WITHSCORES SCORER HAMMING;     [:1, k2, 0]
                    black DIALECT 4;                     [:1, k2]
                    """)
    void search_withOptions_givesRedisAnswer(String arguments, String reply) {
        server.expect("FT.SEARCH i " + arguments + " NOCONTENT", reply);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            textBlock =
                    """
                    green;         HIGHLIGHT;                           The teas of  Japan are <b>green</b>
                    @body:te*;     HIGHLIGHT TAGS ( );                  The (teas) of  Japan are green
                    green|(japan x); HIGHLIGHT FIELDS 1 body;           The teas of  Japan are <b>green</b>
                    green;         HIGHLIGHT FIELDS 1 title;            The teas of  Japan are green
                    japan;         SUMMARIZE SEPARATOR |;               teas of Japan are|
                    japan;         SUMMARIZE LEN 0 HIGHLIGHT;           `<b>Japan</b>... `
                    @name:john;    SUMMARIZE LEN 1 FRAGS 1;             The teas of
                    """)
    void excerpts_markAndCutTheText(String query, String options, String body) {
        Stream<String> command =
                Stream.of("FT.SEARCH", "i", query, "INKEYS", "1", "k1", "RETURN", "1", "body");

        assertThat(call(Stream.concat(command, Stream.of(options.split(" "))).toArray()))
                .isEqualTo("[:1, k1, [body, " + body + "]]");
    }

    @Test
    void summary_ofALongText_hasTheFragmentsWithTheMostWords() {
        String gap = " x".repeat(20) + " ";
        call("HSET", "k3", "body", "ant" + gap + "ant bee" + gap + "bee" + gap + "bee y ant");

        assertThat(
                        server.run(
                                "FT.SEARCH i ant|bee SUMMARIZE FRAGS 2 LEN 0 SEPARATOR / HIGHLIGHT TAGS < >"))
                .isEqualTo("[:1, k3, [body, <ant> <bee>/<bee> y <ant>/]]");
    }

    @Test
    void slop_agreesWithEveryChoiceOfPositions() {
        var random = new Random(Effort.seed(1));
        var texts = new TreeMap<String, List<String>>();
        for (int i = 10; i < 70; i++) {
            List<String> words = random.ints(8, 0, 5).mapToObj(word -> "w" + word).toList();
            texts.put("k" + i, words);
            call(
                    "HSET",
                    "k" + i,
                    "title",
                    String.join(" the ", words.subList(0, 3)),
                    "body",
                    String.join(" ", words.subList(3, 8)));
        }
        for (int slop = 0; slop < 5; slop++) {
            for (boolean isOrdered : List.of(true, false)) {
                int most = slop;
                long expected =
                        texts.values().stream()
                                .filter(words -> areClose(words, most, isOrdered))
                                .count();

                assertThat(
                                call(
                                        "FT.SEARCH",
                                        "i",
                                        "w0 (w1|w2) w3*",
                                        "LIMIT",
                                        0,
                                        0,
                                        "SLOP",
                                        slop,
                                        isOrdered ? "INORDER" : "WITHCOUNT"))
                        .isEqualTo("[:" + expected + "]");
            }
        }
    }

    @Test
    void slop_inDeeplyNestedAlternatives_takesNoExponentialTime() {
        String query = "green (x|".repeat(40) + "tea" + ")".repeat(40);

        assertThat(call("FT.SEARCH", "i", query, "SLOP", 5, "NOCONTENT", "DIALECT", 2))
                .isEqualTo("[:1, k1]");
    }

    @Test
    void order_afterAnArray_followsItsLastElement() {
        server.run("FT.CREATE j ON JSON PREFIX 1 j SCHEMA $.a AS a TEXT $.b AS b TEXT");
        call("JSON.SET", "j1", "$", "{\"a\":[\"x\",\"y\",\"z\"],\"b\":\"w\"}");

        assertThat(call("FT.SEARCH", "j", "z w", "INORDER", "NOCONTENT")).isEqualTo("[:1, j1]");
        assertThat(call("FT.SEARCH", "j", "w z", "INORDER", "NOCONTENT")).isEqualTo("[:0]");
    }

    @ParameterizedTest
    @CsvSource({"x y, 99", "x z, 300", "y z, 200", "z w, 0", "x w, 301"})
    void slop_acrossAnArray_counts99WordsBetweenItsElements(String query, int slop) {
        server.run("FT.CREATE j ON JSON PREFIX 1 j SCHEMA $.a AS a TEXT INDEXEMPTY $.b AS b TEXT");
        call("JSON.SET", "j1", "$", "{\"a\":[\"x\",\"y v\",\"\",\"z\"],\"b\":\"w\"}");

        assertThat(call("FT.SEARCH", "j", query, "SLOP", slop, "NOCONTENT")).isEqualTo("[:1, j1]");
        if (slop > 0) {
            assertThat(call("FT.SEARCH", "j", query, "SLOP", slop - 1)).isEqualTo("[:0]");
        }
    }

    @Test
    void highlight_ofAFieldWithTwoNames_marksItOnce() {
        server.run("FT.CREATE j PREFIX 1 j SCHEMA t AS a TEXT t AS b TEXT");
        call("HSET", "j1", "t", "Green tea");

        server.expect("FT.SEARCH j tea HIGHLIGHT", "[:1, j1, [t, Green <b>tea</b>]]");
    }

    @Test
    void dialect3_returnsAllMatchesOfAPath() {
        server.run("FT.CREATE j ON JSON PREFIX 1 j SCHEMA $.t[*] AS t TAG");
        call("JSON.SET", "j1", "$", "{\"t\":[\"a\",\"b\"]}");

        server.expect(
                "FT.SEARCH j @t:{b} RETURN 2 t $.x DIALECT 3", "[:1, j1, [t, [\"a\",\"b\"]]]");
        server.expect("FT.SEARCH j * DIALECT 3", "[:1, j1, [$, [{\"t\":[\"a\",\"b\"]}]]]");
        assertThat(server.run("FT.AGGREGATE j * DIALECT 3")).contains("not supported");
        assertThat(server.run("FT.SEARCH j * HIGHLIGHT")).contains("not supported");
    }

    @Test
    void defaultScorer_onceSet_appliesToSearchesThatNameNone() {
        server.expect("CONFIG SET search-default-scorer dismax", "+OK");
        server.expect("FT.CONFIG SET TIMEOUT 60000", "+OK");

        server.expect("FT.SEARCH i coffee WITHSCORES NOCONTENT", "[:1, k2, 4]");
        server.expect("CONFIG GET search-timeout", "[search-timeout, 60000]");
        assertThat(server.run("INFO search")).contains("search_number_of_indexes:1");
    }

    @Test
    void explain_printsThePlan() {
        assertThat(call("FT.EXPLAIN", "i", "@title:teas -@body:gr*", "DIALECT", 2))
                .isEqualTo(
                        """
                        INTERSECT {
                          UNION {
                            @title:teas
                            @title:+tea
                            @title:tea
                          }
                          NOT {
                            @body:gr*
                          }
                        }
                        """);
    }

    @Test
    void documentCommands_reachOnlyTheKeysOfTheIndex() {
        server.run("HSET other title tea");
        server.run("HSET k3 title tea");

        server.expect("FT.MGET i other k3 k9", "[nil, [title, tea], nil]");
        server.expect("FT.DEL i other", ":0");
        server.expect("FT.DEL i k3 DD", ":1");
        server.expect("EXISTS other k3", ":1");
    }

    private static boolean areClose(List<String> words, int slop, boolean isOrdered) {
        return IntStream.range(0, 512)
                .mapToObj(choice -> List.of(choice / 64, choice / 8 % 8, choice % 8))
                .filter(at ->
                        at.stream()
                                .map(words::get)
                                .collect(Collectors.joining())
                                .matches("w0w[12]w3"))
                .filter(at -> !isOrdered || at.equals(at.stream().sorted().toList()))
                .anyMatch(at -> Collections.max(at) - Collections.min(at) - 2 <= slop);
    }

    private String call(Object... words) {
        return server.client().call(words);
    }
}
