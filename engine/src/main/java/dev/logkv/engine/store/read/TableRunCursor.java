package dev.logkv.engine.store.read;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Segments;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.KeySpan;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.base.entry.SkippingCursor;
import dev.logkv.engine.base.entry.Stretch;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.table.TableCursor;
import java.lang.foreign.Arena;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A concatenating cursor over the tables of one sorted run. It opens each table's cursor when it
 * reaches that table. Not thread-safe.
 *
 * <p>A corrupt block is skipped if it is outside the range, or if newer range deletions cover it.
 * Otherwise the scan must fail, but not before it reaches the block, although a merging cursor
 * reads ahead in every source. So this cursor first returns a <i>barrier</i>: a tombstone, newer
 * than everything, at the near end of the block's key range. Moving past the barrier throws.
 */
final class TableRunCursor implements SkippingCursor {

    private record Barrier(Operation tombstone, LogKVException.Corruption cause) {}

    private final TableRun run;
    private final boolean reversed;
    private final Predicate<KeySpan> isHidden;

    /** The range that is left after the last seek. */
    private BucketKey from;

    private BucketKey to;

    /** The index range of the tables that have not been opened yet. */
    private int begin;

    private int end;

    /** The index of the table that was opened last. */
    private int opened;

    private @Nullable TableCursor current;
    private @Nullable Barrier barrier;

    /**
     * Creates a cursor over all operations in a key range, regardless of their sequence numbers.
     *
     * @param isHidden whether newer range deletions hide a whole span from the reader
     */
    TableRunCursor(
            TableRun run,
            BucketKey from,
            BucketKey to,
            boolean reversed,
            Predicate<KeySpan> isHidden) {
        this.run = run;
        this.begin = run.indexFor(from);
        this.end = run.countBefore(to, begin);
        this.from = from;
        this.to = to;
        this.reversed = reversed;
        this.isHidden = isHidden;
    }

    @Override
    public boolean next() {
        try {
            return step();
        } catch (LogKVException.Corruption cause) {
            return recover(cause, null);
        }
    }

    private boolean step() {
        TableCursor cursor = current;
        while (cursor == null || !cursor.next()) {
            cursor = openNext();
            if (cursor == null) {
                return false;
            }
        }
        return true;
    }

    @Override
    public boolean skip(BucketKey bound, long upTo) {
        if (barrier != null) {
            return true;
        }
        BucketKey place = bound;
        if (upTo < Long.MAX_VALUE) {
            place = reversed ? skippableDownTo(bound, upTo) : skippableUpTo(bound, upTo);
            if (current != null && !place.isAheadOf(current.operation(), reversed)) {
                return true;
            }
        }
        try {
            return stepTo(place);
        } catch (LogKVException.Corruption cause) {
            return recover(cause, place);
        }
    }

    /**
     * Returns how far a forward scan may skip: to {@code bound}, but not past the start of a table
     * that may have entries newer than the sequence number {@code upTo}.
     */
    private BucketKey skippableUpTo(BucketKey bound, long upTo) {
        for (int i = current == null ? begin : opened;
                i < end && run.first(i).compareTo(bound) < 0;
                i++) {
            if (!run.isNoNewer(i, upTo)) {
                return run.first(i);
            }
        }
        return bound;
    }

    private BucketKey skippableDownTo(BucketKey bound, long upTo) {
        BucketKey reached = to;
        for (int i = current == null ? end - 1 : opened;
                i >= begin && reached.compareTo(bound) > 0;
                i--) {
            if (!run.isNoNewer(i, upTo)) {
                return reached;
            }
            reached = run.first(i);
        }
        return bound;
    }

    private boolean stepTo(BucketKey place) {
        if (reversed) {
            to = place.compareTo(to) < 0 ? place : to;
        } else {
            from = BucketKey.later(from, place);
        }
        if (current != null && current.seek(place)) {
            return true;
        }
        if (reversed) {
            end = Math.min(end, run.countBefore(place, begin));
        } else {
            begin = Math.clamp(run.indexFor(place), begin, end);
        }
        current = null;
        return step();
    }

    /**
     * Continues a move that has met corruption, or ends it at a barrier.
     *
     * @param place the target of a seek, or null for a step
     */
    private boolean recover(LogKVException.Corruption first, @Nullable BucketKey place) {
        if (barrier != null) {
            throw first;
        }
        LogKVException.Corruption cause = first;
        while (true) {
            Table table = run.table(opened);
            KeySpan lost =
                    (current == null ? table.span() : table.spanAt(current))
                            .clippedTo(BucketKey.later(run.first(opened), from), to);
            if (!isHidden.test(lost)) {
                if (current != null && current.isWithinPiece()) {
                    throw cause; // the scan has reached the block, and a barrier would be behind it
                }
                barrier = new Barrier(tombstone(reversed ? lastKey(table) : lost.from()), cause);
                current = null;
                return true;
            }
            if (current != null) {
                current.leave();
            }
            try {
                return place == null ? step() : stepTo(place);
            } catch (LogKVException.Corruption next) {
                cause = next;
            }
        }
    }

    /**
     * Returns the inclusive upper bound of the corrupt range. A reverse scan may already have seen
     * older versions of that key, and must not resolve the key from them.
     */
    private BucketKey lastKey(Table table) {
        BucketKey last = table.properties().last();
        return current == null ? last : current.lastPlaceOfPiece(last);
    }

    private static Operation tombstone(BucketKey place) {
        byte[] key = place.key();
        byte[] bytes = new byte[Operation.HEADER_BYTES_MAX + key.length + Long.BYTES];
        Operation.writeHeaderAndKey(
                bytes, 0, OperationKind.DELETE, place.bucket(), key, 0, Operation.NEVER);
        return new Operation().at(Segments.copyOf(bytes, Arena.ofAuto()), 0);
    }

    private @Nullable TableCursor openNext() {
        if (barrier != null) {
            throw barrier.cause();
        }
        current = null;
        while (current == null && begin < end && from.compareTo(to) < 0) {
            opened = reversed ? --end : begin++;
            Table table = run.table(opened);
            if (table.properties().last().compareTo(from) >= 0) {
                BucketKey first = BucketKey.later(run.first(opened), from);
                current = table.cursor(first, to, reversed);
            }
        }
        return current;
    }

    @Override
    public Operation operation() {
        TableCursor cursor = current;
        return cursor != null ? cursor.operation() : barrier().tombstone();
    }

    @Override
    public long sequence() {
        TableCursor cursor = current;
        return cursor != null ? cursor.sequence() : Long.MAX_VALUE;
    }

    @Override
    public @Nullable Stretch stretch() {
        return current == null ? null : current.stretch();
    }

    private Barrier barrier() {
        if (barrier == null) {
            throw new IllegalStateException("the cursor is not at an operation");
        }
        return barrier;
    }
}
