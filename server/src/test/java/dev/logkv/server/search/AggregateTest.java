package dev.logkv.server.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the steps, the expressions and the cursors of {@code FT.AGGREGATE}. */
@Tag("slow")
@Tag("portable")
class AggregateTest {
    @RegisterExtension final TestServer server = new TestServer();

    @BeforeEach
    void createIndex() {
        server.run(
                "FT.CREATE i PREFIX 1 k SCHEMA brand TAG SORTABLE colors TAG n NUMERIC at GEO text TEXT");
        server.run("HSET k1 brand Acme colors red,blue n 3 at 10.75,59.91 text tea");
        server.run("HSET k2 brand acme colors red n 1");
        server.run("HSET k3 brand Zeta n 2");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            textBlock =
                    """
                    1 + 2 * 3 - 4 / 8;                          6.5
                    2^3^2 + -2^2 + 7 % 4;                       519
                    @n-1e-1*10;                                 2
                    637387878524969984 * 10;                    6373878785249699840
                    !@n == 4;                                   1
                    @n > 2 && @brand == 'acme' || @n / 0 < 0;   1
                    sqrt(-1);                                   nan
                    log2(536870912) + log(exp(2));              31
                    abs(floor(-1.5)) + ceil(0.1);               3
                    upper(@colors);                             RED,BLUE
                    lower('A-b');                               a-b
                    substr('abcdef', -4, -1);                   cde
                    substr('abc', 9, 9);                        ``
                    format('%s%% of %s', @n, NULL);             3% of (null)
                    contains('aaa', 'aa') + strlen('a\\'\\b');   6
                    startswith(@colors, 'red');                 1
                    split(' a|b!c ||', '|!');                   [a, b, c]
                    to_number('1.50');                          1.5
                    strlen(to_str(100));                        3
                    case(exists(@text), @text, 1 / 'x');        tea
                    minute(1700000000) - hour(1700000000);      780
                    day(1700000000) - month(1700000000);        1123200
                    dayofweek(1700000000);                      2
                    dayofyear(1700000000) + dayofmonth(0);      318
                    year(1700000000) * 100 + monthofyear(0);    202300
                    year(-1);                                   nil
                    timefmt(1700000000);                        2023-11-14T22:13:20Z
                    timefmt(0, '%a %e %b %y, %I%p %%');         Thu  1 Jan 70, 12AM %
                    parsetime('20231114 10pm', '%Y%m%d %I%p');  1699999200
                    parsetime('2023-13-01', '%F');              nil
                    parsetime('+2500', '%z');                   nil
                    timefmt(864000, '%e%H');                    1100
                    geodistance(@at, 10.75, 60.91);             111226.3
                    geodistance(0, 0, '0,0');                   0
                    geodistance(@at, 'Oslo');                   nan
                    """)
    void apply_expression_givesItsValue(String expression, String value) {
        assertThat(call("FT.AGGREGATE", "i", "@n:[3]", "APPLY", expression, "AS", "x"))
                .endsWith("x, " + value + "]]");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            textBlock =
                    """
                    @colors + 1;          Could not convert
                    split(@colors);       consider using EXISTS if applicable for 'colors'
                    strlen(1);            expected a string
                    abs(1, 2);            wrong number of arguments
                    format('%d', 1);      only those for strings
                    timefmt(0, '%Q');     '%Q' is not supported
                    1 +;                  Syntax error
                    @__score;             not loaded nor in schema
                    """)
    void apply_thatIsNotValid_fails(String expression, String error) {
        assertThat(call("FT.AGGREGATE", "i", "*", "APPLY", expression, "AS", "x"))
                .startsWith("-ERR")
                .contains(error);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    COUNT_DISTINCTISH 1 @brand;         2
                    STDDEV 1 @n;                        1
                    STDDEV 1 @text;                     0
                    QUANTILE 2 @n 0;                    1
                    QUANTILE 2 @n 0.5;                  2
                    QUANTILE 2 @n 0.7;                  3
                    FIRST_VALUE 1 @n;                   3
                    FIRST_VALUE 3 @brand BY @n;         acme
                    FIRST_VALUE 4 @n BY @brand DESC;    2
                    FIRST_VALUE 4 @n BY @colors DESC;   3
                    RANDOM_SAMPLE 2 @n 5;               [3, 1, 2]
                    RANDOM_SAMPLE 2 @text 1;            [tea]
                    """)
    void reducer_givesItsValue(String reducer, String value) {
        server.expect(
                "FT.AGGREGATE i * GROUPBY 0 REDUCE " + reducer + " AS x",
                "[:1, [x, " + value + "]]");
    }

    @Test
    void expression_pastALimit_failsAndWithinItNeedsNoDeepStack() {
        assertThat(
                        call(
                                "FT.AGGREGATE",
                                "i",
                                "@n:[3]",
                                "APPLY",
                                "1+".repeat(30_000) + "1",
                                "AS",
                                "x"))
                .isEqualTo("[:1, [x, 30001]]");
        assertThat(call("FT.AGGREGATE", "i", "*", "APPLY", "abs(".repeat(200)))
                .contains("nested at most");
        assertThat(
                        call(
                                "FT.AGGREGATE",
                                "i",
                                "*",
                                "APPLY",
                                "format('%s%s', $p, $p)",
                                "AS",
                                "x",
                                "APPLY",
                                "format('%s%s', @x, @x)",
                                "PARAMS",
                                2,
                                "p",
                                "x".repeat(300_000)))
                .contains("at most 1 MiB");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            textBlock =
                    """
                    LIMIT 1 1 SORTBY 2 @n DESC;                                       [:3, [n, 2]]
                    SORTBY 1 @n MAX 1 LIMIT 0 2;                                      [:3, [n, 1], [n, 2]]
                    SORTBY 1 @n FILTER @n>1 LIMIT 0 2;                                [:1, [n, 2]]
                    LIMIT 0 1 GROUPBY 0 REDUCE COUNT 0 AS c SORTBY 1 @c;              [:1, [c, 1]]
                    FILTER @n>1 LIMIT 0 1;                                            [:1, [n, 3]]
                    FILTER @n>1 LIMIT 0 1 WITHCOUNT;                                  [:2, [n, 3]]
                    FILTER @n>1 LIMIT 0 0;                                            [:2]
                    LOAD 1 __key FILTER !exists(@colors);                             [:1, [__key, k3]]
                    GROUPBY 1 @brand REDUCE COUNT 0 AS c;                             [:2, [brand, acme, c, 2], [brand, zeta, c, 1]]
                    LOAD 1 @brand GROUPBY 1 @brand;                                   [:3, [brand, Acme], [brand, acme], [brand, Zeta]]
                    SORTBY 4 @brand DESC @n ASC LOAD 1 brand;                         [:3, [brand, Zeta, n, 2], [brand, acme, n, 1], [brand, Acme, n, 3]]
                    GROUPBY 1 @colors FILTER @colors==NULL;                           [:1, [colors, nil]]
                    FILTER exists(@colors) APPLY split(@colors) AS c GROUPBY 1 @c REDUCE SUM 1 @n AS s; [:2, [c, red, s, 4], [c, blue, s, 3]]
                    FILTER exists(@colors) APPLY split(@colors) AS c GROUPBY 0 REDUCE TOLIST 1 @c AS l; [:1, [l, [red, blue]]]
                    ADDSCORES FILTER @__score<1 GROUPBY 0 REDUCE TOLIST 1 @n AS l;    [:1, [l, [3]]]
                    LOAD * APPLY @n*2 AS n LIMIT 2 1;                                 [:3, [n, 4, brand, Zeta]]
                    """)
    void steps_giveTheRowsOfRedis(String steps, String reply) {
        server.expect("FT.AGGREGATE i * " + steps, reply);
    }

    @Test
    void sortableTag_ofAJsonDocument_keepsItsCase() {
        server.run("FT.CREATE j ON JSON SCHEMA $.t AS t TAG SORTABLE");
        server.run("JSON.SET j1 $ {\"t\":\"a\"}");
        server.run("JSON.SET j2 $ {\"t\":\"B\"}");

        server.expect("FT.SEARCH j * SORTBY t NOCONTENT", "[:2, j2, j1]");
        server.expect("FT.AGGREGATE j * GROUPBY 1 @t", "[:2, [t, a], [t, B]]");
    }

    @Test
    void cursor_returnsThePages_andEndsWithTheLast() {
        String id = open("FT.AGGREGATE i * SORTBY 1 @n WITHCURSOR COUNT 1");
        assertThat(server.run("FT.INFO i")).contains("index_total, :1");

        server.expect("FT.CURSOR READ i " + id, "[[:3, [n, 2]], :" + id + "]");
        server.run("HELLO 3");
        assertThat(server.run("FT.CURSOR READ i " + id + " COUNT 5"))
                .startsWith("[%[+attributes")
                .contains("%[n, 3]")
                .endsWith(", :0]");
        assertThat(server.run("FT.CURSOR READ i " + id)).contains("Cursor not found");
    }

    @Test
    void cursor_leavesOutDocumentsThatNoLongerMatch() {
        server.run("HSET k4 n 4 brand old");
        server.run("HSET k5 n 5");
        String id = open("FT.AGGREGATE i @n:[0,9] LOAD 2 __key brand WITHCURSOR COUNT 1");
        server.run("DEL k2");
        server.run("HSET k3 n 10");
        server.run("HSET k4 brand new");
        server.run("PEXPIRE k5 1");
        server.run("CLIENT PAUSE 600000 WRITE");
        server.advance(2);

        server.expect("FT.CURSOR READ i " + id, "[[:5, [__key, k4, brand, new]], :" + id + "]");
        server.expect("FT.CURSOR READ i " + id, "[[:5], :0]");
    }

    @Test
    void cursor_inATransaction_advancesWithEachRead() {
        String id = open("FT.AGGREGATE i * GROUPBY 1 @n WITHCURSOR COUNT 1");
        List.of("MULTI", "FT.CURSOR READ i " + id, "FT.CURSOR READ i " + id).forEach(server::run);

        server.expect("EXEC", "[[[:3, [n, 1]], :" + id + "], [[:3, [n, 2]], :0]]");
    }

    @Test
    void cursor_endsWhenDeletedIdleOrDropped_andNeedsItsIndex() {
        String command = "FT.AGGREGATE i * WITHCURSOR COUNT 1 MAXIDLE 50";
        String id = open(command);
        server.run("FT.CREATE j PREFIX 1 j SCHEMA t TAG");
        assertThat(server.run("FT.CURSOR READ j " + id)).contains("Cursor not found");
        server.expect("FT.CURSOR DEL i " + id, "+OK");
        server.expect("FT.CURSOR DEL i " + id, "-ERR Cursor does not exist");

        IntStream.range(0, Cursors.PER_INDEX_MAX).forEach(_ -> open(command));
        assertThat(server.run(command)).contains("too many cursors");
        server.advance(51);
        id = open(command);

        server.run("ACL SETUSER u on nopass +@search ~j*");
        server.run("AUTH u any");
        assertThat(server.run("FT.CURSOR READ i " + id)).startsWith("-NOPERM");
    }

    @Test
    void cursor_ofASearchThatLeavesTheEventLoop_hasEachDocumentOnce() {
        IntStream.range(0, 10_000)
                .forEach(i -> server.client().send("HSET", "k-" + i, "n", -i - 1));
        server.client().read(10_000);
        String id =
                open(
                        "FT.AGGREGATE i @n:[-inf,0] APPLY 0-@n AS m SORTBY 1 @m WITHCURSOR COUNT 9000");

        assertThat(server.run("FT.INFO i")).contains("index_total, :1");
        assertThat(server.run("FT.CURSOR READ i " + id))
                .startsWith("[[:10000, [n, -9001, m, 9001]")
                .endsWith("m, 10000]], :0]");
    }

    private String open(String command) {
        String reply = server.run(command);
        return reply.substring(reply.lastIndexOf(':') + 1, reply.length() - 1);
    }

    private String call(Object... arguments) {
        return server.client().call(arguments);
    }

    @Test
    void contains_ofALongPart_isRefused() {
        String expression = "contains('a', '" + "a".repeat(1025) + "')";

        assertThat(call("FT.AGGREGATE", "i", "*", "APPLY", expression, "AS", "x"))
                .contains("at most 1024 bytes");
    }
}
