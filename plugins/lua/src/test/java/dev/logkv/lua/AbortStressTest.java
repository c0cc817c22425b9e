package dev.logkv.lua;

import static dev.logkv.build.Needs.Capability.LUA;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.build.Needs;
import dev.logkv.server.spi.ScriptException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs random scripts under tiny limits, so that aborts and collections happen at all kinds of
 * places. Each script passes a string through nested steps that must return it unchanged.
 *
 * <p>With {@code GLIBC_TUNABLES=glibc.malloc.tcache_count=0:glibc.malloc.perturb=165}, more uses of
 * freed memory become crashes.
 */
@Needs(LUA)
@Tag("slow")
@Tag("portable")
class AbortStressTest {
    private static final long SEED = Effort.seed(1);

    private static final int MEMORY_BYTES = 256 << 10;
    private static final int FREE_BYTES_MAX = 48 << 10;

    /** Statements that set {@code r} to {@code f(v)}, where {@code f} is the next step. */
    private static final List<String> STEPS =
            """
            r = select(2, assert(pcall(f, v)))
            r = select(2, pcall(function() error({f(v)}) end))[1]
            r = select(2, xpcall(function() error(v, 0) end, f))
            r = f(v) assert(not pcall(cjson.decode, '[' .. v) and not pcall(string.rep))
            r = f(v) assert(not pcall(function() return nothing end) and not pcall(rawset, _G, 1, 1))
            r = coroutine.wrap(function(a) coroutine.yield(f(a)) end)(v)
            local c = coroutine.create(function() error(f(coroutine.yield()), 0) end) coroutine.resume(c) r = select(2, coroutine.resume(c, v))
            local c = coroutine.wrap(function() while true do coroutine.yield({v}) end end) keep(c) c() r = f(c()[1])
            table.sort({3, 1}, function(a, b) r = r or f(v) return a < b end)
            local m = {__lt = function() r = r or f(v) end} table.sort({setmetatable({}, m), setmetatable({}, m)})
            local t = {} for i = 1, 30 do table.insert(t, 1, i .. v) end table.sort(t) r = f(table.remove(t, 1):sub(3))
            r = v:gsub('^.+$', f)
            r = v:gsub('.+', setmetatable({}, {__index = function(_, k) return f(k) end}))
            pcall(string.gsub, v, '.+', function(a) r = f(a) error() end)
            local t = {} for a in v:gmatch('..?.?.?.?') do t[#t + 1] = a end r = f(table.concat(t))
            r = f(('<' .. v .. '>'):match('^<(.-)>$'))
            r = f(string.format('%s%s', v:sub(1, 1), v:sub(2)):upper():reverse():lower():reverse())
            r = setmetatable({}, {__concat = function(_, b) return f(b) end}) .. v
            r = tostring(setmetatable({}, {__tostring = function() return f(v) end}))
            r = setmetatable({}, {__call = function(_, ...) return f(...) end})(v)
            local t = setmetatable({}, {__mode = 'kv'}) for i = 1, 20 do t[{}] = {} end r = f(v)
            local t = {} for i = 1, 70 do t[i * 3] = v t[v .. i] = i end keep(t) r = f(t[210])
            local function g(n) return n == 0 and f(v) or (g(n - 1)) end r = g(80)
            r = f(select(-1, unpack({[300] = v}, 1, 300)))
            r = assert(loadstring('local f = ... return f("' .. v .. '")'))(f)
            local t = {'"', false, 'return "'} r = assert(load(function() local a = table.remove(t) return a == false and f(v) or a end))()
            r = f(cjson.decode(cjson.encode({a = {v, {1.5}}, b = '\\n'})).a[1])
            local j = cjson.new() keep(j) r = f(j.decode(j.encode(v)))
            r = f(cmsgpack.unpack(cmsgpack.pack({[v] = {v, 2}}))[v][1])
            r = f((struct.unpack('>I4c0', struct.pack('>I4c0', #v, v))))
            r = f(redis.call('*2\\r\\n:1\\r\\n$' .. #v .. '\\r\\n' .. v .. '\\r\\n')[2])
            r = f(select(2, pcall(redis.call, '-E ' .. v .. '\\r\\n')):sub(3))
            collectgarbage('step') r = f(v:rep(9):sub(1, #v))
            """
                    .lines()
                    .toList();

    /** It also collects the last script's garbage, which would add to the next one's memory. */
    private static final String PROBE =
            """
            collectgarbage()
            local c = coroutine.wrap(function() coroutine.yield(select(2, pcall(error, 'a', 0))) end)
            return c() .. cjson.encode({1 / 4}):gsub('%d', function(d) return d + 1 end) .. #KEYS\
            """;

    @Test
    void randomScripts_underMemoryPressure_areRightOrAborted() {
        try (var lua = new TestInterpreter(Duration.ofMinutes(1), MEMORY_BYTES)) {
            assertThat(abortedShare(lua, "--script-memory")).isBetween(0.1, 0.9);
        }
    }

    @Test
    void randomScripts_underTimePressure_areRightOrAborted() {
        try (var lua = new TestInterpreter(Duration.ofMillis(1), MEMORY_BYTES)) {
            abortedShare(lua, "--script-");
        }
    }

    private static double abortedShare(TestInterpreter lua, String limit) {
        var random = new SplittableRandom(SEED);
        int aborts = 0;
        int scripts = 0;
        for (Budget budget = Budget.startShare(150, 2); budget.allows(scripts); scripts++) {
            aborts += completes(lua, script(random), ":1", limit) ? 0 : 1;
            while (!completes(lua, PROBE, "$8 a[1.36]0", "--script-time")) {
                Thread.onSpinWait();
            }
        }
        return (double) aborts / scripts;
    }

    private static boolean completes(
            TestInterpreter lua, String script, String reply, String limit) {
        try {
            assertThat(lua.run(script)).as(script).isEqualTo(reply);
            return true;
        } catch (ScriptException e) {
            assertThat(e).as(script).hasMessageContaining(limit);
            return false;
        }
    }

    private static String script(RandomGenerator random) {
        var script =
                new StringBuilder("local kept local function keep(a) kept = {kept, a} end\n")
                        .append(
                                "keep(('x'):rep("
                                        + (MEMORY_BYTES - random.nextInt(FREE_BYTES_MAX))
                                        + "))\n")
                        .append("local function f(v) keep({}) return v end\n");
        for (int i = random.nextInt(1, 7); i > 0; i--) {
            // Registers far above a call's results show whether a collection sees whole frames.
            script.append("local inner = f local function f(v) local f, r = inner\n")
                    .append("for i = 1, 4 do type((v .. i):upper())\n")
                    .append("local " + "a, ".repeat(random.nextInt(180)) + "b b = {v} end\n")
                    .append(STEPS.get(random.nextInt(STEPS.size())))
                    .append("\nreturn r end\n");
        }
        return script.append("for i = 1, " + random.nextInt(1, 20) + " do\n")
                .append("local v = ('ab'):rep(" + random.nextInt(1, 200) + ") .. i\n")
                .append("assert(f(v) == v) end return 1")
                .toString();
    }
}
