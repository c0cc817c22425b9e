package dev.logkv.engine.table;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Operation;

/**
 * Iterates over the entries of one data block at a time, in either direction. An entry stays
 * readable after the cursor has moved on. Not thread-safe.
 */
final class BlockCursor {

    private final Operation operation = new Operation();
    private final Operation probe = new Operation();

    private EntryBlock block = EntryBlock.EMPTY;
    private int[] starts = block.starts;

    /**
     * The entries that are still to be visited are those from {@code low} to before {@code high}.
     */
    private int low;

    private int high;

    /** The offset of the current entry, or -1 if the cursor has not moved in this block. */
    private int entry;

    /** Places the cursor before the first and after the last entry of a block. */
    BlockCursor enter(EntryBlock next) {
        block = next;
        starts = next.starts;
        entry = -1;
        low = 0;
        high = starts.length;
        return this;
    }

    /** Excludes the entries before a place. */
    void startAt(BucketKey place) {
        low = block.firstAtOrAfter(place, low, high, probe);
    }

    /** Excludes the entries at or after a place. */
    void endAt(BucketKey place) {
        high = block.firstAtOrAfter(place, low, high, probe);
    }

    /** Like {@link #startAt}, but quick if the place is not beyond the next entry. */
    void skipTo(BucketKey place) {
        if (low < high && block.isBefore(block.start(low), place, probe)) {
            startAt(place);
        }
    }

    /** Like {@link #endAt}, but quick if the place is beyond the previous entry. */
    void skipBackTo(BucketKey place) {
        if (low < high && !block.isBefore(block.start(high - 1), place, probe)) {
            endAt(place);
        }
    }

    boolean next() {
        if (low >= high) {
            return false;
        }
        moveTo(low);
        low++;
        return true;
    }

    boolean previous() {
        if (low >= high) {
            return false;
        }
        moveTo(high - 1);
        high--;
        return true;
    }

    private void moveTo(int number) {
        int start = starts[number];
        entry = start != EntryBlock.UNKNOWN ? start : block.start(number);
        block.read(entry, operation);
    }

    boolean hasMoved() {
        return entry >= 0;
    }

    Operation operation() {
        return operation;
    }

    long sequence() {
        return block.sequence(entry);
    }

    /**
     * Returns the offset of the current entry in an uncompressed block of the versions before 4.
     */
    int offset() {
        return entry;
    }

    /** Returns the length of the current entry, including its sequence number. */
    long entryBytes() {
        return operation.end() - entry;
    }
}
