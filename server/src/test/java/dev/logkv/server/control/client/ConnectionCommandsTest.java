package dev.logkv.server.control.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the handshake, authentication and the end of a connection. */
class ConnectionCommandsTest {
    private static final String WRONG_PASSWORD =
            "-WRONGPASS invalid username-password pair or user is disabled.";
    private static final String NO_AUTH = "-NOAUTH Authentication required.";

    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void hello_eachVersion_switchesTheProtocol() {
        String module =
                "#[name, ReJSON, ver, :80000, path, , args, []], #[name, search, ver, :80000, path, , args, []]";
        String fields =
                "[server, redis, version, 7.2.11, proto, :%s, id, "
                        + server.run("CLIENT ID")
                        + ", mode, standalone, role, master, modules, [MODULE]]";
        server.expect(
                "HELLO", fields.replace("%s", "2").replace("MODULE", module.replace("#", "")));
        server.expect(
                "HELLO 3 SETNAME app",
                "%" + fields.replace("%s", "3").replace("MODULE", module.replace("#", "%")));
        server.expect("GET k", "_");
        server.expect("CLIENT GETNAME", "app");
        server.expect(
                "HELLO 2", fields.replace("%s", "2").replace("MODULE", module.replace("#", "")));
        server.expect("GET k", "nil");
    }

    @Test
    void hello_invalid_changesNothing() {
        server.expect("HELLO 4", "-NOPROTO unsupported protocol version");
        server.expect("HELLO x", "-ERR Protocol version is not an integer or out of range");
        server.expect("HELLO 3 SETNAME app AUTH x", "-ERR Syntax error in HELLO option 'AUTH'");
        server.expect(
                "HELLO 3 SETNAME a\nb",
                "-ERR Client names cannot contain spaces, newlines or special characters.");
        server.expect("CLIENT GETNAME", "nil");
    }

    @Test
    void auth_withPassword_isRequiredAndChecked() {
        server.restart(options -> options.password("secret"));
        for (String command :
                List.of("PING", "GET k", "INFO", "CONFIG GET *", "COMMAND", "CLIENT LIST")) {
            server.expect(command, NO_AUTH);
        }
        assertThat(server.run("HELLO 3")).startsWith("-NOAUTH HELLO must be called");
        server.expect("AUTH wrong", WRONG_PASSWORD);
        server.expect("AUTH admin secret", WRONG_PASSWORD);
        server.expect("HELLO 3 AUTH default wrong", WRONG_PASSWORD);
        server.expect("PING", NO_AUTH);
        server.expect("AUTH secret", "+OK");
        server.expect("AUTH wrong", WRONG_PASSWORD);
        server.expect("PING", "+PONG");
        assertThat(server.run("CONFIG GET *") + server.run("INFO ALL")).doesNotContain("secret");
        assertThat(server.connect().run("HELLO 3 AUTH default secret")).startsWith("%[server");
    }

    @Test
    void auth_withoutPassword_acceptsOnlyTheFormWithAUser() {
        assertThat(server.run("AUTH x")).startsWith("-ERR AUTH <password> called without");
        server.expect("AUTH default x", "+OK");
        server.expect("AUTH default x y", "-ERR syntax error");
    }

    @Test
    void reset_anySession_restoresThatOfANewConnection() {
        server.restart(options -> options.password("secret"));
        List.of(
                        "HELLO 3 AUTH default secret SETNAME app",
                        "SELECT 3",
                        "CLIENT TRACKING ON",
                        "CLIENT NO-EVICT ON",
                        "SUBSCRIBE c",
                        "WATCH k",
                        "SET k v",
                        "MULTI")
                .forEach(server::run);
        server.expect("RESET", "+RESET");
        server.expect("PING", NO_AUTH);
        server.run("AUTH secret");
        assertThat(server.run("CLIENT INFO"))
                .contains(
                        " name= ",
                        " flags=N db=0 sub=0 psub=0 ssub=0 multi=-1 ",
                        " redir=-1 resp=2 ");
    }

    @Test
    void quit_inAPipeline_repliesToEarlierRequestsAndRunsNoLaterOne() {
        RespClient client = server.connect().send("SET", "a", 1).send("QUIT").send("SET", "b", 1);
        assertThat(List.of(client.read(), client.read(), client.read()))
                .containsExactly("+OK", "+OK", "closed");
        server.expect("MGET a b", "[1, nil]");
    }

    @Test
    void select_outOfRange_keepsTheDatabase() {
        server.expect("SELECT 15", "+OK");
        server.expect("SELECT 16", "-ERR DB index is out of range");
        assertThat(server.run("CLIENT INFO")).contains(" db=15 ");
    }
}
