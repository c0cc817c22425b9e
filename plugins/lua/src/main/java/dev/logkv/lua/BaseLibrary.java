package dev.logkv.lua;

import java.lang.foreign.MemorySegment;
import java.util.List;

/**
 * Replaces the basic functions that catch errors, load code or control the garbage collector. Lua's
 * own versions would let a script catch the error that aborts it, load unverified bytecode, or
 * change the collector's settings for later scripts.
 */
final class BaseLibrary {
    private static final List<String> COLLECTOR_OPTIONS =
            List.of("collect", "count", "step", "stop", "restart", "setpause", "setstepmul");

    private final Machine machine;

    private BaseLibrary(Machine machine) {
        this.machine = machine;
    }

    static void define(Machine machine) {
        BaseLibrary library = new BaseLibrary(machine);
        machine.define("pcall", library::pcall);
        machine.define("xpcall", library::xpcall);
        machine.define("loadstring", library::loadString);
        machine.define("load", library::load);
        machine.define("collectgarbage", BaseLibrary::collectGarbage);
    }

    /**
     * Implements {@code pcall}. As in Redis, if the error is a table with a field {@code err}, the
     * value of that field is returned instead of the table.
     */
    private int pcall(Stack lua) {
        lua.require(lua.size() > 0, 1, "value expected");
        lua.push(true);
        lua.insert(1);
        if (machine.tryCall(lua, lua.size() - 2, Api.ALL_RESULTS) == Api.OK) {
            return lua.size();
        }
        if (lua.type(-1) == Type.TABLE) {
            lua.getField("err");
            lua.pop(lua.isText(-1) ? 0 : 1);
        }
        return failure(lua);
    }

    /**
     * Implements {@code xpcall}, but calls the error handler only after the stack is unwound.
     * Errors may be raised inside a debug hook, where Lua disables hooks, so {@link Guard} could
     * not abort a handler that ran there.
     */
    private int xpcall(Stack lua) {
        lua.require(lua.size() > 1, 2, "value expected");
        lua.resize(2);
        lua.push(true);
        lua.pushCopy(1);
        if (machine.tryCall(lua, 0, Api.ALL_RESULTS) == Api.OK) {
            return lua.size() - 2;
        }
        lua.remove(3);
        if (machine.tryCall(lua, 1, 1) != Api.OK) {
            lua.push("error in error handling");
        }
        return failure(lua);
    }

    private static int failure(Stack lua) {
        lua.push(false);
        lua.insert(-2);
        return 2;
    }

    private int loadString(Stack lua) {
        MemorySegment source = lua.stringArgument(1);
        return compile(lua, source, lua.textArgument(lua.isAbsent(2) ? 1 : 2));
    }

    private int load(Stack lua) {
        String name = lua.isAbsent(2) ? "=(load)" : lua.textArgument(2);
        if (lua.type(1) != Type.FUNCTION) {
            throw lua.wrongType(1, "function");
        }
        Output source = lua.guard().newOutput();
        while (true) {
            lua.resize(1);
            lua.pushCopy(1);
            if (machine.tryCall(lua, 0, 1) != Api.OK) {
                return notLoaded(lua);
            } else if (!lua.isAbsent(2) && !lua.isText(2)) {
                lua.push("reader function must return a string");
                return notLoaded(lua);
            }
            MemorySegment piece = lua.toSegment(2);
            if (piece.byteSize() == 0) {
                return compile(lua, source.segment(), name);
            }
            source.put(piece);
        }
    }

    private int compile(Stack lua, MemorySegment source, String name) {
        return machine.load(lua, source, name) ? 1 : notLoaded(lua);
    }

    private static int notLoaded(Stack lua) {
        lua.pushNil();
        lua.insert(-2);
        return 2;
    }

    /** Implements {@code collectgarbage}. The options that configure the collector do nothing. */
    private static int collectGarbage(Stack lua) {
        int option = lua.isAbsent(1) ? 0 : lua.choiceArgument(1, COLLECTOR_OPTIONS);
        int amount = (int) lua.integerArgument(2, 0);
        switch (COLLECTOR_OPTIONS.get(option)) {
            case "collect" -> {
                lua.guard().collect();
                lua.push(0);
            }
            case "count" -> lua.push((double) lua.guard().usedBytes() / 1024);
            case "step" ->
                    lua.push((int) Native.enter(Api.GC, lua.state(), Api.GC_STEP, amount, 0) != 0);
            case "stop", "restart" -> lua.push(0);
            // setpause and setstepmul return the previous setting, which is always Lua's default.
            default -> lua.push(200);
        }
        return 1;
    }
}
