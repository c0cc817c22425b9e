package dev.logkv.engine.read;

import dev.logkv.LogKVException;
import dev.logkv.engine.entry.Keys;
import dev.logkv.engine.entry.Operation;
import dev.logkv.engine.entry.RangeDeletions;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.table.Table;
import org.jspecify.annotations.Nullable;

/**
 * The search for one key in the memtables and sorted runs of a view, newest first.
 *
 * <p>The search stops at the first memtable or run with a visible version of the key, because all
 * its versions are newer than those in later sources. The key is absent if a range deletion in a
 * source covers it and that source has no newer version.
 */
final class KeySearch {

    private KeySearch() {}

    /**
     * Returns the newest visible operation on a key, or null where there is none.
     *
     * @param verifies whether to verify the bytes that are used, even if they were verified earlier
     */
    static @Nullable Operation find(
            View view, long hash, int bucket, byte[] key, long sequence, boolean verifies) {
        for (int i = 0; i < view.memtables.length; i++) {
            Memtable memtable = view.memtables[i];
            if (memtable.entries() == 0) {
                continue; // its segment is new
            }
            if (verifies || memtable.hasRangeDeletions()) {
                long found =
                        memtable.findSequence(
                                hash, bucket, key, sequence, view.verifier(i, verifies));
                long newerThan = Math.max(found, RangeDeletions.NOT_COVERED);
                if (memtable.hasRangeDeletions()
                        && memtable.rangeDeletions().covering(bucket, key, newerThan, sequence)
                                > newerThan) {
                    return null;
                }
                if (found >= 0) {
                    return memtable.operation(found, new Operation());
                }
            } else {
                long offset = memtable.find(hash, bucket, key, sequence);
                if (offset >= 0) {
                    return new Operation().at(memtable.log(), offset);
                }
            }
        }
        return findInTables(view, hash, bucket, key, sequence, verifies);
    }

    private static @Nullable Operation findInTables(
            View view, long hash, int bucket, byte[] key, long sequence, boolean verifies) {
        long prefix = Keys.prefix(key);
        TableRun[] runs = view.runs;
        for (TableRun run : runs) {
            Table table = run.tableFor(bucket, key, prefix);
            if (table == null) {
                continue;
            }
            try {
                long covering =
                        table.hasRangeDeletions()
                                ? table.rangeDeletions().covering(bucket, key, sequence)
                                : RangeDeletions.NOT_COVERED;
                long entry =
                        verifies
                                ? table.locateVerified(hash, bucket, key, sequence)
                                : table.locate(hash, bucket, key, sequence);
                if (entry != Table.ABSENT) {
                    Operation found = new Operation();
                    boolean isLast = run == runs[runs.length - 1];
                    long written;
                    if (entry != Table.UNKNOWN) {
                        written = table.read(entry, found);
                    } else if (verifies) {
                        written = table.findVerified(hash, bucket, key, sequence, isLast, found);
                    } else if (isLast) {
                        written = table.findLast(hash, bucket, key, sequence, found);
                    } else {
                        written = table.find(hash, bucket, key, sequence, found);
                    }
                    if (written != Table.ABSENT) {
                        boolean covered =
                                covering != RangeDeletions.NOT_COVERED && written < covering;
                        return covered ? null : found;
                    }
                }
                if (covering != RangeDeletions.NOT_COVERED) {
                    return null;
                }
            } catch (LogKVException.Corruption cause) {
                TableRun.rethrowIfWithin(table, bucket, key, cause);
            }
        }
        return null;
    }
}
