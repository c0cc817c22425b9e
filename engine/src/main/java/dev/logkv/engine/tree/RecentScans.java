package dev.logkv.engine.tree;

/**
 * Estimates how many scans a store serves between two flushes, which is how many a compaction would
 * speed up. Not thread-safe.
 */
final class RecentScans {

    /** The first segment of the log in the current interval; it changes with each flush. */
    private long segment = -1;

    private long totalAtStart;
    private long inLastInterval;
    private long lastTotal;

    /**
     * Returns the scans of the last interval, or of the current one if there are more. Returns 0
     * if there was none since the last call, because scans that have stopped gain nothing.
     *
     * @param total the scans since the store was opened
     */
    long count(long firstSegment, long total) {
        if (firstSegment != segment) {
            segment = firstSegment;
            inLastInterval = total - totalAtStart;
            totalAtStart = total;
        }
        boolean hasStopped = total == lastTotal;
        lastTotal = total;
        return hasStopped ? 0 : Math.max(inLastInterval, total - totalAtStart);
    }
}
