package dev.logkv.server.type.list;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the replies, errors and side effects of the list commands that do not wait. */
class ListCommandsTest {
    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void pushAndPop_atBothEnds_keepTheOrderAndDeleteTheEmptyList() {
        server.expect("LPUSHX l a", ":0");
        server.expect("RPUSHX l a", ":0");
        server.expect("LPUSH l c b", ":2");
        server.expect("RPUSH l d e", ":4");
        server.expect("LPUSHX l a", ":5");
        server.expect("RPUSHX l f g", ":7");
        server.expect("TYPE l", "+list");
        server.expect("LPOP l", "a");
        server.expect("RPOP l", "g");
        server.expect("LPOP l 0", "[]");
        server.expect("LPOP l 2", "[b, c]");
        server.expect("LLEN l", ":3");
        server.expect("RPOP l 9223372036854775807", "[f, e, d]");
        server.expect("EXISTS l", ":0");
    }

    @Test
    void multiPop_ofSeveralKeys_takesFromTheFirstList() {
        server.expect("RPUSH l a b c d", ":4");
        server.expect("SET s v", "+OK");
        server.expect("LMPOP 3 none l s LEFT", "[l, [a]]");
        server.expect("LMPOP 1 l right count 2", "[l, [d, c]]");
        server.expect("BLMPOP 0 2 none l LEFT COUNT 5", "[l, [b]]");
        server.expect("EXISTS l", ":0");
    }

    @Test
    void move_toTheSameOrAnotherList_movesOneElementAndKeepsTheDeadline() {
        server.expect("RPUSH l a b c", ":3");
        server.expect("RPOPLPUSH l l", "c");
        server.expect("LMOVE l l LEFT LEFT", "c");
        server.expect("LMOVE l m LEFT RIGHT", "c");
        server.expect("BLMOVE l m RIGHT RIGHT 0", "b");
        server.expect("EXPIRE l 100", ":1");
        server.expect("LMOVE l l LEFT RIGHT", "a");
        server.expect("TTL l", ":100");
        server.expect("BRPOPLPUSH l m 0", "a");
        server.expect("LRANGE m 0 -1", "[a, c, b]");
        server.expect("EXISTS l", ":0");
    }

    @Test
    void reads_withIndexesAndOptions_returnTheElements() {
        server.expect("RPUSH l a b a c a", ":5");
        server.expect("LINDEX l -2", "c");
        server.expect("LINDEX l 5", "nil");
        server.expect("LINDEX l -9223372036854775808", "nil");
        server.expect("LRANGE l -100 1", "[a, b]");
        server.expect("LRANGE l 3 9223372036854775807", "[c, a]");
        server.expect("LRANGE l 3 2", "[]");
        server.expect("LRANGE l 0 -6", "[]");
        server.expect("LPOS l a", ":0");
        server.expect("LPOS l a RANK 2", ":2");
        server.expect("LPOS l a RANK 4", "nil");
        server.expect("LPOS l a RANK -1 COUNT 2", "[:4, :2]");
        server.expect("LPOS l a COUNT 0", "[:0, :2, :4]");
        server.expect("LPOS l a COUNT 0 MAXLEN 4", "[:0, :2]");
        server.expect("LPOS l z COUNT 1", "[]");
    }

    @Test
    void edits_inTheMiddle_changeOnlyTheirElements() {
        server.expect("RPUSH l a b a c a", ":5");
        server.expect("LINSERT l AFTER a x", ":6");
        server.expect("LINSERT l before c y", ":7");
        server.expect("LINSERT l BEFORE z y", ":-1");
        server.expect("LSET l -5 B", "+OK");
        server.expect("LREM l -2 a", ":2");
        server.expect("LRANGE l 0 -1", "[a, x, B, y, c]");
        server.expect("LTRIM l 1 -2", "+OK");
        server.expect("LREM l -9223372036854775808 B", ":1");
        server.expect("LRANGE l 0 -1", "[x, y]");
        server.expect("LTRIM l 2 1", "+OK");
        server.expect("EXISTS l", ":0");
    }

    @Test
    void commands_onAMissingKey_replyInTheProtocolsOwnForm() {
        RespClient resp3 = server.connect();
        assertThat(resp3.run("HELLO 3")).startsWith("%");
        String[][] cases = {
            {"LPOP l", "nil", "_"},
            {"RPOP l 0", "*nil", "_"},
            {"LMPOP 1 l LEFT", "*nil", "_"},
            {"RPOPLPUSH l m", "nil", "_"},
            {"LINDEX l malformed", "nil", "_"},
            {"LPOS l a", "nil", "_"},
            {"LPOS l a COUNT 1", "[]", "[]"},
            {"LRANGE l 0 -1", "[]", "[]"},
            {"LINSERT l AFTER a b", ":0", ":0"},
            {"LREM l 0 a", ":0", ":0"},
            {"LLEN l", ":0", ":0"},
            {"LTRIM l 0 1", "+OK", "+OK"},
        };
        for (String[] row : cases) {
            server.expect(row[0], row[1]);
            assertThat(resp3.run(row[0])).as(row[0]).isEqualTo(row[2]);
        }
        server.expect("DBSIZE", ":0");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    LPOP s 1 2 | ERR wrong number of arguments for 'lpop' command
                    LPOP s -1 | ERR value is out of range, must be positive
                    LSET none x v | ERR no such key
                    LSET l x v | ERR value is not an integer
                    LSET l 1 v | ERR index out of range
                    LSET l -2 v | ERR index out of range
                    LRANGE s x 0 | ERR value is not an integer
                    LTRIM s 0 x | ERR value is not an integer
                    LREM s x a | ERR value is not an integer
                    LINSERT s BESIDE a b | ERR syntax error
                    LPOS s a RANK 0 | ERR RANK can't be zero
                    LPOS s a RANK | ERR syntax error
                    LPOS s a COUNT x | ERR COUNT can't be negative
                    LPOS s a MAXLEN -1 | ERR MAXLEN can't be negative
                    LMPOP 0 s LEFT | ERR numkeys should be greater than 0
                    LMPOP 9223372036854775807 s LEFT | ERR syntax error
                    LMPOP 1 s LEFT COUNT 0 extra | ERR count should be greater than 0
                    LMPOP 1 s LEFT COUNT 1 COUNT 1 | ERR syntax error
                    BLMPOP x 1 s UP | ERR syntax error
                    BLMPOP x 1 s LEFT | ERR timeout is not a float or out of range
                    BLMOVE s l LEFT UP x | ERR syntax error
                    BRPOPLPUSH s l -1 | ERR timeout is negative
                    BLPOP none s l 0 | WRONGTYPE
                    LINDEX s x | WRONGTYPE
                    LPUSHX s a | WRONGTYPE
                    LPOP s 0 | WRONGTYPE
                    LMOVE l s LEFT LEFT | WRONGTYPE
                    """)
    void command_withInvalidArguments_reportsTheFirstErrorAndChangesNothing(
            String command, String error) {
        server.expect("SET s v", "+OK");
        server.expect("RPUSH l a", ":1");
        assertThat(server.run(command)).startsWith("-" + error);
        server.expect("LRANGE l 0 -1", "[a]");
    }

    @Test
    void watch_ofAListThatCommandsLeaveUnchanged_staysClean() {
        server.expect("RPUSH l a", ":1");
        RespClient watcher = server.connect();
        assertThat(watcher.run("WATCH l none")).isEqualTo("+OK");
        server.expect("LPOP l 0", "[]");
        server.expect("LREM l 0 z", ":0");
        server.expect("LINSERT l AFTER z b", ":-1");
        server.expect("LPUSHX none a", ":0");
        assertThat(emptyTransaction(watcher)).isEqualTo("[]");

        assertThat(watcher.run("WATCH l")).isEqualTo("+OK");
        server.expect("LSET l 0 b", "+OK");
        assertThat(emptyTransaction(watcher)).isEqualTo("*nil");
    }

    @Test
    void commands_thatChangeAList_publishTheirEventsInOrder() {
        server.expect("CONFIG SET notify-keyspace-events Kgl", "+OK");
        RespClient subscriber = server.connect();
        assertThat(subscriber.run("PSUBSCRIBE *")).isEqualTo("[psubscribe, *, :1]");
        String[][] cases = {
            {"RPUSH l 1 2 3 4 5", "l rpush"},
            {"LPUSHX l 0", "l lpush"},
            {"LSET l 0 6", "l lset"},
            {"LINSERT l AFTER 6 7", "l linsert"},
            {"LREM l 0 absent"},
            {"LREM l 0 7", "l lrem"},
            {"LTRIM l 0 -1", "l ltrim"},
            {"LPOP l 2", "l lpop"},
            {"SORT l LIMIT 0 1 STORE m", "m sortstore"},
            {"RPOPLPUSH m m", "m lpush", "m rpop"},
            {"LMOVE m l LEFT RIGHT", "l rpush", "m lpop", "m del"},
            {"BRPOP l 0", "l rpop"},
            {"LTRIM l 1 0", "l ltrim", "l del"},
        };
        for (String[] row : cases) {
            assertThat(server.run(row[0])).doesNotStartWith("-");
            for (int i = 1; i < row.length; i++) {
                assertThat(subscriber.read())
                        .as(row[0])
                        .isEqualTo("[pmessage, *, __keyspace@0__:%s]", row[i].replace(" ", ", "));
            }
        }
    }

    private static String emptyTransaction(RespClient client) {
        assertThat(client.run("MULTI")).isEqualTo("+OK");
        return client.run("EXEC");
    }
}
