package dev.logkv.engine.base.cache;

import org.jspecify.annotations.Nullable;

/**
 * An entry of the block cache, in an array from some index on.
 *
 * @param isShared whether it stays there for ever. Otherwise it may be overwritten at any time, and
 *     must be read by {@link #stable}
 */
@SuppressWarnings("ArrayRecordComponent") // equals is never called
public record CacheEntry(
        BlockCache cache, long position, byte[] array, int start, int bytes, boolean isShared) {

    /** Copies a part of the entry. Returns false if it has been evicted, or is too short. */
    boolean copy(int from, byte[] target, int to, int count) {
        if (count > bytes - from) {
            return false;
        }
        System.arraycopy(array, start + from, target, to, count);
        return !cache.isOverwritten(position);
    }

    /** Returns this entry if it is shared, and otherwise a copy, or null if it has been evicted. */
    @Nullable CacheEntry stable() {
        if (isShared) {
            return this;
        }
        byte[] copy = new byte[bytes];
        return copy(0, copy, 0, bytes)
                ? new CacheEntry(cache, position, copy, 0, bytes, true)
                : null;
    }
}
