package dev.logkv.tests.fault;

import dev.logkv.engine.memtable.MemoryAllocator;

/**
 * A plan of allocation failures for a {@link MemoryFaultRun}. Its {@code toString} describes the
 * plan for failure messages.
 */
interface MemoryFaults {

    /** Returns the allocator for memtables. */
    MemoryAllocator allocator();

    /** Stops injecting failures. */
    void stop();

    /** Returns whether allocations keep failing until {@link #stop} is called. */
    boolean areForEver();

    /** Returns whether any allocation has failed. */
    boolean happened();
}
