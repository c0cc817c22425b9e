package dev.logkv.engine.tree.compaction;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.EntryCursor;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.RangeDeletion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The input iterator of a compaction step: merges the source runs with the target tables that they
 * overlap. It ends before a target table that needs no rewrite, because no key and no range
 * tombstone of the sources falls within it. Not thread-safe.
 *
 * <p>A target table that is opened gets replaced, so it is read to its end or to the end of the
 * step. It is opened only when the sources reach it, because only then is it known that they do not
 * skip it. A table much smaller than the full size is read even if it needs no rewrite, which
 * reduces the number of small tables.
 */
final class StepCursor implements EntryCursor {

    private final EntryCursor sources;
    private final List<TableInput> target;
    private final List<RangeDeletion> deletions;
    private final Retention retention;
    private final long smallBytes;

    /** The next operation of the sources, or null if there is none left. */
    private @Nullable Operation source;

    private int sourceBucket;
    private long sourcePrefix;

    /** The target table that is being read, or null. */
    private @Nullable TableInput open;

    private Operation inOpen = new Operation();
    private int openBucket;
    private long openPrefix;

    /**
     * The furthest end of the source range tombstones that overlap the open table, or null if none
     * does.
     */
    private @Nullable BucketKey deletedTo;

    private int nextTable;
    private boolean atSource;
    private boolean started;
    private @Nullable BucketKey stoppedBefore;

    /**
     * @param sources the merged sources, positioned at their first operation if there is one
     * @param anySource whether the sources have an operation
     * @param target the target tables, starting with the first that may be read
     * @param deletions range tombstones of the sources
     * @param smallBytes target tables below this size are rewritten even without overlap
     */
    StepCursor(
            EntryCursor sources,
            boolean anySource,
            List<TableInput> target,
            List<RangeDeletion> deletions,
            Retention retention,
            long smallBytes) {
        this.sources = sources;
        this.target = target;
        this.deletions = deletions;
        this.retention = retention;
        this.smallBytes = smallBytes;
        if (anySource) {
            atSourceOperation();
        }
    }

    @Override
    public boolean next() {
        if (!started) {
            started = true;
        } else if (atSource) {
            moveSource();
        } else {
            moveOpen();
        }
        return choose();
    }

    @Override
    public Operation operation() {
        return atSource && source != null ? source : inOpen;
    }

    @Override
    public long sequence() {
        return atSource || open == null ? sources.sequence() : open.sequence();
    }

    /**
     * Returns whether the step may end before the current operation. It may not if that would cut
     * the open table although the sources do not overlap the rest of it.
     */
    boolean mayStop() {
        return open == null
                || (source != null && open.meta().last().compareTo(source) >= 0)
                || (deletedTo != null && deletedTo.compareTo(operation()) > 0);
    }

    /**
     * Returns the first key of the target table before which the cursor ended, or null if there is
     * none.
     */
    @Nullable BucketKey stoppedBefore() {
        return stoppedBefore;
    }

    /** Returns the key of the next operation of the sources, or null if there is none left. */
    @Nullable BucketKey nextOfSources() {
        return source == null ? null : BucketKey.of(source);
    }

    /** Returns the target table that is being read, or null. */
    @Nullable TableInput open() {
        return open;
    }

    private boolean choose() {
        while (open == null && nextTable < target.size()) {
            TableInput table = target.get(nextTable);
            if (source != null && table.meta().first().compareTo(source) > 0) {
                atSource = true;
                return true;
            }
            if (!isNeeded(table)) {
                stoppedBefore = table.meta().first();
                return false;
            }
            nextTable++;
            open(table);
        }
        atSource = open == null || (source != null && compareToOpen(source) <= 0);
        return source != null || open != null;
    }

    private boolean isNeeded(TableInput table) {
        if (source != null
                && (table.meta().last().compareTo(source) >= 0
                        || table.meta().rewriteBytes() < smallBytes)) {
            return true;
        }
        return deletions.stream().anyMatch(deletion -> reachesInto(table, deletion));
    }

    private static boolean reachesInto(TableInput table, RangeDeletion deletion) {
        return deletion.from().compareTo(table.meta().last()) <= 0
                && deletion.to().compareTo(table.meta().first()) > 0;
    }

    private void open(TableInput table) {
        if (retention.hidesAll(
                table.meta().first(),
                table.meta().last(),
                table.meta().properties().sequenceMin(),
                table.meta().properties().sequenceMax())) {
            retention.countCovered(table.meta().entries());
            table.skip();
            return;
        }
        open = table;
        deletedTo =
                deletions.stream()
                        .filter(deletion -> reachesInto(table, deletion))
                        .map(RangeDeletion::to)
                        .max(BucketKey::compareTo)
                        .orElse(null);
        moveOpen();
    }

    private void moveSource() {
        if (sources.next()) {
            atSourceOperation();
        } else {
            source = null;
        }
    }

    private void atSourceOperation() {
        Operation operation = sources.operation();
        source = operation;
        sourceBucket = operation.bucket();
        sourcePrefix = prefix(operation);
    }

    private void moveOpen() {
        if (open == null || !open.next()) {
            open = null;
            deletedTo = null;
            return;
        }
        inOpen = open.operation();
        openBucket = inOpen.bucket();
        openPrefix = prefix(inOpen);
    }

    private static long prefix(Operation operation) {
        return operation.keyPrefix();
    }

    /**
     * Compares the keys of the next source operation and the open table's next operation. For equal
     * keys, the source operation is newer and comes first.
     */
    private int compareToOpen(Operation source) {
        if (sourceBucket != openBucket) {
            return Integer.compare(sourceBucket, openBucket);
        }
        return sourcePrefix != openPrefix
                ? Long.compareUnsigned(sourcePrefix, openPrefix)
                : source.compareKeyTo(inOpen);
    }
}
