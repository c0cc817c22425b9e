package dev.logkv.lua;

import static dev.logkv.build.Needs.Capability.LUA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.build.Needs;
import dev.logkv.server.spi.ScriptException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Needs(LUA)
class LimitsTest {
    /** Ways to run a function {@code f} that would catch an ordinary error. */
    private static final List<String> CATCHERS =
            List.of(
                    "pcall(f)",
                    "xpcall(f, f)",
                    "xpcall(function() redis.call() end, f)",
                    "coroutine.resume(coroutine.create(f))",
                    "pcall(coroutine.wrap(function() pcall(coroutine.wrap(f)) end))",
                    "load(f)",
                    "pcall(string.gsub, 'a', 'a', f)",
                    "pcall(table.sort, {1, 2}, f)");

    /** The heap may keep this much after an abort. */
    private static final int SLACK_BYTES = 256 << 10;

    @AutoClose private static final TestInterpreter LUA = new TestInterpreter();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "while true do end",
                "local function f() return f() end f()",
                "while true do redis.pcall(':1\\r\\n') end",
                "string.find(('a'):rep(60), ('a*'):rep(60) .. 'b')",
                "string.find(('a'):rep(1e6), ('a'):rep(5e5) .. 'b', 1, true)",
                "string.gsub(('('):rep(1e6), '%b()', '')",
                "table.insert({}, -2^31, 1)",
                "local t = {} for i = 28, 0, -1 do t[2^i] = 1 end table.remove(t, 1)",
                "while true do string.rep('', 2^31 - 1) end",
                "local t, s = {}, ('a'):rep(1e6) for i = 1, 5e4 do t[i] = s end table.sort(t)"
            })
    void longRun_isAborted(String script) {
        try (var lua = new TestInterpreter(Duration.ofMillis(30))) {
            assertThatThrownBy(() -> lua.run(script))
                    .isInstanceOf(ScriptException.class)
                    .hasMessageContaining("time limit of 30 ms (--script-time)");
        }
    }

    @Test
    void timeLimit_cannotBeCaught() {
        try (var lua = new TestInterpreter(Duration.ofMillis(10))) {
            assertUncatchable(lua, "while true do end", "--script-time");
        }
    }

    @Test
    void memoryLimit_cannotBeCaught() {
        assertUncatchable(LUA, "local s = 'a' while true do s = s .. s end", "--script-memory");
        assertUncatchable(LUA, "string.rep('a', 2^30)", "--script-memory");
    }

    @Test
    void exceptionFromServer_cannotBeCaught_andIsRethrown() {
        try (var lua = new TestInterpreter()) {
            var failure = new IllegalStateException("disk");
            lua.server =
                    _ -> {
                        throw failure;
                    };

            assertUncatchable(lua, "redis.pcall('x')", "disk");
            assertThatThrownBy(() -> lua.run("redis.acl_check_cmd('x')")).isSameAs(failure);
            assertThat(lua.run("return 1")).isEqualTo(":1");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "local s = 'a' while true do s = s .. s .. s end",
                "local t = {} for i = 1, 1e9 do t[i] = i end",
                "local t while true do t = {t} end",
                "local t, s = {}, ('a'):rep(1e5) for i = 1, 1e4 do t[i] = s end table.concat(t)",
                "local s = ('a'):rep(1e5) s:gsub('.', s)",
                "local t while true do t = {t, coroutine.wrap(function() end), cjson.new()} end",
                "local t = ('a'):rep(999) for i = 1, 40 do t = {t, t} end cjson.encode(t)",
                "cjson.decode('[' .. ('{},'):rep(5e5) .. '1]')",
                "local t = {('a'):rep(999)} for i = 2, 15 do t[i] = t end cmsgpack.pack(t)",
                "cmsgpack.unpack('\\221\\255\\255\\255\\255' .. ('\\144'):rep(1e6))",
                "local s = ('a'):rep(1e6) struct.pack('ssssss', s, s, s, s, s, s)",
                "local s = ('a'):rep(1e5) load(function() return s end)",
                "loadstring(('x=function()end '):rep(1e5))",
                "local t = {} while true do t[#t + 1] = redis.call('*2\\r\\n+a\\r\\n+b\\r\\n') end"
            })
    void largeAllocation_isAborted_andItsMemoryIsFreed(String script) {
        LUA.run("collectgarbage()");
        long before = LUA.interpreter.usedBytes();

        assertThatThrownBy(() -> LUA.run(script))
                .isInstanceOf(ScriptException.class)
                .hasMessageContaining("memory limit of 4194304 bytes (--script-memory)");

        assertThat(LUA.interpreter.usedBytes()).isLessThan(before + SLACK_BYTES);
        assertThat(LUA.run("return 1")).isEqualTo(":1");
    }

    @Test
    void garbage_doesNotCount_evenIfMostMemoryIsLive() {
        String script =
                """
                local live, s = {}, ('a'):rep(2e4)
                for i = 1, 150 do live[i] = s .. i end
                for i = 1, 500 do local _ = s .. -i end
                for i = 1, 500 do local _ = s:rep(2) end
                return #live\
                """;

        assertThat(LUA.run(script)).isEqualTo(":150");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    local s = ('a'):rep(6e5) return {s, s}          | for a reply
                    local t = {} t[1] = t t[2] = t return t         | for a reply
                    local s = ('a'):rep(6e5) pcall(redis.call, s, s) | for a command
                    """)
    void largeTransfer_isAborted(String script, String message) {
        assertThatThrownBy(() -> LUA.run(script))
                .isInstanceOf(ScriptException.class)
                .hasMessageContaining("1048576 bytes " + message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    local function f() assert(pcall(f)) end f()                        | C stack overflow
                    local function f() coroutine.wrap(f)() end f()                     | C stack overflow
                    local function f() ('a'):gsub('a', f) end f()                      | C stack overflow
                    local function f() table.sort({1, 2}, f) end f()                   | C stack overflow
                    local function f() return 1 + f() end f()                          | stack overflow
                    local function f() error(select(2, xpcall(f, error))) end f()      | error in error handling
                    assert(loadstring(('('):rep(1e4)))                                 | too many syntax levels
                    ('a'):rep(3e5):find(('a?'):rep(3e5))                               | pattern too complex
                    cjson.decode_max_depth(1e9) cjson.decode(('['):rep(1e6))           | too many nested
                    cjson.encode_max_depth(1e9) local t = {} t.t = t cjson.encode(t)   | excessive nesting
                    cmsgpack.unpack(('\\145'):rep(1e6))                                | stack overflow
                    local t = {} t[1] = t return t                                     | reached lua stack limit
                    struct.unpack(('b'):rep(1e4), ('a'):rep(1e4))                      | too many results
                    """)
    void deepRecursion_isAnError(String script, String message) {
        assertThat(LUA.run(script)).contains("-ERR").contains(message);
    }

    /** The collection starts when the frame ends at the result of {@code upper}. */
    @Test
    void collection_betweenInstructions_keepsAllRegisters() {
        String script =
                """
                local f = loadstring([[
                  local s = ...
                  for i = 1, 100 do
                    s = s .. 'a'
                    type(s:upper())
                    local ]] .. ('a, '):rep(180) .. [[b = {}
                  end
                  return #s]])
                local live = ('x'):rep(3e6)
                return coroutine.wrap(f)(('a'):rep(1e5))\
                """;

        assertThat(LUA.run(script)).isEqualTo(":100100");
    }

    /** Unpatched Lua 5.1.5 writes beyond its stack here. */
    @Test
    void varargFunction_withManyMissingArguments_runs() {
        String script =
                """
                local f = loadstring('return function(' .. ('a, '):rep(190) .. '...) return 1 end')()
                local sum = 0
                for i = 1, 100 do sum = sum + coroutine.wrap(f)() end
                collectgarbage()
                return sum\
                """;

        assertThat(LUA.run(script)).isEqualTo(":100");
    }

    private static void assertUncatchable(TestInterpreter lua, String body, String message) {
        for (String catcher : CATCHERS) {
            String script = "local function f() " + body + " end while true do " + catcher + " end";

            assertThatThrownBy(() -> lua.run(script), catcher).hasMessageContaining(message);
        }
    }
}
