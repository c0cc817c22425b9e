package dev.logkv.cli.cluster;

import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code cluster recover} command: runs a {@link ShardRecovery}. */
@Command(
        name = "recover",
        header = "Restart a shard that has permanently lost its majority.",
        sortOptions = false,
        description = {
            "The shard continues from its most advanced running replica, and the other shards keep"
                    + " serving. Writes that only the lost replicas had are lost, and writes that were never"
                    + " acknowledged may appear.",
            "Make sure that the lost nodes are stopped, and not just unreachable. Recover shard 0 first."
        },
        footer = {"", "Examples:", "  logkv cluster recover --shard 3 --yes --server db1:6379"})
final class RecoverCommand implements Callable<Integer> {
    @Option(
            names = "--shard",
            required = true,
            paramLabel = "N",
            description = "The shard without a majority.")
    private int shard;

    @Option(names = "--yes", description = "Accept that acknowledged writes may be lost.")
    private boolean yes;

    @Mixin private TimeoutArgument timeout;
    @Mixin private ServerArguments server;

    @Override
    public Integer call() throws IOException {
        try (var cluster = ClusterConnection.of(server)) {
            return new ShardRecovery(
                            new Watch(cluster, server.streams(), timeout.stallTimeout, Pace.REAL),
                            server.streams())
                    .run(shard, yes);
        }
    }
}
