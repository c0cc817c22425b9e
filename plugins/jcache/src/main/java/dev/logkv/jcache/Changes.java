package dev.logkv.jcache;

import javax.cache.CacheException;

/**
 * Puts or removes one locked key: calls the write-through writer, updates the cache and records
 * statistics.
 */
record Changes<K, V>(External<K, V> external, Statistics statistics) {

    /**
     * Passes a value to the cache writer, and then stores it. The value is encoded first, so that
     * the writer never receives a value that the cache cannot encode.
     */
    void put(Slot<K, V> slot, V value, long start) {
        byte[] encoded = slot.encode(value);
        external.write(slot.key(), value);
        putWritten(slot, encoded, start);
    }

    /**
     * Stores a value that the writer has accepted. If that fails in a write-through cache, the old
     * value is stale and is discarded.
     */
    void putWritten(Slot<K, V> slot, byte[] encoded, long start) {
        try {
            if (slot.put(encoded)) {
                statistics.countPut(start);
            }
        } catch (CacheException | IllegalArgumentException e) {
            if (external.isWriteThrough()) {
                discard(slot, e);
            }
            throw e;
        }
    }

    private static void discard(Slot<?, ?> slot, RuntimeException cause) {
        try {
            slot.discard();
        } catch (CacheException e) {
            cause.addSuppressed(e);
        }
    }

    /** Removes the key, and returns whether it had an entry. */
    boolean remove(Slot<K, V> slot, long start) {
        external.delete(slot.key());
        return removeDeleted(slot, start);
    }

    /** Removes a key that the writer has already deleted. */
    boolean removeDeleted(Slot<K, V> slot, long start) {
        boolean wasPresent = slot.remove();
        if (wasPresent) {
            statistics.countRemoval(start);
        }
        return wasPresent;
    }
}
