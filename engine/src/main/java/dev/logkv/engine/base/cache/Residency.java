package dev.logkv.engine.base.cache;

import dev.logkv.engine.base.fs.Directory;

/**
 * Tracks one store's memory use within the {@link ReadResources} that a group of stores shares.
 * Memory is <i>scarce</i> if the tables and values of the whole group exceed the memory that is
 * left for the page cache.
 *
 * <p>Checking whether a page is in the page cache takes microseconds, which is negligible for a
 * disk read but expensive for a cached read. Unless memory is scarce, the check is therefore made
 * only for the store's internal reads, and on the first access to each part of a file, which must
 * verify that part anyway. Thread-safe.
 */
public final class Residency {

    /**
     * At least 1/8 of the memory is assumed to be page cache, even if the maximum heap could fill
     * the machine.
     */
    private static final long PAGE_CACHE_PART = 8;

    final Directory directory;
    final ReadResources shared;

    /** The shared memory budget if there is one, and otherwise the store's own. */
    final long budget;

    volatile long fileBytes;
    volatile long memtableBytes;
    volatile long memoryBytes = Long.MAX_VALUE;
    volatile boolean isScarce;

    private Residency(Directory directory, ReadResources shared, long ownBudget) {
        this.directory = directory;
        this.shared = shared;
        this.budget = shared.sharedBudget == Long.MAX_VALUE ? ownBudget : shared.sharedBudget;
    }

    /**
     * Adds a store to a group, until {@link #close}.
     *
     * @param memoryBudget the store's own budget, in bytes
     */
    public static Residency open(Directory directory, ReadResources shared, long memoryBudget) {
        Residency residency = new Residency(directory, shared, memoryBudget);
        shared.add(residency);
        return residency;
    }

    /**
     * Reports the total size of the store's tables and values. Reads the memory limits, which takes
     * about a millisecond.
     */
    public void update(long bytes) {
        if (bytes > 0) {
            memoryBytes = directory.memoryBytes();
        }
        fileBytes = bytes;
        shared.rebalance();
    }

    /** Reports the memory that the store's memtables take from the budget. */
    public void updateMemtables(long bytes) {
        memtableBytes = bytes;
        shared.rebalance();
    }

    /** Reports a file that was just written through the page cache. */
    public void written(long bytes) {
        shared.evictions.displaced(bytes);
    }

    public boolean isScarce() {
        return isScarce;
    }

    public ReadResources shared() {
        return shared;
    }

    /** Leaves the group. The last store to leave frees the block cache. */
    public void close() {
        shared.remove(this);
        CompressorMemory.trim();
    }

    long pageCacheBytes() {
        long all = memoryBytes;
        long beside = Math.max(0, all - ReadResources.HEAP_BYTES) - budget;
        return Math.max(beside, all / PAGE_CACHE_PART);
    }
}
