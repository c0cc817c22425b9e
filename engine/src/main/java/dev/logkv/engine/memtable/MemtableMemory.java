package dev.logkv.engine.memtable;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The off-heap memory of one memtable. It is allocated and zeroed in advance on a background
 * thread, so that the write path finds its pages resident, and it is freed as a whole.
 *
 * <p>An outgrown array is kept until {@link #close}, because a reader may still be using it. No
 * array grows if the expected number of entries is not exceeded.
 *
 * <p>Any thread may create or close it. Access after closing throws {@code IllegalStateException}.
 */
public final class MemtableMemory implements AutoCloseable {

    /** The largest expected entry count: an entry number plus one must fit in 31 bits. */
    public static final long ENTRIES_MAX = Integer.MAX_VALUE - 1L;

    private static final long ENTRIES_MIN = 64;
    private static final long CACHE_LINE_BYTES = 64;

    private final MemoryAllocator allocator;
    private final Arena arena;
    private final AtomicLong bytes = new AtomicLong();
    private final MemorySegment slots;
    private final MemorySegment entries;

    /**
     * Allocates memory for an expected number of entries. More will fit, by growing.
     *
     * @param entriesExpected 0 to {@value #ENTRIES_MAX}
     */
    public MemtableMemory(long entriesExpected) {
        this(Arena::allocate, entriesExpected);
    }

    /**
     * Allocates memory for an expected number of entries.
     *
     * @param allocator the source of the initial memory and of later growth
     * @param entriesExpected 0 to {@value #ENTRIES_MAX}
     * @throws OutOfMemoryError if the allocation fails; nothing stays allocated
     */
    public MemtableMemory(MemoryAllocator allocator, long entriesExpected) {
        if (entriesExpected < 0 || entriesExpected > ENTRIES_MAX) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            "entriesExpected is %,d; must be between 0 and %,d",
                            entriesExpected,
                            ENTRIES_MAX));
        }
        this.allocator = allocator;
        this.arena = allocator.newArena();
        long count = Math.max(entriesExpected, ENTRIES_MIN);
        boolean complete = false;
        try {
            slots = allocate(MemtableLayout.slotsFor(count) * MemtableLayout.SLOT_BYTES);
            entries = allocate(count * MemtableLayout.ENTRY_BYTES);
            complete = true;
        } finally {
            if (!complete) {
                arena.close();
            }
        }
    }

    /**
     * Returns how many entries fit in the given amount of memory.
     *
     * @param heapBytesPerEntry the heap bytes that an entry takes in addition to the off-heap
     *     arrays; see {@link Memtable#heapBytes}
     */
    public static long entriesIn(long bytes, double heapBytesPerEntry) {
        double arrayBytes = MemtableLayout.ENTRY_BYTES + MemtableLayout.SLOT_BYTES * 4.0 / 3;
        double entries =
                (bytes - 2.0 * MemtableLayout.SLOT_BYTES) / (arrayBytes + heapBytesPerEntry);
        return Math.clamp((long) entries, 0, ENTRIES_MAX);
    }

    /** Returns the number of bytes allocated. */
    public long bytes() {
        return bytes.get();
    }

    /** Frees the memory. Idempotent. */
    @Override
    public void close() {
        if (arena.scope().isAlive()) {
            arena.close();
        }
    }

    MemorySegment slots() {
        return slots;
    }

    MemorySegment entries() {
        return entries;
    }

    /** Allocates zeroed memory, which {@link #close} frees. */
    MemorySegment allocate(long size) {
        MemorySegment segment = allocator.allocate(arena, size, CACHE_LINE_BYTES);
        bytes.addAndGet(size);
        return segment;
    }
}
