package dev.logkv.benchmarks.server;

import dev.logkv.benchmarks.suite.Figures;
import dev.logkv.benchmarks.suite.Markdown;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import picocli.CommandLine.Option;

/** Adds two nodes to three with six shards, and rebalances, while a client writes to each shard. */
final class Growth extends ClusterPart {

    private static final int SHARDS = 6;
    private static final int NODES = 5;
    private static final int VALUE_BYTES = 1_000;
    private static final int BATCH_KEYS = 10;
    private static final Duration BATCH_PAUSE = Duration.ofMillis(20);

    @Option(names = "--mebibytes", paramLabel = "N", description = "Data before the growth.")
    private int mebibytes = 60;

    @Override
    void validate() {
        requireRange("--mebibytes", mebibytes, 1, 1e6);
    }

    @Override
    void measure(Sandbox sandbox, Markdown page) throws IOException, InterruptedException {
        available(sandbox, List.of(ServerKind.LOGKV));
        LocalCluster cluster = found(sandbox, SHARDS, "");
        progress("writing " + mebibytes + " MiB");
        var writers = new ArrayList<ShardWriter>();
        for (Load.Target shard : cluster.targets()) {
            writers.add(new ShardWriter(cluster, shard, VALUE_BYTES, sandbox.timeout()));
            writers.getLast().write(((long) mebibytes << 20) / SHARDS);
        }
        long keysBefore = keys(writers);
        writers.forEach(writer -> writer.start(BATCH_KEYS, BATCH_PAUSE));
        long began = System.nanoTime();
        while (cluster.nodes().size() < NODES) {
            cluster.join();
        }
        progress("rebalancing");
        cluster.rebalance();
        double seconds = secondsSince(began);
        double pauseMillis = 0;
        for (ShardWriter writer : writers) {
            writer.stop();
            pauseMillis = Math.max(pauseMillis, writer.takeLongestPauseMillis());
        }
        page.paragraph(
                String.format(
                        Locale.ROOT,
                        "With %,d MiB of data, joining and rebalancing took %.1f s, during which %,d"
                                + " writes were acknowledged. Longest pause of a shard: %,.0f ms."
                                + " Client errors: %s.",
                        mebibytes,
                        seconds,
                        keys(writers) - keysBefore,
                        pauseMillis,
                        ShardWriter.errors(writers)));
        page.table(shares(cluster, writers));
        progress("verifying");
        for (ShardWriter writer : writers) {
            writer.verify();
            writer.close();
        }
        cluster.compareDigests();
        page.paragraph(
                "All %s acknowledged writes were read back, and the replicas are equal."
                        .formatted(Figures.number((double) keys(writers))));
    }

    private static List<List<String>> shares(LocalCluster cluster, List<ShardWriter> writers)
            throws IOException, InterruptedException {
        var rows = new ArrayList<List<String>>();
        rows.add(List.of("node", "shards", "share of the data", "disk, MiB"));
        for (Server node : cluster.nodes()) {
            Set<Integer> shards = ClusterStatus.of(node).applied().keySet();
            double keys = (double) keys(shards.stream().map(writers::get).toList());
            rows.add(
                    List.of(
                            Integer.toString(rows.size()),
                            shards.toString(),
                            Figures.number(keys / keys(writers)),
                            Figures.number(node.diskBytes(".") / MEBIBYTE)));
        }
        return rows;
    }

    private static long keys(List<ShardWriter> writers) {
        return writers.stream().mapToLong(ShardWriter::acknowledged).sum();
    }
}
