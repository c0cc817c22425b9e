package dev.logkv.server.storage;

import dev.logkv.Peek;
import dev.logkv.server.spi.Write;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A key of a bucket, and what a {@link BucketView} knows of it. A view that has the cell uses it
 * without a search. To any other it is only a key, so a cell never becomes invalid. Not
 * thread-safe.
 */
public final class Cell implements Comparable<Cell> {
    private final byte[] key;
    private final int hash;

    /** The view that has it. The other fields are unset without one. */
    @Nullable BucketView view;

    @Nullable Write pending;

    /** Whether the view keeps its read of the store, which may only be planned so far. */
    boolean isKept;

    @Nullable Peek stored;

    /** Creates a cell that no view has. The array must not change. */
    public Cell(byte[] key) {
        this.key = key;
        hash = Bytes.hash(key);
    }

    public byte[] key() {
        return key;
    }

    /** Returns whether a planned read has found that the key's data is on disk. */
    public boolean isOnDisk() {
        return stored != null && stored.status() == Peek.Status.ON_DISK;
    }

    /** Returns a task that brings the data of such a key into memory, on any thread. */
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
