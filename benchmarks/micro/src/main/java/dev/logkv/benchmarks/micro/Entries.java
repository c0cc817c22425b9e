package dev.logkv.benchmarks.micro;

import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;

/**
 * Encoded puts of 16-byte keys and 100-byte values in native memory, laid out as in a log segment.
 */
public final class Entries implements AutoCloseable {

    private static final int VALUE_BYTES = 100;
    private static final int ENTRY_BYTES_MAX = 160;
    private static final int RECORD_HEAD_BYTES = 20;

    private final Arena arena = Arena.ofShared();
    private final MemorySegment bytes;
    private final long[] offsets;
    private final long[] ends;

    /** Creates entries in random key order if {@code scattered}, and in key order otherwise. */
    public Entries(int count, boolean scattered) {
        this.bytes = arena.allocate((long) count * ENTRY_BYTES_MAX + 64, 64);
        this.offsets = new long[count];
        this.ends = new long[count];
        byte[] head = new byte[Operation.HEADER_BYTES_MAX + 16];
        byte[] value = new byte[VALUE_BYTES];
        long at = 64;
        for (int i = 0; i < count; i++) {
            byte[] key = scattered ? key(i) : ordered(i);
            int headBytes =
                    Operation.writeHeaderAndKey(
                            head, 0, OperationKind.PUT, 0, key, VALUE_BYTES, Operation.NEVER);
            at += RECORD_HEAD_BYTES;
            offsets[i] = at;
            MemorySegment.copy(MemorySegment.ofArray(head), 0, bytes, at, headBytes);
            MemorySegment.copy(MemorySegment.ofArray(value), 0, bytes, at + headBytes, VALUE_BYTES);
            at += headBytes + VALUE_BYTES;
            ends[i] = at;
        }
    }

    /** Returns the memory that holds the entries. */
    public MemorySegment bytes() {
        return bytes;
    }

    /** Returns where an entry begins. */
    public long offset(int entry) {
        return offsets[entry];
    }

    /** Returns where an entry ends. */
    public long end(int entry) {
        return ends[entry];
    }

    /** Returns the pseudo-random key of an entry; numbers beyond the count give absent keys. */
    public static byte[] key(long entry) {
        return ByteBuffer.allocate(16).putLong(Misses.mix(entry)).putLong(entry).array();
    }

    /** Returns a key that sorts by entry number. */
    public static byte[] ordered(long entry) {
        return ByteBuffer.allocate(16).putLong(entry).putLong(entry).array();
    }

    @Override
    public void close() {
        arena.close();
    }
}
