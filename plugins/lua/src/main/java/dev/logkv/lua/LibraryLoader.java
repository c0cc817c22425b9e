package dev.logkv.lua;

import dev.logkv.server.spi.Interpreter;
import dev.logkv.server.spi.Interpreter.Declaration;
import dev.logkv.server.spi.Interpreter.Function;
import dev.logkv.server.spi.ScriptException;
import java.lang.foreign.MemorySegment;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * Runs the top-level code of a library for {@code FUNCTION LOAD}, and collects the functions that
 * it registers.
 *
 * <p>That code sees almost no globals, so it registers the same functions on every node and after
 * every restart. The registered functions see all globals when they are called. The top-level code
 * and the functions share one environment, an empty table whose metatable supplies the globals. A
 * more restrictive metatable is installed during a load.
 */
final class LibraryLoader {
    /** The estimated size of a function on Java's heap, without its strings. */
    private static final int FUNCTION_BYTES = 256;

    private record Registered(Declaration declaration, boolean hasState, int reference) {}

    private final Machine machine;
    private final Stack lua;
    private final Sandbox sandbox;
    private final long bytesMax;

    // References to tables in the Lua registry.
    private final int environment;
    private final int loadingMetatable;
    private final int runningMetatable;

    /** The functions of the current load, by their names in lower case. */
    private final Map<String, Registered> registered = new LinkedHashMap<>();

    private long bytes;
    private boolean isLoading;

    LibraryLoader(Machine machine, Sandbox sandbox, Interpreter.Limits limits) {
        this.machine = machine;
        this.sandbox = sandbox;
        lua = machine.main();
        bytesMax = limits.transferBytes();
        lua.pushTable(0, 0);
        environment = sandbox.retainFrozen();
        lua.pushCopy(Api.GLOBALS);
        runningMetatable = retainAsIndex();
        pushLoadingGlobals();
        loadingMetatable = retainAsIndex();
    }

    /**
     * Implements {@link Interpreter#load}.
     *
     * @param scripts creates a script from its name and its position in the registry
     */
    List<Function> load(byte[] source, BiFunction<String, Integer, Interpreter.Script> scripts) {
        bytes = 0;
        setLoading(true);
        try {
            run(source);
            return registered.values().stream()
                    .map(each ->
                            new Function(
                                    each.declaration(),
                                    each.hasState(),
                                    scripts.apply(each.declaration().name(), each.reference())))
                    .toList();
        } catch (RuntimeException | Error e) {
            registered.values().forEach(each -> machine.release(each.reference()));
            throw e;
        } finally {
            registered.clear();
            setLoading(false);
        }
    }

    private void run(byte[] source) {
        if (!machine.load(lua, MemorySegment.ofArray(source), "@user_function")) {
            throw new ScriptException(
                    "ERR Error compiling function: " + ReplyEncoder.oneLine(lua.toText(-1)));
        }
        lua.getElement(Api.REGISTRY, environment);
        Native.call(Api.SETFENV, lua.state(), -2);
        if (machine.tryCall(lua, 0, 0) != Api.OK) {
            throw new ScriptException(
                    "ERR Error registering functions: "
                            + ReplyEncoder.oneLine(Engine.errorOf(lua)));
        }
        lua.guard().limitRetained();
    }

    private void setLoading(boolean loading) {
        isLoading = loading;
        lua.getElement(Api.REGISTRY, environment);
        sandbox.setReadOnly(-1, false);
        lua.getElement(Api.REGISTRY, loading ? loadingMetatable : runningMetatable);
        Native.call(Api.SETMETATABLE, lua.state(), -2);
        sandbox.setReadOnly(-1, true);
        lua.pop(1);
    }

    private void pushLoadingGlobals() {
        lua.pushTable(0, 1);
        lua.pushTable(0, 0);
        machine.define("register_function", this::register);
        RedisLibrary.defineCommon(machine);
        Sandbox.rejectMissingFields(machine);
        RedisLibrary.install(lua);
        Sandbox.rejectMissingFields(machine);
    }

    /**
     * Pops a table, creates a read-only metatable with that table as its {@code __index}, and
     * returns the metatable's registry reference.
     */
    private int retainAsIndex() {
        lua.pushTable(0, 1);
        lua.insert(-2);
        lua.setField("__index");
        return sandbox.retainFrozen();
    }

    /**
     * Implements {@code redis.register_function}. The arguments are read from the main Lua thread's
     * stack, because coroutines are unavailable during a load.
     */
    private int register(Stack caller) {
        if (!isLoading) {
            throw RedisLibrary.error(
                    caller, "redis.register_function can only be called on FUNCTION LOAD command");
        }
        Declaration declaration = new Registration(lua, this::charge).parse();
        String key = declaration.name().toLowerCase(Locale.ROOT);
        if (registered.containsKey(key)) {
            throw RedisLibrary.error(lua, "Function already exists in the library");
        }
        charge(FUNCTION_BYTES);
        boolean hasUpvalue =
                Native.call(Api.GETUPVALUE, lua.state(), Registration.CALLBACK, 1) != 0;
        lua.resize(Registration.CALLBACK);
        registered.put(key, new Registered(declaration, hasUpvalue, machine.retain()));
        return 0;
    }

    private void charge(long moreBytes) {
        bytes += moreBytes;
        if (bytes > bytesMax) {
            throw Guard.exceeded("limit of " + bytesMax + " bytes for a library's declarations");
        }
    }
}
