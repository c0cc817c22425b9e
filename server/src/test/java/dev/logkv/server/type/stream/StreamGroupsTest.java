package dev.logkv.server.type.stream;

import static dev.logkv.server.type.Transcript.expect;
import static dev.logkv.server.type.stream.StreamCommandsTest.addAll;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests consumer groups. */
@Tag("slow")
class StreamGroupsTest {
    private static final long NOW = TestServer.START_MILLIS;

    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void claim_afterARestart_takesOnlyIdleEntriesAndDropsDeletedOnes() {
        addAll(server, "s", 4);
        server.run("XGROUP CREATE s g 0");
        server.run("XREADGROUP GROUP g a COUNT 3 STREAMS s >");
        server.advance(100);
        server.run("XREADGROUP GROUP g a STREAMS s >");
        server.restart();
        expect(
                server,
                """
                XDEL s 2 => :1
                XPENDING s g IDLE 100 (1 + 1 => [[2-0, a, :100, :1]]
                XCLAIM s g b 100 1 4 => [[1-0, [f, 1]]]
                XAUTOCLAIM s g b 100 0 COUNT 2 JUSTID => [4-0, [3-0], [2-0]]
                XCLAIM s g a 0 4 IDLE 7 RETRYCOUNT 9 JUSTID => [4-0]
                XPENDING s g - + 9 => [[1-0, b, :0, :2], [3-0, b, :0, :1], [4-0, a, :7, :9]]
                XINFO CONSUMERS s g => [[name, a, pending, :1, idle, :0], [name, b, pending, :2, idle, :0]]
                XCLAIM s g a 0 4 IDLE => -ERR Unrecognized XCLAIM option 'IDLE'
                XAUTOCLAIM s x a 0 0 => -NOGROUP No such key 's' or consumer group 'x'
                """);
    }

    @Test
    void consumer_thatGetsNothing_isSeenButNotActive() {
        server.run("XGROUP CREATE s g 0 MKSTREAM");
        RespClient blocked = server.block("XREADGROUP GROUP g c BLOCK 0 STREAMS s >");
        server.run("CLIENT SETINFO lib-name test");
        server.expect("XINFO CONSUMERS s g", "[[name, c, pending, :0, idle, :0, inactive, :-1]]");
        addAll(server, "s", 1);
        blocked.read();
        server.advance(500);
        server.expect("XAUTOCLAIM s g c 1000 0", "[0-0, [], []]");
        server.advance(7); // too soon for another write
        server.expect("XREADGROUP GROUP g c STREAMS s >", "*nil");
        server.restart();
        server.run("CLIENT SETINFO lib-name test");
        server.expect("XINFO CONSUMERS s g", "[[name, c, pending, :1, idle, :7, inactive, :507]]");
    }

    @Test
    void deliveries_atTheHighestCount_stayThere() {
        addAll(server, "s", 1);
        server.run("XGROUP CREATE s g 0");
        server.run("XCLAIM s g c 0 1 FORCE RETRYCOUNT " + Long.MAX_VALUE);
        server.run("XCLAIM s g c 0 1");
        server.run("XREADGROUP GROUP g c STREAMS s 0");
        server.expect("XPENDING s g - + 1", "[[1-0, c, :0, :" + Long.MAX_VALUE + "]]");
    }

    @Test
    void lag_withADeletedEntryAhead_isUnknownUntilTheGroupHasReadEverything() {
        addAll(server, "s", 4);
        String group =
                "XINFO GROUPS s => [[name, g, consumers, :1, pending, :0, last-delivered-id, ";
        expect(
                server,
                """
                XGROUP CREATE s g 0 => +OK
                XREADGROUP GROUP g c COUNT 1 NOACK STREAMS s > => [[s, [[1-0, [f, 1]]]]]
                @1-0, entries-read, :1, lag, :3]]
                XDEL s 3 => :1
                @1-0, entries-read, :1, lag, nil]]
                XREADGROUP GROUP g c NOACK STREAMS s > => [[s, [[2-0, [f, 2]], [4-0, [f, 4]]]]]
                @4-0, entries-read, :4, lag, :0]]
                """
                        .replace("@", group));
    }

    @Test
    void lag_afterUnreadEntriesAreTrimmed_countsOnlyTheRest() {
        addAll(server, "s", 5);
        server.run("XGROUP CREATE s g 1 ENTRIESREAD 1");
        server.run("XTRIM s MAXLEN 2");
        assertThat(server.run("XINFO GROUPS s")).endsWith("lag, :2]]");
        server.run("XREADGROUP GROUP g c COUNT 1 STREAMS s >");
        assertThat(server.run("XINFO GROUPS s")).endsWith("entries-read, :4, lag, :1]]");
    }

    @Test
    void info_withNamesLongerThanAStoreKey_reportsThemInFull() {
        String group = "g".repeat(70_000);
        String consumer = "c".repeat(70_000);
        RespClient client = server.client();
        client.call("XGROUP", "CREATE", "s", group, "$", "MKSTREAM");
        addAll(server, "s", 1);
        client.call("XREADGROUP", "GROUP", group, consumer, "STREAMS", "s", ">");

        assertThat(
                        server.run("XINFO STREAM s FULL")
                                .replace(group, "G")
                                .replace(consumer, "C")
                                .replace("" + NOW, "NOW"))
                .isEqualTo(
                        """
                        [length, :1, radix-tree-keys, :1, radix-tree-nodes, :2, last-generated-id, 1-0, \
                        max-deleted-entry-id, 0-0, entries-added, :1, recorded-first-entry-id, 1-0, \
                        entries, [[1-0, [f, 1]]], groups, [[name, G, last-delivered-id, 1-0, \
                        entries-read, :1, lag, :0, pel-count, :1, pending, [[1-0, C, :NOW, :1]], \
                        consumers, [[name, C, seen-time, :NOW, pel-count, :1, pending, [[1-0, :NOW, :1]]]]]]]\
                        """);
        assertThat(client.call("XGROUP", "DESTROY", "s", group + "x")).isEqualTo(":0");
        assertThat(client.call("XGROUP", "DESTROY", "s", group)).isEqualTo(":1");
        assertThat(server.elements()).isEqualTo(1);
    }

    @Test
    void groupCommands_publishEvents_butFailNoWatch() {
        addAll(server, "s", 1);
        server.run("CONFIG SET notify-keyspace-events Kt");
        RespClient subscriber = server.connect();
        subscriber.run("SUBSCRIBE __keyspace@0__:s");
        expect(
                server,
                """
                WATCH s => +OK
                XGROUP CREATE s g $ => +OK
                XGROUP CREATE s g $ => -BUSYGROUP Consumer Group name already exists
                XGROUP SETID s g 0 => +OK
                XREADGROUP GROUP g c STREAMS s > => [[s, [[1-0, [f, 1]]]]]
                XGROUP DELCONSUMER s g c => :1
                XGROUP DESTROY s g => :1
                MULTI => +OK
                EXEC => []
                """);
        for (String event : "create setid createconsumer delconsumer destroy".split(" ")) {
            assertThat(subscriber.read()).endsWith(", xgroup-" + event + "]");
        }
    }

    @Test
    void readAndClaim_ofMoreThanFitsAReply_proceedInParts() {
        int count = 100;
        server.restart(options -> options.memoryBytes(4 << 20));
        for (int id = 1; id <= count; id++) {
            server.client().call("XADD", "s", id, "f", "v".repeat(20_000));
        }
        server.run("XGROUP CREATE s g 0");
        assertThat(server.run("XRANGE s - +").length()).isGreaterThan(1 << 20);

        for (String reply = ""; !reply.equals("*nil"); ) {
            reply = server.run("XREADGROUP GROUP g a STREAMS s >");
            assertThat(reply).doesNotStartWith("-");
        }
        String cursor = "0";
        while (!cursor.equals("0-0")) {
            String reply = server.run("XAUTOCLAIM s g b 0 " + cursor);
            assertThat(reply).doesNotStartWith("-");
            cursor = reply.substring(1, reply.indexOf(','));
        }
        server.expect("XPENDING s g", "[:100, 1-0, 100-0, [[b, 100]]]");
    }

    @Test
    void pendingEntries_amidThoseOfADeletedConsumer_areAllFound() {
        int count = 4_000;
        addAll(server, "s", count);
        server.run("XGROUP CREATE s g 0");
        server.run("XREADGROUP GROUP g deleted STREAMS s >");
        server.run("XCLAIM s g a 0 1001 3000");
        server.run("XCLAIM s g b 0 1000 1003 2000");
        server.run("XGROUP CREATECONSUMER s g idle");
        server.expect("XGROUP DELCONSUMER s g deleted", ":3995");

        expect(
                server,
                """
                XPENDING s g => [:5, 1000-0, 3000-0, [[a, 2], [b, 3]]]
                XPENDING s g 1002 2999 9 => [[1003-0, b, :0, :2], [2000-0, b, :0, :2]]
                XPENDING s g 2001 2999 9 => []
                XAUTOCLAIM s g c 1 0 => [0-0, [], []]
                XAUTOCLAIM s g c 0 0 COUNT 4 JUSTID => [3000-0, [1000-0, 1001-0, 1003-0, 2000-0], []]
                XPENDING s g => [:5, 1000-0, 3000-0, [[a, 1], [c, 4]]]
                """);
    }

    /** Deleting any of these one by one would exceed what a command may write. */
    @Test
    void bulkDeletions_beyondTheWriteLimit_succeed() {
        int count = 8_000;
        server.restart(options -> options.memoryBytes(4 << 20));
        addAll(server, "s", count);
        server.run("XGROUP CREATE s all 0");
        server.run("XGROUP CREATE s mixed 0");
        int reads = 0;
        while (!server.run("XREADGROUP GROUP all a STREAMS s >").equals("*nil")) {
            server.run("XREADGROUP GROUP mixed a STREAMS s >");
            reads++;
        }
        assertThat(reads).as("reads that stopped before the limit").isGreaterThan(3);
        assertThat(server.run("XAUTOCLAIM s all b 0 0 COUNT 9000 JUSTID"))
                .doesNotStartWith("[0-0")
                .endsWith("-0], []]");
        server.expect("XCLAIM s mixed b 0 7000 JUSTID", "[7000-0]");

        expect(
                server,
                """
                XGROUP DESTROY s all => :1
                XGROUP DELCONSUMER s mixed a => :7999
                XPENDING s mixed => [:1, 7000-0, 7000-0, [[b, 1]]]
                XACK s mixed 7999 => :0
                XCLAIM s mixed a 0 7998 FORCE JUSTID => [7998-0]
                XTRIM s MAXLEN 1 => :7999
                XRANGE s - + => [[8000-0, [f, 8000]]]
                """);
        for (int i = 0; i < count / 500; i++) {
            server.expect("XGROUP SETID s mixed $", "+OK");
        }
        server.expect("XPENDING s mixed", "[:2, 7000-0, 7998-0, [[a, 1], [b, 1]]]");
        assertThat(server.elements())
                .as("an entry, a group, and two consumers with a pending entry each")
                .isEqualTo(1 + 1 + 2 * (3 + 2));
    }
}
