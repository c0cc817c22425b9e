package dev.logkv.cli.cluster;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.server.spi.Topology;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code cluster split} command: runs a {@link Splitting}. */
@Command(
        name = "split",
        header = "Split the largest shards while the cluster serves.",
        sortOptions = false,
        description = {
            "Halves the slots of the largest shard, until there are N shards. Both halves stay on"
                    + " the same nodes; 'logkv cluster rebalance' then spreads them. All nodes must be up."
                    + " Shards cannot be merged again.",
            "After Ctrl-C, the current split finishes in the background; run the same command again to continue."
        },
        footer = {"", "Examples:", "  logkv cluster split --shards 8 --server db1:6379"})
final class SplitCommand implements Callable<Integer> {
    @Option(
            names = "--shards",
            required = true,
            paramLabel = "N",
            description = "The number of shards afterwards, at most 256.")
    private int shards;

    @Option(
            names = "--yes",
            description =
                    "Confirm the first split, which permanently disables commands across hash slots, databases other than 0, and Sentinel.")
    private boolean yes;

    @Mixin private TimeoutArgument timeout;
    @Mixin private ServerArguments server;

    @Override
    public Integer call() throws IOException {
        if (shards < 1 || shards > Topology.SHARDS_MAX) {
            throw CommandFailure.usage(
                    "--shards is " + shards + "; must be between 1 and " + Topology.SHARDS_MAX);
        }
        try (var cluster = ClusterConnection.of(server)) {
            return new Splitting(
                            new Watch(cluster, server.streams(), timeout.stallTimeout, Pace.REAL),
                            server.streams())
                    .run(shards, yes);
        }
    }
}
