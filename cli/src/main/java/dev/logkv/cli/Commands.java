package dev.logkv.cli;

import dev.logkv.cli.admin.CompactCommand;
import dev.logkv.cli.admin.DumpCommand;
import dev.logkv.cli.admin.FlushCommand;
import dev.logkv.cli.admin.RepairCommand;
import dev.logkv.cli.admin.StatsCommand;
import dev.logkv.cli.admin.VerifyCommand;
import dev.logkv.cli.backup.BackupCommand;
import dev.logkv.cli.backup.BackupsCommand;
import dev.logkv.cli.backup.CheckpointCommand;
import dev.logkv.cli.backup.RestoreCommand;
import dev.logkv.cli.cluster.ClusterCommand;
import dev.logkv.cli.command.CommandTree;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.data.BucketsCommand;
import dev.logkv.cli.data.CasCommand;
import dev.logkv.cli.data.DeleteCommand;
import dev.logkv.cli.data.DropCommand;
import dev.logkv.cli.data.GetCommand;
import dev.logkv.cli.data.IncrCommand;
import dev.logkv.cli.data.PutCommand;
import dev.logkv.cli.data.ScanCommand;
import dev.logkv.cli.demo.DemoCommand;
import dev.logkv.cli.export.ExportCommand;
import dev.logkv.cli.feed.ApplyCommand;
import dev.logkv.cli.feed.ChangesCommand;
import dev.logkv.cli.feed.WriteCommand;
import dev.logkv.cli.migrate.MigrateCommand;
import dev.logkv.cli.option.PasswordSource;
import dev.logkv.cli.option.PathConverter;
import dev.logkv.cli.serve.ServeCommand;
import dev.logkv.cli.shell.CompletionCommand;
import dev.logkv.cli.shell.ShellCommand;
import dev.logkv.cli.transfer.ImportCommand;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;

/** Lists the subcommands, and assembles them into a picocli command tree. */
public final class Commands implements CommandTree {

    /** All commands by name, in the order of the help. */
    private static final Map<String, Class<?>> COMMANDS = new LinkedHashMap<>();

    static {
        COMMANDS.put("demo", DemoCommand.class);
        COMMANDS.put("put", PutCommand.class);
        COMMANDS.put("get", GetCommand.class);
        COMMANDS.put("delete", DeleteCommand.class);
        COMMANDS.put("drop", DropCommand.class);
        COMMANDS.put("buckets", BucketsCommand.class);
        COMMANDS.put("cas", CasCommand.class);
        COMMANDS.put("incr", IncrCommand.class);
        COMMANDS.put("write", WriteCommand.class);
        COMMANDS.put("changes", ChangesCommand.class);
        COMMANDS.put("apply", ApplyCommand.class);
        COMMANDS.put("scan", ScanCommand.class);
        COMMANDS.put("import", ImportCommand.class);
        COMMANDS.put("export", ExportCommand.class);
        COMMANDS.put("shell", ShellCommand.class);
        COMMANDS.put("serve", ServeCommand.class);
        COMMANDS.put("cluster", ClusterCommand.class);
        COMMANDS.put("migrate", MigrateCommand.class);
        COMMANDS.put("stats", StatsCommand.class);
        COMMANDS.put("flush", FlushCommand.class);
        COMMANDS.put("compact", CompactCommand.class);
        COMMANDS.put("checkpoint", CheckpointCommand.class);
        COMMANDS.put("backup", BackupCommand.class);
        COMMANDS.put("backups", BackupsCommand.class);
        COMMANDS.put("restore", RestoreCommand.class);
        COMMANDS.put("verify", VerifyCommand.class);
        COMMANDS.put("repair", RepairCommand.class);
        COMMANDS.put("dump", DumpCommand.class);
        COMMANDS.put("completion", CompletionCommand.class);
    }

    private final RootCommand root;
    private final Failures failures;
    private final CommandLine model;

    private Commands(Streams streams, Stores stores, Map<String, Class<?>> commands) {
        root = new RootCommand(streams, stores, Commands::all);
        failures = new Failures(root);
        model = new CommandLine(root);
        // Add the subcommands first, because picocli applies the settings below only to subcommands
        // that are already added. Each gets its own CommandLine; otherwise picocli would ignore its
        // model transformer.
        commands.forEach((name, type) -> model.addSubcommand(name, new CommandLine(type)));
        PathConverter.register(model, name -> name);
        model.setExpandAtFiles(false) // a key may begin with '@'
                .setOut(
                        new PrintWriter(
                                new OutputStreamWriter(streams.out(), StandardCharsets.UTF_8)))
                .setErr(new PrintWriter(streams.err(), true, StandardCharsets.UTF_8))
                .setParameterExceptionHandler(failures)
                .setExecutionExceptionHandler(failures);
        if (guessesTerminal() && !streams.isColored()) {
            model.setColorScheme(Help.defaultColorScheme(Help.Ansi.OFF));
        }
    }

    /**
     * Returns whether picocli would take any output for a terminal, as it does on Windows with the
     * variables of Git Bash and Cygwin.
     */
    private static boolean guessesTerminal() {
        return System.getProperty("os.name").startsWith("Windows")
                && (System.getenv("TERM") != null || System.getenv("OSTYPE") != null);
    }

    /** Returns a tree with every command. */
    public static CommandTree all(Streams streams, Stores stores) {
        return new Commands(streams, stores, COMMANDS);
    }

    /**
     * Returns a tree with only the command that the first argument names, or with every command if
     * it names none. Reflecting on all of them takes longer than most commands run.
     */
    static CommandTree neededFor(String[] args, Streams streams, Stores stores) {
        String name = args.length == 0 ? "" : args[0];
        Class<?> command = COMMANDS.get(name);
        return new Commands(streams, stores, command == null ? COMMANDS : Map.of(name, command));
    }

    @Override
    public CommandLine model() {
        return model;
    }

    @Override
    public int execute(String... args) {
        try {
            checkDecoded(args);
            int exitCode = model.execute(args);
            root.streams().out().flush();
            return exitCode;
        } catch (RuntimeException | OutOfMemoryError e) {
            return report(e);
        }
    }

    @Override
    public int report(Throwable failure) {
        return failures.handle(failure);
    }

    @Override
    public void hideExitCodes() {
        root.hideExitCodes();
    }

    /**
     * Rejects arguments that contain U+FFFD, which the JVM substitutes for bytes it cannot decode.
     * Different keys, buckets or files would otherwise get the same name.
     */
    private static void checkDecoded(String... args) {
        for (String argument : args) {
            if (argument.indexOf('\ufffd') >= 0) {
                throw new IllegalArgumentException(
                        "the argument '"
                                + PasswordSource.hiddenInUrl(argument)
                                + "' has characters that the locale cannot decode: use a UTF-8 locale"
                                + " (LC_ALL=C.UTF-8), or --hex for keys and values");
            }
        }
    }
}
