package dev.logkv;

import dev.logkv.engine.store.StoreResources;

/**
 * The background threads, the block cache, and optionally a memory budget, that several stores in a
 * JVM share. An idle store needs almost none of these resources, so a program can keep hundreds of
 * stores open.
 *
 * <p>Select them with {@link Options.Builder#resources}. Instances are thread-safe and need no
 * closing: idle threads exit after a few seconds. Only instances from {@link #shared} and {@link
 * #own} are accepted.
 */
public interface Resources {

    /** The smallest memory budget, in bytes. */
    long MEMORY_BUDGET_MIN = 1 << 20;

    /**
     * Returns the JVM-wide threads that stores use by default. There is no shared memory budget:
     * each store has its own {@link Options.Builder#memoryBudget}, and the largest of them sizes
     * the block cache.
     */
    static Resources shared() {
        return StoreResources.SHARED;
    }

    /**
     * Returns a separate set of threads and one memory budget, shared by all stores that are opened
     * with the result.
     *
     * @param memoryBudget the total memory limit for the memtables and the block cache of these
     *     stores, in bytes; at least {@link #MEMORY_BUDGET_MIN}. When it is exhausted, writers
     *     stall until memtables are flushed. Each store is also limited by its own {@link
     *     Options.Builder#memoryBudget}
     * @throws IllegalArgumentException if the budget is below the minimum
     */
    static Resources own(long memoryBudget) {
        OptionRanges.checkMemoryBudget(memoryBudget);
        return StoreResources.own(memoryBudget);
    }

    /** Returns the shared memory budget in bytes, or {@link Long#MAX_VALUE} for {@link #shared}. */
    long memoryBudget();
}
