package dev.logkv.server.control.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the subcommands of {@code CLIENT}, except for tracking. */
class ClientCommandsTest {
    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void noTouch_lastsUntilAReset() {
        server.expect("CLIENT NO-TOUCH ON", "+OK");
        assertThat(server.run("CLIENT INFO")).contains(" flags=T ");
        server.run("RESET");
        assertThat(server.run("CLIENT INFO")).contains(" flags=N ");
    }

    @Test
    void info_afterChangesToTheSession_showsThem() {
        List.of(
                        "CLIENT SETNAME app",
                        "CLIENT SETINFO lib-name jedis",
                        "CLIENT SETINFO LIB-VER 5.2",
                        "CLIENT NO-EVICT on",
                        "SELECT 4")
                .forEach(command -> server.expect(command, "+OK"));
        server.advance(3000);
        assertThat(server.run("CLIENT INFO"))
                .startsWith(
                        "id=" + idOf(server.client()) + " addr=" + addressOf(server.client()) + " ")
                .contains(" name=app age=3 idle=0 flags=e db=4 ")
                .endsWith(
                        " cmd=client|info user=default redir=-1 resp=2 lib-name=jedis lib-ver=5.2\n");
    }

    @Test
    void subcommands_invalidArguments_fail() {
        server.expect("CLIENT SETINFO color red", "-ERR Unrecognized option 'color'");
        server.expect(
                "CLIENT SETINFO lib-ver a\tb",
                "-ERR lib-ver cannot contain spaces, newlines or special characters.");
        server.expect("CLIENT REPLY maybe", "-ERR syntax error");
        server.expect("CLIENT LIST ID x", "-ERR Invalid client ID");
        server.expect("CLIENT LIST TYPE x", "-ERR Unknown client type 'x'");
        server.expect("CLIENT KILL ID 0", "-ERR client-id should be greater than 0");
        server.expect("CLIENT KILL ID 1 TYPE", "-ERR syntax error");
        server.expect("CLIENT KILL USER x", "-ERR No such user 'x'");
        server.expect("CLIENT KILL nowhere", "-ERR No such client");
        server.expect("CLIENT PAUSE -1", "-ERR timeout is negative");
        server.expect("CLIENT PAUSE 1 READ", "-ERR CLIENT PAUSE mode must be WRITE or ALL");
    }

    @Test
    void list_withFilters_selectsClients() {
        server.connect().run("SUBSCRIBE c");
        server.block("BLPOP list 0");
        assertThat(server.run("CLIENT LIST").lines()).hasSize(3);
        assertThat(server.run("CLIENT LIST TYPE pubsub").lines())
                .singleElement()
                .asString()
                .contains(" flags=P db=0 sub=1 ");
        assertThat(server.run("CLIENT LIST TYPE normal"))
                .hasLineCount(2)
                .contains(" flags=b ", " cmd=blpop ");
        assertThat(server.run("CLIENT LIST ID 99 " + idOf(server.client())))
                .hasLineCount(1)
                .contains(" cmd=client|list ");
    }

    @Test
    void kill_eachForm_closesTheSelectedClients() {
        List<RespClient> others = List.of(server.connect(), server.connect(), server.connect());
        others.forEach(other -> other.run("PING"));
        server.expect("CLIENT KILL " + addressOf(others.get(0)), "+OK");
        server.expect("CLIENT KILL ID " + idOf(others.get(1)) + " TYPE pubsub", ":0");
        server.expect("CLIENT KILL ADDR " + addressOf(others.get(1)), ":1");
        server.expect(
                "CLIENT KILL USER default LADDR 127.0.0.1:" + server.server().address().getPort(),
                ":1");
        assertThat(others).map(RespClient::read).containsOnly("closed");
        server.expect("CLIENT KILL TYPE normal SKIPME no", ":1");
        assertThat(server.client().read()).isEqualTo("closed");
    }

    @Test
    void kill_withMaxage_closesTheClientsOfAtLeastThatAge() {
        RespClient old = server.connect();
        old.run("PING");
        server.advance(1);
        RespClient young = server.connect();
        young.run("PING");
        server.advance(4_999);

        server.expect("CLIENT KILL MAXAGE 0", "-ERR maxage should be greater than 0");
        server.expect("CLIENT KILL MAXAGE x", "-ERR maxage is not an integer or out of range");
        server.expect("CLIENT KILL MAXAGE 5", ":1");
        assertThat(old.read()).isEqualTo("closed");
        assertThat(young.run("PING")).isEqualTo("+PONG");
    }

    @Test
    void kill_blockedClient_losesNoElement() {
        server.block("BLPOP list 0");
        server.expect("CLIENT KILL TYPE normal", ":1");
        server.run("RPUSH list a");
        server.expect("LLEN list", ":1");
        assertThat(server.run("INFO clients"))
                .contains("connected_clients:1\r", "blocked_clients:0\r");
    }

    @Test
    void unblock_eachReason_repliesBeforeTheNextRequest() {
        RespClient other = server.connect();
        String unblock = "CLIENT UNBLOCK " + idOf(other);
        server.expect(unblock, ":0");
        other.send("BLPOP", "list", 0).send("BLPOP", "list", 0).send("PING").flush();
        server.client().runUntil(unblock, ":1"::equals);
        server.client().runUntil(unblock + " ERROR", ":1"::equals);
        assertThat(List.of(other.read(), other.read(), other.read()))
                .containsExactly("*nil", "-UNBLOCKED client unblocked via CLIENT UNBLOCK", "+PONG");
    }

    @Test
    void reply_offAndSkip_discardRepliesButNotMessages() {
        RespClient client = server.client();
        client.send("CLIENT", "REPLY", "SKIP").send("INCR", "n");
        server.expect("INCR n", ":2");
        client.send("CLIENT", "REPLY", "OFF").send("INCR", "n").send("NOSUCH").send("HELLO", 3);
        server.expect("SUBSCRIBE c", ">[subscribe, c, :1]");
        server.expect("PUBLISH c x", ">[message, c, x]");
        server.expect("CLIENT REPLY ON", "+OK");
        server.expect("GET n", "3");
    }

    @Test
    void pause_write_holdsWritesAndMessagesInOrderButNotReads() {
        RespClient transaction = server.connect();
        List.of("MULTI", "INCR k").forEach(transaction::run);
        server.expect("CLIENT PAUSE 3600000 WRITE", "+OK");
        server.expect("CLIENT PAUSE 0 WRITE", "+OK");
        RespClient writer = server.block("SET k 1");
        RespClient publisher = server.block("PUBLISH c x");
        transaction.send("EXEC").send("GET", "k").flush();
        server.client().runUntil("INFO clients", reply -> reply.contains("blocked_clients:3\r"));
        server.expect("GET k", "nil");
        server.expect("CLIENT UNPAUSE", "+OK");
        assertThat(List.of(writer.read(), publisher.read(), transaction.read(), transaction.read()))
                .containsExactly("+OK", ":0", "[:2]", "2");
    }

    @Test
    void pause_all_holdsReadsUntilItsTimeout() {
        RespClient client = server.client();
        List.of("MULTI", "CLIENT PAUSE 20 ALL", "SET k 1").forEach(server::run);
        assertThat(client.send("EXEC").send("GET", "k").send("INFO", "stats").read())
                .isEqualTo("[+OK, +OK]");
        assertThat(client.read()).isEqualTo("1");
        assertThat(client.read())
                .as("the held requests had a round of their own")
                .contains("total_rounds:4\r");
    }

    @Test
    void pause_keyExpires_hidesItWithoutWriting() {
        List.of("SET k v PX 10", "CLIENT PAUSE 3600000 WRITE").forEach(server::run);
        long sequence = server.store().stats().sequence();
        server.advance(11);
        server.expect("GET k", "nil");
        server.expect("PTTL k", ":-2");
        // Only a round of the sweep closes an idle client.
        RespClient idle = server.connect();
        List.of("PING", "CONFIG SET timeout 1").forEach(idle::run);
        server.advance(2000);
        assertThat(idle.read()).isEqualTo("closed");
        RespClient client = server.connect();
        assertThat(client.run("DBSIZE")).isEqualTo(":1");
        assertThat(server.store().stats().sequence()).isEqualTo(sequence);
        client.run("CLIENT UNPAUSE");
        client.runUntil("DBSIZE", ":0"::equals);
    }

    @Test
    void pause_keyOfABlockedClientIsReady_servesItAfterwards() {
        RespClient blocked = server.block("BLPOP list 0");
        List.of("MULTI", "RPUSH list a", "CLIENT PAUSE 3600000 WRITE", "EXEC").forEach(server::run);
        server.expect("LLEN list", ":1");
        server.run("CLIENT UNPAUSE");
        assertThat(blocked.read()).isEqualTo("[list, a]");
    }

    private static String idOf(RespClient client) {
        return client.run("CLIENT ID").substring(1);
    }

    private static String addressOf(RespClient client) {
        return "127.0.0.1:" + client.socket().getLocalPort();
    }
}
