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
 * The writes since the last commit, in memory. One thread writes; any number read.
 *
 * <p>After a commit a new one takes its place, and nothing is removed from this one. So a reader
 * who asks this one first, and the store after it, misses nothing.
 */
final class StagedWrites {

    /** In place of the value of a key that was removed. Known by its identity. */
    static final byte[] REMOVED = new byte[0];

    /**
     * What an entry takes on the heap beside its bytes: two arrays, a node, its part of the index.
     */
    private static final int ENTRY_BYTES = 96;

    private final ConcurrentNavigableMap<byte[], byte[]> writes =
            new ConcurrentSkipListMap<>(Arrays::compareUnsigned);

    private volatile long bytes;

    /** Returns the value, {@link #REMOVED}, or null if nobody wrote the key. */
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

    /** Returns about how much memory this takes. */
    long bytes() {
        return bytes;
    }

    /** Visits the writes in a range as they are now, in its direction. */
    Iterator<Map.Entry<byte[], byte[]>> scan(Range range) {
        byte[] from = range.from();
        byte[] to = range.to();
        if (from != null && to != null && Arrays.compareUnsigned(from, to) >= 0) {
            return Map.<byte[], byte[]>of().entrySet().iterator();
        }
        ConcurrentNavigableMap<byte[], byte[]> part = writes;
        part = from == null ? part : part.tailMap(from, true);
        part = to == null ? part : part.headMap(to, false);
        // A copy: whoever writes while he reads would meet his own writes, and perhaps never end.
        return List.copyOf((range.isReversed() ? part.descendingMap() : part).entrySet())
                .iterator();
    }

    void addTo(Rows rows) {
        writes.forEach((key, value) -> rows.put(key, value == REMOVED ? null : value));
    }
}
