package dev.logkv.testkit.fs;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * A pool of native memory for the files of one simulation and all its crash images. Allocating and
 * freeing memory for each of thousands of images would take longer than recovering them.
 *
 * <p>Memory that is not returned is freed once it is unreachable. Thread-safe.
 */
final class MemoryPool {

    private static final long BYTES_MIN = 4 * Page.BYTES;

    /** Free lists, indexed by the base-2 logarithm of the block size. */
    private final List<Deque<MemorySegment>> free = new ArrayList<>();

    MemoryPool() {
        for (int i = 0; i < Long.SIZE; i++) {
            free.add(new ArrayDeque<>());
        }
    }

    /** Returns zero-filled memory of at least the given size. */
    MemorySegment take(long bytes) {
        int log = Long.SIZE - Long.numberOfLeadingZeros(Math.max(bytes, BYTES_MIN) - 1);
        MemorySegment memory;
        synchronized (this) {
            memory = free.get(log).poll();
        }
        return memory != null
                ? memory.fill((byte) 0)
                : Arena.ofAuto().allocate(1L << log, Page.BYTES);
    }

    /** Returns memory to the pool. It must not be used afterwards. */
    synchronized void give(MemorySegment memory) {
        free.get(Long.numberOfTrailingZeros(memory.byteSize())).push(memory);
    }
}
