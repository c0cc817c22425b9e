package dev.logkv.server.command;

/** The state that a command works on. */
public enum Scope {
    /** The client's connection. */
    CONNECTION,
    /** Stored data. The handler uses nothing but its {@link Call}. */
    KEY,
    /** The server process. */
    NODE
}
