package dev.logkv.benchmarks.suite;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;

/**
 * Compares LogKV's results with its performance targets: minimum throughput ratios to the peers in
 * the same run, and upper limits for metrics that do not depend on a peer.
 */
final class Targets {

    private static final String LOGKV = "logkv";

    /** The pure-Java peers; the fastest of them is compared. */
    private static final List<String> BEST_OF = List.of("mvstore", "mapdb", "xodus", "leveldb");

    /** The faster variant is compared. BlobDB runs only with large values. */
    private static final List<String> ROCKSDB = List.of("rocksdb", "rocksdb-blob");

    /** The minimum ratios to RocksDB, LMDB, the best pure-Java peer and Chronicle Map. */
    private record Target(
            List<String> workloads, double rocksdb, double lmdb, double best, double chronicle) {}

    private static final double NONE = 0;

    private static final List<Target> TARGETS =
            List.of(
                    new Target(List.of("fillrandom"), 10, 6, 8, 1.8),
                    new Target(List.of("overwrite"), 12, 10, 10, 2.5),
                    new Target(List.of("readrandom", "readrandom-2"), 7, 2.5, 2.5, 1),
                    new Target(List.of("readmissing"), 6, 8, 2, 1),
                    new Target(List.of("readseq", "readreverse"), 8, 4, 2, NONE),
                    new Target(List.of("seek+50"), 5, 2, 1.8, NONE),
                    new Target(List.of("ycsb-a", "ycsb-f"), 8, 8, 8, 1),
                    new Target(List.of("ycsb-b", "ycsb-c", "ycsb-d"), 6, 3, 4, 1),
                    new Target(List.of("ycsb-e"), 5, 2, 2, NONE),
                    new Target(List.of("syncput-1"), 1.2, 2, 1.2, NONE),
                    new Target(List.of("syncput-8"), 2, 8, 4, NONE),
                    new Target(List.of("1k-fill", "4k-fill", "64k-fill"), 5, 3, 5, NONE),
                    new Target(
                            List.of("1k-overwrite", "4k-overwrite", "64k-overwrite"),
                            5,
                            2,
                            5,
                            NONE),
                    new Target(List.of("larger-get"), 1.2, 1, 2, NONE),
                    new Target(List.of("larger-put"), 6, 10, 2, NONE),
                    new Target(List.of("sustained"), 8, 5, 5, NONE));

    /** An upper limit for a metric. */
    private record Limit(String workload, String figure, double most) {}

    private static final List<Limit> LIMITS =
            List.of(
                    new Limit("sustained", "written / put", 3),
                    new Limit("sustained", "disk / live, settled", 1.3),
                    new Limit("sustained", "disk / live, most", 3),
                    new Limit("sustained", "longest stall ms, less the machine's", 20),
                    new Limit("cost after 1k-overwrite", "written / put", 1.8),
                    new Limit("cost after 1k-overwrite", "disk / live", 1.5),
                    new Limit("cost after 4k-overwrite", "written / put", 1.8),
                    new Limit("cost after 4k-overwrite", "disk / live", 1.5),
                    new Limit("cost after 64k-overwrite", "written / put", 1.8),
                    new Limit("cost after 64k-overwrite", "disk / live", 1.5),
                    new Limit("resident memory", "resident MB", 268));

    private static final long JAR_BYTES_MAX = 1 << 20;

    private final Results results;

    Targets(Results results) {
        this.results = results;
    }

    /** Returns table rows with "result of target" in each cell; misses are bold. */
    List<List<String>> ratios() {
        var rows = new ArrayList<List<String>>();
        rows.add(
                List.of(
                        "workload",
                        "RocksDB",
                        "LMDB",
                        "best of MVStore, MapDB, Xodus, LevelDB",
                        "Chronicle Map"));
        for (Target target : TARGETS) {
            for (String workload : target.workloads) {
                if (results.rate(LOGKV, workload).isPresent()) {
                    rows.add(
                            List.of(
                                    workload,
                                    cell(workload, ROCKSDB, target.rocksdb),
                                    cell(workload, List.of("lmdb"), target.lmdb),
                                    cell(workload, BEST_OF, target.best),
                                    cell(workload, List.of("chronicle"), target.chronicle)));
                }
            }
        }
        return rows;
    }

    private String cell(String workload, List<String> peers, double target) {
        OptionalDouble best =
                peers.stream()
                        .map(peer -> results.rate(peer, workload))
                        .filter(OptionalDouble::isPresent)
                        .mapToDouble(OptionalDouble::getAsDouble)
                        .max();
        if (best.isEmpty()) {
            return "-";
        }
        double reached = results.rate(LOGKV, workload).orElse(0) / best.getAsDouble();
        boolean smaller = peers.stream().anyMatch(p -> results.isOnSmallerStore(p, workload));
        String mark = smaller || results.isOnSmallerStore(LOGKV, workload) ? " \\*\\*" : "";
        if (target == NONE) {
            return String.format(Locale.ROOT, "%.2f", reached) + mark;
        }
        return cell(reached, target, reached >= target) + mark;
    }

    /** Returns table rows for the upper limits. */
    List<List<String>> limits(long jarBytes) {
        var rows = new ArrayList<List<String>>();
        rows.add(List.of("metric", "result of upper limit"));
        for (Limit limit : LIMITS) {
            OptionalDouble figure = results.figure(LOGKV, limit.workload, limit.figure);
            if (figure.isPresent()) {
                double reached = figure.getAsDouble();
                rows.add(
                        List.of(
                                limit.workload + ": " + limit.figure,
                                cell(reached, limit.most, reached <= limit.most)));
            }
        }
        rows.add(
                List.of(
                        "jar, MiB",
                        cell(jarBytes / (double) (1 << 20), 1, jarBytes <= JAR_BYTES_MAX)));
        return rows;
    }

    private static String cell(double reached, double target, boolean met) {
        String mark = met ? "" : "**";
        return String.format(Locale.ROOT, "%s%.2f%s of %.1f", mark, reached, mark, target);
    }
}
