package dev.logkv.benchmarks.workload;

/**
 * The parameters of the workloads that have a subcommand of their own.
 *
 * @param spans the number of measured intervals of each kind
 * @param spanSeconds the length of an interval
 * @param putsPerSecond the writer's rate limit, or 0 for none
 * @param stores the number of stores that {@code many-stores} opens
 * @param readKiB the read bandwidth of the throttled disk, in KiB per second
 * @param trades the CSV file of the compressible data; empty for generated trades
 */
public record StandalonePlan(
        int spans,
        double spanSeconds,
        long putsPerSecond,
        int stores,
        int readKiB,
        String trades) {}
