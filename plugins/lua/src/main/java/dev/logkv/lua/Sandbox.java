package dev.logkv.lua;

import dev.logkv.server.spi.Interpreter;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The globals that scripts see. All tables among them are read-only, and the libraries' settings
 * last for one run, so that a script cannot affect a later one.
 */
final class Sandbox {
    /**
     * The standard Lua globals that scripts may use. All others are removed before this package's
     * libraries are added.
     */
    private static final Set<String> STANDARD_GLOBALS =
            Set.of(
                    """
                    _G _VERSION assert coroutine error gcinfo getmetatable ipairs math next pairs \
                    rawequal rawget rawset select setmetatable string table tonumber tostring \
                    type unpack\
                    """
                            .split(" "));

    private static final List<MemorySegment> INPUT_NAMES =
            List.of(Arena.global().allocateFrom("ARGV"), Arena.global().allocateFrom("KEYS"));

    private final Machine machine;
    private final Stack lua;
    private final boolean forFunctions;
    private final RedisLibrary redis;
    private final JsonLibrary json;
    private final RandomLibrary random = new RandomLibrary();

    /**
     * Sets up the globals of a Lua state.
     *
     * @param forFunctions whether keys and arguments are passed as two parameters, as for {@code
     *     FCALL}, instead of in the globals {@code KEYS} and {@code ARGV}
     */
    Sandbox(Machine machine, Interpreter.Limits limits, boolean forFunctions) {
        this.forFunctions = forFunctions;
        this.machine = machine;
        lua = machine.main();
        redis = new RedisLibrary(limits);
        json = new JsonLibrary(machine);
        openStandardLibraries();

        lua.pushCopy(Api.GLOBALS);
        removeOtherGlobals();
        BaseLibrary.define(machine);
        extend("coroutine", CoroutineLibrary::define);
        extend("string", StringLibrary::define);
        extend("table", TableLibrary::define);
        extend("math", random::define);
        lua.pushTable(0, 0);
        redis.define(machine);
        RedisLibrary.install(lua);
        extend("os", OsLibrary::define);
        extend("cjson", _ -> json.define());
        extend("cmsgpack", MessagePackLibrary::define);
        extend("struct", StructLibrary::define);
        extend("bit", BitLibrary::define);

        rejectMissingFields(machine);
        leave();
        freeze(new HashSet<>());
        lua.push("");
        freeze(new HashSet<>());
    }

    /** Prepares a run, and returns the number of arguments that it has pushed. */
    int enter(Interpreter.Invocation invocation) {
        redis.reset(invocation);
        json.reset();
        random.reset(invocation.randomSeed());
        pushList(invocation.keys());
        pushList(invocation.arguments());
        if (forFunctions) {
            return 2;
        }
        setInput();
        return 0;
    }

    /** Drops the references to a run's values. It allocates nothing, so it cannot fail. */
    void leave() {
        redis.reset(null);
        if (!forFunctions) {
            lua.push(false);
            lua.push(false);
            setInput();
        }
    }

    /** Returns whether the script has called {@code redis.setresp(3)}. */
    boolean usesResp3() {
        return redis.usesResp3();
    }

    /** Makes it an error to read a field that the table on top lacks. */
    static void rejectMissingFields(Machine machine) {
        machine.main().pushTable(0, 1);
        machine.define("__index", Sandbox::missingGlobal);
        Native.call(Api.SETMETATABLE, machine.main().state(), -2);
    }

    /**
     * Pops a table, makes it and all tables reachable from it read-only, and stores it in the Lua
     * registry. Returns its registry reference.
     */
    int retainFrozen() {
        lua.pushCopy(-1);
        freeze(new HashSet<>());
        return machine.retain();
    }

    private void pushList(List<byte[]> values) {
        lua.pushTable(values.size(), 0);
        for (int i = 0; i < values.size(); i++) {
            lua.push(values.get(i));
            lua.setElement(i + 1);
        }
    }

    /** Pops two values into the globals {@code ARGV} (the top value) and {@code KEYS}. */
    private void setInput() {
        setReadOnly(Api.GLOBALS, false);
        for (MemorySegment name : INPUT_NAMES) {
            Native.call(Api.SETFIELD, lua.state(), Api.GLOBALS, name.address());
        }
        setReadOnly(Api.GLOBALS, true);
    }

    private void openStandardLibraries() {
        for (String name : List.of("base", "table", "string", "math")) {
            Native.call(Api.PUSHCCLOSURE, lua.state(), Native.lua("luaopen_" + name).address(), 0);
            if ((int) Native.enter(Api.PCALL, lua.state(), 0, 0, 0) != Api.OK) {
                throw new IllegalStateException("cannot open Lua's library " + name);
            }
        }
    }

    private void removeOtherGlobals() {
        List<String> names = new ArrayList<>();
        for (lua.pushNil(); lua.next(); lua.pop(1)) {
            names.add(lua.toText(-2));
        }
        names.removeAll(STANDARD_GLOBALS);
        for (String name : names) {
            lua.pushNil();
            lua.setField(name);
        }
    }

    /**
     * Adds members to the named global table, which is created if it is missing. {@code definition}
     * runs with that table on top of the stack.
     */
    private void extend(String name, Consumer<Machine> definition) {
        if (lua.getField(name) == Type.NIL) {
            lua.pop(1);
            lua.pushTable(0, 0);
        }
        definition.accept(machine);
        lua.setField(name);
    }

    /** Pops a value, and makes all tables that are reachable from it read-only. */
    private void freeze(Set<Long> visited) {
        lua.reserve(3);
        boolean isTable = lua.type(-1) == Type.TABLE;
        if (!isTable || visited.add(lua.toPointer(-1))) {
            if (isTable) {
                setReadOnly(-1, true);
                for (lua.pushNil(); lua.next(); ) {
                    freeze(visited);
                }
            }
            if ((int) Native.call(Api.GETMETATABLE, lua.state(), -1) != 0) {
                freeze(visited);
            }
        }
        lua.pop(1);
    }

    void setReadOnly(int table, boolean isReadOnly) {
        Native.call(Api.ENABLEREADONLYTABLE, lua.state(), table, isReadOnly ? 1 : 0);
    }

    private static int missingGlobal(Stack lua) {
        throw new LuaError(
                "Script attempted to access nonexistent global variable '" + lua.toText(2) + "'");
    }
}
