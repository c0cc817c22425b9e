package dev.logkv.benchmarks.speed;

/**
 * The result of one {@link Pair}.
 *
 * @param seconds how long it took
 * @param cold from the start of the processes to the end of their first slices
 * @param warm the slices after the warm-up
 */
record Sample(Workload workload, double seconds, Phase cold, Phase warm) {

    /** What each build used for the same operations, with their background work. */
    record Phase(long operations, Usage checkout, Usage base) {}
}
