package dev.logkv.benchmarks.cluster;

import dev.logkv.benchmarks.server.Load;
import dev.logkv.benchmarks.server.QuietRounds;
import dev.logkv.benchmarks.server.Sandbox;
import dev.logkv.benchmarks.server.Server;
import dev.logkv.benchmarks.server.ServerKind;
import dev.logkv.benchmarks.server.Workload;
import dev.logkv.benchmarks.suite.Figures;
import dev.logkv.benchmarks.suite.Markdown;
import dev.logkv.benchmarks.workload.Samples;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The rate of writes on three new nodes, in consecutive windows that begin as soon as the cluster
 * has settled, and then its {@link Handovers}. Each system runs alone, because an idle JVM would
 * use the pauses to compile.
 */
final class ClusterStart extends ClusterPart {

    private static final int KEYS = 100_000;
    private static final int VALUE_BYTES = 100;
    private static final int CONNECTIONS = 50;
    private static final Duration AFTER_HANDOVER = Duration.ofMillis(1_500);

    @Option(
            names = "--in-flight",
            paramLabel = "N,N",
            description = "Requests in flight, for each window.")
    private String inFlight = "1,1,1,1";

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "Duration of a window.")
    private double seconds = 5;

    @Option(names = "--rounds", paramLabel = "N", description = "New clusters of each system.")
    private int rounds = 3;

    @Option(names = "--handovers", paramLabel = "N", description = "Changes of leader in a round.")
    private int handovers = 6;

    @Mixin private QuietRounds quiet = new QuietRounds();

    private record Round(List<Load.Result> windows, List<Double> waitMillis) {}

    @Override
    public void validate() {
        requireRange("--rounds", rounds, 1, 1_000);
        requireRange("--handovers", handovers, 0, 1_000);
        quiet.validate();
        requireRange("--seconds", seconds, 0.01, 3_600);
        requireRange(
                "--in-flight",
                Collections.max(depths()),
                1,
                Load.inFlightMax(VALUE_BYTES, CONNECTIONS));
    }

    @Override
    public void measure(Sandbox sandbox, Markdown page) throws IOException, InterruptedException {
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
        var kept = new EnumMap<ServerKind, List<QuietRounds.Attempt<Round>>>(ServerKind.class);
        for (int round = 1; round <= rounds; round++) {
            for (ServerKind kind : kinds) {
                var attempt = quiet.run(() -> measureRound(sandbox, kind, load), this::progress);
                keep(kind.title(), attempt);
                kept.computeIfAbsent(kind, _ -> new ArrayList<>()).add(attempt);
                var row = new ArrayList<>(List.of(kind.title()));
                attempt.result().windows().forEach(each -> row.add(Figures.number(each.rate())));
                rows.add(row);
                progress(String.join(" ", row));
            }
        }
        page.table(rows);
        if (handovers > 0) {
            page.paragraph(
                    "One writer's longest wait at a handover. Cells are medians and ranges. "
                            + quiet.describe());
            page.table(waits(kept));
        }
    }

    private Round measureRound(Sandbox sandbox, ServerKind kind, Load load)
            throws IOException, InterruptedException {
        if (kind == ServerKind.ETCD) {
            return measureRound(
                    sandbox, kind, load, EtcdCluster.start(this, sandbox).writer(VALUE_BYTES));
        }
        LocalCluster cluster = found(sandbox, 1);
        var target = new Load.Target(cluster.leader(0).port(), "handover");
        try (var writer = new ShardWriter(cluster, target, VALUE_BYTES, sandbox.timeout())) {
            return measureRound(sandbox, kind, load, new Handovers.Shard(cluster, writer));
        }
    }

    private Round measureRound(Sandbox sandbox, ServerKind kind, Load load, Handovers.Group group)
            throws IOException, InterruptedException {
        var targets = List.of(new Load.Target(group.leader().port(), ""));
        var windows = new ArrayList<Load.Result>();
        for (int depth : depths()) {
            windows.add(load.run(kind, targets, Workload.SET, depth, seconds));
        }
        List<Double> waits =
                quiet.watch(() ->
                        Handovers.measure(group, handovers, AFTER_HANDOVER, sandbox.timeout()));
        group.nodes().forEach(Server::kill);
        return new Round(windows, waits);
    }

    private List<List<String>> waits(Map<ServerKind, List<QuietRounds.Attempt<Round>>> kept) {
        var rows = new ArrayList<List<String>>();
        rows.add(
                List.of(
                        "system",
                        "cold: to a node that has not led, ms",
                        "warm: to one that has, ms",
                        QuietRounds.PAUSE_COLUMN));
        int split = Math.min(handovers, Handovers.COLD);
        kept.forEach((kind, attempts) -> {
            var cold = new ArrayList<Double>();
            var warm = new ArrayList<Double>();
            var pauses = new ArrayList<Double>();
            for (QuietRounds.Attempt<Round> attempt : attempts) {
                cold.addAll(attempt.result().waitMillis().subList(0, split));
                warm.addAll(attempt.result().waitMillis().subList(split, handovers));
                pauses.add(attempt.pauseMillis());
            }
            rows.add(List.of(kind.title(), spread(cold), spread(warm), spread(pauses)));
        });
        return rows;
    }

    private static String spread(List<Double> values) {
        return values.isEmpty() ? "-" : Figures.spread(Samples.median(values), values);
    }

    private List<Integer> depths() {
        return sequence("--in-flight", inFlight);
    }
}
