package dev.logkv.benchmarks.cluster;

import dev.logkv.benchmarks.server.Load;
import dev.logkv.benchmarks.server.Sandbox;
import dev.logkv.benchmarks.server.Server;
import dev.logkv.benchmarks.server.ServerKind;
import dev.logkv.benchmarks.suite.Figures;
import dev.logkv.benchmarks.suite.Markdown;
import dev.logkv.benchmarks.workload.Samples;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/**
 * Ends the leader of three nodes while a client writes one key at a time, and measures the longest
 * wait for an acknowledgement. The node is restarted before the next signal.
 */
final class Failover extends ClusterPart {

    private static final int VALUE_BYTES = 100;

    @Option(names = "--rounds", paramLabel = "N", description = "Signals of each kind.")
    private int rounds = 11;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "Writing before a signal.")
    private double seconds = 1;

    @Override
    public void validate() {
        requireRange("--rounds", rounds, 1, 1_000);
        requireRange("--seconds", seconds, 0.01, 3_600);
    }

    @Override
    public void measure(Sandbox sandbox, Markdown page) throws IOException, InterruptedException {
        available(sandbox, List.of(ServerKind.LOGKV));
        LocalCluster cluster = found(sandbox, 1);
        var rows = new ArrayList<List<String>>();
        rows.add(List.of("signal", "pause, ms", "writes read back", "client errors"));
        for (String signal : List.of("SIGKILL", "SIGTERM")) {
            // With one shard, any prefix will do.
            var target = new Load.Target(cluster.leader(0).port(), signal);
            try (var writer = new ShardWriter(cluster, target, VALUE_BYTES, sandbox.timeout())) {
                var pauses = new ArrayList<Double>();
                for (int round = 1; round <= rounds; round++) {
                    pauses.add(pauseMillis(cluster, writer, signal.equals("SIGKILL")));
                    keep(signal + ", pause ms", pauses.getLast());
                    progress(
                            signal + " " + round + ": " + Figures.number(pauses.getLast()) + " ms");
                }
                writer.verify();
                rows.add(
                        List.of(
                                signal,
                                Figures.spread(Samples.median(pauses), pauses),
                                Figures.number(writer.acknowledged()),
                                writer.errors().toString()));
            }
        }
        cluster.compareDigests();
        page.paragraph("Median and range of " + rounds + " signals. The replicas end equal.");
        page.table(rows);
    }

    private double pauseMillis(LocalCluster cluster, ShardWriter writer, boolean kills)
            throws IOException, InterruptedException {
        writer.start();
        Thread.sleep((long) (seconds * 1_000));
        Server leader = cluster.leader(0);
        writer.takeLongestPauseMillis();
        if (kills) {
            leader.kill();
        } else {
            leader.stop();
        }
        writer.stop();
        leader.start();
        cluster.awaitSettled();
        return writer.takeLongestPauseMillis();
    }
}
