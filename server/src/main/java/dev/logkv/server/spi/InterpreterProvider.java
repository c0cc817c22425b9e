package dev.logkv.server.spi;

/** The service that the module {@code logkv-lua} provides. It is loaded for the first script. */
public interface InterpreterProvider {
    /**
     * Loads the native library, and creates an interpreter.
     *
     * @throws IllegalStateException if the library cannot be loaded; the message names the cause
     */
    Interpreter create(Interpreter.Limits limits);
}
