package dev.logkv.engine.tree;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Spaces out the compaction steps that can wait, in proportion to the time that readers have waited
 * for the disk during the last step. Not thread-safe.
 */
final class ReaderPriority {

    /** Readers that wait all the time leave a tenth of it to such steps. */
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

    /** Returns the time until the next step that can wait, or 0. */
    long pauseMillis() {
        return Math.max(0, resumeMillis - millis.getAsLong());
    }
}
