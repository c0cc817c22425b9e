package dev.logkv.cluster.node;

/** Repeats a scenario that Ratis's timers can spoil, since a test cannot control them. */
public final class Race {
    private static final int ATTEMPTS_MAX = 10;

    /** One run of a scenario. */
    public interface Attempt<E extends Exception> {
        /** Returns false if the state under test did not arise, so that nothing was checked. */
        boolean run(int number) throws E;
    }

    private Race() {}

    /** Runs attempts until one returns true, and fails if none does. */
    public static <E extends Exception> void repeatUntilWon(Attempt<E> attempt) throws E {
        for (int number = 1; number <= ATTEMPTS_MAX; number++) {
            if (attempt.run(number)) {
                return;
            }
        }
        throw new AssertionError(
                "the state under test arose in none of " + ATTEMPTS_MAX + " attempts");
    }
}
