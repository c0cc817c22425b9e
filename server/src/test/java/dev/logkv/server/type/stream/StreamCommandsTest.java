package dev.logkv.server.type.stream;

import static dev.logkv.server.type.Transcript.expect;
import static dev.logkv.server.type.Transcript.expectEvents;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the commands on the entries of streams, and streams in the generic commands. */
class StreamCommandsTest {
    private static final long NOW = TestServer.START_MILLIS;
    private static final String MAX = "18446744073709551615";

    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void add_whenTheClockGoesBackOrAfterARestart_keepsIdsAscending() {
        server.expect("XADD s * f v", NOW + "-0");
        server.expect("XADD s * f v", NOW + "-1");
        server.expect("XTRIM s MAXLEN 0", ":2");
        server.advance(-5_000);
        server.restart();
        server.expect("XADD s * f v", NOW + "-2");
        server.advance(6_000);
        server.expect("XADD s * f v", (NOW + 1_000) + "-0");
    }

    @Test
    void add_idsBeyond63Bits_areUnsignedAndEnd() {
        expect(
                server,
                """
                XADD s 0-0 f v => -ERR The ID specified in XADD must be greater than 0-0
                XADD s 0-* f v => 0-1
                XADD s 9223372036854775808-MAX f v => 9223372036854775808-MAX
                XADD s 9223372036854775808-* f v => -ERR The ID specified in XADD is equal or smaller than the target stream top item
                XADD s * f v => 9223372036854775809-0
                XADD s MAX-MAX f v => MAX-MAX
                XADD s * f v => -ERR The stream has exhausted the last possible ID, unable to add more items
                XREVRANGE s + (9223372036854775808 COUNT 2 => [[MAX-MAX, [f, v]], [9223372036854775809-0, [f, v]]]
                XRANGE s (MAX-MAX + => -ERR invalid start ID for the interval
                XREAD STREAMS s MAX-MAX => *nil
                XRANGE s 18446744073709551616 + => -ERR Invalid stream ID specified as stream command argument
                """
                        .replace("MAX", MAX));
    }

    @Test
    void trim_approximate_removesWholeNodesUpToTheLimit() {
        addAll(server, "s", 550);
        expect(
                server,
                """
                XTRIM s MAXLEN ~ 451 => :0
                XTRIM s MAXLEN ~ 0 LIMIT 199 => :100
                XTRIM s MINID ~ 300 => :100
                XDEL s 450 => :1
                XTRIM s MAXLEN ~ 50 => :299
                XTRIM s MINID 549 => :48
                XRANGE s - + => [[549-0, [f, 549]], [550-0, [f, 550]]]
                XTRIM s MAXLEN 1 LIMIT 1 => -ERR syntax error, LIMIT cannot be used without the special ~ option
                """);
        assertThat(server.elements()).isEqualTo(2);
    }

    @Test
    void trim_approximateOfLargeEntries_keepsFew() {
        for (int i = 0; i < 10; i++) {
            server.client().call("XADD", "s", "MAXLEN", "~", 2, "*", "f", "v".repeat(5_000));
        }
        server.expect("XLEN s", ":2");
    }

    @Test
    void setId_belowDeletedEntries_letsTheirIdsBeUsedAgain() {
        expect(
                server,
                """
                CONFIG SET stream-node-max-entries 2 => +OK
                XSETID s 1 => -ERR no such key
                """);
        addAll(server, "s", 5);
        expect(
                server,
                """
                XSETID s 4 => -ERR The ID specified in XSETID is smaller than the target stream top item
                XDEL s 5 4 => :2
                XSETID s 3 ENTRIESADDED 3 => +OK
                XADD s 3-1 f v => 3-1
                XADD s 4 f v => 4-0
                XADD s 5 f v => 5-0
                XTRIM s MAXLEN ~ 3 => :3
                XTRIM s MAXLEN ~ 1 => :2
                XRANGE s - + => [[5-0, [f, v]]]
                """);
        assertThat(server.elements()).isEqualTo(1);
    }

    @Test
    void read_inEachProtocol_omitsStreamsWithoutEntries() {
        addAll(server, "a", 2);
        addAll(server, "b", 1);
        server.expect("XREAD COUNT 1 STREAMS missing a b 0 0 $", "[[a, [[1-0, [f, 1]]]]]");
        server.run("HELLO 3");
        server.expect("XREAD STREAMS a b 1 0", "%[a, [[2-0, [f, 2]]], b, [[1-0, [f, 1]]]]");
        server.expect("XREAD STREAMS a 2", "_");
    }

    @Test
    void getKeys_ofReads_findsThoseAfterTheKeyword() {
        expect(
                server,
                """
                COMMAND GETKEYS XREAD COUNT 1 STREAMS a streams 0 0 => [a, streams]
                COMMAND GETKEYS XREADGROUP GROUP streams streams NOACK STREAMS a > => [a]
                COMMAND GETKEYS XREAD STREAMS a b 0 => -ERR Invalid arguments specified for command
                COMMAND GETKEYS XGROUP CREATE a g $ => [a]
                """);
    }

    @Test
    void genericCommands_onAStream_includeItsGroupsAndLeakNothing() {
        addAll(server, "s", 250);
        expect(
                server,
                """
                XGROUP CREATE s g 249 => +OK
                XREADGROUP GROUP g c STREAMS s > => [[s, [[250-0, [f, 250]]]]]
                TYPE s => +stream
                OBJECT ENCODING s => stream
                MEMORY USAGE s SAMPLES 1 => :5749
                SCAN 0 TYPE stream => [0, [s]]
                SORT s => WRONGTYPE
                ZUNION 1 s => WRONGTYPE
                COPY s t => :1
                XACK s g 250 => :1
                RENAME t u => +OK
                MOVE u 1 => :1
                PEXPIRE s 1 => :1
                SELECT 1 => +OK
                XPENDING u g => [:1, 250-0, 250-0, [[c, 1]]]
                XTRIM u MAXLEN 0 => :250
                EXISTS u => :1
                SET u string => +OK
                XLEN u => WRONGTYPE
                SELECT 0 => +OK
                """);
        server.advance(2);
        server.expect("XLEN s", ":0");
        assertThat(server.elements()).isZero();
    }

    @Test
    void writes_toEntries_publishEventsAndFailWatches() {
        expectEvents(
                server,
                """
                XADD k NOMKSTREAM 1 f v => []
                XADD k 1 f v => [xadd k]
                XADD k MAXLEN 1 2 f v => [xadd k, xtrim k]
                XADD k MAXLEN 2 3 f v => [xadd k]
                XDEL k 1 => []
                XDEL k 2 => [xdel k]
                XTRIM k MINID 3 => []
                XTRIM k MAXLEN 0 => [xtrim k]
                """);
    }

    /** Adds entries with the ids 1 to a count. */
    static void addAll(TestServer server, String key, int count) {
        for (int id = 1; id <= count; id++) {
            server.client().send("XADD", key, id, "f", id);
        }
        for (int id = 1; id <= count; id++) {
            assertThat(server.client().read()).isEqualTo(id + "-0");
        }
    }
}
