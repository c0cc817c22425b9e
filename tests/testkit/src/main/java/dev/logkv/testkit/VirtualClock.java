package dev.logkv.testkit;

import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A manually advanced wall clock with millisecond resolution. Like a real one, it can be set back.
 * A {@link SimulatedScheduler} advances it along with virtual time.
 *
 * <p>Thread-safe.
 */
public final class VirtualClock implements InstantSource {

    /** The default start time, 2026-01-01T00:00Z. */
    public static final long START_MILLIS = 1_767_225_600_000L;

    private final AtomicLong millis;

    public VirtualClock() {
        this(START_MILLIS);
    }

    /**
     * @param millis the start time, in milliseconds since 1970-01-01T00:00Z
     */
    public VirtualClock(long millis) {
        this.millis = new AtomicLong(millis);
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(millis());
    }

    @Override
    public long millis() {
        return millis.get();
    }

    /**
     * Sets the clock forward or back. This does not advance a scheduler's time, so no delay
     * expires.
     */
    public void set(long millis) {
        this.millis.set(millis);
    }

    /**
     * Advances the clock.
     *
     * @throws IllegalArgumentException if the time is negative; see {@link #set}
     */
    public void advance(long byMillis) {
        if (byMillis < 0) {
            throw new IllegalArgumentException(
                    "a clock advances by at least 0 ms, not by " + byMillis + ": use set");
        }
        millis.addAndGet(byMillis);
    }
}
