package dev.logkv.benchmarks.cluster;

import dev.logkv.benchmarks.server.Connection;
import dev.logkv.benchmarks.server.Latencies;
import dev.logkv.benchmarks.server.LatencyTable;
import dev.logkv.benchmarks.server.PacedLoad;
import dev.logkv.benchmarks.server.Pacing;
import dev.logkv.benchmarks.server.Sandbox;
import dev.logkv.benchmarks.server.Server;
import dev.logkv.benchmarks.server.ServerKind;
import dev.logkv.benchmarks.suite.Markdown;
import dev.logkv.benchmarks.workload.Trees;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import picocli.CommandLine.Mixin;

/**
 * Measures latency at a fixed rate on three new nodes with one shard. After the run, the load
 * continues while the leader hands over to a node that has only followed.
 */
public final class ClusterLatency extends ClusterPart {

    private static final int HANDOVER_SECONDS = 3;

    /** The leader learns of the request, and begins the handover, within this time. */
    private static final int HANDOVER_DELAY_SECONDS_MAX = 5;

    /** The client connects before its schedule starts, and the run must end before the handover. */
    private static final Duration CONNECT_TIME = Duration.ofMillis(250);

    private static final String HANDOVER = HANDOVER_SECONDS + " s after a handover";

    @Mixin private Pacing pacing = new Pacing(2_000);

    @Override
    public void validate() {
        pacing.validate();
    }

    @Override
    public void measure(Sandbox sandbox, Markdown page) throws IOException, InterruptedException {
        available(sandbox, List.of(ServerKind.LOGKV));
        progress("warming up the client");
        pacing.warmUp(sandbox.timeout());
        var table = new LatencyTable();
        try {
            for (int round = 1; round <= pacing.rounds(); round++) {
                progress("round " + round);
                Pacing.Round result =
                        pacing.quietRound(() -> measureRound(sandbox), this::progress);
                keep(ServerKind.LOGKV.title(), result);
                table.add(ServerKind.LOGKV, result);
            }
        } finally {
            if (!table.isEmpty()) {
                var rows = new ArrayList<>(table.percentiles());
                rows.add(table.ratios(HANDOVER, Pacing.LATER));
                page.paragraph(pacing.describe());
                page.table(rows);
                page.paragraph("CPU time and memory are sums over the three nodes:");
                page.table(table.costs());
            }
        }
    }

    private Pacing.Round measureRound(Sandbox sandbox) throws IOException, InterruptedException {
        PacedLoad load =
                pacing.client(HANDOVER_DELAY_SECONDS_MAX + HANDOVER_SECONDS, sandbox.timeout());
        LocalCluster cluster = found(sandbox, 1);
        var nodes = new ArrayList<>(cluster.nodes());
        Collections.swap(nodes, 0, nodes.indexOf(cluster.leader(0)));
        Server successor = nodes.getLast();
        Pacing.Measured measured = runWithHandover(load, nodes, successor);
        if (!cluster.leader(0).equals(successor)) {
            throw new IOException("the chosen node does not lead after the handover");
        }
        cluster.compareDigests();
        cluster.close();
        for (Server node : nodes) {
            Trees.delete(node.directory());
        }
        measured.round()
                .periods()
                .put(HANDOVER, afterHandover(measured.result(), pacing.seconds(), pacing.rate()));
        return measured.round();
    }

    /** Sends the command of {@code logkv cluster move-leader}, whose JVM would slow the nodes. */
    private Pacing.Measured runWithHandover(PacedLoad load, List<Server> nodes, Server successor)
            throws IOException, InterruptedException {
        String id = LocalCluster.statusOf(successor).self();
        try (Connection connection = nodes.getFirst().connect()) {
            var request =
                    new FutureTask<>(() -> {
                        Thread.sleep(CONNECT_TIME.plusSeconds(pacing.seconds()));
                        return connection.call("CLUSTER", "MOVELEADER", "0", id);
                    });
            Thread.ofPlatform().daemon().start(request);
            try {
                Pacing.Measured measured = pacing.run(load, nodes);
                request.get();
                return measured;
            } catch (ExecutionException e) {
                throw new IOException("the handover was refused: " + e.getCause(), e);
            } finally {
                request.cancel(true);
            }
        }
    }

    /**
     * Returns the period after a handover that was requested at this second. The old leader holds
     * its requests during the handover, and then redirects them. The period begins with the first
     * of these, so it includes that pause. An overloaded leader also holds much older requests.
     */
    public static Latencies.Percentiles afterHandover(PacedLoad.Result result, int second, int rate)
            throws IOException {
        return result.refused().stream()
                .filter(request -> result.latencies().endSeconds(request) >= second)
                .filter(request -> request <= (second + HANDOVER_DELAY_SECONDS_MAX) * rate)
                .mapToObj(request -> result.latencies().from(request, HANDOVER_SECONDS))
                .findFirst()
                .orElseThrow(() ->
                        new IOException(
                                "the handover did not begin within "
                                        + HANDOVER_DELAY_SECONDS_MAX
                                        + " s"));
    }
}
