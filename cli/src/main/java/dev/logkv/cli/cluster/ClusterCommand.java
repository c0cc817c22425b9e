package dev.logkv.cli.cluster;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code cluster} command, which only groups its subcommands. */
@Command(
        name = "cluster",
        header = "Inspect or change a cluster.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            StatusCommand.class,
            RemoveCommand.class,
            RebalanceCommand.class,
            SplitCommand.class,
            MoveLeaderCommand.class,
            RecoverCommand.class
        },
        description =
                "Connects to the client port of any node. 'logkv serve' creates a cluster, and adds"
                        + " nodes to it, with --cluster-peers.",
        footer = {
            "",
            "Examples:",
            "  logkv cluster status --server db1:6379",
            "  logkv cluster remove db3:6379 --server db1:6379",
            "  logkv cluster rebalance --server db1:6379"
        })
public final class ClusterCommand implements Runnable {

    @Spec private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "no command given: status, remove, rebalance, split, move-leader or recover");
    }
}
