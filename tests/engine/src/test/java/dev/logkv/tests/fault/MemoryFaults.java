package dev.logkv.tests.fault;

import dev.logkv.engine.memtable.MemoryAllocator;
import java.lang.foreign.Arena;

/**
 * A plan of allocation failures for a {@link MemoryFaultRun}. Its {@code toString} describes the
 * plan for failure messages.
 */
interface MemoryFaults {

    /** Returns the allocator for memtables. */
    default MemoryAllocator allocator() {
        return Arena::allocate;
    }

    /** Called before each action. */
    default void arm() {}

    /** Called after each action. */
    default void disarm() {}

    /** Stops injecting failures. */
    void stop();

    /** Returns whether allocations keep failing until {@link #stop} is called. */
    boolean areForEver();

    /** Returns whether files may leak, because the cleanup after one failure can hit another. */
    default boolean mayLeak() {
        return false;
    }

    /** Returns whether any allocation has failed. */
    boolean happened();
}
