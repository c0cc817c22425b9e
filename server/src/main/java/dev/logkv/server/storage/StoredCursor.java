package dev.logkv.server.storage;

import dev.logkv.Cursor;
import dev.logkv.Range;
import java.lang.foreign.MemorySegment;
import java.time.Instant;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A cursor of the store that a later scan in the same batch of commands can reuse, if that scan
 * would start at the same entry. Consecutive pops of a queue then share one seek. Not thread-safe.
 */
final class StoredCursor {
    private final Cursor cursor;
    private final Range range;
    private byte @Nullable [] previous;
    private byte @Nullable [] current;

    /** Whether {@link #next} returns the current key again. */
    private boolean repeats;

    StoredCursor(Cursor cursor, Range range) {
        this.cursor = cursor;
        this.range = range;
    }

    /** Advances and returns the key, or null at the end. */
    byte @Nullable [] next() {
        if (!repeats) {
            previous = current;
            // Clear the key first, so that restart() rejects this cursor if the read throws.
            current = null;
            current = cursor.next() ? cursor.key() : null;
        }
        repeats = false;
        return current;
    }

    MemorySegment value() {
        byte[] key = current;
        // Clear the key during the read, so that restart() rejects this cursor if the read throws.
        current = null;
        MemorySegment value = cursor.valueSegment();
        current = key;
        return value;
    }

    @Nullable Instant expiry() {
        return cursor.expiry();
    }

    /**
     * Tries to reuse this cursor for a new range, and returns whether it can. The range must start
     * at or just after the current entry, with the same direction and end.
     */
    boolean restart(Range wanted) {
        if (current != null && wanted.equals(range.after(current))) {
            repeats = false;
            return true;
        }
        repeats =
                current != null
                        && wanted.isReversed() == range.isReversed()
                        && Arrays.equals(farBound(wanted), farBound(range))
                        && wanted.contains(current)
                        && (previous == null ? wanted.equals(range) : !wanted.contains(previous));
        return repeats;
    }

    void close() {
        cursor.close();
    }

    private static byte @Nullable [] farBound(Range range) {
        return range.isReversed() ? range.from() : range.to();
    }
}
