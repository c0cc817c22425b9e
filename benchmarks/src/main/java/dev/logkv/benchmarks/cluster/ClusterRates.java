package dev.logkv.benchmarks.cluster;

import dev.logkv.benchmarks.server.Load;
import dev.logkv.benchmarks.server.Poll;
import dev.logkv.benchmarks.server.RateTable;
import dev.logkv.benchmarks.server.Sandbox;
import dev.logkv.benchmarks.server.Server;
import dev.logkv.benchmarks.server.ServerKind;
import dev.logkv.benchmarks.server.Workload;
import dev.logkv.benchmarks.suite.Figures;
import dev.logkv.benchmarks.suite.Markdown;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import picocli.CommandLine.Option;

/**
 * Writes and linearizable reads on three LogKV nodes and three etcd members, in turn. The other
 * cluster idles meanwhile, since suspending it would cause elections.
 */
final class ClusterRates extends ClusterPart {

    private static final List<Workload> WORKLOADS = List.of(Workload.SET, Workload.GET);
    private static final Duration SETTLE_LIMIT = Duration.ofMillis(500);

    @Option(names = "--in-flight", paramLabel = "N,N", description = "Requests in flight.")
    private String inFlight = "1,50,800";

    @Option(names = "--connections", paramLabel = "N", description = "Connections, at most.")
    private int connections = 50;

    @Option(names = "--keys", paramLabel = "N", description = "Keys, of 16 bytes each.")
    private int keys = 100_000;

    @Option(names = "--value-bytes", paramLabel = "N", description = "Size of a value.")
    private int valueBytes = 100;

    @Option(names = "--rounds", paramLabel = "N", description = "Measured rounds.")
    private int rounds = 3;

    @Option(names = "--warm-up-rounds", paramLabel = "N", description = "Discarded rounds.")
    private int warmUpRounds = 1;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "Duration of a run.")
    private double seconds = 2;

    @Option(names = "--follower-reads", description = "Sends the reads to a follower.")
    private boolean readsFromFollower;

    private record Contender(ServerKind kind, List<Server> nodes, Poll.Probe<Server> leader) {
        Load.Target target() throws IOException, InterruptedException {
            return new Load.Target(Objects.requireNonNull(leader.run()).port(), "");
        }

        Load.Target follower() throws IOException, InterruptedException {
            int port = nodes.get((nodes.indexOf(leader.run()) + 1) % nodes.size()).port();
            return new Load.Target(port, "", true);
        }
    }

    @Override
    public void validate() {
        requireRange("--connections", connections, 1, 1_000);
        requireRange("--keys", keys, 1, 1e6);
        requireRange("--value-bytes", valueBytes, 1, 2_048);
        requireRange("--rounds", rounds, 1, 1_000);
        requireRange("--warm-up-rounds", warmUpRounds, 0, 1_000);
        requireRange("--seconds", seconds, 0.01, 3_600);
        requireRange(
                "--in-flight",
                Collections.max(depths()),
                1,
                Load.inFlightMax(valueBytes, connections));
    }

    @Override
    public void measure(Sandbox sandbox, Markdown page) throws IOException, InterruptedException {
        List<ServerKind> kinds = available(sandbox, List.of(ServerKind.LOGKV, ServerKind.ETCD));
        var contenders = new ArrayList<Contender>();
        LocalCluster cluster = found(sandbox, 1);
        contenders.add(new Contender(ServerKind.LOGKV, cluster.nodes(), () -> cluster.leader(0)));
        if (kinds.contains(ServerKind.ETCD)) {
            var etcd = EtcdCluster.start(this, sandbox);
            contenders.add(new Contender(ServerKind.ETCD, etcd.members(), etcd::leader));
        }
        var load = new Load(keys, valueBytes, connections, sandbox.timeout());
        for (Contender contender : contenders) {
            load.fill(contender.kind(), contender.target(), Load.inFlightMax(valueBytes, 1));
        }
        var servers = new RateTable(kinds);
        var client = new RateTable(kinds);
        try {
            for (int round = 1 - warmUpRounds; round <= rounds; round++) {
                for (int depth : depths()) {
                    for (Workload workload : WORKLOADS) {
                        for (Contender contender : contenders) {
                            var cell = new RateTable.Cell(depth, workload, contender.kind());
                            measureRound(load, contender, cell, round, servers, client);
                        }
                    }
                }
                Collections.rotate(contenders, 1);
            }
        } finally {
            report(servers, client, page);
        }
    }

    /** Measures a cell once. Rounds below 1 are the warm-up. */
    private void measureRound(
            Load load,
            Contender contender,
            RateTable.Cell cell,
            int round,
            RateTable servers,
            RateTable client)
            throws IOException, InterruptedException {
        boolean usesFollower = readsFromFollower && cell.workload() == Workload.GET;
        List<Load.Target> asked = List.of(usesFollower ? contender.follower() : contender.target());
        double cpuBefore = Server.cpuSeconds(contender.nodes());
        var result = load.run(cell.server(), asked, cell.workload(), cell.pipeline(), seconds);
        for (Server node : contender.nodes()) {
            node.settle(SETTLE_LIMIT);
        }
        double cpuMicros =
                (Server.cpuSeconds(contender.nodes()) - cpuBefore) * 1e6 / result.requests();
        progress(
                "%s, %s in flight, %s, %s: %s/s, %s CPU us each"
                        .formatted(
                                round < 1 ? "warm-up" : "round " + round,
                                cell.pipeline(),
                                cell.workload(),
                                cell.server().title(),
                                Figures.number(result.rate()),
                                Figures.number(cpuMicros)));
        if (round >= 1) {
            var sample = new RateTable.Sample(result.rate(), cpuMicros);
            keep(cell.name(), sample);
            servers.add(cell, sample);
            client.add(cell, new RateTable.Sample(0, result.cpuMicros()));
        }
    }

    private void report(RateTable servers, RateTable client, Markdown page) {
        page.paragraph(
                String.format(
                        Locale.ROOT,
                        "Connections: up to %d; keys: %,d; value bytes: %,d; each run: %s s; rounds: %d."
                                + " Cells are medians and ranges.",
                        connections,
                        keys,
                        valueBytes,
                        seconds,
                        rounds));
        page.table(RateTable.join("in flight", depths(), n -> servers.rates(n, WORKLOADS)));
        page.paragraph("CPU time of the three nodes:");
        page.table(RateTable.join("in flight", depths(), n -> servers.cpu(n, WORKLOADS)));
        page.paragraph("CPU time of the client:");
        page.table(RateTable.join("in flight", depths(), n -> client.cpu(n, WORKLOADS)));
    }

    private List<Integer> depths() {
        return numbers("--in-flight", inFlight);
    }
}
