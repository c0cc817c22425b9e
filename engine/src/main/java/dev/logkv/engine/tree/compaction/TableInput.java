package dev.logkv.engine.tree.compaction;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.EntryCursor;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.base.entry.ReferenceTally;
import dev.logkv.engine.base.entry.ValuePointer;
import dev.logkv.engine.base.entry.ValueReference;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.table.TableCursor;
import dev.logkv.engine.tree.version.TableMeta;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over one input table of a compaction, starting at the table's cut key. It counts
 * operations, and at the end the count must match the version's. A step that ends early leaves the
 * cursor at an operation that was read but not consumed. Not thread-safe.
 */
final class TableInput implements EntryCursor {

    private final long run;
    private final TableMeta meta;
    private final Table table;
    private @Nullable TableCursor cursor;
    private long read;
    private boolean atOperation;

    /**
     * The value references of the operations that were cut off earlier or consumed by this step.
     */
    private final ReferenceTally cut = new ReferenceTally();

    private boolean atEnd;
    private boolean skipped;

    TableInput(long run, TableMeta meta, Table table) {
        this.run = run;
        this.meta = meta;
        this.table = table;
        cut.add(meta.cutReferences());
    }

    long run() {
        return run;
    }

    TableMeta meta() {
        return meta;
    }

    /**
     * Advances to the next operation.
     *
     * @throws IllegalStateException if the table has a key outside its recorded range, or ends with
     *     a different entry count than recorded
     * @throws UncheckedIOException on an I/O error
     */
    @Override
    public boolean next() {
        try {
            if (cursor == null) {
                cursor = table.cursorForCompaction(meta.cutFrom());
            } else if (atOperation) {
                countReference(cursor.operation());
            }
            atOperation = cursor.next();
        } catch (InternalError fault) {
            throw new UncheckedIOException(unreadable(fault));
        }
        if (!atOperation) {
            endReached();
        } else if (++read == 1 && meta.first().compareTo(operation()) > 0) {
            throw outside();
        }
        return atOperation;
    }

    private void countReference(Operation taken) {
        if (taken.isSeparated()) {
            cut.add(
                    ValuePointer.segment(taken.valueMemory(), taken.valueOffset()),
                    taken.inlineBytes());
        }
    }

    /**
     * Returns the value references of all operations that this step and earlier ones consumed from
     * the table.
     */
    List<ValueReference> cutReferences() {
        return cut.references();
    }

    @Override
    public Operation operation() {
        return opened().operation();
    }

    @Override
    public long sequence() {
        return opened().sequence();
    }

    /**
     * Skips the entire table without reading it, because a range tombstone of another input covers
     * it.
     */
    void skip() {
        read = meta.entries();
        atEnd = true;
        skipped = true;
    }

    /** Returns whether the table was skipped, including its range tombstones. */
    boolean isSkipped() {
        return skipped;
    }

    /** Returns the number of consumed operations: all that were read, except the current one. */
    long taken() {
        return atOperation ? read - 1 : read;
    }

    /** Returns whether all operations were consumed. */
    boolean isAtEnd() {
        return atEnd;
    }

    /** Returns whether the table was read or skipped. */
    boolean isTouched() {
        return cursor != null || atEnd;
    }

    /**
     * Returns whether a range tombstone of this table ends after {@code place}; null stands for the
     * end of the key space.
     */
    boolean deletesAfter(@Nullable BucketKey place) {
        return place != null
                && rangeDeletions().stream()
                        .anyMatch(deletion -> deletion.to().compareTo(place) > 0);
    }

    /** Returns the estimated bytes left to read. */
    long bytesLeft() {
        return meta.entries() == 0
                ? 0
                : (long) (meta.liveBytes() * (1 - (double) taken() / meta.entries()));
    }

    /** Returns the range tombstones, clipped to the part of the table after the cut. */
    List<RangeDeletion> rangeDeletions() {
        if (meta.properties().rangeDeletions() == 0) {
            return List.of();
        }
        List<RangeDeletion> remaining = new ArrayList<>();
        try {
            for (RangeDeletion deletion : table.rangeDeletions().all()) {
                RangeDeletion left =
                        deletion.from().compareTo(meta.first()) >= 0
                                ? deletion
                                : new RangeDeletion(
                                        meta.first(), deletion.to(), deletion.sequence());
                if (left.from().compareTo(left.to()) < 0) {
                    remaining.add(left);
                }
            }
        } catch (InternalError fault) {
            throw new UncheckedIOException(unreadable(fault));
        }
        return remaining;
    }

    /** Converts a fault in the table's memory mapping to an I/O error. */
    IOException unreadable(InternalError fault) {
        return new IOException("cannot read " + table.name(), fault);
    }

    /** Checks the entry count and the last key. The cursor is still at the last operation. */
    private void endReached() {
        atEnd = true;
        if (read != meta.entries()) {
            throw new IllegalStateException(
                    String.format(
                            Locale.ROOT,
                            "%s returned %,d operations starting at %s, but the manifest records %,d",
                            table.name(),
                            read,
                            meta.cutFrom() == null ? "its beginning" : meta.cutFrom(),
                            meta.entries()));
        }
        if (read > 0 && meta.last().compareTo(operation()) < 0) {
            throw outside();
        }
    }

    private IllegalStateException outside() {
        return new IllegalStateException(
                "%s returned %s, which is not between %s and %s"
                        .formatted(
                                table.name(),
                                BucketKey.of(operation()),
                                meta.first(),
                                meta.last()));
    }

    private TableCursor opened() {
        if (cursor == null) {
            throw new IllegalStateException(
                    "the cursor is before the first operation of " + table.name());
        }
        return cursor;
    }
}
