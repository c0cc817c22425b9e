package dev.logkv.benchmarks.workload;

/**
 * The parameters that only one or two families have.
 *
 * @param spanSeconds the duration of each read workload of {@code slow-device}
 * @param readKiB the read bandwidth of the throttled disk, in KiB per second
 * @param memoryMultiple the size of the store that is larger than memory, in memory limits
 * @param trades the CSV file of the compressible data; empty for generated trades
 * @param compacted whether {@code points} and {@code ycsb} compact their store after the fill
 * @param costs whether timed workloads also report their {@link Costs}
 */
public record StandalonePlan(
        double spanSeconds,
        int readKiB,
        double memoryMultiple,
        String trades,
        boolean compacted,
        boolean costs) {}
