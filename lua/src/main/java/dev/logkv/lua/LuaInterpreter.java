package dev.logkv.lua;

import dev.logkv.server.spi.Interpreter;
import dev.logkv.server.spi.ScriptException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/** Compiles and runs scripts in one sandboxed Lua state. Not thread-safe. */
final class LuaInterpreter implements Interpreter {
    private static final MemorySegment USE_LOCALE = Native.libc("uselocale");

    /**
     * The JVM adopts the environment's C locale, which would change how Lua parses and formats
     * numbers, and how it compares strings.
     */
    private static final long C_LOCALE =
            Native.call(Native.libc("newlocale"), 0, Arena.global().allocateFrom("C").address(), 0);

    private final Limits limits;
    private final Machine machine;
    private final Stack lua;
    private final Guard guard;
    private final Sandbox sandbox;
    private boolean isClosed;

    LuaInterpreter(Limits limits) {
        this.limits = limits;
        machine = new Machine(limits);
        lua = machine.main();
        guard = lua.guard();
        sandbox = new Sandbox(machine, limits);
    }

    @Override
    public Script compile(String sha, byte[] source) {
        requireOpen();
        long locale = Native.call(USE_LOCALE, C_LOCALE);
        try {
            guard.start();
            if (!machine.load(lua, MemorySegment.ofArray(source), "@user_script")) {
                throw new ScriptException(
                        "ERR Error compiling script (new function): "
                                + ReplyEncoder.oneLine(lua.toText(-1)));
            }
            return new Compiled(sha, machine.retain());
        } finally {
            finish(locale);
        }
    }

    @Override
    public long usedBytes() {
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
            sandbox.enter(invocation);
            guard.start();
            lua.getElement(Api.REGISTRY, script.reference);
            int status = machine.tryCallLocating(lua, 0, 1);
            ReplyEncoder reply =
                    new ReplyEncoder(lua, limits, invocation.isResp3(), sandbox.usesResp3());
            return status == Api.OK ? reply.ofValue() : reply.ofError(describe(status, script.sha));
        } catch (StackOverflowError _) {
            throw Guard.outOfStack();
        } finally {
            lua.resize(0);
            sandbox.leave();
            finish(locale);
        }
    }

    /** Returns the reply for the error on top of the stack. */
    private String describe(int status, String sha) {
        if (status != Api.RUNTIME_ERROR) {
            return "ERR Error running script f_" + sha + ", " + lua.toText(-1);
        }
        Type type = lua.type(-1);
        String message =
                switch (type) {
                    case TABLE -> {
                        lua.getField("err");
                        yield lua.isText(-1) ? lua.toText(-1) : "ERR unknown error";
                    }
                    case STRING, NUMBER -> "ERR " + lua.toText(-1);
                    case BOOLEAN -> "ERR " + lua.toBoolean(-1);
                    default -> "ERR " + type;
                };
        Frame frame = machine.errorFrame();
        return frame == null
                ? message
                : message + " script: " + sha + ", on " + frame.source() + ":" + frame.line() + ".";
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
        private final String sha;
        private final int reference;
        private boolean isReleased;

        Compiled(String sha, int reference) {
            this.sha = sha;
            this.reference = reference;
        }

        @Override
        public byte[] run(Invocation invocation) {
            if (isReleased) {
                throw new IllegalStateException("the script is closed");
            }
            return LuaInterpreter.this.run(this, invocation);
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
