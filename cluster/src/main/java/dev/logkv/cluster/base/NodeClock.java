package dev.logkv.cluster.base;

import java.time.InstantSource;
import java.util.function.LongSupplier;

/**
 * A node's only source of time. Thread-safe.
 *
 * @param wall the time of day, which may be wrong and may jump
 * @param monotonic nanoseconds from any origin, by which the node measures delays
 */
public record NodeClock(InstantSource wall, LongSupplier monotonic) {
    /** Returns the time of day, in epoch milliseconds. */
    public long millis() {
        return wall.millis();
    }

    /** Returns a monotonic reading, which is meaningful only as a difference to another. */
    public long nanos() {
        return monotonic.getAsLong();
    }
}
