package dev.logkv.engine.store.checkpoint;

import dev.logkv.engine.log.Segment;

/**
 * Counts the bytes that checkpoints have copied from the active log segment, and decides when a
 * flush is cheaper than another copy. Thread-safe.
 *
 * <p>Each checkpoint repeats the previous one's copy, until a flush moves those bytes into a table
 * that can be hard-linked. An early flush has a price too: several fsyncs, and one more sorted run
 * to compact. As in the ski rental problem, the flush is due once the repeated copies reach that
 * price. So a single checkpoint never flushes. Neither do the checkpoints of a writer whose segment
 * will soon be full and be flushed in the background.
 */
final class CopiedLog {

    /** An early flush costs as much as copying 1/4 of the longest segment. */
    private static final int PART_OF_SEGMENT = 4;

    /**
     * In a large store it costs 1/512 of the tables' size, because the limits on the number of runs
     * cause a full compaction after about that many flushes.
     */
    private static final int PART_OF_TABLES = 512;

    /**
     * The number of copies that an early flush must save, because a checkpoint waits longer for a
     * flush than for a copy. If the writes will fill the segment within this many checkpoints, at
     * their latest rate, the flush is left to the background.
     */
    private static final int COPIES_PER_FLUSH = 4;

    private final long segmentBytesMax;
    private long segment;
    private long copiedBytes;
    private long lastCopyBytes;

    CopiedLog(long segmentBytesMax) {
        this.segmentBytesMax = segmentBytesMax;
    }

    /** Counts a copy of the first {@code bytes} of a segment. */
    synchronized void add(long number, long bytes) {
        copiedBytes = number == segment ? copiedBytes + bytes : bytes;
        lastCopyBytes = bytes;
        segment = number;
    }

    /** Returns whether the next checkpoint should flush the active segment. */
    synchronized boolean isFlushDue(Segment active, long tableBytes) {
        long price = Math.max(segmentBytesMax / PART_OF_SEGMENT, tableBytes / PART_OF_TABLES);
        long usedBytes = active.usedBytes();
        long growthBytes = usedBytes - lastCopyBytes;
        boolean isFullSoon = usedBytes + COPIES_PER_FLUSH * growthBytes > active.capacity();
        return active.header().number() == segment && copiedBytes >= price && !isFullSoon;
    }
}
