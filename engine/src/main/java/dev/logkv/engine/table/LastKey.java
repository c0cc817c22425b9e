package dev.logkv.engine.table;

import dev.logkv.LogKV;
import dev.logkv.engine.entry.BucketKey;
import dev.logkv.engine.entry.Keys;
import dev.logkv.engine.entry.Operation;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/**
 * A copy of the last key added to a table, used to check the order and to compute separators.
 * Confined to the thread that created it.
 */
final class LastKey implements AutoCloseable {

    private final Arena arena = Arena.ofConfined();
    private final MemorySegment key = arena.allocate(LogKV.KEY_BYTES_MAX);
    private int bucket = -1;
    private int keyBytes;

    /**
     * Returns a negative number, zero or a positive number as this key sorts before, equal to or
     * after an operation's key.
     */
    int compareTo(Operation operation) {
        return bucket != operation.bucket()
                ? Integer.compare(bucket, operation.bucket())
                : Keys.compare(
                        key,
                        0,
                        keyBytes,
                        operation.bytes(),
                        operation.keyOffset(),
                        operation.keyBytes());
    }

    /**
     * Returns how many bytes of the next key are needed to distinguish it from this one. With its
     * bucket, they form the shortest separator that is after this key and not after the next.
     */
    int separatorBytes(Operation next) {
        if (bucket != next.bucket()) {
            return 0;
        }
        int common =
                Keys.commonBytes(key, 0, keyBytes, next.bytes(), next.keyOffset(), next.keyBytes());
        return Math.min(common + 1, next.keyBytes());
    }

    void copyFrom(Operation operation) {
        bucket = operation.bucket();
        keyBytes = operation.keyBytes();
        MemorySegment.copy(operation.bytes(), operation.keyOffset(), key, 0, keyBytes);
    }

    /** Returns a copy on the heap. */
    BucketKey toBucketKey() {
        return new BucketKey(bucket, key.asSlice(0, keyBytes).toArray(ValueLayout.JAVA_BYTE));
    }

    @Override
    public void close() {
        arena.close();
    }
}
