package dev.logkv.engine.store;

import dev.logkv.engine.entry.BucketKey;
import dev.logkv.engine.entry.KeyRange;
import dev.logkv.engine.entry.Operation;
import dev.logkv.engine.entry.OperationKind;
import dev.logkv.engine.entry.RangeDeletion;
import dev.logkv.engine.entry.RangeDeletionGroups;
import dev.logkv.engine.entry.RangeDeletions;
import dev.logkv.engine.write.WrittenKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a transaction has written so far, as it reads it itself. Writes are numbered from 1 on, and
 * a cursor sees those up to a number. Values stay where the batch has them. For one thread.
 */
final class OwnWrites {

    /**
     * A put or a delete.
     *
     * @param valueFrom where its value begins in the batch
     * @param previous the write on the same key before it, if a cursor may still show that
     */
    record Write(
            int number,
            boolean isPut,
            int valueFrom,
            int valueBytes,
            long expiryMillis,
            @Nullable Write previous) {

        boolean isLiveAt(long nowMillis) {
            return isPut && expiryMillis > nowMillis;
        }
    }

    /** Stands for a key that is in a range which was deleted. */
    private static final Write DELETED = new Write(0, false, 0, 0, Operation.NEVER, null);

    private final NavigableMap<BucketKey, Write> newest = new TreeMap<>();
    private RangeDeletionGroups deletions = RangeDeletionGroups.NONE;
    private int count;

    /** The greatest number that an open cursor was given, or 0. */
    private int shown;

    /** Adds an operation as the batch has it. The key is retained and must not change. */
    void add(byte kind, int bucket, byte[] key, byte[] value, int valueFrom, long expiryMillis) {
        int number = ++count;
        BucketKey place = new BucketKey(bucket, key);
        if (kind == OperationKind.DELETE_RANGE) {
            BucketKey end = BucketKey.endOfDeletion(bucket, value.clone());
            deletions = deletions.with(new RangeDeletion(place, end, number));
            return;
        }
        Write before = newest.get(place);
        while (before != null && before.number() > shown) {
            before = before.previous();
        }
        boolean isPut = OperationKind.isPut(kind);
        newest.put(place, new Write(number, isPut, valueFrom, value.length, expiryMillis, before));
    }

    /** Returns the newest write on a key, or null if the store decides what it has. */
    @Nullable Write find(int bucket, byte[] key) {
        Write write = newest.isEmpty() ? null : newest.get(new BucketKey(bucket, key));
        long deleted = deletions.covering(bucket, key, count);
        if (deleted > (write == null ? RangeDeletions.NOT_COVERED : write.number())) {
            return DELETED;
        }
        return write;
    }

    /** Returns the number of the last write, for a cursor that shows those up to it. */
    int show() {
        shown = count;
        return count;
    }

    /**
     * Returns the first key of a range that has a write which a cursor sees, or null.
     *
     * @param number what {@link #show} returned
     */
    Map.@Nullable Entry<BucketKey, Write> first(KeyRange range, int number) {
        return seen(
                range.reversed()
                        ? newest.lowerEntry(range.end())
                        : newest.ceilingEntry(range.first()),
                range,
                number);
    }

    /** Returns the key after another one of which the same is true, or null. */
    Map.@Nullable Entry<BucketKey, Write> next(BucketKey key, KeyRange range, int number) {
        return seen(after(key, range), range, number);
    }

    private Map.@Nullable Entry<BucketKey, Write> seen(
            Map.@Nullable Entry<BucketKey, Write> candidate, KeyRange range, int number) {
        Map.Entry<BucketKey, Write> entry = candidate;
        while (entry != null && range.contains(entry.getKey())) {
            BucketKey key = entry.getKey();
            Write write = entry.getValue();
            while (write != null && write.number() > number) {
                write = write.previous();
            }
            if (write != null
                    && deletions.covering(key.bucket(), key.key(), number) < write.number()) {
                return Map.entry(key, write);
            }
            entry = after(key, range);
        }
        return null;
    }

    private Map.@Nullable Entry<BucketKey, Write> after(BucketKey key, KeyRange range) {
        return range.reversed() ? newest.lowerEntry(key) : newest.higherEntry(key);
    }

    /** Says that no cursor is open any more. */
    void hide() {
        shown = 0;
    }

    /** Returns the ranges that were deleted, as newer than all that the store has. */
    List<RangeDeletion> deletions(KeyRange range, int number) {
        List<RangeDeletion> newestOfAll = new ArrayList<>();
        for (RangeDeletion deletion : deletions.visible(range.first(), range.end(), number)) {
            newestOfAll.add(new RangeDeletion(deletion.from(), deletion.to(), Long.MAX_VALUE));
        }
        return newestOfAll;
    }

    /** Returns everything that is changed. */
    WrittenKeys all() {
        WrittenKeys written = new WrittenKeys();
        written.addAll(newest.keySet());
        for (RangeDeletion deletion : deletions.upTo(count).all()) {
            written.addDeleted(deletion.from(), deletion.to());
        }
        return written;
    }
}
