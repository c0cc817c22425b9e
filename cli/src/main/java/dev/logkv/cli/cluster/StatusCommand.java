package dev.logkv.cli.cluster;

import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.console.Output;
import dev.logkv.cli.console.Style;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code cluster status} command: prints the members, the shards and any warnings. */
@Command(
        name = "status",
        header = "Print the members and shards, with warnings.",
        sortOptions = false,
        description = {
            "Shows one node's view of the cluster, which may be a few seconds old. A replica's lag is"
                    + " the number of log entries that it is behind the leader.",
            "Healthy means that every replica keeps up, so that any one node may stop.",
            "The exit code is 0 if the cluster is healthy, 1 if there are warnings, and 4 if a"
                    + " shard has no leader or the node cannot be asked."
        },
        footer = {
            "",
            "Examples:",
            "  logkv cluster status --server db1:6379",
            "  logkv cluster status --server db1:6379 --password-file password.txt --json"
        })
final class StatusCommand implements Callable<Integer> {

    @Mixin private ServerArguments server;

    @Option(names = "--json", description = "Print the status as one JSON object.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        ClusterStatus status;
        try (var cluster = ClusterConnection.of(server)) {
            status = cluster.status();
        }
        Output out = server.streams().out();
        if (json) {
            out.line(StatusJson.of(status));
        } else {
            StatusText.lines(status, Style.of(server.streams())).forEach(out::line);
        }
        out.flush();
        return switch (status.diagnose().verdict()) {
            case HEALTHY -> ExitCodes.OK;
            case DEGRADED -> ExitCodes.ABSENT;
            case UNAVAILABLE -> ExitCodes.UNUSABLE;
        };
    }
}
