package dev.logkv.engine.base.task;

import java.time.Duration;

/**
 * Exponential backoff for failed background tasks: the delay doubles with each consecutive failure
 * up to a maximum, and the task is abandoned after too many failures.
 *
 * @param firstDelayMillis the delay after the first failure, in milliseconds, at least 1
 * @param maxDelayMillis the longest delay, in milliseconds, at least {@code firstDelayMillis}
 * @param failuresMax the number of consecutive failures at which a task is abandoned, at least 1.
 *     Failures due to a {@linkplain OutOfMemory shortage of memory or threads} do not count
 * @param patienceMillis how long such a shortage may block a task before the callers that wait for
 *     the task get an exception
 */
public record RetryPolicy(
        long firstDelayMillis, long maxDelayMillis, int failuresMax, long patienceMillis) {

    /**
     * Tolerates a fault of about a second: the delay starts at 10 ms, and the task is abandoned at
     * the eighth consecutive failure, about 1.3 seconds after the first. With longer retries, the
     * store would look healthy while its writers are blocked.
     */
    public static final RetryPolicy DEFAULT = new RetryPolicy(10, 2_000, 8, 60_000);

    /** Validates the values. The exception names the invalid value and its limit. */
    public RetryPolicy {
        if (firstDelayMillis < 1) {
            throw new IllegalArgumentException(
                    "firstDelayMillis is " + firstDelayMillis + "; must be at least 1");
        }
        if (maxDelayMillis < firstDelayMillis) {
            throw new IllegalArgumentException(
                    "maxDelayMillis is "
                            + maxDelayMillis
                            + "; must be at least firstDelayMillis, "
                            + firstDelayMillis);
        }
        if (failuresMax < 1) {
            throw new IllegalArgumentException(
                    "failuresMax is " + failuresMax + "; must be at least 1");
        }
    }

    /** Returns this policy with another {@link #patienceMillis}. */
    public RetryPolicy withPatience(Duration patience) {
        return new RetryPolicy(firstDelayMillis, maxDelayMillis, failuresMax, patience.toMillis());
    }

    /** Returns whether a task is abandoned after this many consecutive failures. */
    boolean givesUpAfter(int failures) {
        return failures >= failuresMax;
    }

    /** Returns the delay after this many consecutive failures, in milliseconds. */
    long delayMillis(int failures) {
        int doublings = failures - 1;
        boolean overMax =
                doublings >= Long.SIZE - 1 || firstDelayMillis > (maxDelayMillis >> doublings);
        return overMax ? maxDelayMillis : firstDelayMillis << doublings;
    }
}
