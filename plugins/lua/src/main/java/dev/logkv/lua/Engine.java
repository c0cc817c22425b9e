package dev.logkv.lua;

import dev.logkv.server.spi.Interpreter.Function;
import dev.logkv.server.spi.Interpreter.Invocation;
import dev.logkv.server.spi.Interpreter.Limits;
import dev.logkv.server.spi.Interpreter.Script;
import dev.logkv.server.spi.ScriptException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Compiles and runs either {@code EVAL} scripts or {@code FCALL} functions in one sandboxed Lua
 * state. Not thread-safe.
 */
final class Engine implements AutoCloseable {
    private static final MemorySegment USE_LOCALE = Native.libc("uselocale");

    /**
     * The standard "C" locale, which is selected while Lua runs. The JVM sets the process's locale
     * from the environment, which would change how Lua parses and formats numbers, and how it
     * compares strings.
     */
    private static final long C_LOCALE =
            Native.call(Native.libc("newlocale"), 0, Arena.global().allocateFrom("C").address(), 0);

    private final Limits limits;
    private final Machine machine;
    private final Stack lua;
    private final Guard guard;
    private final Sandbox sandbox;

    /** The loader of function libraries, or null if this engine runs scripts. */
    private final @Nullable LibraryLoader loader;

    private boolean isClosed;

    Engine(Limits limits, boolean forFunctions) {
        this.limits = limits;
        machine = new Machine(limits);
        lua = machine.main();
        guard = lua.guard();
        sandbox = new Sandbox(machine, limits, forFunctions);
        loader = forFunctions ? new LibraryLoader(machine, sandbox, limits) : null;
    }

    Script compile(String name, byte[] source) {
        requireOpen();
        long locale = Native.call(USE_LOCALE, C_LOCALE);
        try {
            guard.startCompiling(false);
            if (!machine.load(lua, MemorySegment.ofArray(source), "@user_script")) {
                throw new ScriptException(
                        "ERR Error compiling script (new function): "
                                + ReplyEncoder.oneLine(lua.toText(-1)));
            }
            return new Compiled(name, machine.retain());
        } finally {
            finish(locale);
        }
    }

    List<Function> load(byte[] source) {
        requireOpen();
        long locale = Native.call(USE_LOCALE, C_LOCALE);
        try {
            guard.startCompiling(true);
            return Objects.requireNonNull(loader).load(source, Compiled::new);
        } catch (StackOverflowError _) {
            throw Guard.outOfStack();
        } finally {
            finish(locale);
        }
    }

    long usedBytes() {
        return isClosed ? 0 : guard.usedBytes();
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            machine.close();
        }
    }

    private byte[] run(Compiled script, Invocation invocation) {
        requireOpen();
        long locale = Native.call(USE_LOCALE, C_LOCALE);
        try {
            lua.getElement(Api.REGISTRY, script.reference);
            int argumentCount = sandbox.enter(invocation);
            guard.start(invocation);
            int status = machine.tryCallLocating(lua, argumentCount, 1);
            ReplyEncoder reply =
                    new ReplyEncoder(lua, limits, invocation.isResp3(), sandbox.usesResp3());
            byte[] encoded =
                    status == Api.OK
                            ? reply.ofValue()
                            : reply.ofError(describe(status, script.name));
            if (loader != null) {
                lua.resize(0);
                guard.limitRetained();
            }
            return encoded;
        } catch (StackOverflowError _) {
            throw Guard.outOfStack();
        } finally {
            lua.resize(0);
            sandbox.leave();
            finish(locale);
        }
    }

    /**
     * Returns the text of the error on top of the stack, starting with an error code such as {@code
     * ERR}.
     */
    static String errorOf(Stack lua) {
        Type type = lua.type(-1);
        return switch (type) {
            case TABLE -> {
                lua.getField("err");
                yield lua.isText(-1) ? lua.toText(-1) : "ERR unknown error";
            }
            case STRING, NUMBER -> "ERR " + lua.toText(-1);
            case BOOLEAN -> "ERR " + lua.toBoolean(-1);
            default -> "ERR " + type;
        };
    }

    /** Returns the reply for the error on top of the stack. */
    private String describe(int status, String name) {
        if (status != Api.RUNTIME_ERROR) {
            return "ERR Error running script f_" + name + ", " + lua.toText(-1);
        }
        String message = errorOf(lua);
        Frame frame = machine.errorFrame();
        return frame == null
                ? message
                : message
                        + " script: "
                        + name
                        + ", on "
                        + frame.source()
                        + ":"
                        + frame.line()
                        + ".";
    }

    private void finish(long locale) {
        lua.resize(0);
        guard.finish();
        Native.call(USE_LOCALE, locale);
    }

    private void requireOpen() {
        if (isClosed) {
            throw new IllegalStateException("the interpreter is closed");
        }
    }

    private final class Compiled implements Script {
        private final String name;
        private final int reference;
        private boolean isReleased;

        Compiled(String name, int reference) {
            this.name = name;
            this.reference = reference;
        }

        @Override
        public byte[] run(Invocation invocation) {
            if (isReleased) {
                throw new IllegalStateException("the script is closed");
            }
            return Engine.this.run(this, invocation);
        }

        @Override
        public void close() {
            if (!isReleased && !isClosed) {
                machine.release(reference);
            }
            isReleased = true;
        }
    }
}
