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

/** The {@code shell} command: opens a store and runs commands from a terminal or a pipe. */
@Command(
        name = "shell",
        header = "Run commands on a store that stays open.",
        description = {
            "Takes the same commands as the command line, without 'logkv' and the"
                    + " directory. Creates the store if it does not exist.",
            "On a terminal, the shell has line editing, TAB completion and a history,"
                    + " which is saved outside the store. With piped input, each line is a"
                    + " command, and the exit code is that of the first command that failed."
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
                        .encoding(StandardCharsets.UTF_8) // regardless of the locale
                        .dumb(true)
                        .nativeSignals(true)
                        .graphemeCluster(false)
                        .build()) {
            return shell.converse(terminal, HistoryFile.prepare(System.getenv()));
        }
    }
}
