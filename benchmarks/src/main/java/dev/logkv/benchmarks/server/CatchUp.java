package dev.logkv.benchmarks.server;

import dev.logkv.benchmarks.suite.Markdown;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Option;

/** Stops a follower, writes much data, and restarts it while a client keeps writing. */
final class CatchUp extends ClusterPart {

    private static final int VALUE_BYTES = 4_000;
    private static final Duration WRITE_PAUSE = Duration.ofMillis(5);

    /** The size of the Raft logs is sampled after each such step. */
    private static final int STEP_MEBIBYTES = 16;

    @Option(names = "--mebibytes", paramLabel = "N", description = "Data that the node misses.")
    private int mebibytes = 256;

    @Option(names = "--heap-mebibytes", paramLabel = "N", description = "Every node's -Xmx.")
    private int heapMebibytes = 256;

    @Override
    void validate() {
        requireRange("--mebibytes", mebibytes, 1, 1e6);
        requireRange("--heap-mebibytes", heapMebibytes, 64, 1e6);
    }

    @Override
    void measure(Sandbox sandbox, Markdown page) throws IOException, InterruptedException {
        available(sandbox, List.of(ServerKind.LOGKV));
        LocalCluster cluster = found(sandbox, 1, "-Xmx" + heapMebibytes + "m");
        Load.Target shard = cluster.targets().getFirst();
        var others = new ArrayList<>(cluster.nodes());
        Server absent = others.remove(others.getLast().port() == shard.port() ? 0 : REPLICAS - 1);
        absent.stop();
        try (var writer = new ShardWriter(cluster, shard, VALUE_BYTES, sandbox.timeout())) {
            write(writer, others, page);
            progress("catching up");
            writer.start(1, WRITE_PAUSE);
            int keysBefore = writer.acknowledged();
            long began = System.nanoTime();
            absent.start();
            cluster.awaitApplied();
            double seconds = secondsSince(began);
            cluster.awaitSettled();
            writer.stop();
            page.paragraph(
                    String.format(
                            Locale.ROOT,
                            "With a heap of %,d MiB, it caught up %.1f s after its start, during"
                                    + " which %,d writes were acknowledged. Longest pause: %,.0f ms."
                                    + " Client errors of the whole run: %s.",
                            heapMebibytes,
                            seconds,
                            writer.acknowledged() - keysBefore,
                            writer.takeLongestPauseMillis(),
                            ShardWriter.errors(List.of(writer))));
            progress("verifying");
            writer.verify();
        }
        cluster.compareDigests();
        page.paragraph("All acknowledged writes were read back, and the replicas are equal.");
    }

    private void write(ShardWriter writer, List<Server> nodes, Markdown page)
            throws IOException, InterruptedException {
        progress("writing " + mebibytes + " MiB");
        long began = System.nanoTime();
        long logBytesMax = 0;
        for (int left = mebibytes; left > 0; left -= STEP_MEBIBYTES) {
            writer.write((long) Math.min(left, STEP_MEBIBYTES) << 20);
            for (Server node : nodes) {
                node.checkAlive();
                logBytesMax = Math.max(logBytesMax, node.diskBytes("shards/0/raft"));
            }
        }
        page.paragraph(
                String.format(
                        Locale.ROOT,
                        "While a node was stopped, %,d MiB were written in %.1f s. The Raft log of"
                                + " the others peaked at %,.0f MiB.",
                        mebibytes,
                        secondsSince(began),
                        logBytesMax / MEBIBYTE));
    }
}
