package dev.logkv.engine.read;

import dev.logkv.LogKVException;
import dev.logkv.engine.codec.KeyHash;
import dev.logkv.engine.entry.Keys;
import dev.logkv.engine.entry.Operation;
import dev.logkv.engine.entry.RangeDeletions;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.table.PointLookup;
import dev.logkv.engine.table.Table;
import org.jspecify.annotations.Nullable;

/**
 * The search for one key in the memtables and sorted runs of a view, newest first. {@link #find}
 * takes all its steps; {@link MultiGet} takes the same steps for many keys. Not thread-safe.
 *
 * <p>The search stops at the first memtable or run with a visible version of the key, because all
 * its versions are newer than those in later sources. The key is absent if a range deletion in a
 * source covers it and that source has no newer version.
 */
final class KeySearch {

    final long hash;
    private final long prefix;
    private final int bucket;
    private final byte[] key;
    private final long sequence;
    private final boolean verifies;
    private final Operation operation = new Operation();
    private boolean isFound;

    /**
     * @param verifies whether to verify the bytes that are used, even if they were verified earlier
     */
    KeySearch(long hashSeed, int bucket, byte[] key, long sequence, boolean verifies) {
        this.hash = KeyHash.of(hashSeed, bucket, key);
        this.prefix = Keys.prefix(key);
        this.bucket = bucket;
        this.key = key;
        this.sequence = sequence;
        this.verifies = verifies;
    }

    /** Returns the newest visible operation on the key, or null where there is none. */
    @Nullable Operation find(View view) {
        for (int i = 0; i < view.memtables.length; i++) {
            if (endsInMemtable(view, i)) {
                return result();
            }
        }
        TableRun[] runs = view.runs;
        for (TableRun run : runs) {
            Table table = tableIn(run);
            if (table != null
                    && endsIn(table, PointLookup.UNPROBED, run == runs[runs.length - 1])) {
                return result();
            }
        }
        return null;
    }

    /** Returns what {@link #find} does, after the last step. */
    @Nullable Operation result() {
        return isFound ? operation : null;
    }

    /** Searches a memtable, and returns whether that ends the search. */
    boolean endsInMemtable(View view, int index) {
        Memtable memtable = view.memtables[index];
        if (memtable.entries() == 0) {
            return false; // its segment is new
        }
        long written =
                memtable.findSequence(hash, bucket, key, sequence, view.verifier(index, verifies));
        long newerThan = Math.max(written, RangeDeletions.NOT_COVERED);
        if (memtable.hasRangeDeletions()
                && memtable.rangeDeletions().covering(bucket, key, newerThan, sequence)
                        > newerThan) {
            return true;
        }
        isFound = written >= 0;
        if (isFound) {
            memtable.operation(written, operation);
        }
        return isFound;
    }

    /** Returns the only table of a run that can hold the key, or null. */
    @Nullable Table tableIn(TableRun run) {
        return run.tableFor(bucket, key, prefix);
    }

    /**
     * Searches a table, and returns whether that ends the search.
     *
     * @param place see {@link PointLookup#find}
     * @param isLast whether the table is in the oldest run
     */
    boolean endsIn(Table table, long place, boolean isLast) {
        try {
            long covering =
                    table.hasRangeDeletions()
                            ? table.rangeDeletions().covering(bucket, key, sequence)
                            : RangeDeletions.NOT_COVERED;
            PointLookup lookup = table.lookup(verifies);
            long written =
                    isLast && lookup.isMemoryScarce()
                            ? lookup.findLast(hash, bucket, key, sequence, operation)
                            : lookup.find(hash, place, bucket, key, sequence, operation);
            boolean isCovered = covering != RangeDeletions.NOT_COVERED && written < covering;
            isFound = written != Table.ABSENT && !isCovered;
            return isFound || isCovered;
        } catch (LogKVException.Corruption cause) {
            TableRun.rethrowIfWithin(table, bucket, key, cause);
            return false;
        }
    }
}
