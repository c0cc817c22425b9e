package dev.logkv.cluster.base;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** A request cannot be served now, but probably can be soon or by another node. */
public final class RetryException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    public RetryException(String reason) {
        super(reason);
    }

    /** Waits a moment before the next attempt. */
    public static void pause() {
        LockSupport.parkNanos(PAUSE_NANOS);
    }

    /**
     * Runs a request, and repeats it after each {@code RetryException} until the timeout {@code
     * patience} has passed or the thread is interrupted.
     */
    public static <T> T retry(NodeClock clock, Duration patience, Supplier<T> request) {
        long start = clock.nanos();
        while (true) {
            try {
                return request.get();
            } catch (RetryException e) {
                if (clock.nanos() - start >= patience.toNanos()
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                pause();
            }
        }
    }
}
