package dev.logkv.cli.cluster;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The clock of a polling loop. */
public interface Pace {

    /** Polls ten times a second. */
    Pace REAL =
            new Pace() {
                @Override
                public long nanos() {
                    return System.nanoTime();
                }

                @Override
                public void pause() {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
                }
            };

    /** Returns a monotonic time. */
    long nanos();

    /** Waits until the next poll is due. */
    void pause();

    /** Returns whether a duration has passed since an earlier {@link #nanos}. */
    default boolean hasPassed(Duration duration, long sinceNanos) {
        return Duration.ofNanos(nanos() - sinceNanos).compareTo(duration) >= 0;
    }
}
