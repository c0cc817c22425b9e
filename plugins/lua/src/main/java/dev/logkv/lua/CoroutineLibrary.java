package dev.logkv.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/**
 * Replaces {@code coroutine.resume} and {@code coroutine.wrap} with versions that tell {@link
 * Guard} which coroutine is running, so that it can abort that coroutine.
 */
final class CoroutineLibrary {
    private final Machine machine;
    private final int wrapper;

    private CoroutineLibrary(Machine machine) {
        this.machine = machine;
        wrapper = machine.register(this::callWrapped);
    }

    static void define(Machine machine) {
        CoroutineLibrary library = new CoroutineLibrary(machine);
        machine.define("resume", library::resume);
        machine.define("wrap", library::wrap);
    }

    private int resume(Stack lua) {
        lua.require(lua.type(1) == Type.THREAD, 1, "coroutine expected");
        lua.push(transfer(lua, lua.of(lua.toPointer(1)), lua.size() - 1));
        lua.insert(2);
        return lua.size() - 1;
    }

    private int wrap(Stack lua) {
        boolean isNative = (int) Native.call(Api.ISCFUNCTION, lua.state(), 1) != 0;
        lua.require(lua.type(1) == Type.FUNCTION && !isNative, 1, "Lua function expected");
        lua.guard().charge(1024);
        long thread = Native.call(Api.NEWTHREAD, lua.state());
        lua.pushCopy(1);
        Native.call(Api.XMOVE, lua.state(), thread, 1);
        machine.pushFunction(lua, wrapper, 1);
        return 1;
    }

    private int callWrapped(Stack lua) {
        if (transfer(lua, lua.of(lua.toPointer(Machine.UPVALUE)), lua.size())) {
            return lua.size();
        }
        throw lua.isText(-1)
                ? new LuaError(new String(lua.toBytes(-1), ISO_8859_1))
                : LuaError.ofTop();
    }

    /**
     * Resumes a coroutine, and returns whether it ran without an error. The arguments on the
     * caller's stack are replaced by the coroutine's results, or by the error.
     */
    private boolean transfer(Stack lua, Stack coroutine, int argumentCount) {
        String status = status(lua, coroutine);
        if (!status.equals("suspended")) {
            lua.pop(argumentCount);
            lua.push("cannot resume " + status + " coroutine");
            return false;
        } else if (!coroutine.reserve(argumentCount)) {
            throw new LuaError("too many arguments to resume");
        }
        machine.requireNestable();
        Native.call(Api.XMOVE, lua.state(), coroutine.state(), argumentCount);
        boolean succeeded = machine.resume(lua, coroutine, argumentCount) <= Api.YIELDED;
        int resultCount = succeeded ? coroutine.size() : 1;
        if (!lua.reserve(resultCount + 1)) {
            coroutine.pop(resultCount);
            throw new LuaError("too many results to resume");
        }
        Native.call(Api.XMOVE, coroutine.state(), lua.state(), resultCount);
        return succeeded;
    }

    private static String status(Stack lua, Stack coroutine) {
        int status = (int) Native.call(Api.STATUS, coroutine.state());
        if (coroutine.state() == lua.state()) {
            return "running";
        } else if (status != Api.OK) {
            return status == Api.YIELDED ? "suspended" : "dead";
        } else if (coroutine.frame(0) != null) {
            return "normal";
        }
        return coroutine.size() == 0 ? "dead" : "suspended";
    }
}
