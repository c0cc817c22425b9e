package dev.logkv.tests.cluster.harness;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Waits for state that other processes change, by polling. */
public final class Await {

    /** Far longer than any election or catch-up should take, also on a busy machine. */
    private static volatile Duration timeout = Duration.ofSeconds(60);

    private static final Duration INTERVAL = Duration.ofMillis(25);
    private static final Duration BACKOFF_MAX = Duration.ofMillis(300);

    private Await() {}

    /** Sets the timeout of all later waits in this JVM, for a suite that copies gigabytes. */
    public static void setTimeout(Duration longer) {
        timeout = longer;
    }

    /** Repeats assertions until they hold; see {@link #value}. */
    public static void until(Runnable assertions) {
        value(() -> {
            assertions.run();
            return true;
        });
    }

    /**
     * Repeats an attempt while it throws {@link AssertionError} or {@link UncheckedIOException}.
     *
     * @throws AssertionError after the timeout, with the last failure as its cause
     */
    public static <T> T value(Supplier<T> attempt) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            long start = System.nanoTime();
            try {
                return attempt.get();
            } catch (AssertionError | UncheckedIOException e) {
                if (System.nanoTime() - deadline > 0) {
                    throw new AssertionError(
                            "after " + timeout.toSeconds() + " s: " + e.getMessage(), e);
                }
            }
            idle(INTERVAL.toNanos(), start);
        }
    }

    /**
     * Idles between requests, and for longer after a slow one, so that the requests of a test leave
     * processor time to the nodes on a busy machine.
     */
    public static void idle(long nanosMin, long requestStartNanos) {
        long backoff = Math.min(2 * (System.nanoTime() - requestStartNanos), BACKOFF_MAX.toNanos());
        LockSupport.parkNanos(Math.max(nanosMin, backoff));
    }
}
