package dev.logkv.lua;

import static dev.logkv.build.Needs.Capability.LUA;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Needs;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.node.BusyScripts;
import dev.logkv.server.testing.TestNode;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests scripts that run for longer than {@code busy-reply-threshold}. */
@Tag("slow")
@Timeout(60)
@Needs(LUA)
class BusyScriptsTest {
    private static final String BUSY =
            "BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.";
    private static final String KILLED =
            "-ERR Script killed by user with SCRIPT KILL; it had no effects";
    private static final String RUNAWAY = "redis.call('set', 'b', 'new') while true do end";

    @RegisterExtension final TestServer server = new TestServer(BusyScriptsTest::unlimited);
    @RegisterExtension final TestNode node = new TestNode(1);

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void runaway_thatHasWritten_isKilledAndUndone(int ioThreads) {
        server.restart(options -> unlimited(options).ioThreads(ioThreads));
        server.run("SET b old");
        RespClient runner = start(server.connect(), "EVAL", RUNAWAY, 0);
        runner.send("GET", "b").flush();

        RespClient other = server.connect();
        assertThat(other.run("HELLO 3")).startsWith("%[server");
        assertThat(other.run("GET b")).isEqualTo("-" + BUSY);
        assertThat(other.run("FUNCTION KILL")).isEqualTo("-" + BUSY);
        assertThat(other.run("SCRIPT KILL")).isEqualTo("+OK");

        assertThat(runner.read(2)).containsExactly(KILLED, "old");
        assertThat(other.run("SCRIPT KILL")).startsWith("-NOTBUSY");
    }

    @Test
    void kill_inAnyKindOfLoop_cannotBeCaught() {
        for (String loop :
                List.of(
                        "while true do pcall(function() while true do redis.call('ping') end end) end",
                        "while true do assert(not pcall(redis.call, 'nosuch')) end",
                        "while true do pcall(coroutine.wrap(function() while true do end end)) end",
                        "string.find(('a'):rep(60), ('a*'):rep(60) .. 'b')")) {
            RespClient runner = start(server.connect(), "EVAL", loop, 0);

            server.expect("SCRIPT KILL", "+OK");

            assertThat(runner.read()).as(loop).isEqualTo(KILLED);
        }
    }

    @Test
    void function_withVariables_isKilledOnlyByFunctionKill() {
        String library =
                "#!lua name=l\nlocal n = 0 redis.register_function('f', function() while true do n = n + 1 end end)";
        server.client().call("FUNCTION", "LOAD", library);
        RespClient runner = start(server.connect(), "FCALL", "f", 0);

        assertThat(server.run("FUNCTION STATS"))
                .contains(
                        "[name, f, command, [FCALL, f, 0], duration_ms, :", "libraries_count, :1");
        assertThat(server.run("SCRIPT KILL")).startsWith("-BUSY").contains("FUNCTION KILL");
        server.expect("FUNCTION KILL", "+OK");

        assertThat(runner.read()).contains("killed by user with FUNCTION KILL");
    }

    @Test
    void transaction_thatMeetsABusyScript_runsNoneOfItsCommands() {
        RespClient early = server.connect();
        List.of("MULTI", "INCR n").forEach(early::run);
        RespClient runner = start(server.connect(), "EVAL", RUNAWAY, 0);
        RespClient late = server.connect();

        assertThat(early.run("EXEC"))
                .isEqualTo("-EXECABORT Transaction discarded because of: " + BUSY);
        assertThat(late.run("MULTI")).isEqualTo("+OK");
        assertThat(late.run("INCR n")).isEqualTo("-" + BUSY);
        server.expect("SCRIPT KILL", "+OK");
        runner.read();

        assertThat(late.run("INCR n")).isEqualTo("+QUEUED");
        assertThat(late.run("EXEC")).startsWith("-EXECABORT");
        server.expect("GET n", "nil");
    }

    @ParameterizedTest
    @CsvSource({"PING, 0, [:1]", "SET k new, 0, *nil", "PING, 60001, *nil"})
    void watch_duringABusyScript_seesLaterChangesAndExpiry(
            String other, long millis, String result) {
        server.run("SET k old EX 60");
        RespClient runner = start(server.connect(), "EVAL", RUNAWAY, 0);
        RespClient watcher = server.connect();
        assertThat(watcher.run("WATCH k")).isEqualTo("+OK");
        server.expect("SCRIPT KILL", "+OK");
        runner.read();

        server.run(other);
        List.of("MULTI", "INCR n").forEach(watcher::run);
        server.advance(millis);

        assertThat(watcher.run("EXEC")).isEqualTo(result);
    }

    @ParameterizedTest
    @CsvSource({"PING, [:1]", "SET {b}k new, *nil"})
    void watch_duringABusyScriptOnANode_seesLaterChanges(String other, String result) {
        node.restart(1, options -> unlimited(options).shardThreads(0));
        RespClient runner = start(node.connect(), "EVAL", RUNAWAY, 1, "b");
        RespClient watcher = node.connect();
        assertThat(watcher.run("WATCH {b}k")).isEqualTo("+OK");
        node.expect("SCRIPT KILL", "+OK");
        runner.read();

        node.client().run(other);

        List.of("MULTI", "INCR {b}n").forEach(watcher::run);
        assertThat(watcher.run("EXEC")).isEqualTo(result);
    }

    @Test
    void pipeline_thatMeetsABusyScript_isRefusedToItsEnd() {
        server.run("RPUSH jobs a b");
        RespClient runner = start(server.connect(), "EVAL", RUNAWAY, 0);
        RespClient worker = server.connect();

        // The last request has begun to arrive during the script, and is complete only after it.
        assertThat(worker.sendRaw("LRANGE jobs 0 0\r\nLTRIM jobs 1").read()).isEqualTo("-" + BUSY);
        server.expect("SCRIPT KILL", "+OK");
        runner.read();

        assertThat(worker.sendRaw(" -1\r\n").read()).isEqualTo("-" + BUSY);
        assertThat(worker.run("LLEN jobs")).isEqualTo(":2");
    }

    @Test
    void reply_thatPrecedesABusyScriptInItsRound_isSent() {
        server.run("CONFIG SET lua-time-limit 1");
        RespClient runner = server.connect().send("PING").send("EVAL", RUNAWAY, 0);

        assertThat(runner.read()).isEqualTo("+PONG");

        server.client().runUntil("SCRIPT KILL", "+OK"::equals);
        assertThat(runner.read()).isEqualTo(KILLED);
    }

    @Test
    void threshold_byDefault_isTheTimeLimit() {
        server.expect("CONFIG GET lua-time-limit", "[lua-time-limit, 86400000]");
    }

    @Test
    void stop_undoesABusyScript_andTellsItsClient() {
        RespClient runner = start(server.connect(), "EVAL", RUNAWAY, 0);

        server.server().close();

        assertThat(runner.read()).contains("the server is stopping");
        server.restart();
        server.expect("GET b", "nil");
    }

    @Test
    void kill_afterTheScriptsClientHasLeft_undoesIt() {
        server.restart(options -> unlimited(options).ioThreads(1)); // no BUSY can follow the OK
        start(server.connect(), "EVAL", RUNAWAY, 0).close();

        server.expect("SCRIPT KILL", "+OK");

        server.expect("GET b", "nil");
    }

    @Test
    void runaway_onANodesEventLoop_makesAllShardsBusy() {
        node.restart(3, options -> unlimited(options).shardThreads(0));
        for (int keys : List.of(0, 1)) {
            RespClient runner = start(node.connect(), "EVAL", "while true do end", keys, "b");

            node.expect("EVAL return(1) 1 c", "-" + BUSY);
            assertThat(node.run("FUNCTION STATS")).startsWith("[running_script, nil");
            node.expect("SCRIPT KILL", "+OK");

            assertThat(runner.read()).isEqualTo(KILLED);
            node.expect("EVAL return(1) 1 c", ":1");
        }
    }

    @Test
    void runaway_onAShardThread_delaysOnlyItsShard_andIsKilled() {
        node.restart(3, BusyScriptsTest::unlimited);
        String sha = node.client().call("SCRIPT", "LOAD", RUNAWAY);
        RespClient runner = start(node.connect(), "EVALSHA", sha, 1, "b");

        node.expect("INCR c", ":1");
        node.expect("SCRIPT KILL", "+OK");

        assertThat(runner.read()).isEqualTo(KILLED);
        node.expect("GET b", "nil");
    }

    private static ServerOptions.Builder unlimited(ServerOptions.Builder options) {
        return options.scripts(true).scriptTimeMax(Duration.ofDays(1));
    }

    /** Returns the client that runs a script, once the log has warned of that script. */
    private static RespClient start(RespClient runner, Object... command) {
        var warned = new CompletableFuture<String>();
        Logger log = Logger.getLogger(BusyScripts.class.getName());
        log.setFilter(line ->
                line.getLevel().equals(Level.WARNING) && warned.complete(line.getMessage()));
        try {
            assertThat(runner.run("CONFIG SET lua-time-limit 1")).isEqualTo("+OK");
            runner.send(command).flush();
            assertThat(warned)
                    .succeedsWithin(Duration.ofMinutes(1))
                    .asString()
                    .contains("is still running");
        } finally {
            log.setFilter(null);
        }
        return runner;
    }
}
