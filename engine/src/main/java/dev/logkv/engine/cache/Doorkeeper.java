package dev.logkv.engine.cache;

/**
 * Decides which blocks are read through the page cache: those that were read from disk not long
 * ago. A direct read takes about half the CPU time, and evicts nothing for a block that is never
 * used again. It remembers a fingerprint for about as many blocks as the page cache holds, as
 * TinyLFU's doorkeeper does. Thread-safe; a race only changes a guess.
 */
final class Doorkeeper {
    private static final int PART_OF_HEAP = 128;
    private static final int SLOTS_MAX = 1 << 26;

    private final byte[] fingerprints;

    Doorkeeper(long pageCacheBytes) {
        long slots =
                Math.min(
                        pageCacheBytes / WarmPages.PAGE_BYTES,
                        ReadResources.HEAP_BYTES / PART_OF_HEAP);
        fingerprints = new byte[Math.clamp(slots, 1, SLOTS_MAX)];
    }

    /** Notes a disk read, and returns whether the block was probably read before. */
    boolean admits(long file, long offset) {
        long hash = BlockCache.hash(file, offset);
        int slot = (int) Math.unsignedMultiplyHigh(hash, fingerprints.length);
        byte fingerprint = (byte) (hash | 1);
        boolean isKnown = fingerprints[slot] == fingerprint;
        fingerprints[slot] = fingerprint;
        return isKnown;
    }
}
