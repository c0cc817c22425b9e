package dev.logkv.lua;

import dev.logkv.server.spi.Interpreter;
import dev.logkv.server.spi.InterpreterProvider;

/** Provides the Lua interpreter to the server, through {@link java.util.ServiceLoader}. */
public final class LuaProvider implements InterpreterProvider {
    /** Creates the provider. */
    public LuaProvider() {}

    @Override
    public Interpreter create(Interpreter.Limits limits) {
        // Load the library now. In a class initializer, a failure would be wrapped in an
        // ExceptionInInitializerError.
        NativeLibrary.load();
        return new LuaInterpreter(limits);
    }
}
