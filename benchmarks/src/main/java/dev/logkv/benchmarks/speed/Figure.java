package dev.logkv.benchmarks.speed;

import dev.logkv.benchmarks.server.Server;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** One judged number: a cost per operation of a workload, in a new process or in a warm one. */
record Figure(Workload workload, boolean isWarm, Cost cost) {

    /** The resolution of CPU times, which a tiny run may not reach. */
    private static final double TICK_SECONDS = 1 / Server.TICKS_PER_SECOND;

    /** A smaller difference per operation is ignored, so that 2 bytes instead of 1 are no loss. */
    private static final double BYTES_IGNORED = 8;

    /** Escape analysis removes 48 bytes from each get in some processes, and not in others. */
    private static final double ESCAPING_BYTES = 48;

    private static final double GET_ALLOCATION_IGNORED = ESCAPING_BYTES + BYTES_IGNORED;

    /** The costs that are judged. */
    enum Cost {
        CPU("CPU us", 0.04),
        ALLOCATED("allocated bytes", 0.01),
        WRITTEN("written bytes", 0.03);

        final String title;

        /** The usual standard deviation of a pair's log ratio, when the builds are equal. */
        final double deviation;

        Cost(String title, double deviation) {
            this.title = title;
            this.deviation = deviation;
        }
    }

    static List<Figure> of(Workload workload) {
        var figures = new ArrayList<Figure>();
        for (Cost cost : Cost.values()) {
            // Timing decides whether a fill's last compaction comes before or after its end.
            if ((workload != Workload.PUT && workload != Workload.BURST) || cost != Cost.WRITTEN) {
                figures.add(new Figure(workload, false, cost));
            }
            figures.add(new Figure(workload, true, cost));
        }
        return figures;
    }

    /** Judges the figure by those of the samples that belong to its workload. */
    Estimate estimate(List<Sample> samples) {
        double[] checkout = values(samples, Sample.Phase::checkout);
        double[] base = values(samples, Sample.Phase::base);
        if (workload == Workload.GET && cost == Cost.ALLOCATED && !isWarm) {
            removeEscapeAnalysis(checkout, samples);
        }
        var ratios = new double[checkout.length];
        for (int i = 0; i < ratios.length; i++) {
            ratios[i] = ratio(checkout[i], base[i]);
        }
        return Estimate.of(ratios, cost.deviation);
    }

    /** Returns one build's cost per operation in each of the workload's samples. */
    double[] values(List<Sample> samples, Function<Sample.Phase, Usage> build) {
        return samples.stream()
                .filter(sample -> sample.workload() == workload)
                .map(sample -> isWarm ? sample.warm() : sample.cold())
                .mapToDouble(phase -> amount(build.apply(phase)) / phase.operations())
                .toArray();
    }

    /**
     * A pair's warm phase shows whether escape analysis has favored one of its processes. In the
     * cold phase, that chance would be added to any real difference.
     */
    private void removeEscapeAnalysis(double[] checkout, List<Sample> samples) {
        var warm = new Figure(workload, true, cost);
        double[] warmCheckout = warm.values(samples, Sample.Phase::checkout);
        double[] warmBase = warm.values(samples, Sample.Phase::base);
        for (int i = 0; i < checkout.length; i++) {
            double difference = warmCheckout[i] - warmBase[i];
            if (Math.abs(Math.abs(difference) - ESCAPING_BYTES) < BYTES_IGNORED / 2) {
                checkout[i] -= Math.copySign(ESCAPING_BYTES, difference);
            }
        }
    }

    private double ratio(double checkout, double base) {
        if (cost == Cost.CPU) {
            return checkout / base;
        }
        double ignored =
                cost == Cost.ALLOCATED && workload == Workload.GET
                        ? GET_ALLOCATION_IGNORED
                        : BYTES_IGNORED;
        return Math.abs(checkout - base) < ignored ? 1 : Math.max(1, checkout) / Math.max(1, base);
    }

    /** Compilation is a cost of a new process. What remains of it later is only noise. */
    private double amount(Usage usage) {
        return switch (cost) {
            case CPU ->
                    1e6
                            * Math.max(
                                    TICK_SECONDS,
                                    usage.cpuSeconds() - (isWarm ? usage.compilerSeconds() : 0));
            case ALLOCATED -> (double) usage.allocatedBytes();
            case WRITTEN -> (double) usage.writtenBytes();
        };
    }
}
