package dev.logkv.engine.memtable;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An allocator that tracks the total memtable memory of several stores against one budget. It never
 * rejects an allocation; instead, writers are throttled and stalled according to {@link #debt}.
 * Thread-safe.
 */
public final class SharedMemory implements MemoryAllocator {

    /**
     * The {@link #debt} is 0 while at most 1/4 of the budget is used, and rises by 1 with each
     * further quarter.
     */
    private static final int FREE_PART = 4;

    private final long budget;
    private final AtomicLong taken = new AtomicLong();

    /**
     * Creates an allocator.
     *
     * @param budget the memory budget of all stores together, in bytes
     */
    public SharedMemory(long budget) {
        this.budget = budget;
    }

    @Override
    public MemorySegment allocate(Arena arena, long bytes, long alignment) {
        return arena.allocate(bytes, alignment);
    }

    @SuppressWarnings("MustBeClosedChecker") // its owner closes the arena
    @Override
    public Arena newArena() {
        return new Counted(Arena.ofShared());
    }

    @Override
    public double debt() {
        double free = (double) budget / FREE_PART;
        return Math.max(0, (taken.get() - free) / free);
    }

    /** Returns the number of bytes currently allocated. */
    public long taken() {
        return taken.get();
    }

    /** An arena that subtracts its allocations from the total when it is closed. */
    private final class Counted implements Arena {

        private final Arena arena;
        private final AtomicLong bytes = new AtomicLong();

        Counted(Arena arena) {
            this.arena = arena;
        }

        @Override
        public MemorySegment allocate(long size, long alignment) {
            MemorySegment memory = arena.allocate(size, alignment);
            bytes.addAndGet(size);
            taken.addAndGet(size);
            return memory;
        }

        @Override
        public MemorySegment.Scope scope() {
            return arena.scope();
        }

        @Override
        public void close() {
            arena.close();
            taken.addAndGet(-bytes.getAndSet(0));
        }
    }
}
