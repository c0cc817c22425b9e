package dev.logkv.server;

import dev.logkv.server.spi.Interpreter;
import dev.logkv.server.spi.InterpreterProvider;
import java.util.ServiceLoader;

/** Creates the interpreters of a server that runs scripts. */
record ScriptOptions(ServerOptions options) {

    /** Creates one of several interpreters that share the memory limit equally. */
    Interpreter createInterpreter(int shares) {
        var limits =
                new Interpreter.Limits(
                        options.get(Option.SCRIPT_TIME_MAX),
                        options.get(Option.SCRIPT_BYTES_MAX) / shares,
                        options.limits().commandBytesMax());
        return options.get(Option.INTERPRETER).create(limits);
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
