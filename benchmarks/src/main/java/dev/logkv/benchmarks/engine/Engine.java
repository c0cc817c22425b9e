package dev.logkv.benchmarks.engine;

import dev.logkv.LogKV;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An open key-value store with a byte-array API. Methods for capabilities that its {@link
 * EngineKind} lacks throw {@link UnsupportedOperationException}.
 *
 * <p>Gets and puts must be thread-safe; a scan is used by one thread. The engine may keep the
 * arrays that are passed to it.
 */
public interface Engine extends AutoCloseable {

    /** Stores a value. The put is synced only if {@link Scale#synced} was set. */
    void put(byte[] key, byte[] value);

    /** Returns a copy of the value, or null if the key is absent. */
    byte @Nullable [] get(byte[] key);

    /** Removes a key. */
    void delete(byte[] key);

    /** Writes an atomic batch. Needs {@link Capability#BATCH}. */
    default void write(List<byte[]> keys, List<byte[]> values) {
        throw new UnsupportedOperationException("no batches");
    }

    /**
     * Runs a read-modify-write transaction, retrying until it commits. Needs {@link
     * Capability#TRANSACTION}.
     *
     * @param change receives null if the key is absent
     */
    default void modify(byte[] key, Function<byte @Nullable [], byte[]> change) {
        throw new UnsupportedOperationException("no transactions");
    }

    /**
     * Gets a value in a transaction that writes nothing. Needs {@link
     * Capability#MIXED_TRANSACTION}.
     */
    default byte @Nullable [] getInTransaction(byte[] key) {
        throw new UnsupportedOperationException("no transactions");
    }

    /**
     * Returns the value of the greatest key up to the given one, or null if there is none. Needs
     * {@link Capability#REVERSE}.
     */
    default byte @Nullable [] floor(byte[] key) {
        try (EntryCursor cursor = scan(key, true)) {
            return cursor.next() ? cursor.value() : null;
        }
    }

    /**
     * Opens a scan in key order. Needs {@link Capability#ORDER}, and {@link Capability#REVERSE} for
     * a reverse scan.
     *
     * @param from the first key, inclusive, or null to scan everything
     */
    default EntryCursor scan(byte @Nullable [] from, boolean reversed) {
        throw new UnsupportedOperationException("no order");
    }

    /**
     * Copies the keys and values of up to {@code limit} entries from {@code from}, inclusive, to
     * {@code to}, exclusive. Needs {@link Capability#RANGES}.
     *
     * @param reversed whether to start at the high end of the range
     * @return the last key that was read, or null if the range is empty
     */
    default byte @Nullable [] readRange(byte[] from, byte[] to, boolean reversed, int limit) {
        throw new UnsupportedOperationException("no ranges");
    }

    /** Atomically deletes a range as in {@link #readRange}. Needs {@link Capability#RANGES}. */
    default void deleteRange(byte[] from, byte[] to) {
        throw new UnsupportedOperationException("no ranges");
    }

    /** Takes a snapshot. Needs {@link Capability#SNAPSHOT}. */
    default EngineSnapshot snapshot() {
        throw new UnsupportedOperationException("no snapshots");
    }

    /** Returns the store itself. Needs {@link Capability#LOGKV_API}. */
    default LogKV logkv() {
        throw new UnsupportedOperationException("not LogKV");
    }

    /** Flushes the memtables to tables, if the engine has any, and waits for that. */
    default void flush() {}

    /**
     * Flushes and compacts the whole store, and waits for that. Needs {@link Capability#COMPACT}.
     */
    default void compact() {
        throw new UnsupportedOperationException("no compaction");
    }

    /** Returns totals of its writes, stalls and background work by name; none once it is closed. */
    default Map<String, Double> counters() {
        return Map.of();
    }

    /** Waits until background flushes and compactions have finished, if the engine reports them. */
    void settle();

    /** Returns how long {@link #settle} keeps polling an idle engine before it returns. */
    default double watchSeconds() {
        return 0;
    }

    @Override
    void close();
}
