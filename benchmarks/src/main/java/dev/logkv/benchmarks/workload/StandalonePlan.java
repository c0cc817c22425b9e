package dev.logkv.benchmarks.workload;

/**
 * The parameters that only one or two families have.
 *
 * @param spans the number of measured intervals of each kind
 * @param spanSeconds the length of an interval
 * @param putsPerSecond the writer's rate limit, or 0 for none
 * @param stores the number of stores that {@code many-stores} opens
 * @param readKiB the read bandwidth of the throttled disk, in KiB per second
 * @param memoryMultiple the size of the store that is larger than memory, in memory limits
 * @param trades the CSV file of the compressible data; empty for generated trades
 * @param compacted whether {@code points} and {@code ycsb} compact their store after the fill
 * @param costs whether timed workloads also report their {@link Costs}
 */
public record StandalonePlan(
        int spans,
        double spanSeconds,
        long putsPerSecond,
        int stores,
        int readKiB,
        double memoryMultiple,
        String trades,
        boolean compacted,
        boolean costs) {}
