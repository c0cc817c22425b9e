package dev.logkv.server.type.stream;

import static dev.logkv.server.type.Transcript.expect;
import static dev.logkv.server.type.Transcript.expectEvents;
import static dev.logkv.server.type.stream.StreamCommandsTest.addAll;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the deletions and trims that regard a stream's groups. */
class StreamDeletionsTest {
    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void xdelex_eachPolicy_treatsThePendingEntries() {
        addAll(server, "k", 5);
        deliver("g", 4);
        expect(
                server,
                """
                XDELEX k IDS 3 1 1 9 => [:1, :-1, :-1]
                XPENDING k g => [:4, 1-0, 4-0, [[c, 4]]]
                XDELEX k IDS 2 1 2 DELREF => [:-1, :1]
                XPENDING k g => [:2, 3-0, 4-0, [[c, 2]]]
                XACK k g 4 => :1
                XDELEX k ACKED IDS 3 3 4 5 => [:2, :1, :2]
                XRANGE k - + => [[3-0, [f, 3]], [5-0, [f, 5]]]
                XDELEX absent IDS 2 x y => [:-1, :-1]
                XDELEX k IDS 2 3 x => -ERR Invalid stream ID specified as stream command argument
                XDELEX k IDS 2 3 => -ERR The `numids` parameter must match the number of arguments
                XDELEX k IDS 0 3 => -ERR Number of IDs must be a positive integer
                XDELEX k ACKED DELREF IDS 1 3 => -ERR syntax error
                """);
    }

    @Test
    void xackdel_withTwoGroups_deletesByThePolicy() {
        addAll(server, "k", 4);
        deliver("g", 3);
        deliver("h", 3);
        expect(
                server,
                """
                XACKDEL k g ACKED IDS 3 1 1 4 => [:2, :-1, :-1]
                XACKDEL k h ACKED IDS 1 1 => [:1]
                XACKDEL k g DELREF IDS 1 2 => [:1]
                XACKDEL k g IDS 1 3 => [:1]
                XPENDING k g => [:0, nil, nil, *nil]
                XPENDING k h => [:1, 3-0, 3-0, [[c, 1]]]
                XACKDEL k h IDS 1 3 => [:1]
                XACKDEL k absent IDS 1 4 => [:-1]
                XLEN k => :1
                """);
    }

    @Test
    void trim_acked_stepsOverPendingEntries_andKeepsUnreadOnes() {
        addAll(server, "k", 550);
        server.run("XGROUP CREATE k g 548");
        expect(
                server,
                """
                XCLAIM k g c 0 250 FORCE JUSTID => [250-0]
                XTRIM k MAXLEN ~ 0 LIMIT 398 ACKED => :299
                XTRIM k MINID 400 ACKED => :99
                XADD k ACKED MAXLEN 0 551 f 551 => 551-0
                XRANGE k - + => [[250-0, [f, 250]], [549-0, [f, 549]], [550-0, [f, 550]], [551-0, [f, 551]]]
                XGROUP DESTROY k g => :1
                XTRIM k MAXLEN 0 ACKED => :4
                """);
        assertThat(server.elements()).isZero();
    }

    @Test
    void trim_delref_removesThePendingEntriesOfAllGroups() {
        addAll(server, "k", 250);
        deliver("g", 250);
        deliver("h", 120);
        expect(
                server,
                """
                XTRIM k MAXLEN 2 DELREF => :248
                XADD k DELREF MAXLEN 2 251 f v => 251-0
                XPENDING k g => [:1, 250-0, 250-0, [[c, 1]]]
                XPENDING k h => [:0, nil, nil, *nil]
                XTRIM k MAXLEN 0 KEEPREF => :2
                XPENDING k g => [:1, 250-0, 250-0, [[c, 1]]]
                """);
    }

    @Test
    void deletions_haveAnEventOnlyIfAnEntryIsGone() {
        addAll(server, "k", 3);
        deliver("g", 3);
        deliver("h", 3);
        expectEvents(
                server,
                """
                XACKDEL k g ACKED IDS 1 1 => []
                XTRIM k MAXLEN 0 ACKED => []
                XACKDEL k h ACKED IDS 1 1 => [xdel k]
                XDELEX k IDS 1 2 => [xdel k]
                XDELEX k DELREF IDS 1 2 => []
                XTRIM k MAXLEN 0 DELREF => [xtrim k]
                """);
    }

    private void deliver(String group, int count) {
        server.expect("XGROUP CREATE k " + group + " 0", "+OK");
        server.run("XREADGROUP GROUP " + group + " c COUNT " + count + " STREAMS k >");
    }
}
