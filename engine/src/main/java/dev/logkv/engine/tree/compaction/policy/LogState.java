package dev.logkv.engine.tree.compaction.policy;

import dev.logkv.engine.log.SegmentSizes;
import dev.logkv.engine.tree.compaction.TreeShape;

/**
 * The state of the unflushed log, from which the {@link Picker} decides whether to flush.
 *
 * @param capacityBytes the size of the active segment
 * @param usedBytes the used part of the active segment
 * @param isEmpty whether the active segment has no operations
 * @param sealedBytes the size of the segments that await flushing
 * @param mayRoll whether the log can continue in a new segment now
 * @param quietFlushBytes the log size at which a store with few writes is flushed; see {@link
 *     SegmentSizes#quietFlush}
 */
public record LogState(
        long capacityBytes,
        long usedBytes,
        boolean isEmpty,
        long sealedBytes,
        boolean mayRoll,
        long quietFlushBytes) {

    /**
     * Returns how much longer the store must stay idle before its empty, oversized active segment
     * is replaced by a small segment, or {@link Long#MAX_VALUE} if the segment need not shrink.
     */
    public long untilShrinkMillis(long idleMillis) {
        return isEmpty && SegmentSizes.isOversized(capacityBytes, usedBytes)
                ? Math.max(0, Pressure.MEMORY_MILLIS - idleMillis)
                : Long.MAX_VALUE;
    }

    /**
     * Returns the minimum number of bytes that an early flush must move or free to be worthwhile.
     * Each flush costs a new segment, while change feeds and backups retain the old segment at its
     * full capacity.
     */
    long flushBytesMin() {
        return capacityBytes / TreeShape.SMALL_PART;
    }
}
