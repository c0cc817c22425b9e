package dev.logkv.kafka.streams;

import static java.util.Objects.requireNonNull;

import dev.logkv.Range;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over a range of a bucket that decodes {@link LongKeys} and returns all keys in order.
 * Not thread-safe.
 *
 * <p>Long keys with the same prefix are adjacent in the bucket, but ordered by their digests. When
 * the cursor reaches such a group, it sorts the members that are in the range on the heap, without
 * their prefixes. The entries of one key in a window, session or versioned store need no sorting,
 * so the cursor seeks to them directly.
 */
final class BucketCursor implements AutoCloseable {

    private final RevocableCursor cursor;
    private final Range range;
    private final LongAdder scanned;

    /**
     * The key length if this is a scan of one long key, whose entries are stored in order;
     * otherwise 0.
     */
    private final int orderedBytes;

    /**
     * Whether {@link #cursor} is already at the first key after a group, which is saved in {@link
     * #ahead}.
     */
    private boolean isAhead;

    private byte @Nullable [] ahead;

    /**
     * The stored values of the current group's remaining entries. Their keys have the same prefix
     * as {@link #key}.
     */
    private Iterator<byte[]> group = Collections.emptyIterator();

    private byte @Nullable [] key;

    /** The stored value (row) of the current key if the key is long; otherwise null. */
    private byte @Nullable [] row;

    /**
     * Opens a cursor over a range.
     *
     * @param bucket opens a cursor over a range of the bucket
     * @param isOneKey whether the range selects the windows, sessions or versions of a single key.
     *     Its bounds then differ only in their {@link TimedKeys} suffix, and the cursor may skip
     *     keys whose length differs from that of the bounds
     * @param scanned a counter that is incremented for each step of the underlying cursor
     */
    BucketCursor(
            Function<Range, RevocableCursor> bucket,
            Range range,
            boolean isOneKey,
            LongAdder scanned) {
        this.range = range;
        this.scanned = scanned;
        byte[] from = range.from();
        byte[] to = range.to();
        if (isOneKey && from != null && to != null && LongKeys.isLong(from)) {
            this.orderedBytes = from.length;
            this.cursor = bucket.apply(LongKeys.between(from, to, range.isReversed()));
        } else {
            this.orderedBytes = 0;
            this.cursor = bucket.apply(LongKeys.covering(range));
        }
    }

    /** Moves to the next entry and returns its key, or null at the end. */
    byte @Nullable [] next() {
        return orderedBytes > 0 ? nextOfOneKey() : nextOfAnyKey();
    }

    private byte @Nullable [] nextOfOneKey() {
        for (byte[] found = read(); found != null; found = read()) {
            if (LongKeys.isLong(found)) {
                byte[] value = cursor.value();
                byte[] whole = LongKeys.keyOf(found, value);
                if (whole.length == orderedBytes && range.contains(whole)) {
                    row = value;
                    return whole;
                }
            }
        }
        return null;
    }

    private byte @Nullable [] nextOfAnyKey() {
        while (!group.hasNext()) {
            byte[] found = isAhead ? ahead : read();
            isAhead = false;
            key = found;
            row = null;
            if (found == null) {
                return null;
            }
            if (LongKeys.isLong(found)) {
                group = readGroup(found);
            } else if (found.length < LongKeys.PREFIX_BYTES || range.contains(found)) {
                // A long lower bound is widened to its prefix, so a key that equals the prefix is
                // found although it is outside the range. The check above skips that key.
                return found;
            }
        }
        byte[] member = group.next();
        row = member;
        key = LongKeys.keyOf(requireNonNull(key), member);
        return key;
    }

    private byte @Nullable [] read() {
        scanned.increment();
        return cursor.next();
    }

    private Iterator<byte[]> readGroup(byte[] first) {
        List<byte[]> rows = new ArrayList<>();
        byte[] member = first;
        while (member != null && LongKeys.haveSamePrefix(first, member)) {
            byte[] value = cursor.value();
            if (range.contains(LongKeys.keyOf(first, value))) {
                rows.add(value);
            }
            member = read();
        }
        ahead = member;
        isAhead = true;
        rows.sort(LongKeys::compareTails);
        return (range.isReversed() ? rows.reversed() : rows).iterator();
    }

    /** Returns the value of the current entry. */
    byte[] value() {
        return row == null ? cursor.value() : LongKeys.valueOf(row);
    }

    @Override
    public void close() {
        cursor.close();
    }
}
