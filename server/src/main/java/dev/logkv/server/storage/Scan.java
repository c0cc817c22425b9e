package dev.logkv.server.storage;

import dev.logkv.Cursor;
import dev.logkv.Range;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A cursor that merges a bucket's stored entries with its pending writes. While it is open, the
 * caller may write to keys outside its range and to keys that it has returned. Not thread-safe.
 */
public final class Scan implements AutoCloseable {
    private final BucketView view;
    private final Overlay overlay;
    private final Range range;
    private final int prefixBytes;
    private @Nullable Cursor cursor;

    /** The key at the cursor, if it has not been returned yet. */
    private byte @Nullable [] storedKey;

    /** The next pending write in the range. */
    private @Nullable Write pending;

    private byte[] key = Bytes.EMPTY;

    /** The current value, or null if it is at the cursor. */
    private byte @Nullable [] value;

    Scan(BucketView view, Overlay overlay, Range range, int prefixBytes) {
        this.view = view;
        this.overlay = overlay;
        this.range = range;
        this.prefixBytes = prefixBytes;
        NavigableMap<byte[], Write> writes = view.sorted();
        if (range.isReversed()) {
            byte[] to = range.to();
            setPending(to == null ? writes.lastEntry() : writes.lowerEntry(to));
        } else {
            setPending(writes.ceilingEntry(DeletedRanges.startOf(range)));
        }
        cursor = view.scanStored(range);
    }

    /** Advances to the next entry. Returns false if there is none. */
    public boolean next() {
        while (true) {
            byte[] stored = peekStored();
            Write write = pending;
            if (stored != null && (write == null || precedes(stored, write.key()))) {
                storedKey = null;
                key = stored;
                value = null;
                return true;
            }
            if (write == null) {
                return false;
            }
            if (Arrays.equals(stored, write.key())) {
                storedKey = null;
            }
            overlay.countAccess();
            key = write.key();
            value = write.value();
            setPending(
                    range.isReversed()
                            ? view.sorted().lowerEntry(key)
                            : view.sorted().higherEntry(key));
            if (value != null) {
                return true;
            }
        }
    }

    public byte[] key() {
        return prefixBytes == 0 ? key : Arrays.copyOfRange(key, prefixBytes, key.length);
    }

    /** Returns the current value. A stored value is read only by this call. */
    public byte[] value() {
        return value != null ? value : overlay.copy(Objects.requireNonNull(cursor).valueSegment());
    }

    @Override
    public void close() {
        if (cursor != null) {
            cursor.close();
            cursor = null;
        }
    }

    private byte @Nullable [] peekStored() {
        while (storedKey == null && cursor != null) {
            if (!cursor.next()) {
                close();
                break;
            }
            byte[] candidate = cursor.key();
            Range deleted = view.deletedRange(candidate);
            if (deleted == null) {
                storedKey = candidate;
            } else {
                seekPast(deleted);
            }
        }
        return storedKey;
    }

    private void seekPast(Range deleted) {
        close();
        byte[] to = deleted.to();
        if (range.isReversed()) {
            cursor = view.scanStored(range.after(DeletedRanges.startOf(deleted)));
        } else if (to != null) {
            cursor = view.scanStored(Range.of(to, range.to()));
        }
    }

    private boolean precedes(byte[] first, byte[] second) {
        int order = Arrays.compareUnsigned(first, second);
        return range.isReversed() ? order > 0 : order < 0;
    }

    private void setPending(Map.@Nullable Entry<byte[], Write> entry) {
        pending = entry != null && range.contains(entry.getKey()) ? entry.getValue() : null;
    }
}
