package dev.logkv.cli.shell;

import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.option.StoreArguments;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParentCommand;

/** Runs commands on a store that stays open, typed by a person or read from a pipe. */
@Command(
        name = "shell",
        header = "Run commands on a store that stays open.",
        description = {
            "The commands are the same as on the command line, but without 'logkv' and without the"
                    + " directory. The store is created if it does not exist.",
            "On a terminal, you can edit lines, TAB completes words, and the history is kept for"
                    + " the next time, outside the store. If the input comes from a pipe, each line"
                    + " is a command, and the exit code is that of the first command that failed."
        },
        footer = {
            "",
            "Examples:",
            "  logkv shell data",
            "  echo 'scan --bucket prices' | logkv shell data"
        })
public final class ShellCommand implements Callable<Integer> {

    @ParentCommand private CommandContext context;
    @Mixin private StoreArguments store;

    @Override
    public Integer call() throws IOException {
        try (Stores.Session session = store.open()) {
            var shell = new Shell(store.directory(), session.db(), context);
            return context.streams().isInteractive()
                    ? converse(shell)
                    : shell.runScript(new ScriptLines(context.streams().in()));
        }
    }

    private static int converse(Shell shell) throws IOException {
        try (Terminal terminal =
                TerminalBuilder.builder()
                        .system(true)
                        .encoding(StandardCharsets.UTF_8) // as everything else, in any locale
                        .dumb(true)
                        .nativeSignals(true)
                        .graphemeCluster(false)
                        .build()) {
            return shell.converse(terminal, HistoryFile.prepare(System.getenv()));
        }
    }
}
