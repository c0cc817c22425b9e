package dev.logkv.benchmarks.speed;

import dev.logkv.benchmarks.speed.Estimate.Verdict;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the workload of the next pair. Each gets two pairs. More go to the workloads that are in
 * doubt, as long as the pair is expected to end in time.
 *
 * @param seconds the time limit, which only a suspected loss may exceed
 */
record Schedule(List<Workload> workloads, double seconds) {

    private static final int PAIRS_MIN = 2;

    /**
     * A suspected loss that may be a visible or a certain one extends the time limit by this much.
     */
    private static final double OVERTIME_SECONDS = 150;

    /** Why a workload needs another pair, the most urgent reason first. */
    private enum Need {
        FIRST_PAIRS(Double.POSITIVE_INFINITY),
        LARGE_SUSPECT(OVERTIME_SECONDS),
        NOISE(0),
        SMALL_SUSPECT(0),
        NONE(Double.NEGATIVE_INFINITY);

        /** How long after the time limit the pair may end. */
        final double overtimeSeconds;

        Need(double overtimeSeconds) {
            this.overtimeSeconds = overtimeSeconds;
        }
    }

    Optional<Workload> next(List<Sample> samples) {
        double spent = samples.stream().mapToDouble(Sample::seconds).sum();
        return workloads.stream()
                .filter(workload ->
                        spent + pairSeconds(workload, samples)
                                <= seconds + need(workload, samples).overtimeSeconds)
                .min(
                        Comparator.comparing((Workload workload) -> need(workload, samples))
                                .thenComparingLong(workload -> pairs(workload, samples)));
    }

    static long pairs(Workload workload, List<Sample> samples) {
        return samples.stream().filter(sample -> sample.workload() == workload).count();
    }

    private static double pairSeconds(Workload workload, List<Sample> samples) {
        return samples.stream()
                .filter(sample -> sample.workload() == workload)
                .mapToDouble(Sample::seconds)
                .average()
                .orElse(0);
    }

    private static Need need(Workload workload, List<Sample> samples) {
        if (pairs(workload, samples) < PAIRS_MIN) {
            return Need.FIRST_PAIRS;
        }
        List<Estimate> estimates =
                Figure.of(workload).stream().map(figure -> figure.estimate(samples)).toList();
        if (estimates.stream().anyMatch(estimate -> estimate.verdict() == Verdict.LOSS)) {
            return Need.NONE;
        }
        return estimates.stream().map(Schedule::need).min(Comparator.naturalOrder()).orElseThrow();
    }

    private static Need need(Estimate estimate) {
        return switch (estimate.verdict()) {
            case SUSPECT ->
                    estimate.isClear() && estimate.pairs() >= Estimate.ALARM_PAIRS
                            ? Need.SMALL_SUSPECT
                            : Need.LARGE_SUSPECT;
            case NOISY -> Need.NOISE;
            case LOSS, OK, GAIN -> Need.NONE;
        };
    }
}
