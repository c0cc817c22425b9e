package dev.logkv.cli.cluster;

import dev.logkv.cli.console.Streams;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code cluster move-leader} command: runs a {@link LeaderMove}. */
@Command(
        name = "move-leader",
        header = "Make a node the leader of a shard.",
        sortOptions = false,
        description =
                "The node must have a replica of the shard. It remains the preferred leader, so it leads"
                        + " again after a restart. The exit code is 1 if no member matches NODE.",
        footer = {
            "",
            "Examples:",
            "  logkv cluster move-leader db2:6379 --server db1:6379",
            "  logkv cluster move-leader 5f0c41d2 --shard 3 --server db1:6379"
        })
final class MoveLeaderCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "NODE",
            description = "The new leader's HOST:PORT, or at least six digits of its id.")
    private String node;

    @Option(
            names = "--shard",
            paramLabel = "N",
            description = "The shard. Needed if the cluster has several.")
    private @Nullable Integer shard;

    @Mixin private TimeoutArgument timeout;
    @Mixin private ServerArguments server;

    @Override
    public Integer call() throws IOException {
        Streams streams = server.streams();
        try (var cluster = ClusterConnection.of(server)) {
            var watch = new Watch(cluster, streams, timeout.stallTimeout, Pace.REAL);
            return new LeaderMove(watch, streams).run(node, shard);
        }
    }
}
