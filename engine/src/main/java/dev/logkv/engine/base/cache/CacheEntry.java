package dev.logkv.engine.base.cache;

import org.jspecify.annotations.Nullable;

/** An entry of the block cache. Unless it is shared, it may be evicted at any time. */
public final class CacheEntry {
    private final BlockCache cache;
    private final long position;
    private final int bytes;
    private final byte @Nullable [] sharedArray;
    private final int start;

    CacheEntry(
            BlockCache cache, long position, int bytes, byte @Nullable [] sharedArray, int start) {
        this.cache = cache;
        this.position = position;
        this.bytes = bytes;
        this.sharedArray = sharedArray;
        this.start = start;
    }

    public int bytes() {
        return bytes;
    }

    /**
     * Returns the array that has this entry from {@link #start} on for ever, or null if it must be
     * copied.
     */
    public byte @Nullable [] sharedArray() {
        return sharedArray;
    }

    public int start() {
        return start;
    }

    /** Copies a part of the entry. Returns false if it has been evicted, or is too short. */
    boolean copy(int from, byte[] target, int to, int count) {
        return count <= bytes - from && cache.copy(position, from, target, to, count);
    }

    /** Returns a copy of the entry, or null if it has been evicted. */
    public byte @Nullable [] toArray() {
        byte[] copy = new byte[bytes];
        return copy(0, copy, 0, bytes) ? copy : null;
    }
}
