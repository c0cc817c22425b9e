package dev.logkv.tests.cluster.harness;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Waits for state that other processes change, by polling. */
public final class Await {
    /** Far longer than any election or catch-up should take, also on a busy machine. */
    private static final Duration TIMEOUT =
            Duration.ofSeconds(Long.getLong("logkv.cluster.timeoutSeconds", 60));

    private static final Duration INTERVAL = Duration.ofMillis(25);

    private Await() {}

    /** Repeats assertions until they hold; see {@link #value}. */
    public static void until(Runnable assertions) {
        value(
                () -> {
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
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                return attempt.get();
            } catch (AssertionError | UncheckedIOException e) {
                if (System.nanoTime() - deadline > 0) {
                    throw new AssertionError(
                            "after " + TIMEOUT.toSeconds() + " s: " + e.getMessage(), e);
                }
            }
            LockSupport.parkNanos(INTERVAL.toNanos());
        }
    }
}
