package dev.logkv.benchmarks.workload;

import java.util.List;
import java.util.stream.Stream;

/** The registry of workload families (groups of workloads that share a store), in report order. */
public final class Families {

    /** The families that {@code --workloads all} selects. */
    private static final List<Family> SUITE =
            List.of(
                    new SequentialFill(),
                    new PointsAndScans(),
                    new Ycsb(),
                    new Batches(),
                    new SyncedPuts(),
                    new Transactions(),
                    new ThreadScaling(),
                    new Deletes(),
                    new ApplicationShapes(),
                    new LargeValues("1k", 1 << 10, 250),
                    new LargeValues("4k", 4 << 10, 75),
                    new LargeValues("64k", 64 << 10, 5),
                    new DataSetRun(TradeLayout.TRADES),
                    new DataSetRun(TradeLayout.INDEX),
                    new DataSetRun(TradeLayout.DOCUMENTS),
                    new DataSetRun(new RandomBytes()),
                    new Reopen(),
                    new ResidentMemory(),
                    new SustainedOverwrite(),
                    new LargerThanMemory());

    /** The default families, and those that need a download or root and are selected by name. */
    private static final List<Family> ALL =
            Stream.concat(
                            SUITE.stream(),
                            Stream.of(
                                    new DataSetRun(DebianIndex.FILES),
                                    new DataSetRun(DebianIndex.PACKAGES),
                                    new SlowDevice()))
                    .toList();

    private Families() {}

    /** Returns all families. */
    public static List<Family> all() {
        return ALL;
    }

    /** Returns the family with the given name. */
    public static Family named(String name) {
        return ALL.stream()
                .filter(family -> family.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown family " + name));
    }

    /** Returns the names of all workloads. */
    public static List<String> workloads() {
        return ALL.stream().flatMap(family -> family.workloads().stream()).toList();
    }

    /**
     * Returns whether engines may complete different numbers of a workload's operations by design.
     */
    public static boolean isOpenEnded(String workload) {
        return workload.equals("sustained") || ThreadScaling.WORKLOADS.contains(workload);
    }

    /** Returns the workloads that a name stands for: one workload, a family, or "all". */
    public static List<String> expand(String name) {
        if (workloads().contains(name)) {
            return List.of(name);
        }
        List<String> workloads =
                (name.equals("all")
                                ? SUITE.stream()
                                : ALL.stream().filter(f -> f.name().equals(name)))
                        .flatMap(family -> family.workloads().stream())
                        .toList();
        if (workloads.isEmpty()) {
            throw new IllegalArgumentException(
                    "unknown workload " + name + "; see benchmarks/run.sh --help for the names");
        }
        return workloads;
    }
}
