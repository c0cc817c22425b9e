package dev.logkv.engine.compaction;

import dev.logkv.engine.log.SegmentSizes;

/**
 * The unflushed log, as the {@link Picker} sees it.
 *
 * @param capacityBytes the size of the active segment
 * @param usedBytes the used part of it
 * @param isEmpty whether it has no operations
 * @param sealedBytes the size of the segments that await flushing
 * @param mayRoll whether the log can continue in a new segment now
 */
public record LogState(
        long capacityBytes, long usedBytes, boolean isEmpty, long sealedBytes, boolean mayRoll) {

    /**
     * Idle time before a long, empty segment is replaced by a short one. Long enough that a bursty
     * writer does not start again with short segments.
     */
    private static final long SHRINK_MILLIS = 60_000;

    /**
     * A flush must move or free the capacity divided by this. It takes a new segment, and feeds and
     * backups retain the old one at its full capacity.
     */
    private static final int FLUSH_PART = 8;

    /** Returns the idle time that is left until the active segment should be a short one. */
    public long untilShrinkMillis(long idleMillis) {
        return isEmpty && SegmentSizes.isOversized(capacityBytes, usedBytes)
                ? Math.max(0, SHRINK_MILLIS - idleMillis)
                : Long.MAX_VALUE;
    }

    /** Returns the bytes that justify a flush. */
    long flushBytesMin() {
        return capacityBytes / FLUSH_PART;
    }

    public LogState withoutRoll() {
        return new LogState(capacityBytes, usedBytes, isEmpty, sealedBytes, false);
    }
}
