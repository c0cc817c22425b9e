package dev.logkv.lua;

import static dev.logkv.build.Needs.Capability.LUA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.build.Needs;
import dev.logkv.server.spi.ScriptException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Needs(LUA)
class SandboxTest {
    /** Lists all that is reachable from the globals and from strings, and marks writable tables. */
    private static final String WALK =
            """
            local seen, lines = {[KEYS] = true, [ARGV] = true, [redis] = true}, {}
            local function walk(name, value)
              local names = {}
              seen[value] = true
              for key, member in pairs(value) do
                names[#names + 1] = key
                assert(type(member) ~= 'thread' and (type(member) ~= 'userdata' or member == cjson.null), key)
                if type(member) == 'table' and not seen[member] then walk(key, member) end
              end
              if getmetatable(value) then walk(name .. ' metatable', getmetatable(value)) end
              table.sort(names)
              if pcall(rawset, value, 'probe', nil) then names[#names + 1] = 'WRITABLE' end
              lines[#lines + 1] = name .. ': ' .. table.concat(names, ' ') .. '\\n'
            end
            walk('_G', _G)
            walk('redis', redis)
            walk('string metatable', getmetatable(''))
            for _, value in ipairs{0, true, type, cjson.null, coroutine.create(walk)} do
              assert(getmetatable(value) == nil)
            end
            table.sort(lines)
            return table.concat(lines)
            """;

    @AutoClose private static final TestInterpreter LUA = new TestInterpreter();

    @Test
    void reachableValues_areTheAllowList_andReadOnly() {
        assertThat(LUA.run(WALK).split(" ", 2)[1].lines())
                .containsExactly(
                        "_G metatable: __index",
                        "_G: ARGV KEYS _G _VERSION assert bit cjson cmsgpack collectgarbage coroutine error gcinfo getmetatable ipairs load loadstring math next os pairs pcall rawequal rawget rawset redis select server setmetatable string struct table tonumber tostring type unpack xpcall",
                        "bit: arshift band bnot bor bswap bxor lshift rol ror rshift tobit tohex",
                        "cjson: _NAME _VERSION decode decode_invalid_numbers decode_max_depth encode encode_invalid_numbers encode_keep_buffer encode_max_depth encode_number_precision encode_sparse_array new null",
                        "cmsgpack: _NAME _VERSION pack unpack unpack_limit unpack_one",
                        "coroutine: create resume running status wrap yield",
                        "math: abs acos asin atan atan2 ceil cos cosh deg exp floor fmod frexp huge ldexp log log10 max min mod modf pi pow rad random randomseed sin sinh sqrt tan tanh",
                        "os: clock",
                        "redis: LOG_DEBUG LOG_NOTICE LOG_VERBOSE LOG_WARNING REDIS_VERSION REDIS_VERSION_NUM REPL_ALL REPL_AOF REPL_NONE REPL_REPLICA REPL_SLAVE SERVER_NAME VALKEY_VERSION VALKEY_VERSION_NUM acl_check_cmd breakpoint call debug error_reply log pcall replicate_commands set_repl setresp sha1hex status_reply",
                        "string metatable: __index",
                        "string: byte char find format gfind gmatch gsub len lower match rep reverse sub upper",
                        "struct: pack size unpack",
                        "table: concat foreach foreachi getn insert maxn remove setn sort");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "KEYS = 1",
                "loadstring('x = 1')()",
                "coroutine.wrap(function() x = 1 end)()",
                "setmetatable(_G, nil)",
                "setmetatable(string, {})",
                "getmetatable('').__index = {}",
                "getmetatable(_G).__index = nil",
                "table.insert(redis, 1)",
                "server = 1",
                "os.clock = nil",
                "setmetatable({}, {__newindex = cjson}).encode = 1"
            })
    void changeOfSharedTable_isRefused(String script) {
        assertThat(LUA.run(script)).startsWith("-ERR").contains("modify a readonly table");
    }

    @Test
    void settings_lastForOneRun() {
        String probe = "return {cjson.encode(1/3), false, #KEYS, collectgarbage('setpause', 900)}";
        String draw = "return math.random(2^30) .. math.random(2^30)";
        String seeded = LUA.run("math.randomseed(1) " + draw);

        LUA.run(
                """
                cjson.encode_number_precision(2) redis.setresp(3) KEYS[1] = 1
                collectgarbage('stop') collectgarbage('setpause', 900) math.randomseed(1)\
                """);

        assertThat(LUA.run(draw)).isNotEqualTo(seeded);
        assertThat(LUA.run(probe)).isEqualTo("*4 $16 0.33333333333333 _ :0 :200");
    }

    @Test
    void server_isTheTableRedis_unlessALocalHidesIt() {
        assertThat(
                        LUA.run(
                                "return {rawequal(server, redis), server.call(':7\\r\\n'), server.SERVER_NAME}"))
                .isEqualTo("*3 :1 :7 $5 logkv");
        assertThat(LUA.run("local server, os = 1, 2 return server + os")).isEqualTo(":3");
    }

    @Test
    void clock_advancesWithinARun_andNeverRestarts() {
        String later =
                LUA.run(
                        "local start = os.clock() while os.clock() == start do end return {ok = tostring(os.clock())}");

        assertThat(LUA.run("return os.clock() >= " + later.substring(1))).isEqualTo(":1");
    }

    @Test
    void cjsonInstance_hasItsOwnSettings() {
        assertThat(
                        LUA.run(
                                "local j = cjson.new() j.encode_number_precision(1) collectgarbage() return j.encode(.25) .. cjson.encode(.25)"))
                .isEqualTo("$7 0.20.25");
    }

    @Test
    void bytecode_isNeverLoaded() {
        String refusal = "unexpected symbol near 'char(27)'";

        assertThatThrownBy(() -> LUA.run("\033LuaQ"))
                .isInstanceOf(ScriptException.class)
                .hasMessageContaining(refusal);
        assertThat(LUA.run("return select(2, loadstring('\\27LuaQ'))")).endsWith(refusal);
        assertThat(
                        LUA.run(
                                "local s = {'\\27LuaQ'} return select(2, load(function() return table.remove(s) end))"))
                .endsWith(refusal);
    }

    @Test
    void errors_nameTheirLine_alsoThroughLibraryFunctions() {
        assertThat(LUA.run("pcall(error)\n\nredis.call('-MY error\\r\\n')"))
                .isEqualTo("-MY error script: sha, on @user_script:3.");
        assertThat(LUA.run("('a'):gsub('a', function()\n error({})\n end)"))
                .isEqualTo("-ERR unknown error script: sha, on @user_script:2.");
    }

    @Test
    void aclCheck_givesTheServersAnswer() {
        assertThat(LUA.run("return {redis.acl_check_cmd(':1'), redis.acl_check_cmd(':0')}"))
                .isEqualTo("*2 :1 _");
    }

    @Test
    void resp3Replies_passThroughUnchanged() {
        String reply =
                "*7\r\n#t\r\n#f\r\n(123\r\n=6\r\ntxt:ab\r\n,-inf\r\n%1\r\n:-9\r\n+a\r\n~1\r\n$0\r\n\r\n";

        assertThat(
                        LUA.run(
                                "redis.setresp(3) return redis.call('"
                                        + reply.replace("\r\n", "\\r\\n")
                                        + "')"))
                .isEqualTo(reply.replace("\r\n", " ").strip());
    }
}
