package dev.logkv.engine.read;

import dev.logkv.engine.entry.BucketKey;
import dev.logkv.engine.entry.CoverQuery;
import dev.logkv.engine.entry.KeySpan;
import dev.logkv.engine.entry.Operation;
import dev.logkv.engine.entry.RangeDeletions;
import org.jspecify.annotations.Nullable;

/**
 * Decides which entries of one scan are covered by range tombstones. The view's range deletions are
 * searched on demand, and each answer is reused for as many keys as it holds. Sources are numbered
 * newest first: memtables, then sorted runs. Not thread-safe.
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

    /** Returns the first source that the last answer hides completely. */
    int firstHiddenSource() {
        return source + 1;
    }

    /** Returns whether a transaction's deletions and those in newer sources cover a span. */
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
     * Returns whether a source may have passed a corrupt block that only the transaction has
     * deleted. The scan then knows nothing about committed data there.
     */
    boolean hasHiddenCorruption() {
        return hasHiddenCorruption;
    }

    /** Searches the first sources until one covers the key, and returns its number. */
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
