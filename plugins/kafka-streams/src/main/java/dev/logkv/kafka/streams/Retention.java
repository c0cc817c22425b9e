package dev.logkv.kafka.streams;

import java.time.Duration;

/**
 * The retention of a window, session or versioned store. Entries expire and are deleted at the same
 * times as in Kafka's persistent stores, so that applications get the same results.
 *
 * @param millis how long after its timestamp an entry can be read, in milliseconds
 * @param sliceMillis the slice length of {@link TimedKeys}, which is the unit of deletion. It must
 *     equal Kafka's segment interval, because applications can observe when entries are deleted: a
 *     restart resets stream time, which makes expired but undeleted entries visible again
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

    /** Converts a duration to milliseconds, and rejects a negative one. */
    static long millis(String name, Duration duration) {
        if (duration.isNegative()) {
            throw new IllegalArgumentException(name + " is " + duration + "; must be at least 0");
        }
        return duration.toMillis();
    }

    /** Returns the earliest time that has not expired. */
    long earliest(long now) {
        return now < millis ? 0 : now - millis + 1;
    }

    /** Returns the earliest time whose slice is not yet due for deletion. */
    long earliestKept(long now) {
        long expired = now < millis ? 0 : now - millis;
        return expired - expired % sliceMillis;
    }
}
