package dev.logkv.server.measure;

import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;

/**
 * The wall clock that commands see, guarded against changes of the system clock.
 *
 * <p>After a small step back, this clock stalls until the system clock has caught up. It follows a
 * jump of more than five seconds in either direction, so that one wrong setting cannot freeze it. A
 * jump is logged, and is accepted only if a second reading confirms it, because a single reading
 * far in the future would expire keys permanently.
 */
public final class WallClock {
    private static final System.Logger LOG = System.getLogger(WallClock.class.getName());
    private static final long JUMP_MILLIS = 5_000;

    private final InstantSource source;
    private long lastMillis;
    private long lastNanos;

    // The latest argument of makeUnique, and its last result.
    private long latestMicros;
    private long uniqueMicros;

    public WallClock(InstantSource source) {
        this.source = source;
        lastMillis = source.millis();
        lastNanos = System.nanoTime();
    }

    /** Returns the underlying clock, without the checks for jumps. Any thread may read it. */
    public InstantSource source() {
        return source;
    }

    /** Returns the last result of {@link #read}, which runs before each batch of commands. */
    public long lastMillis() {
        return lastMillis;
    }

    /**
     * Returns the time in epoch milliseconds.
     *
     * @param nanos the current {@link System#nanoTime}
     */
    public long read(long nanos) {
        long expected = lastMillis + TimeUnit.NANOSECONDS.toMillis(nanos - lastNanos);
        long millis = source.millis();
        if (Math.abs(millis - expected) > JUMP_MILLIS) {
            millis = source.millis();
        }
        if (Math.abs(millis - expected) > JUMP_MILLIS) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the system clock jumped from "
                            + Instant.ofEpochMilli(expected)
                            + " to "
                            + Instant.ofEpochMilli(millis)
                            + "; keys expire by the new time");
        }
        lastMillis = lastMillis - millis > JUMP_MILLIS ? millis : Math.max(millis, lastMillis);
        lastNanos = nanos;
        return lastMillis;
    }

    /**
     * Returns a time in epoch microseconds, raised above all earlier results unless the clock has
     * jumped back. Any thread may call this.
     */
    public synchronized long makeUnique(long micros) {
        boolean hasJumped = latestMicros - micros > JUMP_MILLIS * 1000;
        latestMicros = hasJumped ? micros : Math.max(micros, latestMicros);
        uniqueMicros = hasJumped ? micros : Math.max(micros, uniqueMicros + 1);
        return uniqueMicros;
    }
}
