package dev.logkv.server.measure;

import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The longest waits of the last minute by cause, including those that have not ended. Thread-safe.
 *
 * <p>The event loop samples its clients at each tick, and {@linkplain #record records} how long
 * each has waited so far. It cannot do that while it is blocked, so it also announces the work that
 * {@linkplain #occupy occupies} it.
 */
public final class Delays {
    /** How long a wait is remembered. */
    public static final int WINDOW_SECONDS = 60;

    private static final long SECOND_NANOS = 1_000_000_000;

    /** Shorter work is not recorded, which keeps the maps out of ordinary rounds. */
    private static final long WORK_NANOS_MIN = 100_000_000;

    private final LongSupplier clock;
    private final TreeMap<Long, Map<Delay, Long>> longestBySecond = new TreeMap<>();
    private @Nullable Delay work;
    private long workStartNanos;

    Delays(LongSupplier clock) {
        this.clock = clock;
    }

    /** Ends the event loop's current work, and begins the given work, if any. */
    public synchronized void occupy(@Nullable Delay next) {
        long nanos = clock.getAsLong();
        if (work != null && nanos - workStartNanos >= WORK_NANOS_MIN) {
            record(work, nanos - workStartNanos);
        }
        work = next;
        workStartNanos = nanos;
    }

    /** Records a wait that has lasted until now. */
    public synchronized void record(Delay cause, long nanos) {
        long second = clock.getAsLong() / SECOND_NANOS;
        longestBySecond.headMap(second - WINDOW_SECONDS).clear();
        longestBySecond
                .computeIfAbsent(second, _ -> new EnumMap<>(Delay.class))
                .merge(cause, nanos, Math::max);
    }

    /**
     * Returns the longest wait for a cause, or 0 if there was none.
     *
     * @param spanSeconds how many whole seconds to look back, at most {@link #WINDOW_SECONDS}
     */
    public synchronized double longestSeconds(Delay cause, int spanSeconds) {
        long now = clock.getAsLong();
        long longest = cause == work ? now - workStartNanos : 0;
        for (var waits : longestBySecond.tailMap(now / SECOND_NANOS - spanSeconds).values()) {
            longest = Math.max(longest, waits.getOrDefault(cause, 0L));
        }
        return (double) longest / SECOND_NANOS;
    }
}
