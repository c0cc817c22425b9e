package dev.logkv.engine.tree.compaction;

import dev.logkv.engine.base.entry.KeySpan;
import dev.logkv.engine.tree.compaction.Plan.TableOfRun;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.SegmentMeta;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import dev.logkv.engine.tree.version.VersionChange;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The scope of a manual compaction of one key range. A {@link Tree.Compaction} always starts at the
 * first key of its runs, so it cannot serve a range. Instead, each table that overlaps the range is
 * {@linkplain Plan.Sweep swept} in place. The oldest run goes first, so that tombstones find
 * nothing left to shadow.
 *
 * @param span the key range
 * @param tables the numbers of the tables that are left to sweep
 * @param garbage the reclaimable bytes of each value segment at the start, by id
 * @param ranLast whether the last step was a sweep or a rewrite
 */
public record RangeCompaction(
        KeySpan span, Set<Long> tables, Map<Long, Long> garbage, boolean ranLast) {

    /** A value segment is emptied if the compaction has freed this fraction of it. */
    private static final double FREED_MIN = 0.05;

    static RangeCompaction of(Version version, KeySpan span) {
        return new RangeCompaction(
                span,
                within(span, new Tree(version).tables()),
                version.segments().stream()
                        .collect(
                                Collectors.toUnmodifiableMap(
                                        SegmentMeta::id, Relocation::reclaimable)),
                false);
    }

    /** Returns whether a value segment is to be emptied. */
    boolean isDue(SegmentMeta segment) {
        Long before = garbage.get(segment.id());
        return before != null
                && Relocation.reclaimable(segment) - before >= FREED_MIN * segment.fileBytes();
    }

    /** Returns the next sweep, or null if none is left. */
    public Plan.@Nullable Sweep next(Version version) {
        for (Run run : Quarantine.activeRuns(version).reversed()) {
            for (TableMeta table : run.overlapping(span.from(), span.to())) {
                if (tables.contains(table.number())) {
                    return new Plan.Sweep(new TableOfRun(run.id(), table.number()), span);
                }
            }
        }
        return null;
    }

    /**
     * Returns this scope after a step. If an ordinary compaction step has consumed tables that were
     * still to be swept, its output tables must be swept instead. That is unnecessary once no table
     * above the bottom level is left to sweep, because nothing in the scope can then shadow their
     * entries.
     */
    RangeCompaction after(Plan plan, Version before, Outcome outcome) {
        Set<Long> left = new HashSet<>(tables);
        Map<Long, Long> more = new HashMap<>(garbage);
        if (plan instanceof Plan.Sweep(TableOfRun table, var ignored)) {
            left.remove(table.number());
        } else if (outcome.edit().changes().stream().anyMatch(this::consumes)
                && new Tree(before)
                        .upperTables().stream()
                                .anyMatch(table -> tables.contains(table.number()))) {
            left.addAll(within(span, outcome.tables()));
            outcome.segments().forEach(segment -> more.put(segment.id(), 0L));
        }
        return new RangeCompaction(
                span, left, more, plan instanceof Plan.Sweep || plan instanceof Plan.Rewrite);
    }

    private boolean consumes(VersionChange change) {
        return (change instanceof VersionChange.RemoveTable(long ignored, long number)
                        && tables.contains(number))
                || (change instanceof VersionChange.CutTable cut && tables.contains(cut.number()));
    }

    private static Set<Long> within(KeySpan span, List<TableMeta> tables) {
        return tables.stream()
                .filter(table -> !span.isEmpty() && table.first().compareTo(span.to()) < 0)
                .filter(table -> table.last().compareTo(span.from()) >= 0)
                .map(TableMeta::number)
                .collect(Collectors.toUnmodifiableSet());
    }
}
