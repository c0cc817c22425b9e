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
 * @param quietFlushBytes see {@link SegmentSizes#quietFlush}
 */
public record LogState(
        long capacityBytes,
        long usedBytes,
        boolean isEmpty,
        long sealedBytes,
        boolean mayRoll,
        long quietFlushBytes) {

    /** Returns the idle time that is left until the active segment should be a short one. */
    public long untilShrinkMillis(long idleMillis) {
        return isEmpty && SegmentSizes.isOversized(capacityBytes, usedBytes)
                ? Math.max(0, Pressure.MEMORY_MILLIS - idleMillis)
                : Long.MAX_VALUE;
    }

    /**
     * Returns the bytes that a flush must move or free. It takes a new segment, and feeds and
     * backups retain the old one at its full capacity.
     */
    long flushBytesMin() {
        return capacityBytes / TreeShape.SMALL_PART;
    }
}
