package dev.logkv.server.type.set;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import dev.logkv.server.type.Transcript;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The replies, errors and events of the commands on sets. */
class SetCommandsTest {
    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void algebra_withAResultOfFewIntegers_sortsIt() {
        Transcript.fill(server, "SADD many", 300, i -> "" + (299 - i));
        Transcript.expect(
                server,
"""
SADD a 10 30 50 => :3
SADD b 20 -40 => :2
SADD c x => :1
SUNION a b => [-40, 10, 20, 30, 50]
SUNION a b c => [10, 30, 50, -40, 20, x]
""");
        List<String> sorted = IntStream.range(0, 300).mapToObj(Integer::toString).toList();
        for (String command : List.of("SUNION", "SINTER")) {
            assertThat(server.client().list(command, "many", "many")).isEqualTo(sorted);
        }
        assertThat(server.client().list("SDIFF", "many", "c")).isEqualTo(sorted);
    }

    @Test
    void smembers_ofUpTo512Integers_sortsThem() {
        List<String> ids = IntStream.range(-12, 500).mapToObj(i -> "" + i * 1001).toList();
        server.run("SADD s " + String.join(" ", ids.reversed()));
        assertThat(server.client().list("SMEMBERS", "s")).isEqualTo(ids);

        server.run("SREM s 0");
        server.run("SADD s text");
        assertThat(server.client().list("SMEMBERS", "s")).hasSize(512).contains("text", "1001");
    }

    @Test
    void commands_onSmallSets_sortIntegersAndKeepOtherOrder() {
        Transcript.expect(
                server,
                """
                SADD a 10 -3 2 10 => :3
                SMEMBERS a => [-3, 2, 10]
                SADD b z 10 02 2 => :4
                SSCAN b 0 MATCH *2 => [0, [02, 2]]
                SMEMBERS b => [z, 10, 02, 2]
                SISMEMBER a 02 => :0
                SINTER b a => [2, 10]
                SINTER a absent => []
                SINTERCARD 2 a b LIMIT 0 => :2
                SDIFF a absent b => [-3]
                SUNION a b => [z, 10, 02, 2, -3]
                SMOVE a a 2 => :1
                SMOVE a c 2 => :1
                SRANDMEMBER c -2 => [2, 2]
                SPOP c 0 => []
                SPOP c => 2
                SPOP c => nil
                SPOP a 5 => [-3, 10]
                SCARD a => :0
                """);
    }

    @Test
    void store_overAnyValue_replacesItAndItsDeadline() {
        Transcript.fill(server, "HSET k", 200, i -> i + " v");
        Transcript.expect(
                server,
                """
                EXPIRE k 100 => :1
                SADD a 1 => :1
                SUNIONSTORE k a => :1
                TTL k => :-1
                SMEMBERS k => [1]
                SDIFFSTORE k k a => :0
                EXISTS k => :0
                """);
        assertThat(server.elements()).isZero();
    }

    @Test
    void replies_inResp3_areSetsExceptForSamples() {
        server.run("HELLO 3");
        Transcript.expect(
                server,
                """
                SPOP k 1 => ~[]
                SPOP k => _
                SADD k a => :1
                SMEMBERS k => ~[a]
                SINTER k k => ~[a]
                SRANDMEMBER k 1 => [a]
                SPOP k 1 => ~[a]
                """);
    }

    @Test
    void errors_whenSeveralApply_comeInRedissOrder() {
        Transcript.expect(
                server,
                """
                SET s 1 => +OK
                SADD k a => :1
                SMOVE absent s a => :0
                SMOVE k s x => WRONGTYPE
                SINTER absent s => WRONGTYPE
                SPOP s -1 => -ERR value is out of range, must be positive
                SPOP s 1 2 => -ERR syntax error
                SRANDMEMBER s x 2 => -ERR syntax error
                SINTERCARD 0 s => -ERR numkeys should be greater than 0
                SINTERCARD 2 s => -ERR Number of keys can't be greater than number of args
                SINTERCARD 1 s LIMIT -1 => -ERR LIMIT can't be negative
                SINTERCARD 1 s LIMIT => -ERR syntax error
                """);
    }

    @Test
    void srandmember_withAHugeNegativeCount_isRefused() {
        server.expect("SADD k a", ":1");

        assertThat(server.run("SRANDMEMBER k -9999999999")).startsWith("-OOM ");
        assertThat(server.run("SRANDMEMBER k -9223372036854775807")).startsWith("-OOM ");
        assertThat(server.run("SRANDMEMBER k -9223372036854775808"))
                .startsWith("-ERR value is out of range");
    }

    @Test
    void events_ofEachCommand_areReportedOnlyForChanges() {
        Transcript.expectEvents(
                server,
                """
                SINTERSTORE k a => []
                SADD k 1 2 => [sadd k]
                SADD k 1 => []
                SREM k 3 => []
                SPOP k 0 => []
                SMOVE k k 1 => []
                SUNIONSTORE a k => [sunionstore a]
                SMOVE a k 1 => [srem a]
                SMOVE a b 2 => [srem a, del a, sadd b]
                SDIFFSTORE k k b => [sdiffstore k]
                SINTERSTORE b k b => [del b]
                SPOP k 2 => [spop k, del k]
                """);
    }
}
