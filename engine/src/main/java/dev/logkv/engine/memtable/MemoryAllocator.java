package dev.logkv.engine.memtable;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Allocates the off-heap memory of memtables. It is {@code Arena::allocate}, a {@link SharedMemory}
 * that tracks a shared budget, or a test's allocator that injects failures.
 */
@FunctionalInterface
public interface MemoryAllocator {

    /**
     * Returns zeroed memory that lives as long as the arena.
     *
     * @throws OutOfMemoryError if the allocation fails
     */
    MemorySegment allocate(Arena arena, long bytes, long alignment);

    /**
     * Returns the pressure on a memory budget that several stores share, or 0 if there is none. At
     * 1 their memtables should be flushed, and at 2 writers stall until they are.
     */
    default double debt() {
        return 0;
    }

    /** Returns a new arena that any thread may use and close. */
    @SuppressWarnings("MustBeClosedChecker") // its owner closes the arena
    default Arena newArena() {
        return Arena.ofShared();
    }
}
