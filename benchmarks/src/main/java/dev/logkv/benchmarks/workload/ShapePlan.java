package dev.logkv.benchmarks.workload;

/**
 * The sizes at which application shapes are measured.
 *
 * @param smallSteps the steps of the small run
 * @param largeSteps the steps of the large run
 * @param cpuSeconds the CPU time after which a run stops early
 */
public record ShapePlan(int smallSteps, int largeSteps, double cpuSeconds) {

    /** Validates the sizes. */
    public ShapePlan {
        if (smallSteps < 1 || largeSteps < smallSteps) {
            throw new IllegalArgumentException(
                    "steps are %s and %s; must be positive, the smaller number first"
                            .formatted(smallSteps, largeSteps));
        }
        if (!(cpuSeconds > 0)) {
            throw new IllegalArgumentException(
                    "CPU seconds are %s; must be positive".formatted(cpuSeconds));
        }
    }
}
