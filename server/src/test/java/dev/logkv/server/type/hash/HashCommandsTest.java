package dev.logkv.server.type.hash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import dev.logkv.server.type.Transcript;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The replies, errors and events of the commands on hashes. */
@Tag("slow")
@Tag("portable")
class HashCommandsTest {
    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void hash_of128FieldsOfUpTo64Bytes_keepsInsertionOrder() {
        List<String> fields = IntStream.range(0, 128).mapToObj(i -> "f".repeat(61) + i).toList();
        fields.forEach(field -> server.run("HSET cart " + field + " 1"));
        server.run("HSET cart " + fields.get(7) + " " + "v".repeat(64));
        assertThat(server.client().list("HKEYS", "cart")).isEqualTo(fields);

        server.run("HSET cart " + fields.get(7) + " " + "v".repeat(65));
        server.expect("OBJECT ENCODING cart", "hashtable");
        assertThat(server.client().list("HKEYS", "cart")).hasSameElementsAs(fields);
    }

    @Test
    void hash_ofShortFields_staysOneEntry_andKeepsItsOrderThroughChanges() {
        List<String> fields =
                new ArrayList<>(IntStream.range(0, 100).mapToObj(i -> "f".repeat(30) + i).toList());
        Transcript.fill(server, "HSET user", 100, i -> fields.get(i) + " 1");
        server.expect("HINCRBY user " + fields.get(50) + " 1", ":2");
        assertThat(server.elements()).isZero();

        server.expect("HDEL user " + fields.get(3) + " " + fields.remove(9), ":2");
        fields.add(fields.remove(3));
        server.expect("HSET user " + fields.getLast() + " again", ":1");
        server.expect("COPY user copy", ":1");

        assertThat(server.client().list("HKEYS", "copy")).isEqualTo(fields);
        assertThat(server.run("HSCAN user 0 COUNT 1"))
                .startsWith("[0, [" + fields.getFirst())
                .endsWith("again]]");
        server.expect("OBJECT ENCODING user", "listpack");

        Transcript.fill(server, "HSET copy", 30, i -> "more" + i + " 1");
        server.expect("OBJECT ENCODING copy", "hashtable");
        server.expect("HDEL user " + String.join(" ", fields), ":99");
        assertThat(server.elements()).as("the fields of the copy").isEqualTo(129);
    }

    @Test
    void commands_onASmallHash_keepInsertionOrder() {
        Transcript.expect(
                server,
                """
                HSET k b 1 a 2 b 3 => :2
                HMSET k c 4 => +OK
                HSETNX k a 9 => :0
                HGETALL k => [b, 3, a, 2, c, 4]
                HKEYS k => [b, a, c]
                HVALS k => [3, 2, 4]
                HMGET k a x => [2, nil]
                HINCRBY k a -5 => :-3
                HINCRBYFLOAT k b 0.1 => 3.1
                HSTRLEN k b => :3
                HSCAN k 99 MATCH [ab] COUNT 1 => [0, [b, 3.1, a, -3]]
                HRANDFIELD k 5 WITHVALUES => [b, 3.1, a, -3, c, 4]
                HDEL k a b x => :2
                HRANDFIELD k => c
                HRANDFIELD k -2 => [c, c]
                HRANDFIELD k 0 => []
                HDEL k c => :1
                EXISTS k => :0
                HGETALL k => []
                HRANDFIELD k => nil
                HRANDFIELD k -2 => []
                HSCAN k 0 BAD => [0, []]
                """);
    }

    @Test
    void replies_inResp3_areMapsAndPairs() {
        server.run("HELLO 3");
        Transcript.expect(
                server,
                """
                HGETALL k => %[]
                HGET k a => _
                HINCRBYFLOAT k a 1.5 => 1.5
                HGETALL k => %[a, 1.5]
                HRANDFIELD k -2 WITHVALUES => [[a, 1.5], [a, 1.5]]
                """);
    }

    @Test
    void errors_whenSeveralApply_comeInRedissOrder() {
        Transcript.expect(
                server,
                """
                SET s 1 => +OK
                HSET s a 1 b => -ERR wrong number of arguments for 'hset' command
                HSET s a 1 => WRONGTYPE
                HINCRBY s a x => -ERR value is not an integer or out of range
                HINCRBYFLOAT s a inf => -ERR value is NaN or Infinity
                HSCAN s x => -ERR invalid cursor
                HSCAN s 0 BAD => WRONGTYPE
                HRANDFIELD s 1 BAD => -ERR syntax error
                HRANDFIELD s -9223372036854775807 WITHVALUES => -ERR value is out of range
                HRANDFIELD s 0 => WRONGTYPE
                HSET k text x max 9223372036854775807 => :2
                HINCRBY k text 1 => -ERR hash value is not an integer
                HINCRBYFLOAT k text 1 => -ERR hash value is not a float
                HINCRBY k max 1 => -ERR increment or decrement would overflow
                HSCAN k 0 TYPE hash => -ERR syntax error
                """);
    }

    @Test
    void events_ofEachCommand_areReportedOnlyForChanges() {
        Transcript.expectEvents(
                server,
                """
                HDEL k a => []
                HMSET k a 1 => [hset k]
                HSET k a 1 => [hset k]
                HSETNX k a 2 => []
                HSETNX k b 2 => [hset k]
                HINCRBY k a 1 => [hincrby k]
                HINCRBYFLOAT k a 1 => [hincrbyfloat k]
                HDEL k x => []
                HDEL k a b => [hdel k, del k]
                """);
    }

    @Test
    void hset_pastTheInlineLimit_movesToElementsAndKeepsTheDeadline() {
        Transcript.fill(server, "HSET k", 128, i -> i + " v");
        server.expect("EXPIRE k 100", ":1");
        assertThat(server.elements()).isZero();

        server.expect("HSET k more v", ":1");

        assertThat(server.elements()).isEqualTo(129);
        Transcript.expect(
                server,
                """
                TTL k => :100
                COPY k copy => :1
                RENAME copy other => +OK
                DEL k => :1
                HGET other 127 => v
                DEL other => :1
                """);
        assertThat(server.elements()).isZero();
    }

    @Test
    void commandsOnFields_withAValueTooLargeToRead_doNotReadIt() {
        assertThat(server.client().call("HSET", "k", "big", new byte[8 << 20])).isEqualTo(":1");
        server.restart(options -> options.memoryBytes(64 << 20));

        assertThat(server.run("HGET k big")).startsWith("-OOM ");
        Transcript.expect(
                server,
                """
                HKEYS k => [big]
                HEXISTS k big => :1
                HSTRLEN k big => :8388608
                HRANDFIELD k -1 => [big]
                HDEL k big => :1
                """);
    }

    @Test
    void hscan_withNovalues_returnsOnlyTheLiveFields() {
        Transcript.expect(
                server,
                """
                HSCAN k 0 NOVALUES => [0, []]
                HSET k apple 1 apricot 2 pear 3 => :3
                HSCAN k 0 NOVALUES MATCH ap* => [0, [apple, apricot]]
                HSCAN k 0 MATCH p* novalues COUNT 5 => [0, [pear]]
                HSCAN k 0 MATCH NOVALUES => [0, []]
                HSCAN k 0 NOVALUES COUNT => -ERR syntax error
                HSCAN k 0 NOSCORES => -ERR NOSCORES option can only be used in ZSCAN
                SCAN 0 NOVALUES => -ERR NOVALUES option can only be used in HSCAN
                HPEXPIRE k 10 FIELDS 1 apple => [:1]
                """);
        Transcript.fill(server, "HSET k", 500, i -> i + " v");
        server.advance(11);

        server.expect("HSCAN k 0 COUNT 1000 MATCH ap* NOVALUES", "[0, [apricot]]");
    }

    @Test
    void hscan_whileOtherFieldsComeAndGo_returnsEachLastingFieldOnce() {
        Transcript.fill(server, "HSET k", 500, i -> i + " v");
        var seen = new ArrayList<String>();
        String cursor = "0";
        int page = 0;
        do {
            server.run("HSET k new" + page + " v");
            server.run("HDEL k new" + page++ / 2);
            List<String> reply = server.client().list("HSCAN", "k", cursor, "MATCH", "[0-9]*");
            cursor = reply.getFirst();
            Pattern.compile("\\d+")
                    .matcher(reply.getLast())
                    .results()
                    .forEach(match -> seen.add(match.group()));
        } while (!cursor.equals("0"));

        assertThat(seen).hasSize(500).doesNotHaveDuplicates();
        assertThat(page).isGreaterThanOrEqualTo(50);
    }
}
