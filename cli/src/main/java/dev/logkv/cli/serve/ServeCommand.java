package dev.logkv.cli.serve;

import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.option.StoreArguments;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** The {@code serve} command: runs a server until the process is told to stop. */
@Command(
        name = "serve",
        header = "Serve a store to Redis clients.",
        sortOptions = false,
        description = {
            "Creates the store if it does not exist. Runs until Ctrl-C or SIGTERM, then sends the"
                    + " pending replies, fsyncs the store and exits with 0. The log goes to standard"
                    + " error.",
            "Commands that only read, such as get, scan, stats and backup, work beside the server.",
            "With --cluster-peers, --cluster-init or --join, DIR becomes a node of a cluster, and"
                    + " keeps its host and"
                    + " ports from then on. SIGTERM first hands its shards over to other nodes. See"
                    + " also 'logkv cluster'.",
            "The heap is at most a quarter of the machine's or container's memory, and the limits"
                    + " for requests and memtables follow it. To change it, set LOGKV_JAVA_OPTIONS."
        },
        footer = {
            "",
            "Examples:",
            "  logkv serve data",
            "  logkv serve data --port 6380 --sync --http-port 9121",
            "  logkv serve data --bind 0.0.0.0 --password-file password.txt",
            "  logkv serve data --backup s3://bucket/orders --restore-if-empty",
            "  LOGKV_JAVA_OPTIONS=-Xmx2g logkv serve data",
            "  logkv serve node1 --port 7001 --cluster-peers \\",
            "      127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003"
        })
public final class ServeCommand implements Callable<Integer> {

    @ParentCommand private CommandContext context;
    @Spec private CommandSpec spec;
    @Mixin private ServeArguments arguments;
    @Mixin private StoreArguments store;

    @Override
    public Integer call() throws Exception {
        try (var stop = new StopSignal()) {
            return stop.exitWith(serve(stop));
        }
    }

    /** Reports a failure itself, because after a signal the process ends when this returns. */
    private int serve(StopSignal stop) throws Exception {
        try {
            ServerRun.run(arguments, store, context, stop);
            return ExitCodes.OK;
        } catch (IOException | RuntimeException e) {
            CommandLine command = spec.commandLine();
            return command.getExecutionExceptionHandler()
                    .handleExecutionException(e, command, command.getParseResult());
        }
    }
}
