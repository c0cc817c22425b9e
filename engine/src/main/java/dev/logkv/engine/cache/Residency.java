package dev.logkv.engine.fs;

import java.lang.foreign.MemorySegment;

/**
 * Tracks whether a store's tables and values exceed the memory available for the page cache. If
 * they do, point reads load exactly the pages that they need, because the readahead of a page fault
 * would evict useful pages. Scans and compactions benefit from readahead and use {@link ColdPages}.
 *
 * <p>A residency check takes microseconds, which is negligible for a disk read but expensive for a
 * cached one. So while everything fits, only the store's internal reads check, and the first access
 * to each part after open, which verifies that part anyway. Thread-safe.
 */
public final class Residency {

    /**
     * At least 1/8 of the memory is assumed to be page cache, even if the maximum heap could fill
     * the machine.
     */
    private static final long PAGE_CACHE_PART = 8;

    private final Directory directory;

    /** Memory that is unavailable to the page cache: the heap and the memtables. */
    private final long otherBytes;

    private volatile boolean scarce;

    /**
     * @param otherBytes the most memory that the process may use apart from the page cache
     */
    public Residency(Directory directory, long otherBytes) {
        this.directory = directory;
        this.otherBytes = otherBytes;
    }

    /**
     * Updates {@link #isScarce} for a total file size. Reads the memory limits, which takes about a
     * millisecond.
     */
    public void update(long fileBytes) {
        if (fileBytes == 0) {
            scarce = false;
            return;
        }
        long all = directory.memoryBytes();
        scarce = fileBytes > Math.max(all - otherBytes, all / PAGE_CACHE_PART);
    }

    /** Returns whether to {@link #load} before a point read. */
    public boolean isScarce() {
        return scarce;
    }

    /**
     * Loads a range of a file into the page cache.
     *
     * @return whether any page was not resident; its content may have changed on disk
     * @throws IllegalStateException if the file was closed
     */
    public boolean load(String name, MemorySegment file, long offset, long bytes) {
        return directory.load(name, file, offset, bytes);
    }
}
