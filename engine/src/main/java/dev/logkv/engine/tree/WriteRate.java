package dev.logkv.engine.tree;

import dev.logkv.engine.compaction.Pressure;

/** Measures the recent write rate of a store, and its idle time. Not thread-safe. */
final class WriteRate {

    private static final long WINDOW_MILLIS = 1_000;

    private long lastSequence;
    private long changedMillis;
    private long windowMillis;
    private long windowBytes;

    /** The rate in the last complete window. A store may be opened for a single burst. */
    private long lastRate = Pressure.FULL_SPEED;

    private long bytesPerSecond = Pressure.FULL_SPEED;
    private long idleMillis;

    WriteRate(long sequence, long appendedBytes, long millis) {
        this.lastSequence = sequence;
        this.changedMillis = millis;
        this.windowMillis = millis;
        this.windowBytes = appendedBytes;
    }

    /**
     * Takes a measurement.
     *
     * @param sequence the newest visible sequence number
     * @param appendedBytes the total bytes written to the log
     * @param millis the time of a monotonic clock
     */
    void update(long sequence, long appendedBytes, long millis) {
        if (sequence != lastSequence) {
            lastSequence = sequence;
            changedMillis = millis;
        }
        idleMillis = millis - changedMillis;
        long elapsed = millis - windowMillis;
        if (elapsed >= WINDOW_MILLIS) {
            // The task sleeps through idle time, which must not dilute the writes that end it.
            long busy = Math.min(elapsed, 2 * WINDOW_MILLIS);
            lastRate = (appendedBytes - windowBytes) * WINDOW_MILLIS / busy;
            windowMillis = millis;
            windowBytes = appendedBytes;
        }
        bytesPerSecond = isIdle() ? 0 : Math.max(lastRate, appendedBytes - windowBytes);
    }

    long bytesPerSecond() {
        return bytesPerSecond;
    }

    long idleMillis() {
        return idleMillis;
    }

    boolean isIdle() {
        return idleMillis >= Pressure.IDLE_MILLIS;
    }

    /** Returns the newest sequence number at the last measurement. */
    long sequence() {
        return lastSequence;
    }
}
