package dev.logkv.kafka.streams;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sorts keys in bounded memory. If the keys do not all fit, they are returned in parts: each pass
 * over the source collects as many of the next keys as fit. Not thread-safe.
 */
final class SortedKeys implements Iterator<byte[]> {

    private static final long BYTES_MAX = 32 << 20;

    /** The heap overhead per key: an array header and a tree node. */
    private static final int ENTRY_BYTES = 64;

    private final Consumer<Consumer<byte[]>> source;
    private final Comparator<byte[]> order;
    private final long bytesMax;

    /** The smallest keys after {@link #last}, in iteration order. */
    private final TreeSet<byte[]> part;

    private long bytes;
    private byte @Nullable [] last;

    /** The first key that did not fit into the part, or null. */
    private byte @Nullable [] limit;

    private boolean isComplete;

    /**
     * Creates an iterator with the default memory limit.
     *
     * @param source passes all keys to its argument, in any order
     */
    SortedKeys(Consumer<Consumer<byte[]>> source, boolean isForward) {
        this(source, isForward, BYTES_MAX);
    }

    SortedKeys(Consumer<Consumer<byte[]>> source, boolean isForward, long bytesMax) {
        Comparator<byte[]> ascending = Arrays::compareUnsigned;
        this.source = source;
        this.order = isForward ? ascending : ascending.reversed();
        this.bytesMax = bytesMax;
        this.part = new TreeSet<>(order);
    }

    @Override
    public boolean hasNext() {
        if (part.isEmpty() && !isComplete) {
            bytes = 0;
            limit = null;
            source.accept(this::offer);
            isComplete = limit == null;
        }
        return !part.isEmpty();
    }

    private void offer(byte[] key) {
        if ((last == null || order.compare(key, last) > 0)
                && (limit == null || order.compare(key, limit) < 0)
                && part.add(key)) {
            bytes += key.length + ENTRY_BYTES;
            while (bytes > bytesMax && part.size() > 1) {
                byte[] dropped = part.removeLast();
                bytes -= dropped.length + ENTRY_BYTES;
                limit = dropped;
            }
        }
    }

    @Override
    public byte[] next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        byte[] key = part.removeFirst();
        last = key;
        return key;
    }
}
