package dev.logkv.benchmarks.engine;

import dev.logkv.LogKV;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An open store, with arrays in and out as its users have them. What an engine cannot do its {@link
 * EngineKind} says; the method is not called then and throws {@link UnsupportedOperationException}.
 *
 * <p>Gets and puts come from several threads at once; a scan stays on its thread. Arrays that are
 * handed in belong to the engine from then on.
 */
public interface Engine extends AutoCloseable {

    /** Stores a value; durable on return if the store was opened so, otherwise never synced. */
    void put(byte[] key, byte[] value);

    /** Returns the value in an array of the caller's own, or null when the key is absent. */
    byte @Nullable [] get(byte[] key);

    /** Removes a key. */
    void delete(byte[] key);

    /** Stores all entries or none. Needs {@link Capability#BATCH}. */
    default void write(List<byte[]> keys, List<byte[]> values) {
        throw new UnsupportedOperationException("no batches");
    }

    /**
     * Reads a value and stores what a function makes of it, in one transaction, which is repeated
     * until it succeeds. Needs {@link Capability#TRANSACTION}.
     *
     * @param change receives null when the key is absent
     */
    default void modify(byte[] key, Function<byte @Nullable [], byte[]> change) {
        throw new UnsupportedOperationException("no transactions");
    }

    /**
     * Walks over the entries in the order of their keys. Needs {@link Capability#ORDER}, and {@link
     * Capability#REVERSE} to go backwards.
     *
     * @param from the first key, inclusive, or null to start at the end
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
     * Copies the store as it is now into a directory that exists and is empty, while others write.
     *
     * @return how long it waited for what was written before to be durable, in nanoseconds, if it
     *     knows that
     */
    default long copy(Path target) {
        throw new UnsupportedOperationException("no copies");
    }

    /** Adds a backup to those in a directory, which exists, while others write. */
    default void backUp(Path backups) {
        throw new UnsupportedOperationException("no backups");
    }

    /** Returns when the work that the engine does in the background has come to rest. */
    void settle();

    /** Returns for how long {@link #settle} watches an engine at rest before it returns. */
    default double watchSeconds() {
        return 0;
    }

    @Override
    void close();
}
