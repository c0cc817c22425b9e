package dev.logkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.measure.UnsupportedCommands;
import dev.logkv.server.node.Stores;
import dev.logkv.server.testing.AclFiles;
import dev.logkv.server.testing.FakeCluster;
import dev.logkv.server.testing.TestNode;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests the server's part in scripts. The module {@code lua} tests the language. */
@Timeout(60)
@Tag("slow")
@Tag("portable")
class ScriptExecutionTest {
    private static final String PING_SHA = "0b1786a083a9087f0db36b08c1ff81a58930fbc2";
    private static final String READ_ONLY =
            "-ERR Write commands are not allowed from read-only scripts.";
    private static final String NOT_LOCAL = "-ERR Script attempted to access a non local key";

    private final LineInterpreter interpreter = new LineInterpreter();

    @RegisterExtension final TestServer server = new TestServer(this::enable);

    private void enable(ServerOptions.Builder options) {
        options.interpreter(_ -> interpreter).memoryBytes(32 << 20);
    }

    private String eval(String script) {
        return server.client().call("EVAL", script, 0);
    }

    @Test
    void script_ofARestrictedUser_isCheckedInItsKeysAndCalls(@TempDir Path temp) {
        Path users = AclFiles.write(temp, "user default on nopass +@all -del ~own %R~shared");
        server.restart(options -> enable(options.aclFile(users)));
        String denied = "-ERR The user executing the script can't ";

        assertThat(server.run("EVAL PING 1 shared")).startsWith("-NOPERM");
        server.expect("EVAL_RO PING 2 own shared", "+PONG");
        assertThat(eval("SET own 1")).isEqualTo("+OK");
        assertThat(eval("DEL own")).isEqualTo(denied + "run this command or subcommand");
        assertThat(eval("SET shared 1")).startsWith(denied + "access at least one of the keys");
        assertThat(eval("KV.GET b k")).startsWith(denied + "access at least one of the buckets");
        assertThat(eval("PUBLISH c m")).startsWith(denied + "publish to the channel");
        assertThat(eval("MAY GET shared")).isEqualTo(":1");
        assertThat(eval("MAY GET other")).isEqualTo(":0");
        assertThat(server.run("ACL LOG 1")).contains("reason, channel, context, lua, object, c,");
        server.expect("MGET own shared", "[1, nil]");
    }

    @Test
    void script_disabled_isLoggedOnce() {
        server.restart(options -> options.scripts(false));
        var lines = new CopyOnWriteArrayList<String>();
        Logger logger = Logger.getLogger(UnsupportedCommands.class.getName());
        logger.setFilter(line -> !lines.add(line.getMessage()));
        try {
            server.run("EVAL x 0");
            server.run("EVAL y 0");
        } finally {
            logger.setFilter(null);
        }

        assertThat(lines).singleElement().asString().contains("'eval'", "--no-scripts");
    }

    @Test
    void scriptCommands_disabled_nameTheFlagAndFailATransaction() {
        server.restart(options -> options.scripts(false));
        String disabled =
                "-ERR scripts are disabled; the server was started with --no-scripts, or with scripts(false)";

        server.expect("EVALSHA " + PING_SHA + " 0", disabled);
        server.expect("SCRIPT LOAD PING", disabled);
        server.run("MULTI");
        server.run("SET a 1");
        server.expect("EVAL PING 0", disabled);
        assertThat(server.run("EXEC")).startsWith("-EXECABORT");
    }

    @Test
    void script_withoutTheLuaModule_namesIt_andOtherCommandsWork() {
        server.restart(_ -> {});

        assertThat(server.run("EVAL PING 0")).contains("scripts cannot run", "dev.logkv:logkv-lua");
        server.expect("SET a 1", "+OK");
    }

    @Test
    void eval_endingWithAnError_keepsEarlierWrites() {
        assertThat(eval("SET a x\nINCR a")).startsWith("-ERR value is not an integer");

        server.expect("GET a", "x");
    }

    @Test
    void eval_aborted_hasNoEffectsAndUndoesItsTransaction() {
        RespClient subscriber = server.connect();
        subscriber.run("SUBSCRIBE c");
        server.run("MULTI");
        server.run("SET before 1");
        eval("SET a 1\nPUBLISH c lost\nABORT");

        server.expect("EXEC", "-EXECABORT Transaction discarded because of: ERR aborted");
        server.expect("DBSIZE", ":0");
        eval("PUBLISH c kept");
        assertThat(subscriber.read()).isEqualTo("[message, c, kept]");
    }

    @Test
    void eval_causingEventsWithoutEnd_meetsTheMemoryLimit() {
        server.connect().run("WATCH a");
        assertThat(eval("SET a 1\nREPEAT")).startsWith("-OOM the memory for keyspace");
        assertThat(eval("PUBLISH c m\nREPEAT")).startsWith("-OOM");

        server.expect("DBSIZE", ":0");
    }

    @Test
    void eval_readingManyMissingKeys_retainsNoEvents() {
        assertThat(eval(("MGET" + " k".repeat(1000) + "\n").repeat(100) + "PING"))
                .isEqualTo("+PONG");
    }

    @Test
    void eval_aborted_isInTheSlowLog() {
        server.run("CONFIG SET slowlog-log-slower-than 0");
        eval("ABORT");

        assertThat(server.run("SLOWLOG GET 1")).contains("[EVAL, ABORT, 0]");
    }

    @Test
    void eval_servesBlockedClientsOnlyAfterItsEnd() {
        RespClient blocked = server.block("BLPOP q 0");

        assertThat(eval("RPUSH q 1 2\nLPOP q")).isEqualTo("1");

        assertThat(blocked.read()).isEqualTo("[q, 2]");
    }

    @Test
    void select_inAScript_endsWithIt() {
        eval("SELECT 3\nSET a 1");

        server.expect("GET a", "nil");
        server.run("SELECT 3");
        server.expect("GET a", "1");
    }

    @Test
    void call_ofUnsuitableCommands_isRefused() {
        for (String command :
                List.of(
                        "MULTI",
                        "EVAL PING 0",
                        "SCRIPT FLUSH",
                        "SUBSCRIBE c",
                        "FUNCTION FLUSH",
                        "AUTH x",
                        "CLIENT ID",
                        "KV.COMPACT START",
                        "CONFIG GET port")) {
            assertThat(eval(command))
                    .as(command)
                    .isEqualTo("-ERR This Redis command is not allowed from script");
        }
        assertThat(eval("NOPE")).isEqualTo("-ERR Unknown Redis command called from script");
        assertThat(eval("GET")).startsWith("-ERR Wrong number of args");
        assertThat(eval("BLMPOP 0 1 q LEFT")).isEqualTo("*nil");
    }

    @Test
    void readOnlyScripts_neitherWriteNorPublish() {
        assertThat(server.client().call("EVAL_RO", "SET a 1", 0)).isEqualTo(READ_ONLY);
        assertThat(server.client().call("EVAL_RO", "PUBLISH c m", 0)).isEqualTo(READ_ONLY);
        assertThat(eval("#!lua flags=allow-oom,no-writes\nKV.PUT b k v")).isEqualTo(READ_ONLY);
        assertThat(server.client().call("EVAL_RO", "#!lua\nPING", 0)).contains("write flag");
        assertThat(eval("#!lua flags=fast\nPING")).endsWith("flag in script shebang: fast");
    }

    @Test
    void cache_evictsOnlyScriptsThatWereNotLoaded() {
        server.expect("SCRIPT LOAD PING", PING_SHA);
        for (int i = 0; i < 1100; i++) {
            server.client().send("EVAL", "ECHO " + i, 0);
        }
        for (int i = 0; i < 1100; i++) {
            assertThat(server.client().read()).isEqualTo(String.valueOf(i));
        }

        assertThat(interpreter.compiled()).isEqualTo(1001);
        server.expect("EVALSHA " + PING_SHA.toUpperCase(Locale.ROOT) + " 0", "+PONG");
        server.expect("SCRIPT FLUSH", "+OK");
        assertThat(interpreter.compiled()).isZero();
        server.expect("SCRIPT EXISTS " + PING_SHA, "[:0]");
        server.expect(
                "EVALSHA " + PING_SHA + " 0", "-NOSCRIPT No matching script. Please use EVAL.");
    }

    @Test
    void load_pastTheLimit_isRefused() {
        String large = "ECHO " + "x".repeat(2_000_000);

        assertThat(server.client().call("SCRIPT", "LOAD", large)).hasSize(40);
        assertThat(server.client().call("SCRIPT", "LOAD", large + "y"))
                .startsWith("-OOM the loaded");
    }

    @Nested
    class InACluster {
        @RegisterExtension final TestNode node = new TestNode(1);

        @Test
        void script_leavingItsShard_isAborted() {
            node.restart(3, ScriptExecutionTest.this::enable);

            assertThat(node.client().call("EVAL", "SET a 1\nGET b", 1, "a")).startsWith(NOT_LOCAL);
            assertThat(node.client().call("EVAL", "GET a", 0)).startsWith(NOT_LOCAL);
            assertThat(node.client().call("EVAL", "DBSIZE", 1, "b")).startsWith(NOT_LOCAL);
            node.expect("DBSIZE", ":0");
            node.expect("EVAL PING 0", "+PONG");
            assertThat(node.client().call("EVAL", "SET {a}x 1", 1, "a")).isEqualTo("+OK");
            assertThat(Stores.counts(node.replica(2), 0).keys()).isOne();
        }

        @Test
        void scriptWithoutKeys_onOneShard_runsOnTheLeader() {
            node.restart(1, ScriptExecutionTest.this::enable);
            assertThat(node.client().call("EVAL", "SET a 1\nSET b 2", 0)).isEqualTo("+OK");
            node.cluster().setLeader(0, FakeCluster.OTHER);
            node.run("READONLY");

            assertThat(node.client().call("EVAL", "GET a", 0)).startsWith("-MOVED 0");
            assertThat(node.client().call("EVAL_RO", "MGET a b", 0)).isEqualTo("[1, 2]");
        }
    }
}
