package dev.logkv.engine.store.read;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.CoverQuery;
import dev.logkv.engine.base.entry.KeySpan;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.RangeDeletions;
import org.jspecify.annotations.Nullable;

/**
 * Decides which entries of one scan are covered by range tombstones. The view's range deletions are
 * searched on demand, and each answer is reused for the following keys while it applies. Sources
 * are numbered newest first: memtables, then sorted runs. Not thread-safe.
 */
final class ScanDeletions {

    private final View view;
    private final long sequenceMax;
    private final boolean reversed;

    private @Nullable CoverQuery last;

    /** The source in which the last search ended. */
    private int source;

    private boolean hasHiddenCorruption;

    ScanDeletions(View view, long sequenceMax, boolean reversed) {
        this.view = view;
        this.sequenceMax = sequenceMax;
        this.reversed = reversed;
    }

    /** Returns the query result if a range deletion covers an operation, otherwise null. */
    @Nullable CoverQuery hiding(Operation operation, long sequence) {
        CoverQuery query = last;
        if (query == null || !query.decides(operation, sequence)) {
            query = new CoverQuery(BucketKey.of(operation), sequence, sequenceMax, reversed);
            source = search(query, view.memtables.length + view.runs.length);
            last = query;
        }
        return query.covering() > sequence ? query : null;
    }

    /**
     * Returns the number of the first source that is older than the range deletion found last.
     * Within the deleted range, all entries of that source and of later ones are hidden.
     */
    int firstHiddenSource() {
        return source + 1;
    }

    /**
     * Returns whether a corrupt key span in the source {@code inSource} is completely covered by
     * the transaction's deletions ({@code hidden}) and the range deletions of newer sources.
     */
    boolean hideAll(KeySpan span, int inSource, Gaps hidden) {
        BucketKey key = span.from();
        while (key.compareTo(span.to()) < 0) {
            Gap own = hidden.firstFrom(key, false);
            if (own != null && own.from.compareTo(key) <= 0) {
                key = own.to;
                hasHiddenCorruption = true;
            } else {
                CoverQuery query =
                        new CoverQuery(key, RangeDeletions.NOT_COVERED, sequenceMax, false);
                search(query, inSource);
                if (!query.isCovered()) {
                    return false;
                }
                key = query.bound();
            }
        }
        return true;
    }

    /**
     * Returns whether the scan may have skipped a corrupt block because its transaction has deleted
     * the block's keys. The committed data there is unknown, so the scan must not record skip
     * hints.
     */
    boolean hasHiddenCorruption() {
        return hasHiddenCorruption;
    }

    /**
     * Searches the newest {@code sources} sources for a range deletion that covers the query's key.
     * Returns the number of the first source with one, or {@code sources} if there is none.
     */
    private int search(CoverQuery query, int sources) {
        int memtables = view.memtables.length;
        for (int i = 0; i < sources; i++) {
            if (i < memtables) {
                view.memtables[i].rangeDeletions().search(query);
            } else {
                view.runs[i - memtables].searchDeletions(query);
            }
            if (query.isCovered()) {
                return i;
            }
        }
        return sources;
    }
}
