package dev.logkv.cli.shell;

import dev.logkv.LogKV;
import dev.logkv.cli.admin.CompactCommand;
import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.CommandTree;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.option.CompressionArgument;
import dev.logkv.cli.option.PathConverter;
import dev.logkv.cli.option.StoreArguments;
import dev.logkv.cli.option.StoreDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Parameters;

/**
 * Adapts the command tree to the shell: binds it to the open store, hides the directory parameter,
 * removes commands that do not apply, and adds {@code help} and {@code exit}.
 */
final class ShellCommands {

    private final Path directory;
    private final CommandTree tree;
    private final CommandLine commands;
    private boolean isOver;

    ShellCommands(Path directory, LogKV db, Streams streams, CommandContext context) {
        this.directory = directory;
        tree = context.newCommandTree(streams, new OpenStore(db));
        commands = tree.model();
        PathConverter.register(commands, HomeDirectory::expand);
        CommandSpec spec = commands.setCommandName("").getCommandSpec();
        List.of("demo", "shell", "serve", "cluster", "migrate", "verify", "repair", "completion")
                .forEach(spec::removeSubcommand);
        commands.addSubcommand(new HelpCommand()).addSubcommand(new ExitCommand());
        commands.getSubcommands().values().forEach(ShellCommands::hideBeginning);
        spec.usageMessage()
                .customSynopsis("COMMAND ...")
                .description(new String[0])
                .exitCodeListHeading("")
                .exitCodeList(Map.of())
                .footer(
                        "",
                        "'help COMMAND' explains a command. Quotes and backslashes work as in sh.");
    }

    /** Configures the commands for a script. */
    void expectScript() {
        ScriptDefaults.set(commands);
    }

    /** Configures the commands for an interactive user, who does not see exit codes. */
    void expectPerson() {
        tree.hideExitCodes();
    }

    /** Runs a command and returns its exit code. */
    int run(List<String> words) {
        var arguments = new ArrayList<String>(words);
        CommandLine command = commands.getSubcommands().get(words.getFirst());
        if (command != null && takesDirectory(command.getCommandSpec())) {
            arguments.add(1, directory.toString());
        }
        return tree.execute(arguments.toArray(String[]::new));
    }

    /** Returns whether a command takes a key as its first argument. */
    boolean beginsWithKey(String name) {
        CommandLine command = commands.getSubcommands().get(name);
        return command != null
                && command.getCommandSpec().positionalParameters().stream()
                        .anyMatch(parameter -> parameter.paramLabel().equals("KEY"));
    }

    /** Returns whether {@code exit} has been run. */
    boolean isOver() {
        return isOver;
    }

    int report(Throwable failure) {
        return tree.report(failure);
    }

    CommandLine model() {
        return commands;
    }

    private static boolean takesDirectory(CommandSpec command) {
        return command.positionalParameters().stream().anyMatch(ShellCommands::isDirectory);
    }

    static boolean isDirectory(PositionalParamSpec parameter) {
        return parameter.paramLabel().equals(StoreDirectory.DIRECTORY);
    }

    /**
     * Removes from a command's help what the shell does not need: the directory, the options for
     * opening a store or reaching a server, and the word {@code logkv}. Hidden arguments are still
     * parsed.
     */
    private static void hideBeginning(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        for (PositionalParamSpec parameter : List.copyOf(spec.positionalParameters())) {
            if (isDirectory(parameter)) {
                spec.remove(parameter);
                spec.add(PositionalParamSpec.builder(parameter).hidden(true).build());
            }
        }
        var hidden = new ArrayList<>(List.of(StoreArguments.WAIT, CompressionArgument.COMPRESSION));
        hidden.addAll(CompactCommand.SERVER_OPTIONS);
        for (String name : hidden) {
            OptionSpec option = spec.findOption(name);
            if (option != null) {
                spec.remove(option);
                spec.add(OptionSpec.builder(option).hidden(true).build());
            }
        }
        // The root command has no name here, which would leave a stray space.
        command.getHelpSectionMap()
                .put(
                        UsageMessageSpec.SECTION_KEY_SYNOPSIS,
                        help -> help.synopsis(help.synopsisHeadingLength()).replaceFirst(" ", ""));
        spec.usageMessage()
                .footer(
                        Arrays.stream(spec.usageMessage().footer())
                                .filter(line -> !line.contains(" --server "))
                                .map(line -> line.replace(" data", ""))
                                .map(line -> line.replace("logkv ", ""))
                                .toArray(String[]::new));
    }

    /** Returns the shell's open store for any directory. */
    private record OpenStore(LogKV db) implements Stores, Stores.Session {

        @Override
        public Session open(Path ignored) {
            return this;
        }

        @Override
        public Session openExisting(Path ignored) {
            return this;
        }

        /** Keeps the store open after a command. */
        @Override
        public void close() {}
    }

    @Command(name = "help", description = "List the commands, or explain one of them.")
    private final class HelpCommand implements Callable<Integer> {

        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "COMMAND",
                description = "Command to explain.")
        private @Nullable String name;

        @Override
        public Integer call() {
            CommandLine wanted = name == null ? commands : commands.getSubcommands().get(name);
            if (wanted == null) {
                throw CommandFailure.usage("unknown command: " + name);
            }
            wanted.usage(commands.getOut());
            return CommandLine.ExitCode.OK;
        }
    }

    @Command(name = "exit", aliases = "quit", description = "Leave the shell.")
    private final class ExitCommand implements Callable<Integer> {

        @Override
        public Integer call() {
            isOver = true;
            return CommandLine.ExitCode.OK;
        }
    }
}
