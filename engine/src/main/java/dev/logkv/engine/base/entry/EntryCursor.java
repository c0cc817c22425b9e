package dev.logkv.engine.base.entry;

import org.jspecify.annotations.Nullable;

/**
 * An internal iterator over the operations of one source within a {@link KeyRange}. It returns them
 * in internal order: by bucket, by unsigned key bytes, and then from the newest version to the
 * oldest. A reversed cursor uses exactly the opposite order, so it returns the oldest version of a
 * key first.
 *
 * <p>It returns all versions, including tombstones and expired values; the reader decides which are
 * visible. A cursor for scans may omit versions older than one that it returns. A new cursor is
 * positioned before the first operation. Not thread-safe.
 */
public interface EntryCursor {

    /** Advances to the next operation; returns false at the end. */
    boolean next();

    /** Returns the current operation. The instance is reused: {@link #next} repositions it. */
    Operation operation();

    /** Returns the sequence number of the current operation. */
    long sequence();

    /**
     * Returns a {@link Stretch}, a fast path for stepping through the rest of the current block, or
     * null if there is none. It is valid until the cursor is moved by one of its own methods.
     */
    default @Nullable Stretch stretch() {
        return null;
    }
}
