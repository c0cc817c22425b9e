package dev.logkv.engine.tree.compaction;

import dev.logkv.engine.base.entry.KeySpan;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** One compaction step, as chosen by the {@code Picker}. */
public sealed interface Plan {

    /** Returns whether there is something to execute. */
    default boolean isStep() {
        return !(this instanceof Nothing || this instanceof AwaitSpace);
    }

    /**
     * Returns this plan if it is a step, and otherwise the second plan if that is a step. If
     * neither is, returns {@link AwaitSpace} if either plan is waiting for space, and otherwise
     * {@link Nothing}.
     */
    default Plan or(Supplier<Plan> second) {
        Plan plan = isStep() ? this : second.get();
        return plan instanceof Nothing ? this : plan;
    }

    /** A step of a {@link Tree.Compaction}. */
    sealed interface OfCompaction extends Plan {
        List<Long> sources();

        Target target();
    }

    /** No compaction is needed now. */
    record Nothing() implements Plan {}

    /** A compaction is needed, but there is not enough disk space for it. */
    record AwaitSpace() implements Plan {}

    /**
     * Seals the active log segment, so that it is flushed.
     *
     * @param shrinks whether the log continues in a short segment
     */
    record Flush(boolean shrinks) implements Plan {}

    /**
     * A trivial move: moves tables to the target run without reading them, because they overlap no
     * other run of the compaction.
     *
     * @param sources ids of the adjacent runs that are from now on marked as being compacted into
     *     the target
     */
    record Move(List<Long> sources, List<TableOfRun> tables, Target target)
            implements OfCompaction {}

    /** Drops {@code HiddenTables} without reading them. */
    record Drop(List<TableOfRun> tables) implements Plan {}

    /**
     * One step of a compaction. It merges the sources, from their first remaining key, with the
     * overlapping part of the target, until it reaches its size limit.
     *
     * @param sources ids of adjacent runs, newest first
     * @param target the output run, directly below the sources
     * @param nothingBelow whether no run below the target overlaps these keys
     * @param leaving ids of the segments to relocate values from
     */
    record Merge(List<Long> sources, Target target, boolean nothingBelow, Set<Long> leaving)
            implements OfCompaction {}

    /**
     * Rewrites one table in place, to remove garbage from it or from the value segments that it
     * points to.
     *
     * @param leaving ids of the segments to relocate values from
     */
    record Rewrite(TableOfRun table, Set<Long> leaving) implements Plan {}

    /**
     * Rewrites one table in place, if it has entries that other runs make obsolete. That takes a
     * lookup for each entry in the span.
     */
    record Sweep(TableOfRun table, KeySpan span) implements Plan {}

    /**
     * The run that tables are moved or compacted into.
     *
     * @param run id of the run, or {@link #NEW_RUN}
     * @param level level of the run
     */
    record Target(long run, int level) {
        public static final long NEW_RUN = 0;
    }

    /** A table and the run that it belongs to. */
    record TableOfRun(long run, long number) {}
}
