package dev.logkv.benchmarks.speed;

import java.util.Arrays;

/**
 * What some pairs say about the ratio of the checkout's cost to the base's: a t-test on the
 * logarithms. Few pairs may agree by chance, so their variance is pooled with the usual one.
 *
 * @param mean of the log ratios
 * @param error the standard error of that mean
 */
record Estimate(int pairs, double mean, double error) {

    /** A loss of this size must not go unnoticed. */
    static final double VISIBLE = Math.log(1.15);

    /** Smaller differences are accepted, however certain they are. */
    static final double TOLERATED = Math.log(1.05);

    /** The usual variance counts as much as this many further pairs. */
    private static final int PRIOR_PAIRS = 3;

    /** Dozens of figures are tested after each pair, so each test must rarely raise an alarm. */
    private static final double ALARM_CONFIDENCE = 0.999;

    private static final double CLEAR_CONFIDENCE = 0.975;

    /** With fewer pairs, a difference must be certain to exceed {@link #GROSS}. */
    static final int ALARM_PAIRS = 4;

    private static final double GROSS = Math.log(1.5);

    /** The state of a figure. */
    enum Verdict {
        /** More than the tolerated loss, and beyond the noise. */
        LOSS,
        /** More than the tolerated loss, but within the noise. */
        SUSPECT,
        /** No sign of a loss, but the noise could hide a visible one. */
        NOISY,
        OK,
        GAIN
    }

    /** Takes the ratio of each pair, and the usual standard deviation of its logarithm. */
    static Estimate of(double[] ratios, double usualDeviation) {
        double[] logs = Arrays.stream(ratios).map(Math::log).toArray();
        double mean = Arrays.stream(logs).average().orElseThrow();
        double squares = Arrays.stream(logs).map(log -> (log - mean) * (log - mean)).sum();
        double variance =
                (squares + PRIOR_PAIRS * usualDeviation * usualDeviation) / freedom(logs.length);
        return new Estimate(logs.length, mean, Math.sqrt(variance / logs.length));
    }

    /** Returns the geometric mean of the ratios. */
    double ratio() {
        return Math.exp(mean);
    }

    /** Returns half the width of the 95 % confidence interval of the log ratio. */
    double noise() {
        return margin(CLEAR_CONFIDENCE);
    }

    /** Returns whether a visible loss is ruled out. */
    boolean isClear() {
        return mean + noise() < VISIBLE;
    }

    Verdict verdict() {
        double alarm = margin(ALARM_CONFIDENCE) + (pairs < ALARM_PAIRS ? GROSS : 0);
        if (Math.abs(mean) > Math.max(alarm, TOLERATED)) {
            return mean > 0 ? Verdict.LOSS : Verdict.GAIN;
        }
        if (mean > TOLERATED) {
            return Verdict.SUSPECT;
        }
        return isClear() ? Verdict.OK : Verdict.NOISY;
    }

    private double margin(double confidence) {
        return error * Student.quantile(confidence, freedom(pairs));
    }

    private static int freedom(int pairs) {
        return pairs - 1 + PRIOR_PAIRS;
    }
}
