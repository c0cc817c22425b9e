package dev.logkv.cli.cluster;

import dev.logkv.cli.console.Streams;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code cluster rebalance} command: runs a {@link Rebalancing}. */
@Command(
        name = "rebalance",
        header = "Spread replicas and leaders evenly over the nodes.",
        sortOptions = false,
        description = {
            "Moves one replica or leader at a time while the cluster serves, until the nodes have"
                    + " about as much data, and as many leaders. Run it after adding nodes or splitting. All nodes must be up.",
            "After Ctrl-C, the current move finishes in the background; run the same command again to continue."
        },
        footer = {"", "Examples:", "  logkv cluster rebalance --server db1:6379"})
final class RebalanceCommand implements Callable<Integer> {

    @Mixin private TimeoutArgument timeout;
    @Mixin private ServerArguments server;

    @Override
    public Integer call() throws IOException {
        Streams streams = server.streams();
        try (var cluster = ClusterConnection.of(server)) {
            var watch = new Watch(cluster, streams, timeout.stallTimeout, Pace.REAL);
            return new Rebalancing(watch, streams).run();
        }
    }
}
