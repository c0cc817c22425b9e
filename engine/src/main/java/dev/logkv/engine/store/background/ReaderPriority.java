package dev.logkv.engine.store.background;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Gives reads priority on the disk by pausing between non-urgent compaction steps, in proportion to
 * the time that readers have waited for the disk during the last step. Not thread-safe.
 */
final class ReaderPriority {

    /**
     * The pause after a step, as a multiple of the time that readers waited for the disk during it.
     * If readers wait constantly, non-urgent compaction runs a tenth of the time.
     */
    private static final int PAUSE_FACTOR = 9;

    private final LongSupplier millis;
    private final LongSupplier readNanos;

    private long beganMillis;
    private long beganReadNanos;
    private long resumeMillis;

    /**
     * @param millis a monotonic clock
     * @param readNanos returns the total time that readers have waited for the disk
     */
    ReaderPriority(LongSupplier millis, LongSupplier readNanos) {
        this.millis = millis;
        this.readNanos = readNanos;
        this.resumeMillis = millis.getAsLong();
    }

    void beginStep() {
        beganMillis = millis.getAsLong();
        beganReadNanos = readNanos.getAsLong();
    }

    void endStep() {
        long now = millis.getAsLong();
        long waited = TimeUnit.NANOSECONDS.toMillis(readNanos.getAsLong() - beganReadNanos);
        resumeMillis = now + PAUSE_FACTOR * Math.min(waited, now - beganMillis);
    }

    /** Returns how long a non-urgent step must still be delayed, or 0 if it may run now. */
    long pauseMillis() {
        return Math.max(0, resumeMillis - millis.getAsLong());
    }
}
