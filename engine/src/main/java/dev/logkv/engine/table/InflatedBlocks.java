package dev.logkv.engine.table;

import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A small cache of recently decompressed blocks, so that the steps of one read decompress a block
 * only once. All tables in the process share it.
 *
 * <p>It has at most {@value #BLOCKS_MAX} blocks. That is 4 MiB with 16 KiB blocks, and never more
 * than 64 MiB, because larger blocks are not compressed.
 *
 * <p>The cache is direct-mapped: a block's slot depends on its table and number, and a new block
 * replaces the previous one in that slot. Thread-safe and lock-free.
 */
final class InflatedBlocks {

    /** A power of two. */
    static final int BLOCKS_MAX = 256;

    /** The instance that all tables share. */
    static final InflatedBlocks SHARED = new InflatedBlocks();

    private final AtomicReferenceArray<Inflated> kept = new AtomicReferenceArray<>(BLOCKS_MAX);

    /**
     * @param table identifies the table, without keeping it alive
     */
    private record Inflated(Object table, int block, MemorySegment bytes) {}

    /** Returns a cached block, or null on a miss. */
    @Nullable MemorySegment get(Object table, int block) {
        Inflated last = kept.get(slot(table, block));
        return last != null && last.block == block && last.table == table ? last.bytes : null;
    }

    void put(Object table, int block, MemorySegment bytes) {
        kept.set(slot(table, block), new Inflated(table, block, bytes));
    }

    /** Returns the total size of the cached blocks, in bytes. */
    long bytes() {
        long bytes = 0;
        for (int i = 0; i < BLOCKS_MAX; i++) {
            Inflated last = kept.get(i);
            bytes += last == null ? 0 : last.bytes.byteSize();
        }
        return bytes;
    }

    /**
     * Returns the slot of a block. Consecutive blocks get consecutive slots, from a different start
     * for each table.
     */
    private static int slot(Object table, int block) {
        return (System.identityHashCode(table) + block) & (BLOCKS_MAX - 1);
    }
}
