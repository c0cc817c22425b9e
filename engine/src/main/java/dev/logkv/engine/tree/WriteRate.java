package dev.logkv.engine.tree;

import dev.logkv.engine.compaction.Pressure;

/**
 * Measures the recent write rate of a store, and its idle time. Not thread-safe.
 *
 * <p>The rate is the average over a window of one second, so a store that has been loaded is
 * compacted for its readers at once. But once writes have resumed after a pause, the window is
 * twice as long as that pause. A store that is written in bursts is thus not rewritten after each.
 */
final class WriteRate {

    private long lastSequence;
    private long changedMillis;

    // When the log last grew by more than a quiet store writes in a second, and its size then.
    private long burstMillis;
    private long burstBytes;

    /** Whether a measurement has seen a pause. The time between two may also be a long step. */
    private boolean isPaused;

    /** When the last pause between two bursts ended. */
    private long resumedMillis;

    // The length of the current window, its start, and the log's size then.
    private long lengthMillis = Pressure.TICK_MILLIS;
    private long windowMillis;
    private long windowBytes;

    /** The rate in the last complete window. A store may be opened for a single burst. */
    private long lastRate = Pressure.FULL_SPEED;

    private long bytesPerSecond = Pressure.FULL_SPEED;
    private long idleMillis;

    WriteRate(long sequence, long appendedBytes, long millis) {
        this.lastSequence = sequence;
        this.changedMillis = millis;
        this.burstMillis = millis - Pressure.MEMORY_MILLIS;
        this.burstBytes = appendedBytes;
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
        fitWindowToPauses(appendedBytes, millis);
        long elapsed = millis - windowMillis;
        long written = appendedBytes - windowBytes;
        if (elapsed >= lengthMillis) {
            // The task sleeps through idle time, which must not dilute the writes that end it.
            lastRate = written * 1_000 / Math.min(elapsed, 2 * lengthMillis);
            windowMillis = millis;
            windowBytes = appendedBytes;
            written = 0;
        }
        long rate = Math.max(lastRate, written * 1_000 / lengthMillis);
        long patience =
                rate > Pressure.QUIET_BYTES_PER_SECOND ? lengthMillis : Pressure.TICK_MILLIS;
        bytesPerSecond = idleMillis >= patience ? 0 : rate;
    }

    private void fitWindowToPauses(long appendedBytes, long millis) {
        if (millis - resumedMillis >= Pressure.MEMORY_MILLIS) {
            lengthMillis = Pressure.TICK_MILLIS;
        }
        long pause = millis - burstMillis;
        if (appendedBytes - burstBytes <= Pressure.QUIET_BYTES_PER_SECOND) {
            isPaused = pause >= Pressure.TICK_MILLIS;
            return;
        }
        if (isPaused && pause < Pressure.MEMORY_MILLIS) {
            lengthMillis = Math.max(lengthMillis, 2 * pause);
            resumedMillis = millis;
        }
        isPaused = false;
        burstMillis = millis;
        burstBytes = appendedBytes;
    }

    long bytesPerSecond() {
        return bytesPerSecond;
    }

    long idleMillis() {
        return idleMillis;
    }

    boolean isIdle() {
        return bytesPerSecond == 0 && idleMillis >= Pressure.TICK_MILLIS;
    }

    /** Returns the newest sequence number at the last measurement. */
    long sequence() {
        return lastSequence;
    }
}
