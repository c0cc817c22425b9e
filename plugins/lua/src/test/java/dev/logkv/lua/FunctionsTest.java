package dev.logkv.lua;

import static dev.logkv.build.Needs.Capability.LUA;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.Range;
import dev.logkv.build.Needs;
import dev.logkv.server.conformance.Resources;
import dev.logkv.server.resp.Text;
import dev.logkv.server.testing.TestServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests functions on a standalone server. */
@Tag("slow")
@Timeout(120)
@Needs(LUA)
class FunctionsTest {
    @RegisterExtension
    final TestServer server =
            new TestServer(options -> options.scripts(true).scriptBytesMax(4 << 20));

    /** Returns a library with one function, which has the same name and may use a variable. */
    static String library(String name, String body) {
        return "#!lua name=%s\nlocal n = 0 redis.register_function('%s', function(keys, args) %s end)"
                .formatted(name, name, body);
    }

    @Test
    void library_survivesFlushallAndARestart_andIsListedWithoutScripts() {
        load("f", "return redis.call('incrby', keys[1], args[1])");
        server.run("FLUSHALL");
        server.restart();
        server.expect("FCALL F 1 k 5", ":5");
        assertThat(server.run("FCALL_RO f 1 k 5")).contains("write flag");

        server.restart(options -> options.scripts(false));
        assertThat(server.run("FCALL f 0")).contains("--no-scripts");
        assertThat(server.run("FUNCTION LIST WITHCODE")).contains("incrby");
        server.expect("FUNCTION DELETE f", "+OK");
        server.expect("FUNCTION LIST", "[]");
    }

    @Test
    void library_writtenForValkey_loadsAndRuns() {
        String code =
                """
                #!lua name=valkey
                local version = server.VALKEY_VERSION_NUM
                server.register_function('f', function(keys)
                  return {server.call('incr', keys[1]), version, type(os.clock())}
                end)\
                """;

        assertThat(server.client().call("FUNCTION", "LOAD", code)).isEqualTo("valkey");
        server.expect("FCALL f 1 k", "[:1, :459275, number]");
    }

    /** Either could make a library register other functions on another node. */
    @Test
    void load_thatUsesTheClockOrACommand_isRefused() {
        assertThat(server.client().call("FUNCTION", "LOAD", "#!lua name=a\nos.clock()"))
                .endsWith("nonexistent global variable 'os'");
        assertThat(server.client().call("FUNCTION", "LOAD", "#!lua name=a\nserver.call('time')"))
                .endsWith("nonexistent global variable 'call'");
    }

    /** The golden file has the entries of docs/format/server.md, and is never replaced. */
    @Test
    void storedEntries_areThoseOfLayout2() {
        server.client()
                .call(
                        "FUNCTION",
                        "LOAD",
                        """
                        #!lua name=Lib
                        redis.register_function('F', function() end)
                        redis.register_function{function_name='g', callback=function() end, description='d', flags={'allow-oom', 'no-writes'}}\
                        """);
        Bucket state = server.store().bucket("redis.state");
        var entries = new ArrayList<String>();
        try (Cursor cursor = state.scan(Range.prefix(Text.bytes("library")))) {
            while (cursor.next()) {
                entries.add(
                        HexFormat.of().formatHex(cursor.key())
                                + " "
                                + HexFormat.of().formatHex(cursor.value()));
            }
        }

        assertThat(entries).isEqualTo(Resources.lines(getClass(), "/golden/libraries-2.txt"));
        assertThat(state.get(Text.bytes("layout"))).startsWith(Text.bytes("LKVREDIS\0\0\0\2"));
    }

    @Test
    void restore_withAConflict_changesNothing() {
        load("f", "return 1");
        load("g", "return 2");
        String payload = server.run("FUNCTION DUMP");
        server.run("FUNCTION FLUSH");
        load("f", "n = n + 10 return n");
        server.client().call("FUNCTION", "LOAD", library("g", "").replace("name=g", "name=other"));
        server.expect("FCALL f 0", ":10");

        assertThat(server.client().call("FUNCTION", "RESTORE", payload, "REPLACE"))
                .isEqualTo("-ERR Function g already exists");
        server.expect("FCALL f 0", ":20");
        server.client().call("FUNCTION", "RESTORE", payload, "FLUSH");
        server.expect("FCALL f 0", ":1");
        server.expect("FUNCTION DUMP", payload);
    }

    @Test
    void load_inAnAbortedTransaction_isUndone() {
        load("f", "return 1");
        server.run("MULTI");
        load("f", "n = string.rep('x', 2^30)");
        server.run("FCALL f 0");

        assertThat(server.run("EXEC")).startsWith("-EXECABORT");
        server.expect("FCALL f 0", ":1");
    }

    @Test
    void variables_thatGrowPastTheLimit_abortOneCallAndAreReset() {
        load(
                "f",
                "local i = redis.call('incr', 'k') n = {n, string.rep('x', 900000 + i)} return i");
        for (int i = 1; i <= 4; i++) {
            server.expect("FCALL f 0", ":" + i);
        }

        assertThat(server.run("FCALL f 0")).contains("--script-memory");
        server.expect("FCALL f 0", ":5");
    }

    @Test
    void load_pastALimitOrOutsideTheSandbox_isRefused() {
        server.restart(options -> options.scripts(true).memoryBytes(8 << 20));
        assertThat(loadCode("for i = 1, 1e9 do redis.register_function('f' .. i, redis.log) end"))
                .contains("declarations");
        assertThat(loadCode("redis.call('ping')")).contains("nonexistent global variable 'call'");
        assertThat(loadCode("x = 1")).contains("readonly");
        loadCode("local r = redis r.register_function('f', function() r.register_function() end)");
        assertThat(server.run("FCALL f 0")).contains("can only be called on FUNCTION LOAD");

        server.restart(options -> options.scripts(true).scriptTimeMax(Duration.ofMillis(20)));
        assertThat(loadCode("while true do end")).contains("FUNCTION LOAD timeout");
    }

    @Test
    void blockingCommands_doNotWait() {
        load(
                "f",
                "return {redis.call('blpop', 'l', 0), redis.call('bzpopmin', 'z', 0), redis.call('wait', 1, 0)}");

        server.expect("FCALL f 0", "[nil, nil, :0]");
    }

    private void load(String name, String body) {
        assertThat(server.client().call("FUNCTION", "LOAD", "REPLACE", library(name, body)))
                .isIn(name, "+QUEUED");
    }

    private String loadCode(String code) {
        return server.client().call("FUNCTION", "LOAD", "REPLACE", "#!lua name=l\n" + code);
    }
}
