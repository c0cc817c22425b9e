package dev.logkv.server.acl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.DeclaredNames;
import dev.logkv.server.testing.AclFiles;
import dev.logkv.server.testing.TestNode;
import dev.logkv.testkit.RespClient;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests what a user's rules allow, on each path by which a command can run. */
class PermissionsTest extends AclServer {
    @RegisterExtension final TestNode node = new TestNode(1);

    private static void allowed(RespClient client, String... commands) {
        for (String command : commands) {
            assertThat(client.run(command)).as(command).doesNotStartWith("-");
        }
    }

    private static void denied(RespClient client, String error, String... commands) {
        for (String command : commands) {
            assertThat(client.run(command)).as(command).isEqualTo(error);
        }
    }

    @Test
    void rules_everyCommand_canBeNamed() {
        assertThat(node.client().list("COMMAND", "LIST")).allMatch(DeclaredNames.ALL::contains);
    }

    @Test
    void cluster_operatorsCommands_areAdmin_andListsOfAllShardsAreFiltered() {
        Path file = AclFiles.write(directory, "user default on nopass +@all -@admin bucket~[ab]");
        node.restart(3, options -> options.aclFile(file));
        List.of("a", "b", "c").forEach(name -> node.server().execute("KV.PUT", name, "k", "v"));

        allowed(node.client(), "CLUSTER SLOTS", "CLUSTER STATUS");
        denied(node.client(), noCommand("cluster|remove"), "CLUSTER REMOVE x");
        for (String name : List.of("rebalance", "digest", "raftaddress")) {
            denied(node.client(), noCommand("cluster|" + name), "CLUSTER " + name);
        }
        node.expect("KV.BUCKETS", "[a, b]");
    }

    @Test
    void compaction_isAdmin_andNotInTheCategoryOfBuckets() {
        denied(user("bucket~* +@bucket"), noCommand("kv.compact|start"), "KV.COMPACT START");
        denied(user("+@all -@dangerous"), noCommand("kv.compact|cancel"), "KV.COMPACT CANCEL");
        allowed(user("+@admin"), "KV.COMPACT START", "KV.COMPACT STATUS", "KV.COMPACT CANCEL");
    }

    @Test
    void commandRules_inOrder_theLastDecides() {
        RespClient client =
                user(
                        "~* +@all -@dangerous +info -@hash +hget -client +client|id -select +select|1");

        allowed(client, "SET a 1", "INFO", "HGET h f", "CLIENT ID", "SELECT 1");
        denied(client, noCommand("flushall"), "FLUSHALL");
        denied(client, noCommand("config|get"), "CONFIG GET save");
        denied(client, noCommand("hset"), "HSET h f v");
        denied(client, noCommand("client|getname"), "CLIENT GETNAME");
        denied(client, noCommand("select"), "SELECT 2", "SELECT 1|2");
        assertThat(server.run("INFO commandstats"))
                .containsPattern("hset:calls=0.*rejected_calls=1");
    }

    @Test
    void keyRules_readAndWrite_applyToEachKeyOfARequest() {
        RespClient client = user("+@all %R~r* %W~w* ~b*");

        allowed(
                client,
                "GET r",
                "SET w 1",
                "STRLEN w",
                "SET b 1 GET",
                "DIGEST r",
                "MSETEX 2 w r b r EX 9",
                "SUNIONSTORE w r b2",
                "COPY r w",
                "LPUSH w 1",
                "RENAME b w",
                "SORT r STORE w",
                "ZUNIONSTORE w 1 r");
        denied(
                client,
                NO_KEY,
                "GET w",
                "SET r 1",
                "EXISTS x",
                "WATCH x",
                "SET w 1 get",
                "SET w 1 ifdne 0",
                "DIGEST w",
                "DELEX r",
                "DELIFEQ r 1",
                "MSETEX 2 w 1 r 1",
                "XDELEX r IDS 1 1",
                "XACKDEL r g IDS 1 1",
                "MSET w 1 r 1",
                "SUNIONSTORE r b",
                "SUNIONSTORE b w",
                "LPOP w",
                "LPOP r",
                "COPY w b",
                "RENAME r b",
                "SORT b STORE r",
                "ZUNIONSTORE b 2 r w");
        server.expect("EXISTS r w", ":0");
    }

    @Test
    void selectors_requestThatNeedsTwo_isDenied() {
        RespClient client = user("+get ~a (+mget ~b) (+mget ~c)");

        allowed(client, "GET a", "MGET b", "MGET c");
        denied(client, NO_KEY, "GET b", "MGET a", "MGET b c");
        denied(client, noCommand("set"), "SET a 1");
    }

    @Test
    void sort_patterns_needToReadAllKeys() {
        RespClient client = user("+@all ~list ~w*");

        allowed(client, "SORT list BY nosort");
        denied(
                client,
                "-ERR BY option of SORT denied due to insufficient ACL permissions.",
                "SORT list BY w*");
        denied(
                client,
                "-ERR GET option of SORT denied due to insufficient ACL permissions.",
                "SORT_RO list GET w*");
        allowed(user("+@all ~list %R~*"), "SORT list BY w* GET w*");
    }

    @Test
    void buckets_haveTheirOwnRules_whichAlsoFilterTheList() {
        List.of("r", "w", "b", "other").forEach(name -> server.run("KV.PUT " + name + " k v"));
        RespClient client = user("+@all ~* bucket%R~r bucket%W~w bucket~b");

        allowed(client, "KV.GET r k", "KV.SCAN r", "KV.PUT w k v", "KV.DEL w x", "KV.CAS b k v w");
        denied(
                client,
                NO_BUCKET,
                "KV.GET other k",
                "KV.GET w k",
                "KV.SCAN w",
                "KV.PUT r k v",
                "KV.DELRANGE r PREFIX k",
                "KV.CAS w k v",
                "KV.CAS r k v");
        assertThat(client.run("KV.BUCKETS")).isEqualTo("[b, r, w]");
        denied(user("+@all allbuckets"), NO_KEY, "GET r");
    }

    @Test
    void channels_aPatternMustBeGrantedLiterally() {
        RespClient client = user("+@all &news:*");

        allowed(client, "PUBLISH news:1 m", "SPUBLISH news:1 m", "UNSUBSCRIBE x");
        denied(
                client,
                NO_CHANNEL,
                "PUBLISH x m",
                "SPUBLISH x m",
                "SUBSCRIBE news:1 x",
                "SSUBSCRIBE x",
                "PSUBSCRIBE news:1*",
                "PSUBSCRIBE *",
                "SUBSCRIBE __keyevent@0__:set");
        allowed(client, "PSUBSCRIBE news:*", "SUBSCRIBE news:1");
    }

    @Test
    void transaction_isCheckedWhenQueuedAndAgainAtExec() {
        RespClient client = user("+@all ~a ~b");
        allowed(client, "MULTI", "SET a 1");
        denied(client, NO_KEY, "SET c 1");
        assertThat(client.run("EXEC")).startsWith("-EXECABORT");

        allowed(client, "MULTI", "SET a 2", "SET b 2");
        load("user u on #(pw) +@all ~a");

        assertThat(client.run("EXEC"))
                .startsWith("[+OK, -NOPERM ACLs rules changed between")
                .endsWith("no permission to touch the specified keys]");
        server.expect("MGET a b c", "[2, nil, nil]");
    }

    @Test
    void blockedCommand_thatLostItsKey_failsAndLeavesTheElement() {
        RespClient client = user("+@all ~q");
        assertThat(client.send("PING").send("BLPOP", "q", 0).read()).isEqualTo("+PONG");
        RespClient next = server.block("BLPOP q 0");

        load("user u on #(pw) +@all");
        server.run("RPUSH q x");

        assertThat(client.read()).isEqualTo(NO_KEY);
        assertThat(next.read()).isEqualTo("[q, x]");
        assertThat(client.run("PING")).isEqualTo("+PONG");
    }

    @Test
    void tracking_revealsNoOtherKeys_andReachesNoOtherUser() {
        RespClient client = user("+@all ~own:*");
        allowed(client, "HELLO 3", "CLIENT TRACKING ON BCAST");

        server.run("MSET other 1 own:1 1");

        assertThat(client.read()).isEqualTo(">[invalidate, [own:1]]");
        String redirect = "CLIENT TRACKING ON BCAST REDIRECT ";
        allowed(client, redirect + login("u").run("CLIENT ID").substring(1));
        denied(
                client,
                "-NOPERM this user can only redirect to one of its own connections",
                redirect + server.run("CLIENT ID").substring(1));
    }
}
