package dev.logkv.engine.store.read;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.entry.Keys;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.RangeDeletions;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.table.PointLookup;
import dev.logkv.engine.table.Table;
import org.jspecify.annotations.Nullable;

/**
 * The search for one key in the memtables and sorted runs of a view, newest first. {@link #find}
 * runs the whole search, with one step per source (memtable or run); {@link StagedSearches} runs
 * the same steps for many keys. The steps are static methods with many parameters, because a search
 * object would double a get's allocations, not counting the value.
 *
 * <p>The search stops at the first memtable or run with a visible version of the key, because all
 * its versions are newer than those in later sources. The key is absent if a range deletion in a
 * source covers it and that source has no newer version.
 */
final class KeySearch {

    /** A step's result: the key is absent from this source, so the search continues in the next. */
    static final int OPEN = 0;

    /** The step has positioned the operation at the key's newest visible version. */
    static final int FOUND = 1;

    /** A range deletion covers the key. */
    static final int COVERED = 2;

    private KeySearch() {}

    /** Returns the newest visible operation on a key, or null where there is none. */
    static @Nullable Operation find(View view, long hash, int bucket, byte[] key, long sequence) {
        return find(view, hash, bucket, key, sequence, new Operation());
    }

    /** Like the other {@code find}, but positions and returns a given operation. */
    static @Nullable Operation find(
            View view, long hash, int bucket, byte[] key, long sequence, Operation operation) {
        int result = OPEN;
        for (int i = 0; i < view.memtables.length && result == OPEN; i++) {
            result = inMemtable(view, i, hash, bucket, key, sequence, operation);
        }
        long prefix = Keys.prefix(key);
        TableRun[] runs = view.runs;
        for (int i = 0; i < runs.length && result == OPEN; i++) {
            if (runs[i].sequenceMin() > sequence) {
                continue; // the whole run is newer than the reader's snapshot
            }
            Table table = runs[i].tableFor(bucket, key, prefix);
            if (table != null) {
                boolean isLast = i == runs.length - 1;
                result =
                        inTable(
                                table,
                                PointLookup.UNPROBED,
                                isLast,
                                hash,
                                bucket,
                                key,
                                sequence,
                                operation);
            }
        }
        return result == FOUND ? operation : null;
    }

    /** Searches one of a view's memtables. */
    static int inMemtable(
            View view,
            int index,
            long hash,
            int bucket,
            byte[] key,
            long sequence,
            Operation operation) {
        Memtable memtable = view.memtables[index];
        if (memtable.entries() == 0 || memtable.firstSequence() > sequence) {
            return OPEN; // its segment is new, or newer than the reader's snapshot
        }
        long written = memtable.findSequence(hash, bucket, key, sequence, view.verifier(index));
        long newerThan = Math.max(written, RangeDeletions.NOT_COVERED);
        if (memtable.hasRangeDeletions()
                && memtable.rangeDeletions().covering(bucket, key, newerThan, sequence)
                        > newerThan) {
            return COVERED;
        }
        if (written < 0) {
            return OPEN;
        }
        memtable.operation(written, operation);
        return FOUND;
    }

    /**
     * Searches a table.
     *
     * @param place see {@link PointLookup#find}
     * @param isLast whether the table is in the oldest run
     */
    static int inTable(
            Table table,
            long place,
            boolean isLast,
            long hash,
            int bucket,
            byte[] key,
            long sequence,
            Operation operation) {
        try {
            long covering =
                    table.hasRangeDeletions()
                            ? table.rangeDeletions().covering(bucket, key, sequence)
                            : RangeDeletions.NOT_COVERED;
            PointLookup lookup = table.lookup();
            long written =
                    isLast
                            ? lookup.findLast(hash, bucket, key, sequence, operation)
                            : lookup.find(hash, place, bucket, key, sequence, operation);
            if (covering != RangeDeletions.NOT_COVERED && written < covering) {
                return COVERED;
            }
            return written == Table.ABSENT ? OPEN : FOUND;
        } catch (LogKVException.Corruption cause) {
            TableRun.rethrowIfWithin(table, bucket, key, cause);
            return OPEN;
        }
    }
}
