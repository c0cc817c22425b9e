package dev.logkv.engine.tree.compaction;

import dev.logkv.Options;
import dev.logkv.engine.base.entry.ValuePointer;
import dev.logkv.engine.log.SegmentSizes;

/**
 * The settings of key-value separation: which values go to the value log, and the size of new value
 * segments.
 *
 * @param separatedFrom values of at least this many bytes go to the value log; {@link
 *     ValuePointer#VALUE_BYTES_MIN} or more, or {@link #NEVER}
 * @param segmentBytes size of a full value segment, in bytes
 */
public record ValueSettings(int separatedFrom, long segmentBytes) {

    /** Disables separation: all values are stored in tables. */
    public static final int NEVER = Integer.MAX_VALUE;

    public static ValueSettings of(Options options) {
        int from = options.valueSeparationBytes();
        return new ValueSettings(from == 0 ? NEVER : from, options.segmentBytes());
    }

    /**
     * Returns these settings with the segment size reduced, if necessary, to fit the store's disk
     * budget.
     *
     * @param roomBytes the disk budget: the store's size plus the free disk space
     */
    ValueSettings fitting(long roomBytes) {
        return new ValueSettings(
                separatedFrom, SegmentSizes.fitting(segmentBytes, segmentBytes, roomBytes));
    }
}
