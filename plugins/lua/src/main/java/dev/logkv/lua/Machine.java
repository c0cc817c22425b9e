package dev.logkv.lua;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.logkv.server.spi.Interpreter;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandles;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Owns a native Lua state, and handles the calls from Java into Lua and from Lua into Java. Not
 * thread-safe.
 */
final class Machine implements AutoCloseable {
    /** A library function, written in Java. */
    interface Function {
        /**
         * Takes the arguments from the stack, and returns how many results it has pushed.
         *
         * @throws LuaError to raise an error; any other exception aborts the run
         */
        int call(Stack lua);
    }

    /**
     * The maximum depth of nested calls from Java into Lua. It is limited because a stack overflow
     * in native code would crash the JVM.
     */
    static final int NESTING_MAX = 100;

    /**
     * The pseudo-index of the upvalue in which a {@link Function} can keep its own state. It is the
     * second upvalue; the first holds the function's number from {@link #register}.
     */
    static final int UPVALUE = Api.GLOBALS - 2;

    private final Arena arena = Arena.ofShared();
    private final List<Function> functions = new ArrayList<>();
    private final Stack main;
    private final Guard guard;
    private final long dispatcher;
    private final int errorHandler;

    private int nesting;
    private @Nullable Frame errorFrame;
    private boolean isRethrowing;

    Machine(Interpreter.Limits limits) {
        long state = Native.call(Api.L_NEWSTATE, 0);
        if (state == 0) {
            throw new IllegalStateException("there is no memory for a Lua state");
        }
        guard = new Guard(state, limits, arena);
        main = new Stack(state, guard, arena.allocate(Frame.BYTES, Long.BYTES));
        dispatcher = Native.callback(MethodHandles.lookup(), this, "dispatch", 1, arena);
        pushFunction(main, register(this::locateError), 0);
        errorHandler = retain();
        // Intern these strings in advance. Lua would otherwise allocate them outside protected
        // mode, where an allocation must not fail.
        for (String message : List.of("error in error handling", "C stack overflow")) {
            main.push(message);
            retain();
        }
    }

    Stack main() {
        return main;
    }

    /** Registers a function, and returns the number to pass to {@link #pushFunction}. */
    int register(Function function) {
        functions.add(function);
        return functions.size() - 1;
    }

    /**
     * Pushes a Lua closure for a registered function.
     *
     * @param upvalueCount 1 to pop the top value and make it the closure's {@link #UPVALUE}, or 0
     */
    void pushFunction(Stack lua, int number, int upvalueCount) {
        guard.charge(128);
        lua.push(number);
        lua.insert(-1 - upvalueCount);
        Native.call(Api.PUSHCCLOSURE, lua.state(), dispatcher, 1 + upvalueCount);
    }

    /** Adds a function to the table on top of the main stack. */
    void define(String name, Function function) {
        pushFunction(main, register(function), 0);
        main.setField(name);
    }

    /** Pops a value of the main stack into the registry, and returns its position there. */
    int retain() {
        return (int) Native.call(Api.L_REF, main.state(), Api.REGISTRY);
    }

    /**
     * Compiles Lua helper code for a built-in library, without time or memory limits, and returns
     * its position in the registry.
     */
    int retainTrusted(String source) {
        long text = arena.allocateFrom(source).address();
        long name = arena.allocateFrom(Frame.LIBRARY_SOURCE).address();
        if ((int) Native.enter(Api.L_LOADBUFFER, main.state(), text, source.length(), name)
                != Api.OK) {
            throw new IllegalStateException(main.toText(-1));
        }
        return retain();
    }

    void release(int reference) {
        Native.call(Api.L_UNREF, main.state(), Api.REGISTRY, reference);
    }

    /**
     * Compiles source code and pushes the resulting function. On failure, pushes the error message
     * and returns false.
     */
    boolean load(Stack lua, MemorySegment source, String name) {
        if (source.byteSize() > 0 && source.get(JAVA_BYTE, 0) == '\033') {
            // Reject bytecode, which Lua does not verify. Compile only its first byte, after a
            // space, so that Lua's parser reports an ordinary syntax error.
            source = MemorySegment.ofArray(new byte[] {' ', '\033'});
        }
        try (Arena temporary = Arena.ofConfined()) {
            long text = temporary.allocate(source.byteSize()).copyFrom(source).address();
            long chunk = temporary.allocateFrom(name, ISO_8859_1).address();
            return enter(lua, Api.L_LOADBUFFER, text, source.byteSize(), chunk) == Api.OK;
        }
    }

    /** Calls the function below the arguments as {@code lua_pcall} does, and returns its status. */
    int tryCall(Stack lua, int argumentCount, int resultCount) {
        return enter(lua, Api.PCALL, argumentCount, resultCount, 0);
    }

    /** Like {@link #tryCall}, but sets {@link #errorFrame}. It needs one free stack slot. */
    int tryCallLocating(Stack lua, int argumentCount, int resultCount) {
        int handler = lua.size() - argumentCount;
        lua.getElement(Api.REGISTRY, errorHandler);
        lua.insert(handler);
        errorFrame = null;
        int status = enter(lua, Api.PCALL, argumentCount, resultCount, handler);
        lua.remove(handler);
        return status;
    }

    /**
     * Calls a Lua function from a library function that is written in Java. Rethrows any error as a
     * {@link LuaError}, keeping its original location.
     */
    void call(Stack lua, int argumentCount, int resultCount) {
        if (tryCallLocating(lua, argumentCount, resultCount) != Api.OK) {
            isRethrowing = true;
            throw LuaError.ofTop();
        }
    }

    /** Resumes a coroutine as {@code lua_resume} does, and returns its status. */
    int resume(Stack caller, Stack coroutine, int argumentCount) {
        Native.call(Api.SETLEVEL, caller.state(), coroutine.state());
        guard.switchTo(coroutine.state());
        try {
            guard.check();
            return enter(coroutine, Api.RESUME, argumentCount, 0, 0);
        } finally {
            guard.switchTo(caller.state());
        }
    }

    /** Raises an error if no further call into Lua is allowed. */
    void requireNestable() {
        if (nesting == NESTING_MAX) {
            throw new LuaError("C stack overflow");
        }
    }

    /** Returns the Lua function in which the last error arose, if that is known. */
    @Nullable Frame errorFrame() {
        return errorFrame;
    }

    @Override
    public void close() {
        guard.close();
        Native.enter(Api.CLOSE, main.state(), 0, 0, 0);
        arena.close();
    }

    /**
     * Calls a C API function that runs in protected mode, such as {@code lua_pcall}, under the
     * memory limit. Returns its status.
     */
    private int enter(Stack lua, MemorySegment function, long a, long b, long c) {
        requireNestable();
        int status;
        nesting++;
        try {
            guard.enterLua();
            status = (int) Native.enter(function, lua.state(), a, b, c);
        } finally {
            guard.enterJava();
            nesting--;
        }
        if (status != Api.OK) {
            guard.clearHook(lua.state());
            isRethrowing = false;
        }
        guard.check();
        return status;
    }

    /** The {@code lua_CFunction} behind all functions that are written in Java. */
    long dispatch(long thread) {
        int resultCount = 0;
        try {
            guard.enterJava();
            guard.check();
            resultCount = invoke(main.of(thread));
        } catch (StackOverflowError _) {
            guard.abort(Guard.outOfStack());
        } catch (Throwable e) {
            guard.abort(e);
        }
        guard.enterLua();
        return resultCount;
    }

    private int invoke(Stack lua) {
        try {
            return functions.get((int) lua.toNumber(Api.GLOBALS - 1)).call(lua);
        } catch (LuaError e) {
            String message = e.getMessage();
            if (message != null) {
                lua.resize(0);
                Native.call(Api.L_WHERE, lua.state(), 1);
                lua.push(lua.toText(1) + message);
            }
            guard.raiseOnReturn(lua.state());
            return 1;
        }
    }

    /**
     * Records the innermost frame of script code in {@link #errorFrame}. This is the error handler,
     * so it runs before the stack is unwound.
     */
    private int locateError(Stack lua) {
        if (!isRethrowing) {
            int level = 1;
            do {
                errorFrame = lua.frame(level++);
            } while (errorFrame != null && errorFrame.isLibrary());
        }
        return 1;
    }
}
