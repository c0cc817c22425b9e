package dev.logkv.cli.cluster;

import dev.logkv.cli.console.Streams;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code cluster remove} command: runs a {@link Removal}. */
@Command(
        name = "remove",
        header = "Move a node's replicas to others, and remove it.",
        sortOptions = false,
        description = {
            "Waits until the node has left. If it is running, it then stops, and its directory can"
                    + " be deleted. It may also be down.",
            "Ctrl-C only ends the wait: the removal continues, and the same command waits again."
                    + " The exit code is 1 if no member matches NODE."
        },
        footer = {
            "",
            "Examples:",
            "  logkv cluster remove db3:6379 --server db1:6379",
            "  logkv cluster remove 5f0c41d2 --server db1:6379"
        })
final class RemoveCommand implements Callable<Integer> {

    @Parameters(
            index = "0",
            paramLabel = "NODE",
            description = "The node's HOST:PORT, or at least six digits of its id.")
    private String node;

    @Option(
            names = "--force",
            description =
                    "Allow fewer than three nodes to remain. The loss of any of them then stops the"
                            + " cluster.")
    private boolean force;

    @Option(names = "--cancel", description = "Cancel an unfinished removal, and keep the node.")
    private boolean cancel;

    @Mixin private TimeoutArgument timeout;
    @Mixin private ServerArguments server;

    @Override
    public Integer call() throws IOException {
        Streams streams = server.streams();
        try (var cluster = ClusterConnection.of(server)) {
            var watch = new Watch(cluster, streams, timeout.stallTimeout, Pace.REAL);
            var removal = new Removal(watch, streams);
            return cancel ? removal.cancel(node) : removal.run(node, force);
        }
    }
}
