package dev.logkv.engine.memtable;

import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Writes operations to native memory in the layout of a log segment, with gaps for record headers.
 */
final class TestLog implements AutoCloseable {

    private final Arena arena = Arena.ofShared();
    private final MemorySegment bytes;
    private long end = 64;

    TestLog(long size) {
        bytes = arena.allocate(size);
    }

    MemorySegment bytes() {
        return bytes;
    }

    /** Returns the offset of the next operation. */
    long end() {
        return end;
    }

    /** Skips bytes, as a record header would. */
    TestLog gap(int size) {
        end += size;
        return this;
    }

    TestLog put(int bucket, byte[] key, byte[] value) {
        return append(OperationKind.PUT, bucket, key, value, Operation.NEVER);
    }

    TestLog putExpiring(int bucket, byte[] key, byte[] value, long expiryMillis) {
        return append(OperationKind.PUT_EXPIRING, bucket, key, value, expiryMillis);
    }

    TestLog delete(int bucket, byte[] key) {
        return append(OperationKind.DELETE, bucket, key, new byte[0], Operation.NEVER);
    }

    TestLog deleteRange(int bucket, byte[] from, byte[] to) {
        return append(OperationKind.DELETE_RANGE, bucket, from, to, Operation.NEVER);
    }

    private TestLog append(byte kind, int bucket, byte[] key, byte[] value, long expiryMillis) {
        byte[] encoded = new byte[Operation.HEADER_BYTES_MAX + key.length];
        int encodedBytes =
                Operation.writeHeaderAndKey(
                        encoded, 0, kind, bucket, key, value.length, expiryMillis);
        MemorySegment.copy(MemorySegment.ofArray(encoded), 0, bytes, end, encodedBytes);
        end += encodedBytes;
        MemorySegment.copy(MemorySegment.ofArray(value), 0, bytes, end, value.length);
        end += value.length;
        return this;
    }

    @Override
    public void close() {
        arena.close();
    }
}
