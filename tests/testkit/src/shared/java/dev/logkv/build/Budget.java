package dev.logkv.build;

import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * The length of a randomized test: a small count, and then further rounds until the time that
 * {@code -Dlogkv.seconds} gives the test class is spent. Without that property, only the count.
 *
 * <p>A round must depend only on the seed and its index, never on the time. A run with the same
 * seed and at least as much time then repeats a failure.
 */
public final class Budget {

    static final String PROPERTY = "logkv.seconds";

    private static final long NANOS =
            TimeUnit.SECONDS.toNanos(Long.parseLong(System.getProperty(PROPERTY, "0")));

    private final long roundsMin;
    private final long nanos;
    private final long startNanos = System.nanoTime();

    private Budget(long roundsMin, long nanos) {
        this.roundsMin = roundsMin;
        this.nanos = nanos;
    }

    /** Starts the budget of a class's only randomized loop. */
    public static Budget start(long roundsMin) {
        return startShare(roundsMin, 1);
    }

    /** Starts the budget of one of {@code loops} loops that share their class's time equally. */
    public static Budget startShare(long roundsMin, int loops) {
        return new Budget(roundsMin, NANOS / loops);
    }

    /** Returns the seconds that the class has, for a program with its own clock; 0 if not set. */
    public static long seconds() {
        return TimeUnit.NANOSECONDS.toSeconds(NANOS);
    }

    /** Returns whether another round may start after {@code done} rounds. */
    public boolean allows(long done) {
        return done < roundsMin || System.nanoTime() - startNanos < nanos;
    }

    /** Returns the rounds' indexes from 0, lazily, so that it also suits a test factory. */
    public LongStream rounds() {
        return LongStream.iterate(0, this::allows, round -> round + 1);
    }
}
