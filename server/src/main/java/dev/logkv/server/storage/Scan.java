package dev.logkv.server.storage;

import dev.logkv.Range;
import dev.logkv.server.spi.Write;
import java.lang.foreign.MemorySegment;
import java.time.Instant;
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
    private @Nullable StoredCursor cursor;

    /** The key at the cursor, if it has not been returned yet. */
    private byte @Nullable [] storedKey;

    /** The next pending write in the range. */
    private @Nullable Write pending;

    private byte[] key = Bytes.EMPTY;

    /** The current value, or null if it is at the cursor. */
    private byte @Nullable [] value;

    /** The deadline of {@link #value}, if that is not null. */
    private long deadline;

    private boolean started;
    private boolean ended;

    /**
     * The {@link Overlay#generation()} at which the cursor was opened. If it differs now, the store
     * has changed since.
     */
    private long generation;

    /**
     * Whether the scan has skipped a pending tombstone. If so, the range before its first result is
     * recorded as empty, for later scans to skip.
     */
    private boolean skipped;

    Scan(BucketView view, Overlay overlay, Range range, int prefixBytes) {
        this.view = view;
        this.overlay = overlay;
        this.range = range;
        this.prefixBytes = prefixBytes;
        Range gap = view.gaps().isEmpty() ? null : view.gaps().coveringStartOf(range);
        if (gap == null) {
            seek(range);
        } else {
            skip(gap);
        }
    }

    /** Advances to the next entry. Returns false if there is none. */
    public boolean next() {
        // Seek again if the store has changed. That is unnecessary if pending writes were only
        // moved to the store (spilled), and none of them was ahead of this scan.
        if (generation != overlay.generation()
                && (pending != null || generation < overlay.resetGeneration())
                && !ended) {
            close();
            storedKey = null;
            seek(started ? range.after(key) : range);
        }
        boolean found = advance();
        ended = !found;
        if (!started && skipped) {
            view.gaps().add(found ? beforeKey() : Range.of(range.from(), range.to()), _ -> {});
        }
        started = true;
        return found;
    }

    public byte[] key() {
        return prefixBytes == 0 ? key : Arrays.copyOfRange(key, prefixBytes, key.length);
    }

    /** Returns the current value. A stored value is read only by this call. */
    public byte[] value() {
        return value != null
                ? value
                : overlay.budget().copy(Objects.requireNonNull(cursor).value());
    }

    /** Returns the current value without copying it. It is valid until the scan moves. */
    public MemorySegment valueSegment() {
        return value != null
                ? MemorySegment.ofArray(value)
                : Objects.requireNonNull(cursor).value();
    }

    /** Like {@link #value}, but may truncate the result to {@code length} bytes. */
    public byte[] valueStart(long length) {
        return value != null
                ? value
                : overlay.budget().copyStart(Objects.requireNonNull(cursor).value(), length);
    }

    /**
     * Returns when the current entry expires in epoch milliseconds, or {@link Write#NO_DEADLINE}.
     */
    public long deadline() {
        if (value != null) {
            return deadline;
        }
        Instant expiry = Objects.requireNonNull(cursor).expiry();
        return expiry == null ? Write.NO_DEADLINE : expiry.toEpochMilli();
    }

    @Override
    public void close() {
        if (cursor != null && generation == overlay.generation()) {
            view.park(cursor);
        } else if (cursor != null) {
            cursor.close();
        }
        cursor = null;
    }

    private boolean advance() {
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
            Range gap = write.value() == null ? view.gaps().covering(write.key()) : null;
            if (gap != null) {
                skipped = true;
                skip(gap);
                continue;
            }
            if (Arrays.equals(stored, write.key())) {
                storedKey = null;
            }
            overlay.countAccess();
            key = write.key();
            value = write.value();
            deadline = write.deadline();
            setPending(
                    range.isReversed()
                            ? view.sorted(Bytes.EMPTY).lowerEntry(key)
                            : view.sorted(key).higherEntry(key));
            if (value != null) {
                return true;
            }
            skipped = true;
        }
    }

    private void skip(Range gap) {
        overlay.countAccess();
        close();
        storedKey = null;
        seek(beyond(gap));
    }

    private void seek(Range rest) {
        generation = overlay.generation();
        if (rest.isReversed()) {
            NavigableMap<byte[], Write> writes = view.sorted(Bytes.EMPTY);
            byte[] to = rest.to();
            setPending(to == null ? writes.lastEntry() : writes.lowerEntry(to));
        } else {
            byte[] start = DeletedRanges.startOf(rest);
            view.passTo(start);
            setPending(view.sorted(start).ceilingEntry(start));
        }
        Range deleted = view.deletedStartOf(rest);
        cursor = view.scanStored(deleted == null ? rest : beyond(deleted));
    }

    private byte @Nullable [] peekStored() {
        while (storedKey == null && cursor != null) {
            overlay.budget().countRead();
            byte[] candidate = cursor.next();
            if (candidate == null) {
                cursor.close();
                cursor = null;
                break;
            }
            Range deleted = view.deletedRange(candidate);
            if (deleted == null) {
                storedKey = view.isExpired(cursor) ? null : candidate;
            } else {
                close();
                cursor = view.scanStored(beyond(deleted));
            }
        }
        return storedKey;
    }

    /** Returns what is left of the scan's range after another range. */
    private Range beyond(Range passed) {
        byte[] to = passed.to();
        if (range.isReversed()) {
            return range.after(DeletedRanges.startOf(passed));
        }
        // If nothing is left, return an empty range: the keys before the empty key. It is reversed
        // so that seek() finds no pending write either.
        return to == null ? Range.to(Bytes.EMPTY).reversed() : Range.of(to, range.to());
    }

    /** Returns the part of the range that the scan has passed before the current key. */
    private Range beforeKey() {
        return range.isReversed()
                ? Range.of(range.from(), range.to()).after(key)
                : Range.of(range.from(), key);
    }

    private boolean precedes(byte[] first, byte[] second) {
        int order = Arrays.compareUnsigned(first, second);
        return range.isReversed() ? order > 0 : order < 0;
    }

    private void setPending(Map.@Nullable Entry<byte[], Write> entry) {
        pending = entry != null && range.contains(entry.getKey()) ? entry.getValue() : null;
    }
}
