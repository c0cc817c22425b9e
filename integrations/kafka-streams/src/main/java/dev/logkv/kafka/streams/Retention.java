package dev.logkv.kafka.streams;

import java.time.Duration;

/**
 * How long entries with a time are kept. They expire and are removed as in Kafka's own persistent
 * stores, so that applications have the same results.
 *
 * @param millis how long an entry can be read after its time, in milliseconds
 * @param sliceMillis the length of the slices in {@link TimedKeys}: how much is removed at once. It
 *     is Kafka's segment interval, because what remains is visible again after a restart
 */
record Retention(long millis, long sliceMillis) {

    /** Returns the retention of a window or session store. */
    static Retention ofWindows(long millis) {
        return new Retention(millis, Math.max(millis / 2, 60_000));
    }

    /** Returns the retention of a versioned store, with Kafka's default segment interval. */
    static Retention ofHistory(long millis) {
        if (millis <= 60_000) {
            return new Retention(millis, Math.max(millis / 3, 2_000));
        }
        if (millis <= 300_000) {
            return new Retention(millis, Math.max(millis / 5, 20_000));
        }
        if (millis <= 3_600_000) {
            return new Retention(millis, Math.max(millis / 12, 60_000));
        }
        return new Retention(millis, Math.max(millis / 24, 300_000));
    }

    /** Returns a duration in milliseconds, at least 0. */
    static long millis(String name, Duration duration) {
        if (duration.isNegative()) {
            throw new IllegalArgumentException(name + " of " + duration + ", at least 0");
        }
        return duration.toMillis();
    }

    /** Returns the earliest time that has not expired. */
    long earliest(long now) {
        return now < millis ? 0 : now - millis + 1;
    }

    /** Returns the earliest time that is not removed. */
    long earliestKept(long now) {
        long expired = now < millis ? 0 : now - millis;
        return expired - expired % sliceMillis;
    }
}
