package dev.logkv.engine.base.cache;

import dev.logkv.engine.base.encoding.Layouts;
import java.lang.invoke.VarHandle;
import java.util.BitSet;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * A bounded cache of immutable byte strings, by file and offset. Thread-safe; a hit takes no lock.
 *
 * <p>Entries are appended to a ring of large arrays, the <i>chunks</i>, which are reused oldest
 * first. There is no object per entry, so a high turnover leaves nothing to the garbage collector.
 * A hash table maps a key to its entry's <i>position</i> in the ring. A reader copies the entry,
 * and then checks that the ring has not wrapped over that position. An entry that exceeds a chunk
 * has an array of its own, which takes the positions of several.
 *
 * <p>Each writer appends to the chunk of its {@link Lane}, and takes the cache's monitor only to
 * get the next chunk.
 */
public final class BlockCache {
    private static final int CHUNK_BITS = 17;

    /**
     * The size of a chunk, which is one array of the ring. It is just below a power of two, so that
     * the arrays pack into heap regions together with their object headers.
     */
    private static final int CHUNK_BYTES = (1 << CHUNK_BITS) - 64;

    /** An entry of this size is stored even in the smallest cache. */
    static final int SMALL_ENTRY_BYTES_MAX = 60 << 10;

    /** A larger entry may take 1/8 of the cache. */
    private static final int ENTRY_PART = 8;

    /** There is one lane for this many chunks, which limits the space that lanes leave unused. */
    private static final int LANE_CHUNKS = 16;

    private static final int LANES_MAX = 2 * Runtime.getRuntime().availableProcessors();

    // An entry: file i64, offset i64, length i64, bytes.
    private static final int OFFSET_AT = 8;
    private static final int LENGTH_AT = 16;
    private static final int HEADER_BYTES = 24;

    // A slot: the position divided by the alignment, two flags, and 6 bits of the hash.
    private static final int ALIGNMENT = 16;
    private static final int POSITION_SHIFT = 8;
    private static final long PREFETCHED = 0x80;
    private static final long SHARED = 0x40;
    private static final long TAG_MASK = 0x3f;

    /** The number of hash table slots that a key may use. Together they fill one cache line. */
    private static final int WAYS = 8;

    private static final int BYTES_PER_SLOT = 1024;

    /** The {@link MissHistory} has a slot for each KiB of the cache, up to this many. */
    private static final int HISTORY_SLOTS_MAX = 1 << 16;

    /** Entries that fill ten caches reach this many quick misses in a row once in 8,000 reads. */
    private static final int HOT_MISSES = 4;

    private static final VarHandle I64 = Layouts.U64_IN_ARRAY;

    /** How readers use an entry. */
    enum Use {
        COPIED,

        /** Loaded for a read that will be retried, which then does not count as a hit. */
        PREFETCHED,

        /** Read in place. Its chunk is never reused, but left to the garbage collector. */
        SHARED
    }

    /** The chunk to which some threads append. Its fields are guarded by itself. */
    private static final class Lane {
        byte @Nullable [] chunk;

        /** The position of the next entry. */
        long position;

        /** Whether the chunk has a shared entry. */
        boolean isShared;

        @SuppressWarnings("UnusedVariable") // padding, so that two lanes share no cache line
        long p0, p1, p2, p3, p4, p5, p6, p7, p8, p9, p10, p11, p12, p13, p14, p15;
    }

    private final LongAdder hits;
    private final byte[] @Nullable [] chunks;

    /**
     * The chunks whose arrays an eviction must not reuse, by index: those to which a lane may still
     * append, and those with a shared entry. Guarded by this.
     */
    private final BitSet inUse = new BitSet();

    private final AtomicReferenceArray<@Nullable Lane> lanes =
            new AtomicReferenceArray<>(LANES_MAX);

    /** Created at the first miss that is counted. */
    private volatile @Nullable MissHistory history;

    /** The hash table; null until the first entry is stored. */
    private volatile @Nullable AtomicLongArray slots;

    /** The first valid position. It starts above 0, because 0 marks an empty slot. */
    private volatile long tail = 1L << CHUNK_BITS;

    /** The position of the next chunk. Written under the monitor. */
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

    /** Returns the size of the largest entry that {@link #put} stores. */
    long entryBytesMax() {
        return chunksMax == 0 ? 0 : Math.max(SMALL_ENTRY_BYTES_MAX, capacityBytes() / ENTRY_PART);
    }

    /** Returns whether another entry might evict others. */
    boolean isFull() {
        return chunkCount() >= chunksMax;
    }

    /**
     * Counts a miss, and returns whether the entry is read often enough to be admitted. Until the
     * cache is full, an admission evicts nothing, so two costly misses are then enough, however far
     * apart.
     *
     * @param bytes the size of the part that was missed
     * @param parts the number of such parts in the entry, whose misses count on average
     */
    boolean admits(long file, long offset, int bytes, int parts, boolean isCostly) {
        if (bytes > entryBytesMax()) {
            return false;
        }
        MissHistory known = history;
        if (known == null) {
            known = new MissHistory(Math.min(slotCount(), HISTORY_SLOTS_MAX));
            history = known;
        }
        boolean isEager = isCostly && !isFull();
        long interval = isEager ? Long.MAX_VALUE : capacityBytes() / (isFull() ? 2 : 1);
        return known.isHot(hash(file, offset), bytes, parts * (isEager ? 2 : HOT_MISSES), interval);
    }

    /** Returns an entry, or null. */
    @Nullable CacheEntry find(long file, long offset) {
        AtomicLongArray table = slots;
        if (table == null) {
            return null;
        }
        long hash = hash(file, offset);
        int first = firstWay(table, hash);
        for (int i = first; i < first + WAYS; i++) {
            long slot = table.getAcquire(i);
            long position = positionOf(slot);
            byte[] chunk =
                    ((slot ^ hash) & TAG_MASK) == 0 ? chunkWith(position, file, offset) : null;
            int bytes =
                    chunk == null ? 0 : (int) (long) I64.get(chunk, offsetOf(position) + LENGTH_AT);
            if (chunk != null && !isOverwritten(position)) {
                if ((slot & PREFETCHED) == 0 || !table.compareAndSet(i, slot, slot & ~PREFETCHED)) {
                    hits.increment();
                }
                int start = offsetOf(position) + HEADER_BYTES;
                return new CacheEntry(this, position, chunk, start, bytes, (slot & SHARED) != 0);
            }
        }
        return null;
    }

    /**
     * Returns the chunk of a ring position if the header there has a file and an offset, otherwise
     * null. A writer may be overwriting the header, so check {@link #isOverwritten} afterwards.
     */
    private byte @Nullable [] chunkWith(long position, long file, long offset) {
        byte[] chunk = position < tail ? null : chunks[chunkOf(position)];
        int at = offsetOf(position);
        return chunk != null
                        && (long) I64.get(chunk, at) == file
                        && (long) I64.get(chunk, at + OFFSET_AT) == offset
                ? chunk
                : null;
    }

    /** Returns whether the earlier reads at a position may have seen the bytes of a later entry. */
    boolean isOverwritten(long position) {
        VarHandle.acquireFence();
        return position < tail;
    }

    /** Stores a copy of an entry, unless it is too large. */
    void put(long file, long offset, byte[] bytes, Use use) {
        long position = bytes.length > entryBytesMax() ? 0 : append(file, offset, bytes, use);
        AtomicLongArray table = slots;
        if (position == 0 || table == null) {
            return;
        }
        // Two writers may choose the same slot, which only loses an entry.
        long hash = hash(file, offset);
        int first = firstWay(table, hash);
        int oldest = first;
        for (int i = first + 1; i < first + WAYS; i++) {
            boolean isOlder = Long.compareUnsigned(table.getOpaque(i), table.getOpaque(oldest)) < 0;
            oldest = isOlder ? i : oldest;
        }
        long flags = use == Use.SHARED ? SHARED : use == Use.PREFETCHED ? PREFETCHED : 0;
        table.setRelease(
                oldest, ((position / ALIGNMENT) << POSITION_SHIFT) | flags | (hash & TAG_MASK));
    }

    /** Writes an entry, and returns its position, or 0 if the cache has lost its capacity. */
    private long append(long file, long offset, byte[] bytes, Use use) {
        int length = HEADER_BYTES + bytes.length;
        Lane lane = length > CHUNK_BYTES ? new Lane() : ownLane();
        synchronized (lane) {
            if (lane.chunk == null
                    || lane.position < tail
                    || length > CHUNK_BYTES - offsetOf(lane.position)) {
                nextChunk(lane, Math.max(length, CHUNK_BYTES));
            }
            byte[] chunk = lane.chunk;
            long position = lane.position;
            if (chunk == null) {
                return 0;
            }
            I64.set(chunk, offsetOf(position), file);
            I64.set(chunk, offsetOf(position) + OFFSET_AT, offset);
            I64.set(chunk, offsetOf(position) + LENGTH_AT, (long) bytes.length);
            System.arraycopy(bytes, 0, chunk, offsetOf(position) + HEADER_BYTES, bytes.length);
            lane.isShared |= use == Use.SHARED;
            lane.position += (length + ALIGNMENT - 1) & -ALIGNMENT;
            return position;
        }
    }

    private Lane ownLane() {
        int count = Math.clamp(chunksMax / LANE_CHUNKS, 1, LANES_MAX);
        int index = (int) (Thread.currentThread().threadId() % count);
        Lane lane = lanes.get(index);
        if (lane == null) {
            lanes.compareAndSet(index, null, new Lane());
            lane = Objects.requireNonNull(lanes.get(index));
        }
        return lane;
    }

    /** Gives a lane a new chunk of some length, or none if the cache lacks the capacity. */
    private synchronized void nextChunk(Lane lane, int length) {
        int count = Math.ceilDiv(length, 1 << CHUNK_BITS);
        if (lane.chunk != null && lane.position >= tail && !lane.isShared) {
            inUse.clear(chunkOf(lane.position));
        }
        lane.chunk = null;
        lane.isShared = false;
        if (chunksMax < count) {
            return;
        }
        if (slots == null) {
            slots = new AtomicLongArray(slotCount());
        }
        byte[] free = null;
        while (chunkCount() + count > chunksMax) {
            free = evictChunk();
        }
        byte[] chunk = free != null && free.length == length ? free : new byte[length];
        long position = head;
        inUse.set(chunkOf(position));
        chunks[chunkOf(position)] = chunk;
        head = position + ((long) count << CHUNK_BITS);
        lane.chunk = chunk;
        lane.position = position;
    }

    /**
     * Evicts the oldest chunk, and returns its array for reuse. Returns null if a lane may still
     * write to the array, or a reader may still use a shared entry in it.
     */
    private byte @Nullable [] evictChunk() {
        long evicted = tail;
        tail = evicted + (1L << CHUNK_BITS);
        VarHandle.fullFence(); // readers must see the tail before any byte that is overwritten
        int index = chunkOf(evicted);
        byte[] chunk = chunks[index];
        chunks[index] = null;
        return inUse.get(index) ? null : chunk;
    }

    private int slotCount() {
        return chunks.length * ((1 << CHUNK_BITS) / BYTES_PER_SLOT);
    }

    private long chunkCount() {
        return (head - tail) >> CHUNK_BITS;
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
