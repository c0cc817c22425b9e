package dev.logkv.engine.store.background;

import dev.logkv.engine.tree.compaction.policy.Pressure;

/**
 * Measures the recent write rate of a store, and its idle time. Not thread-safe.
 *
 * <p>The rate is the average over a window of one second. It thus drops soon after writes stop,
 * which lets compaction start to optimize the store for reads. If writes resume after a pause, the
 * window grows to twice that pause, so that a store that is written in bursts is not compacted that
 * way after every burst.
 */
final class WriteRate {

    private long lastSequence;
    private long changedMillis;

    // The time of the last write burst, and the total bytes logged by then. A burst is counted
    // whenever the log has grown by more than Pressure.QUIET_BYTES_PER_SECOND bytes.
    private long burstMillis;
    private long burstBytes;

    /**
     * Whether a measurement has found that writes had paused. A long gap between measurements does
     * not prove a pause, because a long compaction step also causes one.
     */
    private boolean isPaused;

    /** When the last pause between two bursts ended. */
    private long resumedMillis;

    // The length of the current window, its start, and the log's size then.
    private long lengthMillis = Pressure.TICK_MILLIS;
    private long windowMillis;
    private long windowBytes;

    /**
     * The rate in the last complete window. It starts at full speed, because a store may be opened
     * just for one burst of writes.
     */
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
            // Cap the elapsed time. No measurements are taken while the store is idle, and
            // averaging over that time would understate the writes that follow.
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
