package dev.logkv.cli.shell;

import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.ExitCodes;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParentCommand;

/** The {@code completion} command: prints a completion script for bash and zsh. */
@Command(
        name = "completion",
        header = "Print a completion script for bash and zsh.",
        description = "Source it in the current shell, or install it for all new ones.",
        footer = {
            "",
            "Examples:",
            "  source <(logkv completion)",
            "  logkv completion > ~/.local/share/bash-completion/completions/logkv"
        })
public final class CompletionCommand implements Callable<Integer> {

    @ParentCommand private CommandContext context;

    @Override
    public Integer call() {
        CommandLine all = context.newCommandTree(context.streams(), context.stores()).model();
        context.streams().out().line(AutoComplete.bash("logkv", all));
        context.streams().out().flush();
        return ExitCodes.OK;
    }
}
