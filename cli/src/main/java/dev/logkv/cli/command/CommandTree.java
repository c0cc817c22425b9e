package dev.logkv.cli.command;

import picocli.CommandLine;

/** The {@code logkv} command and its subcommands, bound to streams and stores. Not thread-safe. */
public interface CommandTree {

    /** Returns picocli's model of the commands, which the caller may adapt. */
    CommandLine model();

    /** Runs a command line and returns its exit code. Failures are reported, not thrown. */
    int execute(String... args);

    /** Reports a failure on standard error and returns its exit code. */
    int report(Throwable failure);

    /** Makes commands print a message where they would only return {@link ExitCodes#ABSENT}. */
    void hideExitCodes();
}
