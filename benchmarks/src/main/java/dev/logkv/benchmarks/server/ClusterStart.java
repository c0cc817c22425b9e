package dev.logkv.benchmarks.server;

import dev.logkv.benchmarks.suite.Figures;
import dev.logkv.benchmarks.suite.Markdown;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import picocli.CommandLine.Option;

/**
 * The rate of writes on three new nodes, in consecutive windows that begin as soon as the cluster
 * has settled. Each system runs alone, because an idle JVM would use the pauses to compile.
 */
final class ClusterStart extends ClusterPart {

    private static final int KEYS = 100_000;
    private static final int VALUE_BYTES = 100;
    private static final int CONNECTIONS = 50;

    @Option(
            names = "--in-flight",
            paramLabel = "N,N",
            description = "Requests in flight, for each window.")
    private String inFlight = "1,1,1,1";

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "Duration of a window.")
    private double seconds = 5;

    @Option(names = "--rounds", paramLabel = "N", description = "New clusters of each system.")
    private int rounds = 3;

    @Override
    void validate() {
        requireRange("--rounds", rounds, 1, 1_000);
        requireRange("--seconds", seconds, 0.01, 3_600);
        requireRange(
                "--in-flight",
                Collections.max(depths()),
                1,
                Load.inFlightMax(VALUE_BYTES, CONNECTIONS));
    }

    @Override
    void measure(Sandbox sandbox, Markdown page) throws IOException, InterruptedException {
        List<ServerKind> kinds = available(sandbox, List.of(ServerKind.LOGKV, ServerKind.ETCD));
        var load = new Load(KEYS, VALUE_BYTES, CONNECTIONS, sandbox.timeout());
        var header = new ArrayList<>(List.of("writes/s"));
        for (int depth : depths()) {
            header.add(
                    "until "
                            + Figures.number(header.size() * seconds)
                            + " s, "
                            + depth
                            + " in flight");
        }
        var rows = new ArrayList<List<String>>(List.of(header));
        for (int round = 1; round <= rounds; round++) {
            for (ServerKind kind : kinds) {
                rows.add(measureRound(sandbox, kind, load));
                progress(String.join(" ", rows.getLast()));
            }
        }
        page.table(rows);
    }

    private List<String> measureRound(Sandbox sandbox, ServerKind kind, Load load)
            throws IOException, InterruptedException {
        List<Server> nodes;
        Server leader;
        if (kind == ServerKind.ETCD) {
            var etcd = EtcdCluster.start(this, sandbox);
            nodes = etcd.members();
            leader = etcd.leader();
        } else {
            LocalCluster cluster = found(sandbox, 1);
            nodes = cluster.nodes();
            leader = cluster.leader(0);
        }
        var targets = List.of(new Load.Target(leader.port(), ""));
        var row = new ArrayList<>(List.of(kind.title()));
        for (int depth : depths()) {
            Load.Result result = load.run(kind, targets, Workload.SET, depth, seconds);
            keep(kind.title() + ", window " + row.size(), result);
            row.add(Figures.number(result.rate()));
        }
        nodes.forEach(Server::kill);
        return row;
    }

    private List<Integer> depths() {
        return sequence("--in-flight", inFlight);
    }
}
