package dev.logkv.kafka.streams;

import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A merging iterator over a key range of a bucket and its {@link StagedWrites}, which take
 * precedence. Not thread-safe.
 */
final class Scan implements AutoCloseable {

    private final BucketCursor stored;
    private final Iterator<Map.Entry<byte[], byte[]>> staged;
    private final boolean reversed;

    private byte @Nullable [] storedKey;
    private Map.@Nullable Entry<byte[], byte[]> stagedEntry;

    /**
     * Whether the current entry comes from the bucket. Both this flag and {@link #isAtStaged} are
     * false before the first entry and after the last.
     */
    private boolean isAtStored;

    private boolean isAtStaged;

    Scan(BucketCursor stored, Iterator<Map.Entry<byte[], byte[]>> staged, boolean reversed) {
        this.stored = stored;
        this.staged = staged;
        this.reversed = reversed;
        storedKey = stored.next();
        stagedEntry = staged.hasNext() ? staged.next() : null;
    }

    @SuppressWarnings("ReferenceEquality") // identity is meant
    boolean next() {
        if (isAtStored) {
            storedKey = stored.next();
        }
        if (isAtStaged) {
            stagedEntry = staged.hasNext() ? staged.next() : null;
        }
        while (stagedEntry != null) {
            int order = storedKey == null ? -1 : compare(stagedEntry.getKey(), storedKey);
            if (order > 0) {
                break;
            }
            if (order == 0) {
                storedKey = stored.next();
            }
            if (stagedEntry.getValue() != StagedWrites.REMOVED) {
                isAtStored = false;
                isAtStaged = true;
                return true;
            }
            stagedEntry = staged.hasNext() ? staged.next() : null;
        }
        isAtStored = storedKey != null;
        isAtStaged = false;
        return isAtStored;
    }

    private int compare(byte[] left, byte[] right) {
        int order = Arrays.compareUnsigned(left, right);
        return reversed ? -order : order;
    }

    /** Returns the current key, which the caller must not modify. */
    byte[] key() {
        byte[] key = isAtStaged && stagedEntry != null ? stagedEntry.getKey() : storedKey;
        if (key == null) {
            throw new IllegalStateException("no entry");
        }
        return key;
    }

    byte[] value() {
        return isAtStaged && stagedEntry != null ? stagedEntry.getValue() : stored.value();
    }

    @Override
    public void close() {
        stored.close();
    }
}
