package dev.logkv.server.acl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.Session;
import dev.logkv.server.resp.Text;
import dev.logkv.server.testing.AclFiles;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests {@code ACL}, and authentication with users. */
class AclCommandsTest extends AclServer {
    private static final String WRONG =
            "-WRONGPASS invalid username-password pair or user is disabled.";
    private static final String NO_AUTH = "-NOAUTH Authentication required.";

    @Test
    void auth_changesTheUser_untilReset() {
        load("user a on #(pw) #(next) +@all\nuser b on nopass +acl\nuser c off #(pw)\nuser d on");
        RespClient client = login("a");

        for (String login : List.of("a x", "A pw", "c pw", "d pw", "nosuch pw")) {
            assertThat(client.run("AUTH " + login)).as(login).isEqualTo(WRONG);
        }
        assertThat(client.run("CLIENT INFO")).contains(" user=a ");
        assertThat(client.run("AUTH a next")).isEqualTo("+OK");
        assertThat(client.run("HELLO 3 AUTH b any")).startsWith("%[server");
        assertThat(client.run("ACL WHOAMI")).isEqualTo("b");
        assertThat(client.run("RESET")).isEqualTo("+RESET");
        assertThat(client.run("ACL WHOAMI")).isEqualTo("default");
    }

    @Test
    void clientKill_user_closesOnlyItsConnections() {
        RespClient client = user("+ping");

        server.expect("CLIENT KILL USER u", ":1");
        server.expect("CLIENT KILL USER x", "-ERR No such user 'x'");
        assertThat(client.read()).isEqualTo("closed");
    }

    @Test
    void introspection_describesUsersAndCategories() {
        load("user u on #(pw) %R~k bucket~b &c +@read -get (+set ~s)");
        String hash = AclFiles.hash("pw");

        server.expect("ACL USERS", "[default, u]");
        server.expect(
                "ACL LIST",
                "[user default on nopass ~* bucket~* &* +@all, user u on #"
                        + hash
                        + " %R~k bucket~b resetchannels &c -@all +@read -get (~s resetchannels -@all +set)]");
        server.expect(
                "ACL GETUSER u",
                "[flags, [on], passwords, ["
                        + hash
                        + "], commands, -@all +@read -get, keys, %R~k, channels, &c, selectors, [[commands, -@all +set, keys, ~s, channels, , buckets, ]], buckets, bucket~b]");
        server.expect("ACL GETUSER x", "nil");
        assertThat(server.client().list("ACL", "CAT"))
                .hasSize(24)
                .contains("json", "search", "geo", "bucket");
        server.expect("ACL CAT Transaction", "[multi, exec, discard, watch, unwatch]");
        server.expect("ACL CAT x", "-ERR Unknown category 'x'");
        server.expect("ACL DRYRUN u SET s 1", "+OK");
        server.expect(
                "ACL DRYRUN u GET k", "This user has no permissions to run the 'get' command");
        server.expect(
                "ACL DRYRUN u KV.GET x k", "This user has no permissions to access the 'x' bucket");
        server.expect("ACL DRYRUN u GET", "-ERR wrong number of arguments for 'get' command");
        server.expect("ACL DRYRUN u NOSUCH", "-ERR Command 'NOSUCH' not found");
        server.expect("ACL DRYRUN x PING", "-ERR User 'x' not found");
        assertThat(server.run("ACL GENPASS"))
                .matches("[0-9a-f]{64}")
                .isNotEqualTo(server.run("ACL GENPASS"));
        assertThat(server.run("ACL GENPASS 9")).hasSize(3);
        assertThat(server.run("ACL GENPASS 0")).startsWith("-ERR ACL GENPASS argument must be");
    }

    @Test
    void monitor_thatLosesItsPermission_isClosed() {
        assertThat(user("+@all -@dangerous").run("MONITOR")).isEqualTo(noCommand("monitor"));
        RespClient monitor = user("+monitor");
        assertThat(monitor.run("MONITOR")).isEqualTo("+OK");

        load("user u on #(pw) +get");
        server.run("SET secret 1");

        assertThat(monitor.read()).isEqualTo("closed");
    }

    @Test
    void log_countsRepetitions_andIsBounded() {
        RespClient client = user("+get");
        List.of("GET k", "PING", "GET k").forEach(client::run);
        server.advance(1500);

        List<String> entries = server.client().list("ACL", "LOG");
        assertThat(entries).hasSize(2);
        assertThat(entries.getFirst())
                .startsWith(
                        "[count, :2, reason, key, context, toplevel, object, k, username, u, age-seconds, 1.5, client-info, id=")
                .contains(" cmd=get user=u ")
                .endsWith(
                        "entry-id, :0, timestamp-created, :1800000000000, timestamp-last-updated, :1800000000000]");
        IntStream.range(0, 200).forEach(key -> client.run("GET " + key));
        assertThat(server.client().list("ACL", "LOG", 1000)).hasSize(128);
        server.expect("ACL LOG RESET", "+OK");
        server.expect("ACL LOG", "[]");
    }

    @Test
    void passwords_inAnyCommand_appearInNoLog() {
        server.run("CONFIG SET slowlog-log-slower-than 0");

        server.expect("AUTH hunter2 u", WRONG);
        server.run("ACL DRYRUN default AUTH hunter2");
        for (String rules :
                List.of(
                        "u >hunter2",
                        "u <hunter2!",
                        "u hunter2",
                        "u #hunter2",
                        "u (>hunter2)",
                        ">hunter2")) {
            assertThat(server.run("ACL SETUSER " + rules)).doesNotContain("hunter2");
        }

        assertThat(server.run("SLOWLOG GET")).contains("SETUSER").doesNotContain("hunter2");
        assertThat(server.run("ACL LOG")).contains("reason, auth").doesNotContain("hunter2");
    }

    @Test
    void load_malformedOrMissingFile_changesNothing() throws IOException {
        RespClient client = user("+ping");

        Path file = AclFiles.write(directory, "user new on nopass\nuser u +gett");
        server.expect("ACL LOAD", Text.utf8("-ERR " + file + ", line 2: '+gett' names no command"));
        Files.delete(file);
        assertThat(server.run("ACL LOAD")).endsWith("no such file");

        server.expect("ACL USERS", "[default, u]");
        assertThat(client.run("PING")).isEqualTo("+PONG");
        load("");
        server.restart(_ -> {});
        assertThat(server.run("ACL LOAD")).contains("not configured to use an ACL file");
    }

    @Test
    void load_disconnectsRemovedAndDisabledUsers_andSubscribersWhoLostAChannel() {
        String rules = " on #(pw) +@all &a &b*\n";
        load("user removed" + rules + "user disabled" + rules + "user u" + rules);
        var closed = new ArrayList<>(List.of(login("removed"), login("disabled")));
        for (String command : List.of("SUBSCRIBE b", "PSUBSCRIBE b*", "SSUBSCRIBE b")) {
            closed.add(login("u"));
            closed.getLast().run(command);
        }
        RespClient kept = login("u");
        kept.run("SUBSCRIBE a");

        load("user disabled off #(pw) +@all\nuser u on #(new) +@all &a");

        assertThat(closed).allMatch(client -> client.read().equals("closed"));
        server.expect("PUBLISH a m", ":1");
        assertThat(kept.read()).isEqualTo("[message, a, m]");
    }

    @Test
    void load_withoutTheDefaultUser_locksOutAllButSessions() {
        AclFiles.write(directory, "user u on #(pw) +ping");

        server.expect("ACL LOAD", "+OK");

        server.expect("PING", NO_AUTH);
        assertThat(server.connect().run("PING")).isEqualTo(NO_AUTH);
        assertThat(server.connect().run("AUTH pw")).isEqualTo(WRONG);
        assertThat(login("u").run("PING")).isEqualTo("+PONG");
        try (Session session = server.server().session()) {
            session.execute("AUTH", "u", "pw");
            session.execute("KV.PUT", "b", "k", "v");
        }
        assertThat(server.entries("b")).isEqualTo(1);
    }
}
