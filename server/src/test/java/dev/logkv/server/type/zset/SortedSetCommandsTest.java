package dev.logkv.server.type.zset;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import dev.logkv.server.type.Transcript;
import dev.logkv.testkit.RespClient;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The replies, errors and events of the commands on sorted sets. */
class SortedSetCommandsTest {
    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void zadd_withOptions_changesOnlyWhatTheyAllow() {
        Transcript.expect(
                server,
                """
                ZADD k XX 1 a => :0
                EXISTS k => :0
                ZADD k 1 a 2 b => :2
                ZADD k NX 5 a 3 c => :1
                ZADD k GT CH 0 a 4 b 9 d => :2
                ZADD k LT XX CH 0 a 5 b 1 e => :1
                ZADD k INCR 0.1 a => 0.1
                ZADD k INCR GT -1 a => nil
                ZINCRBY k inf d => inf
                ZINCRBY k -inf d => -ERR resulting score is not a number (NaN)
                ZADD k -0 a => :0
                ZMSCORE k a b x => [0, 4, nil]
                ZREVRANK k a => :3
                ZSCAN k 0 => [0, [a, 0, c, 3, b, 4, d, inf]]
                """);
    }

    @Test
    void ranges_inEveryForm_selectTheSameMembers() {
        Transcript.expect(
                server,
                """
                ZADD k 1 a 2 b 3 c => :3
                ZRANGE k -2 99 WITHSCORES => [b, 2, c, 3]
                ZRANGE k 0 0 REV => [c]
                ZRANGE k 2 1 => []
                ZRANGEBYSCORE k (1 1e999 LIMIT 1 -1 => [c]
                ZRANGEBYSCORE k -inf inf LIMIT -1 5 => []
                ZREVRANGEBYSCORE k (3 ( => [b, a]
                ZADD lex 0 a 0 b 0 c => :3
                ZRANGEBYLEX lex (a + => [b, c]
                ZREVRANGEBYLEX lex [b - => [b, a]
                ZLEXCOUNT lex + - => :0
                ZRANGESTORE k k 3 2 BYSCORE REV LIMIT 0 1 => :1
                ZRANGE k 0 -1 WITHSCORES => [c, 3]
                """);
    }

    @Test
    void algebra_withWeightsAndPlainSets_aggregatesScores() {
        Transcript.expect(
                server,
                """
                ZADD z 1 a 2 b inf c => :3
                SADD s b c d => :3
                ZUNION 2 z s WEIGHTS 2 3 WITHSCORES => [a, 2, d, 3, b, 7, c, inf]
                ZINTER 2 z s AGGREGATE MIN WITHSCORES => [b, 1, c, 1]
                ZINTER 2 z z WEIGHTS 1 -1 WITHSCORES => [a, 0, b, 0, c, 0]
                ZUNION 1 z WEIGHTS 0 WITHSCORES => [a, 0, b, 0, c, 0]
                ZDIFF 2 s z WITHSCORES => [d, 1]
                ZINTERCARD 2 z s LIMIT 1 => :1
                ZINTERSTORE s 2 s z => :2
                ZRANGE s 0 -1 WITHSCORES => [b, 3, c, inf]
                """);
    }

    @Test
    void pops_inResp2_areFlatExceptForZmpop() {
        Transcript.expect(
                server,
                """
                ZADD k 1 a 2 b 3 c 4 d 5 e => :5
                ZPOPMIN k 2 => [a, 1, b, 2]
                BZPOPMAX absent k 0 => [k, e, 5]
                ZMPOP 2 absent k MAX COUNT 9 => [k, [[d, 4], [c, 3]]]
                ZMPOP 1 k MIN => *nil
                ZPOPMAX k => []
                MULTI => +OK
                BZPOPMIN k 0 => +QUEUED
                EXEC => [*nil]
                """);
    }

    @Test
    void replies_inResp3_haveDoublesAndPairs() {
        server.run("HELLO 3");
        Transcript.expect(
                server,
                """
                ZADD k 1 a 2 b 3 c => :3
                ZINCRBY k 0.5 a => ,1.5
                ZRANK k x => _
                ZRANGE k 0 0 WITHSCORES => [[a, ,1.5]]
                ZPOPMAX k => [c, ,3]
                ZPOPMAX k 1 => [[b, ,2]]
                ZUNION 1 k WITHSCORES => [[a, ,1.5]]
                ZRANDMEMBER k 1 WITHSCORES => [[a, ,1.5]]
                ZSCAN k 0 => [0, [a, 1.5]]
                BZPOPMIN k 0 => [k, a, ,1.5]
                """);
    }

    @Test
    void blockingPops_whenMembersArrive_areServedInOrder() {
        RespClient first = server.block("BZPOPMAX other k 0");
        RespClient second = server.block("BZMPOP 0 1 k MIN COUNT 5");
        RespClient third = server.block("BZPOPMIN k 0");

        server.expect("ZADD k 1 a 2 b 3 c", ":3");
        assertThat(first.read()).isEqualTo("[k, c, 3]");
        assertThat(second.read()).isEqualTo("[k, [[a, 1], [b, 2]]]");
        server.expect("SADD k x", ":1");
        server.expect("ZUNIONSTORE k 1 k", ":1");

        assertThat(third.read()).isEqualTo("[k, x, 1]");
    }

    @Test
    void zscan_withNoscores_returnsOnlyTheMembers() {
        Transcript.expect(
                server,
                """
                ZADD k 1 a 2 b => :2
                ZSCAN k 0 NOSCORES => [0, [a, b]]
                ZSCAN k 0 NOVALUES => -ERR NOVALUES option can only be used in HSCAN
                """);
        Transcript.fill(server, "ZADD k", 500, i -> i + " m" + i);

        server.expect("ZSCAN k 0 NOSCORES MATCH m499 COUNT 1000", "[0, [m499]]");
    }

    @ParameterizedTest
    @CsvSource({"100, 199", "10, 989", "0, 900"})
    void zremrangebyrank_ofManyMembers_keepsTheRestAndTheDeadline(int from, int to) {
        Transcript.fill(server, "ZADD k", 1_000, i -> i + " m" + i);
        server.expect("EXPIRE k 100", ":1");

        server.expect("ZREMRANGEBYRANK k " + from + " " + to, ":" + (to - from + 1));

        assertThat(server.client().list("ZRANGE", "k", 0, -1))
                .isEqualTo(
                        IntStream.range(0, 1_000)
                                .filter(i -> i < from || i > to)
                                .mapToObj(i -> "m" + i)
                                .toList());
        server.expect("ZSCORE k m" + to, "nil");
        server.expect("TTL k", ":100");
    }

    @Test
    void errors_whenSeveralApply_comeInRedissOrder() {
        Transcript.expect(
                server,
                """
                SET s 1 => +OK
                ZADD s NX XX 1 => -ERR syntax error
                ZADD s NX XX => -ERR syntax error
                ZADD s NX XX x a => -ERR XX and NX options at the same time are not compatible
                ZADD s NX GT x a => -ERR GT, LT, and/or NX options at the same time are not compatible
                ZADD s INCR x a 2 b => -ERR INCR option supports a single increment-element pair
                ZADD s 1 a nan b => -ERR value is not a valid float
                ZADD s 1 a => WRONGTYPE
                ZRANGE s x y LIMIT 0 1 => -ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX
                ZRANGE s x y BYLEX WITHSCORES => -ERR syntax error, WITHSCORES not supported in combination with BYLEX
                ZRANGEBYSCORE s 0 1 REV => -ERR syntax error
                ZRANGESTORE d s 0 1 WITHSCORES => -ERR syntax error
                ZCOUNT s nan 1 => -ERR min or max is not a float
                ZREMRANGEBYLEX s a + => -ERR min or max not valid string range item
                ZUNION 0 s => -ERR at least 1 input key is needed for 'zunion' command
                ZUNION 2 s => -ERR syntax error
                ZUNION 1 s BAD => WRONGTYPE
                ZUNION 1 k WEIGHTS x => -ERR weight value is not a float
                ZDIFF 1 k WEIGHTS 1 => -ERR syntax error
                ZPOPMIN s -1 => -ERR value is out of range, must be positive
                ZPOPMIN s 0 => WRONGTYPE
                BZPOPMIN s -1 => -ERR timeout is negative
                BZMPOP -1 1 s MIN COUNT 0 => -ERR count should be greater than 0
                """);
    }

    @Test
    void events_ofEachCommand_areReportedOnlyForChanges() {
        Transcript.expectEvents(
                server,
                """
                ZADD k 0 a 0 b 0 c 1 d 2 e 3 f 4 g => [zadd k]
                ZADD k -0 a => []
                ZINCRBY k 0 a => []
                ZADD k INCR 1 g => [zincr k]
                ZREMRANGEBYSCORE k 8 9 => []
                ZPOPMIN k 0 => []
                ZREM k x => []
                ZREMRANGEBYLEX k - [a => [zremrangebylex k]
                ZREMRANGEBYRANK k 0 0 => [zremrangebyrank k]
                ZREMRANGEBYSCORE k 0 0 => [zremrangebyscore k]
                ZRANGESTORE d k 0 0 => [zrangestore d]
                ZINTERSTORE d 2 d k => [zinterstore d]
                ZDIFFSTORE d 2 d k => [del d]
                ZREM k d => [zrem k]
                BZPOPMIN k 0 => [zpopmin k]
                ZMPOP 1 k MAX COUNT 9 => [zpopmax k, del k]
                """);
    }
}
