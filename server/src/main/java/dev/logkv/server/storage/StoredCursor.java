package dev.logkv.server.storage;

import dev.logkv.Cursor;
import dev.logkv.Range;
import java.lang.foreign.MemorySegment;
import java.time.Instant;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A cursor of the store that a later scan of the same round can take over, if that scan would start
 * at the same entry. Consecutive pops of a queue then share one seek. Not thread-safe.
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
            current = null; // a cursor that has thrown cannot be taken over
            current = cursor.next() ? cursor.key() : null;
        }
        repeats = false;
        return current;
    }

    MemorySegment value() {
        byte[] key = current;
        current = null; // as above
        MemorySegment value = cursor.valueSegment();
        current = key;
        return value;
    }

    @Nullable Instant expiry() {
        return cursor.expiry();
    }

    /** Becomes a new cursor over a range, if the range starts at the current entry or its end. */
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
