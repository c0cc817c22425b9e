package dev.logkv.engine.cache;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * A bounded cache of immutable byte strings, by file and offset. Thread-safe; a hit takes no lock.
 *
 * <p>Entries are appended to a ring of large arrays, which are reused oldest first. There is no
 * object per entry, so a high turnover leaves nothing to the garbage collector. A hash table maps a
 * key to its entry's <i>position</i>, the number of bytes appended before it. A reader copies the
 * entry, and then checks that the ring has not wrapped over that position.
 */
final class BlockCache {
    private static final int CHUNK_BITS = 17;

    /**
     * The size of a chunk, which is one array of the ring. It is just below a power of two, so that
     * the arrays pack into heap regions together with their object headers.
     */
    private static final int CHUNK_BYTES = (1 << CHUNK_BITS) - 64;

    /**
     * The maximum size of an entry. Larger entries would waste too much space at the end of a
     * chunk.
     */
    static final int ENTRY_BYTES_MAX = 60 << 10;

    // An entry: file i64, offset i64, length i32, bytes.
    private static final int OFFSET_AT = 8;
    private static final int LENGTH_AT = 16;
    private static final int HEADER_BYTES = 20;

    // A slot: the position divided by the alignment, the bit PREFETCHED, and 7 bits of the hash.
    private static final int ALIGNMENT = 16;
    private static final int POSITION_SHIFT = 8;
    private static final long PREFETCHED = 0x80;
    private static final long TAG_MASK = 0x7f;

    /** The number of hash table slots that a key may use. Together they fill one cache line. */
    private static final int WAYS = 8;

    private static final int BYTES_PER_SLOT = 1024;

    private static final VarHandle I64 =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());
    private static final VarHandle I32 =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());

    private final LongAdder hits;
    private final byte[] @Nullable [] chunks;

    /** The hash table; null until the first entry is stored. */
    private volatile @Nullable AtomicLongArray slots;

    /** The first valid position. It starts above 0, because 0 marks an empty slot. */
    private volatile long tail = 1L << CHUNK_BITS;

    /** The position of the next entry. Written under the monitor. */
    private volatile long head = tail;

    private volatile int chunksMax;

    /**
     * Creates a cache that stores nothing until it has a {@link #limit}.
     *
     * @param bytesMax the highest limit
     * @param hits counts the hits
     */
    BlockCache(long bytesMax, LongAdder hits) {
        this.hits = hits;
        chunks = new byte[Math.clamp(bytesMax >> CHUNK_BITS, 1, 1 << 19)][];
    }

    /** Sets the capacity, and frees the oldest entries above it. */
    synchronized void limit(long bytes) {
        chunksMax = (int) Math.min(bytes >> CHUNK_BITS, chunks.length);
        while (chunkCount() > chunksMax) {
            var ignored = evictChunk();
        }
    }

    long capacityBytes() {
        return (long) chunksMax << CHUNK_BITS;
    }

    long bytes() {
        return Math.max(0, head - tail);
    }

    /** Returns whether another entry might evict others. */
    boolean isFull() {
        return chunkCount() >= chunksMax;
    }

    /**
     * Returns a copy of an entry, or null.
     *
     * @param scratch a buffer that is filled and returned if the entry fits into it
     */
    byte @Nullable [] get(long file, long offset, byte[] scratch) {
        AtomicLongArray table = slots;
        if (table == null) {
            return null;
        }
        long hash = hash(file, offset);
        int first = firstWay(table, hash);
        for (int i = first; i < first + WAYS; i++) {
            long slot = table.getAcquire(i);
            byte[] copy =
                    ((slot ^ hash) & TAG_MASK) == 0
                            ? copy(positionOf(slot), file, offset, scratch)
                            : null;
            if (copy != null) {
                if ((slot & PREFETCHED) == 0 || !table.compareAndSet(i, slot, slot & ~PREFETCHED)) {
                    hits.increment();
                }
                return copy;
            }
        }
        return null;
    }

    private byte @Nullable [] copy(long position, long file, long offset, byte[] scratch) {
        byte[] chunk = position < tail ? null : chunks[chunkOf(position)];
        int at = offsetOf(position);
        if (chunk == null
                || (long) I64.get(chunk, at) != file
                || (long) I64.get(chunk, at + OFFSET_AT) != offset) {
            return null;
        }
        int length = (int) I32.get(chunk, at + LENGTH_AT);
        if (length < 0 || length > CHUNK_BYTES - HEADER_BYTES - at) {
            return null; // it is being overwritten
        }
        byte[] copy = length <= scratch.length ? scratch : new byte[length];
        System.arraycopy(chunk, at + HEADER_BYTES, copy, 0, length);
        VarHandle.acquireFence();
        return position < tail ? null : copy;
    }

    /**
     * Stores a copy of an entry, unless it is too large.
     *
     * @param isPrefetched whether the entry was loaded for a read that missed and will be retried.
     *     The entry's first use then does not count as a hit
     */
    synchronized void put(long file, long offset, byte[] bytes, boolean isPrefetched) {
        if (bytes.length > ENTRY_BYTES_MAX || chunksMax == 0) {
            return;
        }
        AtomicLongArray table = slots;
        if (table == null) {
            long count = ((long) chunks.length << CHUNK_BITS) / BYTES_PER_SLOT;
            table = new AtomicLongArray((int) count);
            slots = table;
        }
        int size = (HEADER_BYTES + bytes.length + ALIGNMENT - 1) & -ALIGNMENT;
        byte[] chunk = chunkFor(size);
        long position = head;
        int at = offsetOf(position);
        I64.set(chunk, at, file);
        I64.set(chunk, at + OFFSET_AT, offset);
        I32.set(chunk, at + LENGTH_AT, bytes.length);
        System.arraycopy(bytes, 0, chunk, at + HEADER_BYTES, bytes.length);
        head = position + size;

        long hash = hash(file, offset);
        int first = firstWay(table, hash);
        int oldest = first;
        for (int i = first + 1; i < first + WAYS; i++) {
            oldest =
                    Long.compareUnsigned(table.getPlain(i), table.getPlain(oldest)) < 0
                            ? i
                            : oldest;
        }
        long flags = (isPrefetched ? PREFETCHED : 0) | (hash & TAG_MASK);
        table.setRelease(oldest, ((position / ALIGNMENT) << POSITION_SHIFT) | flags);
    }

    /**
     * Returns the chunk for the next entry. If the entry does not fit into the current chunk,
     * advances {@link #head} to the start of a new chunk.
     */
    private byte[] chunkFor(int size) {
        int at = offsetOf(head);
        byte[] chunk = at == 0 || at + size > CHUNK_BYTES ? null : chunks[chunkOf(head)];
        if (chunk == null) {
            head = roundUp(head);
            byte[] free = isFull() ? evictChunk() : null;
            chunk = free != null ? free : new byte[CHUNK_BYTES];
            chunks[chunkOf(head)] = chunk;
        }
        return chunk;
    }

    private byte @Nullable [] evictChunk() {
        long evicted = tail;
        tail = evicted + (1L << CHUNK_BITS);
        VarHandle.fullFence(); // readers must see the tail before any byte that is overwritten
        head = Math.max(head, tail);
        byte[] chunk = chunks[chunkOf(evicted)];
        chunks[chunkOf(evicted)] = null;
        return chunk;
    }

    private long chunkCount() {
        return (roundUp(head) - tail) >> CHUNK_BITS;
    }

    private static long roundUp(long position) {
        return (position + (1L << CHUNK_BITS) - 1) & -(1L << CHUNK_BITS);
    }

    private int chunkOf(long position) {
        return (int) ((position >>> CHUNK_BITS) % chunks.length);
    }

    private static int offsetOf(long position) {
        return (int) position & ((1 << CHUNK_BITS) - 1);
    }

    private static long positionOf(long slot) {
        return (slot >>> POSITION_SHIFT) * ALIGNMENT;
    }

    private static int firstWay(AtomicLongArray table, long hash) {
        return (int) Math.unsignedMultiplyHigh(hash, table.length() / WAYS) * WAYS;
    }

    static long hash(long file, long offset) {
        long mixed = (file * 0xD6E8FEB86659FD93L + offset) * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (mixed >>> 32)) * 0xD6E8FEB86659FD93L;
        return mixed ^ (mixed >>> 32);
    }
}
