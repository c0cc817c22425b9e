package dev.logkv.server;

import dev.logkv.server.connection.Limits;
import dev.logkv.server.spi.Interpreter;
import dev.logkv.server.spi.InterpreterProvider;
import java.time.Duration;
import java.util.ServiceLoader;

/** The settings of a server that runs scripts. */
record ScriptOptions(Duration timeMax, long bytesMax, InterpreterProvider provider) {

    /** Creates one of several interpreters that share the memory limit equally. */
    Interpreter createInterpreter(Limits limits, int shares) {
        return provider.create(
                new Interpreter.Limits(timeMax, bytesMax / shares, limits.commandBytesMax()));
    }

    /** Creates an interpreter with the provider on the class path, which loads native code. */
    static Interpreter fromClassPath(Interpreter.Limits limits) {
        return ServiceLoader.load(InterpreterProvider.class)
                .findFirst()
                .orElseThrow(
                        () ->
                                new IllegalStateException(
                                        "scripts need dev.logkv:logkv-lua and its dependencies on the class path"))
                .create(limits);
    }
}
