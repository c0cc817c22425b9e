package dev.logkv.engine.table;

import dev.logkv.engine.base.fs.FileOutput;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * An append-only buffer in native memory, reallocated when it has to grow. Confined to the thread
 * that created it.
 */
final class GrowingMemory implements AutoCloseable {

    /** The maximum size of a memory segment that the JDK can wrap in a {@link ByteBuffer}. */
    private static final int BYTES_MAX = Integer.MAX_VALUE - 8;

    private Arena arena = Arena.ofConfined();

    /**
     * The memory, as a {@link ByteBuffer}, whose accessors cost the JVM less to interpret and
     * compile than those of a {@link MemorySegment}.
     */
    private ByteBuffer bytes;

    /**
     * @param capacity initial capacity in bytes, at least 1
     */
    GrowingMemory(int capacity) {
        bytes = allocate(arena, capacity);
    }

    /** Returns a little-endian buffer, to which the caller appends up to {@code count} bytes. */
    ByteBuffer append(int count) {
        if (count > bytes.remaining()) {
            grow(count);
        }
        return bytes;
    }

    @SuppressWarnings("MustBeClosedChecker") // its owner closes the arena
    private void grow(int count) {
        int needed = Math.addExact(bytes.position(), count);
        Arena larger = Arena.ofConfined();
        ByteBuffer copy =
                allocate(
                        larger,
                        Math.clamp(2L * bytes.capacity(), needed, Math.max(needed, BYTES_MAX)));
        bytes = copy.put(bytes.flip());
        arena.close();
        arena = larger;
    }

    private static ByteBuffer allocate(Arena owner, int capacity) {
        return owner.allocate(capacity).asByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Returns the number of bytes in use. */
    int size() {
        return bytes.position();
    }

    void writeTo(FileOutput output) throws IOException {
        output.append(MemorySegment.ofBuffer(bytes.slice(0, size())), 0, size());
    }

    @Override
    public void close() {
        arena.close();
    }
}
