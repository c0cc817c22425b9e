package dev.logkv.kafka.streams;

import dev.logkv.Range;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * A transactional store's uncommitted writes, sorted on the heap. One thread writes; any number
 * read.
 *
 * <p>A commit replaces this buffer instead of clearing it. So a reader that checks the buffer first
 * and the bucket second cannot miss a write.
 */
final class StagedWrites {

    /** The tombstone value, compared by identity. */
    static final byte[] REMOVED = new byte[0];

    /**
     * The heap overhead per entry: two array headers, a skip list node and its share of index
     * nodes.
     */
    private static final int ENTRY_BYTES = 96;

    private final ConcurrentNavigableMap<byte[], byte[]> writes =
            new ConcurrentSkipListMap<>(Arrays::compareUnsigned);

    private volatile long bytes;

    /** Returns the value, {@link #REMOVED}, or null if the key has no staged write. */
    byte @Nullable [] get(byte[] key) {
        return writes.get(key);
    }

    // Only one thread writes.
    @SuppressWarnings("NonAtomicVolatileUpdate")
    void put(byte[] key, byte @Nullable [] value) {
        byte[] next = value == null ? REMOVED : value;
        byte[] old = writes.put(key, next);
        bytes += old == null ? key.length + next.length + ENTRY_BYTES : next.length - old.length;
    }

    /** Returns the approximate heap usage. */
    long bytes() {
        return bytes;
    }

    /** Returns a copy of the writes in a range, in the range's direction. */
    Iterator<Map.Entry<byte[], byte[]>> scan(Range range) {
        byte[] from = range.from();
        byte[] to = range.to();
        if (from != null && to != null && Arrays.compareUnsigned(from, to) >= 0) {
            return Map.<byte[], byte[]>of().entrySet().iterator();
        }
        ConcurrentNavigableMap<byte[], byte[]> part = writes;
        part = from == null ? part : part.tailMap(from, true);
        part = to == null ? part : part.headMap(to, false);
        // Return a copy. Otherwise a caller that writes while iterating would see its own writes
        // and might never finish.
        return List.copyOf((range.isReversed() ? part.descendingMap() : part).entrySet())
                .iterator();
    }

    @SuppressWarnings("ReferenceEquality") // identity is meant
    void addTo(Rows rows) {
        writes.forEach((key, value) -> rows.put(key, value == REMOVED ? null : value));
    }
}
