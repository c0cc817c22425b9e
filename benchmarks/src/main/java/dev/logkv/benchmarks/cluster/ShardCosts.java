package dev.logkv.benchmarks.cluster;

import dev.logkv.benchmarks.server.Load;
import dev.logkv.benchmarks.server.Sandbox;
import dev.logkv.benchmarks.server.Server;
import dev.logkv.benchmarks.server.ServerKind;
import dev.logkv.benchmarks.server.Workload;
import dev.logkv.benchmarks.suite.Figures;
import dev.logkv.benchmarks.suite.Markdown;
import dev.logkv.benchmarks.workload.Samples;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/**
 * Measures three nodes with different numbers of empty shards, so that each holds a replica of
 * every shard. A fourth node then joins without replicas: it only exchanges reports with its three
 * peers.
 */
final class ShardCosts extends ClusterPart {

    private static final int KEYS = 100_000;
    private static final int VALUE_BYTES = 100;
    private static final int CONNECTIONS = 48;
    private static final int IN_FLIGHT = 800;

    private static final Pattern SOCKET_BYTES = Pattern.compile("bytes_(?:sent|received):(\\d+)");
    private static final Pattern HEAP_BYTES = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

    @Option(names = "--shards", paramLabel = "N,N", description = "Shard counts, up to 48.")
    private String shards = "1,6,16";

    @Option(names = "--rounds", paramLabel = "N", description = "Runs of writes, after a warm-up.")
    private int rounds = 3;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "Duration of a run.")
    private double seconds = 3;

    @Option(names = "--idle-seconds", paramLabel = "SECONDS", description = "Duration of idling.")
    private double idleSeconds = 5;

    /** The values of each metric, in the order of the shard counts. */
    private final Map<String, List<Double>> metrics = new LinkedHashMap<>();

    @Override
    public void validate() {
        requireRange("--shards", counts().getLast(), 1, CONNECTIONS);
        requireRange("--rounds", rounds, 1, 1_000);
        requireRange("--seconds", seconds, 0.01, 3_600);
        requireRange("--idle-seconds", idleSeconds, 0.1, 3_600);
    }

    @Override
    public void measure(Sandbox sandbox, Markdown page) throws IOException, InterruptedException {
        available(sandbox, List.of(ServerKind.LOGKV));
        var load = new Load(KEYS, VALUE_BYTES, CONNECTIONS, sandbox.timeout());
        var rates =
                new ArrayList<>(
                        List.of(List.of("shards", "writes/s, " + IN_FLIGHT + " in flight")));
        for (int count : counts()) {
            try (LocalCluster cluster = found(sandbox, count)) {
                List<Server> nodes = List.copyOf(cluster.nodes());
                footprint(sandbox, nodes, "empty");
                var samples = new ArrayList<Double>();
                for (int round = 0; round <= rounds; round++) {
                    List<Load.Target> leaders = cluster.targets();
                    samples.add(
                            load.run(ServerKind.LOGKV, leaders, Workload.SET, IN_FLIGHT, seconds)
                                    .rate());
                }
                samples.removeFirst();
                rates.add(
                        List.of(
                                Integer.toString(count),
                                Figures.spread(Samples.median(samples), samples)));
                Thread.sleep(idleTime());
                idle(sandbox, nodes, "idle", nodes.size());
                footprint(sandbox, nodes, "after the writes");
                idle(sandbox, List.of(cluster.join()), "node without replicas, per peer", REPLICAS);
            }
        }
        page.paragraph("Means of the three nodes. Network bytes are TCP payload, in and out.");
        page.table(rows());
        page.table(rates);
    }

    private void footprint(Sandbox sandbox, List<Server> nodes, String state)
            throws IOException, InterruptedException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        var sums = new LinkedHashMap<String, Double>();
        for (Server node : nodes) {
            List<String> histogram = List.of(jcmd, Long.toString(node.pid()), "GC.class_histogram");
            long heapBytes = sum(HEAP_BYTES, sandbox.run(histogram, sandbox.timeout()));
            sums.merge("live heap, MiB", heapBytes / MEBIBYTE, Double::sum);
            sums.merge("anonymous memory, MiB", node.anonymousBytes() / MEBIBYTE, Double::sum);
            sums.merge("threads", (double) node.status("Threads"), Double::sum);
            sums.merge("file descriptors", (double) node.openFiles(), Double::sum);
            sums.merge("disk, MiB", node.diskBytes() / MEBIBYTE, Double::sum);
        }
        sums.forEach((name, sum) -> add(state + ": " + name, sum / nodes.size()));
    }

    private void idle(Sandbox sandbox, List<Server> nodes, String state, int divisor)
            throws IOException, InterruptedException {
        long bytes = networkBytes(sandbox, nodes);
        double cpuSeconds = Server.cpuSeconds(nodes);
        long began = System.nanoTime();
        Thread.sleep(idleTime());
        double scale = secondsSince(began) * divisor;
        add(state + ": CPU, ms/s", (Server.cpuSeconds(nodes) - cpuSeconds) * 1e3 / scale);
        add(state + ": network, bytes/s", (networkBytes(sandbox, nodes) - bytes) / scale);
    }

    private static long networkBytes(Sandbox sandbox, List<Server> nodes)
            throws IOException, InterruptedException {
        return sandbox.run(List.of("ss", "-HOtinp"), sandbox.timeout())
                .lines()
                .filter(line -> nodes.stream().anyMatch(n -> line.contains("pid=" + n.pid() + ",")))
                .mapToLong(line -> sum(SOCKET_BYTES, line))
                .sum();
    }

    private static long sum(Pattern number, String text) {
        return number.matcher(text)
                .results()
                .mapToLong(each -> Long.parseLong(each.group(1)))
                .sum();
    }

    private void add(String metric, double value) {
        metrics.computeIfAbsent(metric, _ -> new ArrayList<>()).add(value);
    }

    private List<List<String>> rows() {
        var header = new ArrayList<>(List.of("shards"));
        counts().forEach(count -> header.add(count.toString()));
        header.add("each further shard");
        int added = counts().getLast() - counts().getFirst();
        var rows = new ArrayList<List<String>>(List.of(header));
        metrics.forEach((name, values) -> {
            var row = new ArrayList<>(List.of(name));
            values.forEach(value -> row.add(Figures.number(value)));
            double growth = values.getLast() - values.getFirst();
            row.add(added == 0 ? "-" : Figures.number(growth / added));
            rows.add(row);
        });
        return rows;
    }

    private Duration idleTime() {
        return Duration.ofMillis((long) (idleSeconds * 1_000));
    }

    private List<Integer> counts() {
        return numbers("--shards", shards).stream().sorted().toList();
    }
}
