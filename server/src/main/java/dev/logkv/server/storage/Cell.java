package dev.logkv.server.storage;

import dev.logkv.engine.serving.Peek;
import dev.logkv.server.spi.Write;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A key of a bucket, with its pending write and its cached read from the store.
 *
 * <p>A cell belongs to at most one {@link BucketView}, which uses it without a map lookup. Any
 * other view treats the cell as a plain key and looks it up, so a cell never becomes invalid. Not
 * thread-safe.
 */
public final class Cell implements Comparable<Cell> {
    private final byte[] key;
    private final int hash;

    /** The view that owns this cell, or null. Without an owner, the fields below are unset. */
    @Nullable BucketView view;

    /** The key's uncommitted write, or null. */
    @Nullable Write pending;

    /**
     * Whether the view caches the key's stored value, or has {@linkplain BucketView#plan planned}
     * to read it.
     */
    boolean isKept;

    /** The cached result of reading the key from the store, or null. */
    @Nullable Peek stored;

    /** Creates a cell that belongs to no view yet. The array must not change. */
    public Cell(byte[] key) {
        this.key = key;
        hash = Bytes.hash(key);
    }

    public byte[] key() {
        return key;
    }

    /** Returns whether a batched lookup has found that the key's data is on disk. */
    public boolean isOnDisk() {
        return stored != null && stored.status() == Peek.Status.ON_DISK;
    }

    /** Returns a task that loads the key's data from disk. Any thread may run the task. */
    public Runnable loader() {
        return Objects.requireNonNull(view).loaderOf(key);
    }

    @Override
    public int compareTo(Cell other) {
        return Arrays.compareUnsigned(key, other.key);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Cell that && Arrays.equals(key, that.key);
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
