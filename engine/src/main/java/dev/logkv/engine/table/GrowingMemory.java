package dev.logkv.engine.table;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * An append-only buffer in native memory, reallocated when it has to grow. Confined to the thread
 * that created it.
 */
final class GrowingMemory implements AutoCloseable {

    private Arena arena;
    private MemorySegment bytes;
    private long size;

    /**
     * @param capacity initial capacity in bytes, at least 1
     */
    GrowingMemory(long capacity) {
        arena = Arena.ofConfined();
        bytes = arena.allocate(capacity);
    }

    /**
     * Appends space for {@code count} bytes, which the caller must fill, and returns its offset.
     */
    long extend(long count) {
        long from = size;
        if (from + count > bytes.byteSize()) {
            grow(from + count);
        }
        size = from + count;
        return from;
    }

    private void grow(long needed) {
        Arena larger = Arena.ofConfined();
        MemorySegment copy = larger.allocate(Math.max(needed, 2 * bytes.byteSize()));
        MemorySegment.copy(bytes, 0, copy, 0, size);
        arena.close();
        arena = larger;
        bytes = copy;
    }

    void clear() {
        size = 0;
    }

    /** Returns the memory, which is valid until the next {@link #extend}. */
    MemorySegment bytes() {
        return bytes;
    }

    /** Returns the number of bytes in use. */
    long size() {
        return size;
    }

    @Override
    public void close() {
        arena.close();
    }
}
