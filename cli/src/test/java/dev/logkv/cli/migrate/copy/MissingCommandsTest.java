package dev.logkv.cli.migrate.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.Cli;
import dev.logkv.cli.migrate.MockMaster;
import dev.logkv.cli.migrate.Proxy;
import dev.logkv.cli.migrate.Server;
import dev.logkv.cli.migrate.Servers;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests which commands of an idle source {@code migrate} names as missing from the target. */
@Tag("slow")
@Tag("portable")
class MissingCommandsTest {
    @RegisterExtension final Servers servers = new Servers();
    private MockMaster source;

    @BeforeEach
    void start() throws IOException {
        source = servers.keep(new MockMaster(servers.logkv().run("SET k v")));
    }

    @Test
    void commandsAndSubcommands_areProblems_unlessAccepted() {
        source.showCalls(3, "increx", "JSON.GET", "object|novel", "object|encoding", "hget");

        Cli.Result refused = migrateTo(servers.logkv());
        Cli.Result result =
                migrateTo(
                        servers.logkvWithoutScriptsOrJson(),
                        "--accept-refused=increx,json.get,object");

        assertThat(refused.exitCode()).isOne();
        assertThat(refused.err()).containsOnlyOnce("INCREX (3 calls so far) would fail");
        assertThat(result.exitCode()).isZero();
        assertThat(result.out())
                .endsWith("; the target lacks INCREX, JSON.GET, OBJECT NOVEL; no differences\n");
    }

    @Test
    void command_thatIsFirstUsedDuringTheCopy_isNamed_alsoWithQuiet() throws IOException {
        Server busy =
                servers.intercept(source.address(), "SCAN", () -> source.showCalls(1, "arget"));

        assertThat(Servers.migrate(busy, servers.logkv(), "--quiet").err()).contains("ARGET");
    }

    @Test
    void commands_ofReplicas_orOnlyRejected_areNotNamed() {
        source.showCalls(5, "psync", "replconf", "slaveof", "script|kill", "cluster|setslot");
        source.showCalls(5, "FT.SYNDUMP", "FT._LIST", "_FT.SEARCH");
        source.showCalls(0, "increx");

        assertThat(migrateTo(servers.logkv(), "--json").out())
                .contains("\"commandsChecked\":true,\"missingCommands\":[]");
    }

    @Test
    void commands_ofMonitoring_areNamedWithoutFailingTheRun() {
        source.showCalls(5, "commandlog|get", "hotkeys|get");

        Cli.Result result = migrateTo(servers.logkv());

        assertThat(result.exitCode()).isZero();
        assertThat(result.out()).contains("the target lacks COMMANDLOG GET, HOTKEYS GET;");
    }

    @Test
    void scripts_areNamedOnlyIfTheTargetHasThemDisabled() {
        source.showCalls(2, "evalsha", "script|load");

        assertThat(migrateTo(servers.logkvWithoutScriptsOrJson(), "--json").out())
                .contains("{\"command\":\"EVALSHA\",\"count\":2,", "SCRIPT LOAD", "--no-scripts");
        assertThat(migrateTo(servers.logkv()).out()).doesNotContain("lacks");
    }

    @Test
    void name_withControlCharacters_isEscaped() {
        source.showCalls(1, "a\033[2j\u00e2\u0080\u00ae");

        Cli.Result result = migrateTo(servers.logkv());

        assertThat(result.out()).contains("lacks A\\x1b[2J\\xe2\\x80\\xae;");
        assertThat(result.err()).doesNotContain("\033", "\u202e");
    }

    @Test
    void target_thatListsNoSubcommands_isAskedForTheirParents() throws IOException {
        source.showCalls(1, "client|setname", "novel|get");
        Proxy old = servers.keep(new Proxy(servers.logkv().port, "", () -> {}, false));
        old.hide("|");

        assertThat(migrateTo(new Server(old.port())).out()).contains("lacks NOVEL GET;");
    }

    @Test
    void check_thatIsImpossible_saysSo_andUnseenWritesMustBeAccepted() throws IOException {
        Server denying =
                servers.logkv().run("ACL SETUSER mover on nopass ~* +@all -command").as("mover");
        Proxy silent = servers.keep(new Proxy(source.address().port, "", () -> {}, false));
        silent.hide("commandstats");

        Cli.Result denied = migrateTo(denying, "--json");
        Cli.Result unseen = Servers.migrate(new Server(silent.port()), servers.logkv());
        Cli.Result hidden =
                Servers.migrate(
                        new Server(silent.port()), servers.logkv(), "--json", "--assume-idle");

        assertThat(unseen.exitCode()).isOne();

        assertThat(denied.err()).containsOnlyOnce("lacks may go unnoticed").contains("NOPERM");
        assertThat(hidden.err()).contains("unnoticed: the source has no INFO commandstats");
        assertThat(new String[] {denied.out(), hidden.out()})
                .allMatch(json -> json.matches("(?s).\"complete\":true.*Checked\":false.*"));
    }

    private Cli.Result migrateTo(Server target, Object... options) {
        return Servers.migrate(source.address(), target, options);
    }
}
