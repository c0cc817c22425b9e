package dev.logkv.engine.store.background;

import dev.logkv.engine.base.entry.KeySpan;
import dev.logkv.engine.store.read.DeadSteps;
import dev.logkv.engine.tree.compaction.ManualCompaction;
import dev.logkv.engine.tree.compaction.policy.LogState;
import dev.logkv.engine.tree.version.Version;
import java.util.Objects;

/**
 * Decides when the steps that scans waste on dead entries justify removing those. It waits until
 * the steps have cost as much as the removal will, so the total is at most about twice the least
 * possible.
 */
final class DeadEntries {
    /** The bytes that can be written in the time of one step in a table. */
    private static final long BYTES_PER_STEP = 24;

    /**
     * The same for a memtable, whose entries are scattered over the log and verified one by one.
     */
    private static final long BYTES_PER_LOG_STEP = 96;

    /** A sweep looks up each entry in the other runs, so it costs more than a merge. */
    private static final long SWEEP_FACTOR = 2;

    /** The cost of a new table's fsyncs and edit, in bytes written. */
    private static final long TABLE_BYTES = 2 << 20;

    private DeadEntries() {}

    /** Returns whether to flush, which takes a new segment and drops the log's dead entries. */
    static boolean justifyFlush(DeadSteps.Waste waste, LogState log) {
        return log.mayRoll()
                && log.sealedBytes() == 0
                && waste.inLog() * BYTES_PER_LOG_STEP
                        > log.capacityBytes() + log.usedBytes() + 8 * TABLE_BYTES;
    }

    /** Returns the sweep of the tables in which scans waste their steps, or no backlog. */
    static ManualCompaction toSweep(DeadSteps.Waste waste, Version version) {
        KeySpan span = waste.span();
        if (span == null || waste.inTables() * BYTES_PER_STEP < TABLE_BYTES) {
            return ManualCompaction.NONE;
        }
        ManualCompaction backlog = ManualCompaction.ofTables(version, span);
        long cost =
                SWEEP_FACTOR * backlog.remainingTableBytes(version)
                        + TABLE_BYTES * Objects.requireNonNull(backlog.range()).tables().size();
        return waste.inTables() * BYTES_PER_STEP > cost ? backlog : ManualCompaction.NONE;
    }
}
