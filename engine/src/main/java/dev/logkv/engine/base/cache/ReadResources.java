package dev.logkv.engine.base.cache;

import dev.logkv.Stats;
import dev.logkv.engine.base.fs.PageSize;
import dev.logkv.engine.base.measure.Histogram;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The resources that a group of stores shares for reading: the page cache, the block cache, and the
 * threads for parallel reads. Thread-safe.
 *
 * <p>The block cache takes the part of the memory budget that memtables do not need, from an eighth
 * to a half. If memory is scarce, meaning that the files exceed the page cache, it takes an eighth,
 * because the page cache makes better use of the rest. Without a shared budget, the largest budget
 * of any open store applies.
 */
public final class ReadResources {

    static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

    /** The block cache takes at most 1/8 of the heap, and at most 1/8 of the machine's memory. */
    private static final int PART_OF_HEAP = 8;

    /** The {@link SideArray}s take at most 1/16 of the heap, and half of the memory budget. */
    private static final int SIDE_PART_OF_HEAP = 16;

    /** Compression dictionaries take at most 1/4 of the memory budget. */
    private static final int DICTIONARY_PART = 4;

    /** Those on the heap also take at most 1/16 of it. */
    private static final int DICTIONARY_PART_OF_HEAP = 16;

    /** The memory budget of all stores together, or {@link Long#MAX_VALUE}. */
    final long sharedBudget;

    private final ParallelLoads parallel;

    /** Guarded by this. */
    private final Set<Residency> stores = new HashSet<>();

    private final LongAdder hits = new LongAdder();
    final LongAdder misses = new LongAdder();
    private final AtomicInteger readsInFlight = new AtomicInteger();
    private final Histogram readLatency = new Histogram();

    volatile BlockCache blocks = new BlockCache(0, hits);

    /** Chooses the blocks that are read through the page cache. Null unless memory is scarce. */
    private volatile @Nullable Doorkeeper doorkeeper;

    /** The budget for which {@link #blocks} was made. Guarded by this. */
    private long budget;

    final EvictionClock evictions = new EvictionClock();
    private final AtomicLong sideBytes = new AtomicLong();
    private volatile long sideBytesMax;
    private final DictionaryCache dictionaries = new DictionaryCache(0);
    private final DictionaryCache heapDictionaries = new DictionaryCache(0);

    /**
     * @param sharedBudget the memory budget of all stores together, or {@link Long#MAX_VALUE}
     * @param threadsMax the maximum number of threads for parallel reads; with 0, all reads run on
     *     the caller's thread
     */
    public ReadResources(long sharedBudget, int threadsMax) {
        this.sharedBudget = sharedBudget;
        this.parallel = new ParallelLoads(threadsMax);
    }

    public Stats.Cache stats() {
        BlockCache cache = blocks;
        return new Stats.Cache(
                hits.sum(),
                misses.sum(),
                cache.bytes(),
                cache.capacityBytes(),
                readsInFlight.get(),
                readLatency.latency(),
                CompressorMemory.bytes());
    }

    public ParallelLoads parallel() {
        return parallel;
    }

    /** Returns how long readers have waited for blocks from the disk, in nanoseconds. */
    public long readNanos() {
        return readLatency.totalNanos();
    }

    /** Counts a {@link SideArray} if there is room for it. Large ones may fill three quarters. */
    boolean reserve(long bytes, boolean isLarge) {
        long usedMax = (isLarge ? sideBytesMax / 4 * 3 : sideBytesMax) - bytes;
        return sideBytes.getAndUpdate(used -> used <= usedMax ? used + bytes : used) <= usedMax;
    }

    void release(long bytes) {
        sideBytes.addAndGet(-bytes);
    }

    DictionaryCache dictionaries(boolean isOnHeap) {
        return isOnHeap ? heapDictionaries : dictionaries;
    }

    synchronized void add(Residency store) {
        stores.add(store);
        rebalance();
    }

    synchronized void remove(Residency store) {
        stores.remove(store);
        rebalance();
    }

    /** Decides for which stores memory is scarce, and sizes the block cache. */
    synchronized void rebalance() {
        long fileBytes = 0;
        long memtableBytes = 0;
        long largestBudget = 0;
        long memoryBytes = HEAP_BYTES;
        long pageCacheBytes = Long.MAX_VALUE;
        for (Residency store : stores) {
            fileBytes += store.fileBytes;
            memtableBytes += store.memtableBytes;
            largestBudget = Math.max(largestBudget, store.budget);
            memoryBytes = Math.min(memoryBytes, store.memoryBytes);
            pageCacheBytes = Math.min(pageCacheBytes, store.pageCacheBytes());
        }
        for (Residency store : stores) {
            store.isScarce = fileBytes > store.pageCacheBytes();
        }
        evictions.resize(pageCacheBytes);
        sideBytesMax = Math.min(largestBudget / 2, HEAP_BYTES / SIDE_PART_OF_HEAP);
        dictionaries.limit(largestBudget / DICTIONARY_PART);
        heapDictionaries.limit(
                Math.min(largestBudget / DICTIONARY_PART, HEAP_BYTES / DICTIONARY_PART_OF_HEAP));
        if (largestBudget > budget || largestBudget == 0) {
            budget = largestBudget;
            long heapBytes = HEAP_BYTES / PART_OF_HEAP;
            blocks = new BlockCache(Math.min(budget / 2, heapBytes), hits);
        }
        boolean isScarce = fileBytes > pageCacheBytes;
        if (isScarce != (doorkeeper != null)) {
            doorkeeper = isScarce ? new Doorkeeper(pageCacheBytes, PageSize.bytes()) : null;
        }
        long dictionaryBytes = dictionaries.bytes() + heapDictionaries.bytes();
        long spare = isScarce ? 0 : largestBudget / 4 * 3 - memtableBytes - dictionaryBytes;
        long share = Math.clamp(spare, largestBudget / 8, largestBudget / 2);
        blocks.limit(Math.min(share, memoryBytes / PART_OF_HEAP));
    }

    /** Returns whether an uncached block should be read with direct I/O. */
    boolean bypassesPageCache(long file, long offset) {
        Doorkeeper present = doorkeeper;
        return present != null && blocks.capacityBytes() > 0 && !present.admits(file, offset);
    }

    /** Records the start of a disk read, and returns the start time to pass to {@link #endRead}. */
    long beginRead() {
        readsInFlight.incrementAndGet();
        return System.nanoTime();
    }

    /**
     * Records the end of a disk read.
     *
     * @param bytes the number of bytes that the read has added to the page cache
     */
    void endRead(long startNanos, long bytes) {
        long now = System.nanoTime();
        readsInFlight.decrementAndGet();
        readLatency.add(now - startNanos, 1);
        evictions.observeTime(now);
        evictions.displaced(bytes);
    }
}
