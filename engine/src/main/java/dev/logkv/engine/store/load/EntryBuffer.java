package dev.logkv.engine.store.load;

import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.store.write.Answer;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.jspecify.annotations.Nullable;

/**
 * A native-memory buffer of puts for a bulk load, encoded as in the log. One thread fills it, and
 * then another reads it. Closing frees the memory.
 */
final class EntryBuffer implements AutoCloseable {

    /** The offset of the first put; a memtable treats offset 0 as empty. */
    static final long FROM = Long.BYTES;

    /** The maximum size of a put's header: kind, three varints and the expiry. */
    private static final int HEADER_BYTES_MAX = 24;

    private final byte[] headerAndKey = new byte[HEADER_BYTES_MAX + Short.MAX_VALUE * 2 + 1];
    private Arena arena = Arena.ofShared();
    private MemorySegment bytes;
    private long end = FROM;
    private long last = FROM;
    private int count;

    /** Completes when no worker is reading this buffer. */
    private @Nullable Answer<?> free;

    EntryBuffer(long capacity) {
        bytes = arena.allocate(capacity, Long.BYTES);
    }

    /** Marks the buffer as in use until a task has ended. */
    void busyUntil(Answer<?> done) {
        free = done;
    }

    /** Waits until the buffer is not in use, and throws the failure of its last reader. */
    void awaitFree(Scheduler scheduler) {
        if (free != null) {
            free.await(scheduler);
        }
    }

    /** Returns whether a put is sure to fit. */
    boolean fits(byte[] key, byte[] value) {
        return end + HEADER_BYTES_MAX + key.length + value.length <= bytes.byteSize();
    }

    /** Makes room for a put that does not fit. */
    void growFor(byte[] key, byte[] value) {
        ensure(end + HEADER_BYTES_MAX + key.length + value.length);
    }

    /** Grows the buffer to at least the given capacity. */
    @SuppressWarnings("MustBeClosedChecker") // its owner closes the arena
    void ensure(long capacity) {
        if (bytes.byteSize() >= capacity) {
            return;
        }
        Arena larger = Arena.ofShared();
        MemorySegment grown = larger.allocate(capacity, Long.BYTES);
        MemorySegment.copy(bytes, 0, grown, 0, end);
        arena.close();
        arena = larger;
        bytes = grown;
    }

    /**
     * Appends a put, which must fit.
     *
     * @param expiryMillis the expiry time, or {@link Operation#NEVER}
     */
    void add(int bucket, byte[] key, byte[] value, long expiryMillis) {
        byte kind =
                expiryMillis == Operation.NEVER ? OperationKind.PUT : OperationKind.PUT_EXPIRING;
        int length =
                Operation.writeHeaderAndKey(
                        headerAndKey, 0, kind, bucket, key, value.length, expiryMillis);
        MemorySegment.copy(headerAndKey, 0, bytes, ValueLayout.JAVA_BYTE, end, length);
        MemorySegment.copy(value, 0, bytes, ValueLayout.JAVA_BYTE, end + length, value.length);
        last = end;
        end += length + value.length;
        count++;
    }

    /** Removes the put that was just added. */
    void removeLast() {
        end = last;
        count--;
    }

    /** Clears {@code next}, grows it if necessary, and moves this buffer's last put into it. */
    void moveLastTo(EntryBuffer next) {
        long length = end - last;
        next.clear();
        next.ensure(FROM + length);
        MemorySegment.copy(bytes, last, next.bytes, FROM, length);
        next.last = FROM;
        next.end = FROM + length;
        next.count = 1;
        removeLast();
    }

    void clear() {
        end = FROM;
        last = FROM;
        count = 0;
    }

    MemorySegment bytes() {
        return bytes;
    }

    /** Returns the end offset of the last put. */
    long end() {
        return end;
    }

    int count() {
        return count;
    }

    @Override
    public void close() {
        arena.close();
    }
}
