package dev.logkv.server.command;

/** What a command on data knows about the client that sent it. */
public interface Caller {

    /** Returns the selected database. */
    int database();
}
