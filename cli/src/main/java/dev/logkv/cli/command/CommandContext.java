package dev.logkv.cli.command;

import dev.logkv.cli.console.Streams;

/**
 * The environment that a command runs in: the process, or the shell with its open store. picocli
 * injects it as the {@code @ParentCommand} of every command.
 */
public interface CommandContext {

    /** Returns standard input, output and error. */
    Streams streams();

    /** Returns the source of stores. */
    Stores stores();

    /**
     * Returns {@link ExitCodes#ABSENT}, after printing a message if the user cannot see exit codes.
     */
    int absent(String message);

    /** Returns whether the user has asked for details with {@code --debug}. */
    boolean isDebug();

    /** Returns a new tree of all commands, for a command that runs or describes the others. */
    CommandTree newCommandTree(Streams streams, Stores stores);
}
