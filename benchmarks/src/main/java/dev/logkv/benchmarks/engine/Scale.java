package dev.logkv.benchmarks.engine;

/**
 * The expected size of a store, for engines that must be sized when they are created.
 *
 * @param capacity the maximum number of entries
 * @param keyBytes the size of each key
 * @param valueBytes the size of each value
 * @param memoryBytes the total budget for caches and buffers
 * @param synced whether each put must be durable when it returns
 */
public record Scale(long capacity, int keyBytes, int valueBytes, long memoryBytes, boolean synced) {

    /** Returns the bytes of all keys and values. */
    public long dataBytes() {
        return capacity * (keyBytes + valueBytes);
    }

    /** Returns this scale for a store whose puts are durable. */
    public Scale withSync() {
        return new Scale(capacity, keyBytes, valueBytes, memoryBytes, true);
    }
}
