package dev.logkv.server.control.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests client-side caching. */
class TrackingCommandsTest {
    @RegisterExtension final TestServer server = new TestServer();
    private RespClient cache;

    @BeforeEach
    void connect() {
        cache = server.connect();
        cache.run("HELLO 3");
    }

    @Test
    void prefixes_addedOneByOne_accumulateUnlessTheyOverlap() {
        server.expect("CLIENT TRACKING ON BCAST PREFIX b", "+OK");
        server.expect("CLIENT TRACKING ON BCAST PREFIX a", "+OK");
        assertThat(server.run("CLIENT TRACKING ON BCAST NOLOOP PREFIX c PREFIX ab"))
                .contains("overlaps");

        server.expect(
                "CLIENT TRACKINGINFO", "[flags, [on, bcast], redirect, :0, prefixes, [a, b]]");
        assertThat(server.run("INFO stats")).contains("tracking_total_prefixes:2");
        server.run("CLIENT TRACKING OFF");
        assertThat(server.run("INFO stats")).contains("tracking_total_prefixes:0");
    }

    @Test
    void tracking_keysWereRead_invalidatesEachOnce() {
        List.of("CLIENT TRACKING ON", "MGET a b", "SET written 1").forEach(cache::run);
        List.of("MSET a 1 written 2 unread 3", "SET a 2", "SET b 1").forEach(server::run);
        assertThat(drain()).containsExactly(">[invalidate, [a]]", ">[invalidate, [b]]");
    }

    @Test
    void tracking_readThenWrittenInOneTransaction_invalidatesAfterTheReply() {
        List.of("CLIENT TRACKING ON", "MULTI", "GET a", "MSET a 1 b 1", "GET b")
                .forEach(cache::run);
        assertThat(cache.run("EXEC")).isEqualTo("[_, +OK, 1]");
        assertThat(drain()).containsExactly(">[invalidate, [a]]");
        server.run("DEL b");
        assertThat(drain()).containsExactly(">[invalidate, [b]]");
    }

    @Test
    void tracking_flushOrSwap_invalidatesEverythingOnce() {
        List.of("CLIENT TRACKING ON", "GET a").forEach(cache::run);
        List.of("FLUSHALL", "SET a 1", "SWAPDB 0 1").forEach(server::run);
        assertThat(drain()).containsExactly(">[invalidate, _]", ">[invalidate, _]");
    }

    @Test
    void noLoop_ownWriteAndExpiry_reportsOnlyTheExpiry() {
        List.of("CLIENT TRACKING ON NOLOOP", "GET k", "SET k v PX 10", "GET k").forEach(cache::run);
        assertThat(drain()).isEmpty();
        server.advance(11);
        cache.send("EXISTS", "k");
        assertThat(drain()).containsExactlyInAnyOrder(":0", ">[invalidate, [k]]");
    }

    @Test
    void broadcast_prefixes_sendOneMessageEachPerCommand() {
        List.of(
                        "CLIENT TRACKING ON BCAST PREFIX b:",
                        "CLIENT TRACKING ON BCAST PREFIX a: NOLOOP",
                        "SET a:own 1")
                .forEach(cache::run);
        server.run("MSET a:1 x b:1 x c:1 x a:2 x a:1 y");
        assertThat(drain()).containsExactly(">[invalidate, [a:1, a:2]]", ">[invalidate, [b:1]]");
        assertThat(cache.run("CLIENT TRACKINGINFO"))
                .isEqualTo("%[flags, ~[on, bcast, noloop], redirect, :0, prefixes, [a:, b:]]");
        cache.run("CLIENT TRACKING OFF");
        server.run("SET a:1 z");
        assertThat(drain()).isEmpty();
    }

    @Test
    void optIn_caching_coversTheNextCommandOrTransaction() {
        List.of(
                        "CLIENT TRACKING ON OPTIN",
                        "GET a",
                        "CLIENT CACHING YES",
                        "GET b",
                        "GET c",
                        "CLIENT CACHING YES",
                        "MULTI",
                        "PING",
                        "GET d",
                        "EXEC",
                        "GET e")
                .forEach(cache::run);
        server.run("MSET a 1 b 1 c 1 d 1 e 1");
        assertThat(drain()).containsExactly(">[invalidate, [b]]", ">[invalidate, [d]]");
    }

    @Test
    void optOut_caching_exemptsTheNextCommand() {
        List.of("CLIENT TRACKING ON OPTOUT", "CLIENT CACHING NO").forEach(cache::run);
        assertThat(cache.run("CLIENT TRACKINGINFO")).contains("~[on, optout, caching-no]");
        List.of("GET a", "GET b").forEach(cache::run);
        server.run("MSET a 1 b 1");
        assertThat(drain()).containsExactly(">[invalidate, [b]]");
    }

    @Test
    void redirect_toASubscriberInResp2_sendsMessagesUntilItIsGone() {
        RespClient target = server.connect();
        String id = target.run("CLIENT ID").substring(1);
        target.run("SUBSCRIBE __redis__:invalidate");
        assertThat(cache.run("CLIENT GETREDIR")).isEqualTo(":-1");
        List.of("CLIENT TRACKING ON REDIRECT " + id, "MGET a b").forEach(cache::run);
        assertThat(cache.run("CLIENT GETREDIR")).isEqualTo(":" + id);
        server.run("SET a 1");
        assertThat(target.read()).isEqualTo("[message, __redis__:invalidate, [a]]");
        List.of("CLIENT KILL ID " + id, "SET b 1").forEach(server::run);
        assertThat(drain()).containsExactly(">[tracking-redir-broken, :" + id + "]");
        assertThat(cache.run("CLIENT INFO")).contains(" flags=tR ");
    }

    @Test
    void table_tooManyKeys_invalidatesTheOldest() {
        server.run("CONFIG SET tracking-table-max-keys 2");
        List.of("CLIENT TRACKING ON", "MGET a b c").forEach(cache::run);
        assertThat(drain()).containsExactly(">[invalidate, [a]]");
        assertThat(server.run("INFO stats")).contains("tracking_total_keys:2\r");
        cache.run("CLIENT TRACKING OFF");
        assertThat(server.run("INFO stats")).contains("tracking_total_keys:0\r");
    }

    @Test
    void table_tooManyBytes_invalidatesTheOldest() {
        server.restart(options -> options.memoryBytes(4 << 20));
        connect();
        String name = "k".repeat(150_000);
        List.of("CLIENT TRACKING ON", "GET 1" + name, "GET 2" + name, "GET 3" + name)
                .forEach(cache::run);
        assertThat(drain()).containsExactly(">[invalidate, [1" + name + "]]");
    }

    @Test
    void bucketRead_whileTracking_isNotTrackedAndCannotBeOptedIn() {
        cache.run("CLIENT TRACKING ON");
        assertThat(cache.run("KV.GET trades k")).isEqualTo("_");
        assertThat(server.run("INFO stats")).contains("tracking_total_keys:0\r");
        List.of("CLIENT TRACKING ON OPTIN", "CLIENT CACHING YES").forEach(cache::run);
        assertThat(cache.run("KV.GET trades k"))
                .startsWith("-ERR the replies of KV.* commands are not tracked");
    }

    @Test
    void tracking_conflictingOptions_fails() {
        server.expect(
                "CLIENT TRACKING ON PREFIX a",
                "-ERR PREFIX option requires BCAST mode to be enabled");
        server.expect(
                "CLIENT TRACKING ON BCAST OPTIN",
                "-ERR OPTIN and OPTOUT are not compatible with BCAST");
        server.expect(
                "CLIENT TRACKING ON OPTIN OPTOUT",
                "-ERR You can't specify both OPTIN mode and OPTOUT mode");
        server.expect(
                "CLIENT TRACKING ON REDIRECT 99",
                "-ERR The client ID you want redirect to does not exist");
        assertThat(server.run("CLIENT TRACKING ON BCAST PREFIX ab PREFIX a"))
                .startsWith("-ERR Prefix 'ab' overlaps with another provided prefix 'a'.");
        assertThat(server.run("CLIENT CACHING YES"))
                .startsWith("-ERR CLIENT CACHING can be called only");
        server.run("CLIENT TRACKING ON BCAST PREFIX a");
        assertThat(server.run("CLIENT TRACKING ON BCAST PREFIX ab"))
                .startsWith("-ERR Prefix 'ab' overlaps with an existing prefix 'a'.");
        assertThat(server.run("CLIENT TRACKING ON")).startsWith("-ERR You can't switch BCAST");
        cache.run("CLIENT TRACKING ON OPTIN");
        assertThat(cache.run("CLIENT TRACKING ON OPTOUT"))
                .startsWith("-ERR You can't switch OPTIN");
        assertThat(cache.run("CLIENT CACHING NO"))
                .startsWith("-ERR CLIENT CACHING NO is only valid");
    }

    /** Returns what the caching client has been sent so far. */
    private List<String> drain() {
        cache.send("PING");
        return Stream.generate(cache::read).takeWhile(reply -> !reply.equals("+PONG")).toList();
    }
}
