package dev.logkv.server.lane;

import dev.logkv.server.measure.WallClock;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

/**
 * The time within a {@link Round}: its start, on which the nodes of a cluster agree, plus the time
 * that has passed since. Each request runs at a fixed time, by which it sets and checks expiry.
 * Only the thread that runs the round may use this class.
 */
final class RoundClock {
    private static final long MILLI_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final WallClock clock;

    // The start of the round: by the shard's clock, the system's, and System.nanoTime.
    private long startMicros;
    private long systemStartMicros;
    private long startNanos;

    // The latest computed time, and the System.nanoTime at which it was computed.
    private long micros;
    private long readNanos;

    RoundClock(WallClock clock) {
        this.clock = clock;
    }

    void beginRound(long millis, long systemMillis, long nanos) {
        startMicros = millis * 1000;
        systemStartMicros = systemMillis * 1000;
        startNanos = nanos;
        micros = startMicros;
        readNanos = nanos;
    }

    /**
     * Returns the time for a request, in epoch milliseconds. It reads the system clock at most once
     * per millisecond.
     *
     * @param nanos a recent {@link System#nanoTime}
     */
    long millis(long nanos) {
        if (nanos - readNanos >= MILLI_NANOS) {
            read(nanos);
        }
        return micros / 1000;
    }

    /**
     * Implements {@link Execution#uniqueMicros}. It also advances the time of the round's later
     * requests.
     */
    long uniqueMicros() {
        read(System.nanoTime());
        return clock.makeUnique(micros);
    }

    /**
     * Advances the time from the system clock, but by no more than the monotonic clock allows, so
     * that a jump of the system clock cannot expire keys.
     */
    private void read(long nanos) {
        Instant now = clock.source().instant();
        long passed = now.getEpochSecond() * 1_000_000 + now.getNano() / 1000 - systemStartMicros;
        long passedMax = (nanos - startNanos + MILLI_NANOS) / 1000;
        micros = Math.max(micros, startMicros + Math.min(passed, passedMax));
        readNanos = nanos;
    }
}
