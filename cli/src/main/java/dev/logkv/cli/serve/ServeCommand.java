package dev.logkv.cli.serve;

import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.config.Configuration;
import dev.logkv.cli.config.SettingsReport;
import dev.logkv.cli.option.OptionalDirectory;
import dev.logkv.cli.option.StoreArguments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Stack;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** The {@code serve} command: runs a server until the process is told to stop. */
@Command(
        name = "serve",
        header = "Serve a store to Redis clients.",
        sortOptions = false,
        modelTransformer = ServeCommand.Rows.class,
        description = {
            "Creates the store if it does not exist. Runs until Ctrl-C or SIGTERM, then sends the"
                    + " pending replies, fsyncs the store and exits with 0. The log goes to standard"
                    + " error.",
            "An option such as --max-disk 1G is also the variable LOGKV_MAX_DISK=1G, and the line 'max-disk 1G' in the file of --config. DIR is LOGKV_DIR or 'dir'. A flag overrides a variable, which overrides the file.",
            "Commands that only read, such as get, scan, stats and backup, work beside the server.",
            "With --cluster-peers, --cluster-init or --join, DIR becomes a node of a cluster, and"
                    + " keeps its host and"
                    + " ports from then on. SIGTERM first hands its shards over to other nodes. See"
                    + " also 'logkv cluster'.",
            "The heap is at most a quarter of the machine's or container's memory, and the limits"
                    + " for requests, memtables and scripts follow it. To change it, set LOGKV_JAVA_OPTIONS."
        },
        footer = {
            "",
            "Examples:",
            "  logkv serve data",
            "  logkv serve data --port 6380 --sync --http-port 9121",
            "  logkv serve --config logkv.conf --check",
            "  logkv serve data --bind 0.0.0.0 --password-file password.txt",
            "  logkv serve data --backup s3://bucket/orders --restore-if-empty",
            "  LOGKV_JAVA_OPTIONS=-Xmx2g logkv serve data",
            "  logkv serve node1 --port 7001 --cluster-peers \\",
            "      127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003"
        })
public final class ServeCommand implements Callable<Integer> {

    @ParentCommand private CommandContext context;
    @Spec private CommandSpec spec;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description =
                    "Read settings from this file, with a name and a value on each line. Default: the variable LOGKV_CONFIG, or none.")
    private @Nullable Path file;

    @Option(
            names = "--check",
            description =
                    "Check the settings, print them with their origins, and exit without serving.")
    private boolean checks;

    @Option(
            names = "--make-cache",
            description =
                    "Write caches of the server's classes into the installation, with which later servers start faster, and exit. Give no other option.")
    private boolean makesCache;

    @Option(
            names = "--as-redis-server",
            arity = "0..*",
            paramLabel = "ARGUMENT",
            parameterConsumer = Remainder.class,
            description =
                    "Take all further arguments as redis-server does, run scripts, and load Redis's files at the first start. The store is 'store' in Redis's directory.")
    private @Nullable List<String> redisArguments;

    private final StoreArguments store = new StoreArguments();

    /** Adds every {@link ServeOption} to the command, followed by the store's options. */
    static final class Rows implements IModelTransformer {
        @Override
        public CommandSpec transform(CommandSpec command) {
            List.of(ServeOption.values()).forEach(option -> option.addTo(command));
            var serve = (ServeCommand) command.userObject();
            command.addMixin("store", CommandSpec.forAnnotatedObject(serve.store));
            return new OptionalDirectory().transform(command);
        }
    }

    /** Gives an option all arguments that follow it. */
    static final class Remainder implements IParameterConsumer {
        @Override
        @SuppressWarnings("JdkObsolete") // picocli's signature
        public void consumeParameters(Stack<String> rest, ArgSpec option, CommandSpec command) {
            option.setValue(List.copyOf(rest.reversed()));
            rest.clear();
        }
    }

    @Override
    public Integer call() throws Exception {
        if (makesCache) {
            ServerLog.install(context.isDebug());
            CacheTraining.run();
            return ExitCodes.OK;
        }
        if (redisArguments != null
                && !ProcessTitle.eraseAfter("--as-redis-server")
                && redisArguments.stream()
                        .anyMatch(word ->
                                word.matches(
                                        "(?is)--(requirepass|password|user|masterauth)(\\s.*)?"))) {
            context.streams()
                    .say(
                            "warning: other users can see the password in the process list; use a configuration file or LOGKV_PASSWORD");
        }
        Configuration configuration =
                Configuration.apply(
                        spec.commandLine(),
                        file,
                        redisArguments,
                        System.getenv(),
                        context.streams());
        if (!configuration.has("dir")) {
            throw new ParameterException(
                    spec.commandLine(),
                    "Missing required parameter: 'DIR'; or set LOGKV_DIR, or 'dir' in the file of --config");
        }
        var arguments = new ServeArguments(spec, configuration.password(), configuration.redis());
        try (var stop = new StopSignal()) {
            return stop.exitWith(serve(arguments, configuration.report(), stop));
        }
    }

    /**
     * Runs the server, or only checks its settings, and returns the exit code. Failures are printed
     * here instead of thrown, because after a signal the process ends as soon as this method
     * returns.
     */
    private int serve(ServeArguments arguments, SettingsReport report, StopSignal stop)
            throws Exception {
        try {
            if (Files.isRegularFile(store.directory())) {
                throw CommandFailure.unusable(
                        store.directory()
                                + " is not a directory; if it is a configuration file, give it with --config");
            }
            if (checks) {
                MemoryPlan memory = ServerRun.check(arguments, store, context.streams());
                report.lines().forEach(context.streams().out()::line);
                context.streams().out().line("\n# " + memory.describe());
            } else {
                ServerRun.run(arguments, store, report.origins(), context, stop);
            }
            return ExitCodes.OK;
        } catch (IOException | RuntimeException e) {
            CommandLine command = spec.commandLine();
            int exitCode =
                    command.getExecutionExceptionHandler()
                            .handleExecutionException(e, command, command.getParseResult());
            report.originsOf(String.valueOf(e.getMessage()), exitCode == ExitCodes.USAGE)
                    .forEach(context.streams()::say);
            return exitCode;
        }
    }
}
