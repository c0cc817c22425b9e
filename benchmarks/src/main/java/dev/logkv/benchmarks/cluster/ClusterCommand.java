package dev.logkv.benchmarks.cluster;

import static dev.logkv.benchmarks.server.ServerCommand.add;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The parent of the cluster benchmarks. */
@Command(name = "cluster", description = "A cluster of local nodes, beside etcd.")
public final class ClusterCommand {

    @Option(names = "--help", usageHelp = true, description = "Shows this help.")
    boolean help;

    private ClusterCommand() {}

    /** Returns the command with its parts. */
    public static CommandLine commandLine() {
        var cluster = new CommandLine(new ClusterCommand());
        add(cluster, "rates", new ClusterRates(), "Writes and linearizable reads, beside etcd.");
        add(
                cluster,
                "start",
                new ClusterStart(),
                "Writes and handovers on new nodes, beside etcd.");
        add(cluster, "latency", new ClusterLatency(), "Latency at a fixed rate, and a handover.");
        add(cluster, "failover", new Failover(), "The pause of writes when the leader ends.");
        add(cluster, "costs", new ShardCosts(), "The costs of a replica and of a peer.");
        return cluster;
    }
}
