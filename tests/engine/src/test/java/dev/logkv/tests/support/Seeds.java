package dev.logkv.tests.support;

import dev.logkv.build.Budget;
import dev.logkv.build.Effort;

/**
 * Runs the rounds of a randomized test with consecutive seeds, and says how to repeat a failure.
 */
public final class Seeds {

    /** One round, which depends only on its seed. */
    @FunctionalInterface
    public interface Round {
        void run(long seed) throws Exception;
    }

    private Seeds() {}

    /**
     * Runs as many rounds as the budget allows.
     *
     * @param fixed the first seed, unless {@code -Dlogkv.seed} gives another
     */
    public static void run(long fixed, Budget budget, Round round) {
        long first = Effort.seed(fixed);
        for (long seed = first; budget.allows(seed - first); seed++) {
            try {
                round.run(seed);
            } catch (Exception | AssertionError e) {
                throw new AssertionError(e + "\nagain with " + options(seed), e);
            }
        }
    }

    /** Returns the options that start a test with a seed, and at this run's sizes. */
    public static String options(long seed) {
        return "-Dlogkv.seed=" + seed + (Effort.of(0, 1) == 1 ? " -Dlogkv.effort=full" : "");
    }

    /**
     * Returns whether the tests use their own seeds. Only then may a test require that chance has
     * led it to a rare case.
     */
    public static boolean areFixed() {
        return Effort.seed(-1) < 0;
    }
}
