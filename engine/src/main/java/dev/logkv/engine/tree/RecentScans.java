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
    private boolean wasScanned;

    /**
     * Returns the number of scans in the previous flush interval, or in the current one if that is
     * higher. Returns 0 unless there were scans both before and after the last call: scans that
     * have stopped gain nothing, and the last call may be long ago.
     *
     * @param total the number of scans since the store was opened
     */
    long count(long firstSegment, long total) {
        if (firstSegment != segment) {
            segment = firstSegment;
            inLastInterval = total - totalAtStart;
            totalAtStart = total;
        }
        boolean isScanned = total > lastTotal;
        boolean continues = isScanned && wasScanned;
        lastTotal = total;
        wasScanned = isScanned;
        return continues ? Math.max(inLastInterval, total - totalAtStart) : 0;
    }
}
