package dev.logkv.engine.memtable;

import dev.logkv.engine.codec.Layouts;
import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.fs.DirectMemory;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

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

    private static final int PAGE_BYTES = 4 << 10;

    /**
     * The total bytes, over all instances, that count against the JVM's {@link DirectMemory} limit.
     */
    private static final AtomicLong DIRECT = new AtomicLong();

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

    /**
     * Allocates memory that does not count against the direct memory limit, by mapping a temporary
     * file. Returns null if that fails, for example because the temporary directory is full.
     */
    private static @Nullable MemorySegment allocateUncounted(Arena arena, long bytes) {
        // Throw any pending fault from the caller's earlier mmap reads now, so that the catch below
        // does not swallow it.
        MappedReads.settle();
        try {
            MemorySegment memory = DirectMemory.mapZeros(arena, bytes);
            for (long at = 0; at < bytes; at += PAGE_BYTES) {
                memory.set(Layouts.U8, at, (byte) 0);
            }
            MappedReads.settle();
            return memory;
        } catch (IOException | InternalError e) {
            MappedReads.takeFault();
            return null;
        }
    }

    /** An arena that subtracts its allocations from the total when it is closed. */
    private final class Counted implements Arena {

        private final Arena arena;
        private final AtomicLong bytes = new AtomicLong();
        private final AtomicLong directBytes = new AtomicLong();

        Counted(Arena arena) {
            this.arena = arena;
        }

        @Override
        public MemorySegment allocate(long size, long alignment) {
            // Use a mapped temporary file if direct memory is running out. That can happen during
            // log replay, which is not throttled and needs all its memtables at once.
            MemorySegment memory =
                    DIRECT.get() + size > DirectMemory.budgetMax()
                            ? allocateUncounted(arena, size)
                            : null;
            if (memory == null) {
                memory = arena.allocate(size, alignment);
                directBytes.addAndGet(size);
                DIRECT.addAndGet(size);
            }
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
            DIRECT.addAndGet(-directBytes.getAndSet(0));
        }
    }
}
