package dev.logkv.server.script;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Interpreter;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates an interpreter at its first use. A server that runs no script thus loads no native code,
 * and works on a platform without Lua.
 */
final class LazyInterpreter implements Interpreter {

    private final Supplier<Interpreter> factory;
    private volatile @Nullable Interpreter created;

    LazyInterpreter(Supplier<Interpreter> factory) {
        this.factory = factory;
    }

    private Interpreter get() {
        Interpreter interpreter = created;
        if (interpreter == null) {
            try {
                interpreter = factory.get();
            } catch (IllegalStateException
                    | IllegalCallerException
                    | LinkageError
                    | ServiceConfigurationError e) {
                throw new CommandException(Text.utf8("ERR scripts cannot run: " + e.getMessage()));
            }
            created = interpreter;
        }
        return interpreter;
    }

    @Override
    public Script compile(String sha, byte[] source) {
        return get().compile(sha, source);
    }

    @Override
    public List<Function> load(byte[] source) {
        return get().load(source);
    }

    @Override
    public long usedBytes() {
        Interpreter interpreter = created;
        return interpreter == null ? 0 : interpreter.usedBytes();
    }

    @Override
    public long functionBytes() {
        Interpreter interpreter = created;
        return interpreter == null ? 0 : interpreter.functionBytes();
    }

    @Override
    public void close() {
        Interpreter interpreter = created;
        if (interpreter != null) {
            interpreter.close();
        }
    }
}
