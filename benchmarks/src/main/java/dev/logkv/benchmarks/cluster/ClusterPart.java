package dev.logkv.benchmarks.cluster;

import dev.logkv.benchmarks.server.Part;
import dev.logkv.benchmarks.server.Sandbox;
import dev.logkv.benchmarks.server.Server;
import dev.logkv.benchmarks.server.ServerKind;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Option;

/** A benchmark of a cluster. Its nodes inherit {@code LOGKV_JAVA_OPTIONS}. */
public abstract class ClusterPart extends Part {

    public static final int REPLICAS = 3;

    private static final String JAVA_OPTIONS = "LOGKV_JAVA_OPTIONS";

    @Option(names = "--etcd", paramLabel = "PROGRAM", description = "etcd.")
    private String etcd = "etcd";

    @Option(
            names = "--java-options",
            paramLabel = "OPTIONS",
            description = "JVM options of the nodes.")
    private String nodeOptions = "";

    @Override
    public String peerProgram(ServerKind kind) {
        return etcd;
    }

    /** Starts three nodes, and waits until each shard has three replicas and leaders are spread. */
    public final LocalCluster found(Sandbox sandbox, int shards)
            throws IOException, InterruptedException {
        progress("starting LogKV; shards: " + shards);
        String options = System.getenv().getOrDefault(JAVA_OPTIONS, "") + " " + nodeOptions;
        var cluster =
                new LocalCluster(sandbox, program(ServerKind.LOGKV), () -> node(sandbox, options));
        cluster.found(shards);
        return cluster;
    }

    private Server node(Sandbox sandbox, String options) throws IOException {
        List<String> prefix = List.of("env", JAVA_OPTIONS + "=" + options);
        Server node = server(sandbox, ServerKind.LOGKV, false, prefix);
        node.addArguments("--raft-port", Integer.toString(nextPort()));
        return node;
    }
}
