package dev.logkv.engine.base.cache;

/**
 * Decides which blocks are read through the page cache: those that were read from disk not long
 * ago. Other blocks are read with direct I/O, which takes about half the CPU time, and evicts no
 * pages for a block that may never be used again. This class remembers a fingerprint for about as
 * many blocks as the page cache holds, as TinyLFU's doorkeeper does. Thread-safe; a race only
 * changes a guess.
 */
final class Doorkeeper {
    private static final int PART_OF_HEAP = 128;
    private static final int SETS_MAX = 1 << 24;

    /**
     * A hash table in which each int packs the one-byte fingerprints of the last four blocks that
     * hashed to it.
     */
    private final int[] sets;

    Doorkeeper(long pageCacheBytes, int pageBytes) {
        long blocks = Math.min(pageCacheBytes / pageBytes, ReadResources.HEAP_BYTES / PART_OF_HEAP);
        sets = new int[Math.clamp(blocks / Integer.BYTES, 1, SETS_MAX)];
    }

    /** Notes a disk read, and returns whether the block was probably read before. */
    boolean admits(long file, long offset) {
        long hash = BlockCache.hash(file, offset);
        int index = (int) Math.unsignedMultiplyHigh(hash, sets.length);
        int fingerprint = Math.max(1, (int) hash & 0xff);
        int set = sets[index];
        for (int rest = set; rest != 0; rest >>>= Byte.SIZE) {
            if ((rest & 0xff) == fingerprint) {
                return true;
            }
        }
        sets[index] = (set << Byte.SIZE) | fingerprint;
        return false;
    }
}
