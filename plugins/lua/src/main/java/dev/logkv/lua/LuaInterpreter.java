package dev.logkv.lua;

import dev.logkv.server.connection.Limits;
import dev.logkv.server.spi.Interpreter;
import dev.logkv.server.spi.Interpreter.Script;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The interpreter of a server. {@code FCALL} functions run in a Lua state separate from that of
 * {@code EVAL} scripts, so that the memory which functions retain between calls can be measured.
 * Not thread-safe.
 */
final class LuaInterpreter implements Interpreter {
    private final Limits limits;
    private final Engine scripts;

    /** Null until the first library is loaded. */
    private @Nullable Engine functions;

    LuaInterpreter(Limits limits) {
        this.limits = limits;
        scripts = new Engine(limits, false);
    }

    @Override
    public Script compile(String sha, byte[] source) {
        return scripts.compile(sha, source);
    }

    @Override
    public List<Function> load(byte[] source) {
        if (functions == null) {
            functions = new Engine(limits, true);
        }
        return functions.load(source);
    }

    @Override
    public long usedBytes() {
        return scripts.usedBytes();
    }

    @Override
    public long functionBytes() {
        return functions == null ? 0 : functions.usedBytes();
    }

    @Override
    public void close() {
        scripts.close();
        if (functions != null) {
            functions.close();
        }
    }
}
