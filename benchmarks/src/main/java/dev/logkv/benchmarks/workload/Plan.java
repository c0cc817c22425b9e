package dev.logkv.benchmarks.workload;

import java.util.List;

/**
 * The parameters of a run. Passed to each measured JVM as JSON.
 *
 * @param entries the number of entries in a store; families with larger values use a fraction
 * @param operations the number of operations of a read or mixed workload
 * @param seed the seed of values and random choices
 * @param warmUpSeconds the warm-up time of each workload that has one
 * @param limitSeconds the time limit of a workload; overwrites and deletes get six times as long
 * @param sustainedSeconds the duration of the sustained overwrite
 * @param restSeconds how long a store stays idle before its disk space is measured, because an
 *     engine may reclaim space with a delay
 * @param memoryBytes the budget for an engine's caches and buffers
 * @param memoryLimitBytes the process's memory limit, including the page cache, in the workloads
 *     that are larger than memory
 * @param shapes the sizes of the application shapes
 * @param standalone the parameters that only one or two families have
 * @param workloads the workloads to report
 */
public record Plan(
        int entries,
        int operations,
        long seed,
        double warmUpSeconds,
        double limitSeconds,
        double sustainedSeconds,
        double restSeconds,
        long memoryBytes,
        long memoryLimitBytes,
        ShapePlan shapes,
        StandalonePlan standalone,
        List<String> workloads) {

    /** The default value size. */
    public static final int VALUE_BYTES = 100;

    /** The default size of a key and its value. */
    public static final int ENTRY_BYTES = Keys.BYTES + VALUE_BYTES;

    /** Returns this plan with a different budget for caches and buffers. */
    public Plan withMemoryBytes(long bytes) {
        return new Plan(
                entries,
                operations,
                seed,
                warmUpSeconds,
                limitSeconds,
                sustainedSeconds,
                restSeconds,
                bytes,
                memoryLimitBytes,
                shapes,
                standalone,
                workloads);
    }

    boolean wants(String workload) {
        return workloads.contains(workload);
    }
}
