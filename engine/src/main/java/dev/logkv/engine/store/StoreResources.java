package dev.logkv.engine.store;

import dev.logkv.Resources;
import dev.logkv.engine.base.cache.ReadResources;
import dev.logkv.engine.base.task.EngineThreads;
import dev.logkv.engine.memtable.MemoryAllocator;
import dev.logkv.engine.memtable.SharedMemory;
import java.lang.foreign.Arena;

/**
 * The implementation of {@link Resources}: the background threads, the memtable memory and the
 * block cache that a group of stores shares.
 */
public final class StoreResources implements Resources {

    /**
     * The maximum number of threads for parallel reads. Most disks reach their peak throughput at
     * this queue depth.
     */
    private static final int READ_THREADS_MAX = 32;

    /** The default, shared by all stores without resources of their own. */
    public static final Resources SHARED =
            new StoreResources(EngineThreads.shared(), Long.MAX_VALUE);

    private final EngineThreads threads;
    private final MemoryAllocator memory;
    private final ReadResources reads;
    private final long memoryBudget;

    private StoreResources(EngineThreads threads, long memoryBudget) {
        this.threads = threads;
        this.reads = new ReadResources(memoryBudget, READ_THREADS_MAX);
        this.memoryBudget = memoryBudget;
        this.memory =
                this.memoryBudget == Long.MAX_VALUE
                        ? Arena::allocate
                        : new SharedMemory(this.memoryBudget);
    }

    /** See {@link Resources#own}. */
    public static Resources own(long memoryBudget) {
        return new StoreResources(new EngineThreads(), memoryBudget);
    }

    /**
     * Casts resources to their implementation.
     *
     * @throws IllegalArgumentException if the application implemented the interface itself
     */
    static StoreResources of(Resources resources) {
        if (resources instanceof StoreResources chosen) {
            return chosen;
        }
        throw new IllegalArgumentException(
                "resources must come from Resources.shared() or Resources.own(), not from "
                        + resources.getClass().getName());
    }

    EngineThreads threads() {
        return threads;
    }

    ReadResources reads() {
        return reads;
    }

    MemoryAllocator memory() {
        return memory;
    }

    @Override
    public long memoryBudget() {
        return memoryBudget;
    }

    @Override
    public String toString() {
        return this == SHARED ? "shared" : "own(" + memoryBudget + ")";
    }
}
