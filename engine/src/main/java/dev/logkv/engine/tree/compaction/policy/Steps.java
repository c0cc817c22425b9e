package dev.logkv.engine.tree.compaction.policy;

import dev.logkv.engine.tree.compaction.ManualCompaction;
import dev.logkv.engine.tree.compaction.Plan;
import dev.logkv.engine.tree.compaction.Plan.TableOfRun;
import dev.logkv.engine.tree.compaction.RangeCompaction;
import dev.logkv.engine.tree.compaction.Relocation;
import dev.logkv.engine.tree.compaction.Tree;
import dev.logkv.engine.tree.compaction.Tree.Compaction;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.engine.tree.compaction.ValueSettings;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.SegmentMeta;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Plans the next step of the work that the {@link Picker} has chosen, so that it fits the free disk
 * space. If no step fits, the plan is {@link Plan.AwaitSpace}.
 *
 * <p>The first step of a compaction marks its source runs, and later steps continue with the same
 * ones. Runs that are added in the meantime stay above them. A table that overlaps nothing else in
 * its compaction moves down unchanged, so entries written in key order are never rewritten.
 */
final class Steps {

    private final TreeShape shape;
    private final ValueSettings values;
    private final StepSpace space;
    private final Version version;
    private final Tree tree;
    private final PickerInput input;

    Steps(TreeShape shape, ValueSettings values, Version version, PickerInput input) {
        this.shape = shape;
        this.values = values;
        this.space = new StepSpace(shape);
        this.version = version;
        this.tree = new Tree(version);
        this.input = input;
    }

    /**
     * Returns the next step of a compaction. If there is no disk space for it, returns a step
     * toward the bottom level, which may free space.
     */
    Plan of(Compaction compaction) {
        return within(compaction).or(this::intoBottom);
    }

    /**
     * Returns a step toward compacting all runs into the bottom level. Compactions in progress come
     * first, because they reclaim space only at their end. A new compaction takes as many of the
     * oldest runs as there is space for.
     */
    Plan intoBottom() {
        List<Compaction> compactions = new ArrayList<>(tree.underWay());
        List<Run> runs = tree.isBottomBusy() ? List.of() : tree.aboveBottom();
        for (int from = 0; from < runs.size(); from++) {
            compactions.add(new Compaction(runs.subList(from, runs.size()), tree.bottomTarget()));
        }
        Plan plan = new Plan.Nothing();
        for (Compaction compaction : compactions) {
            plan = plan.or(() -> within(compaction));
        }
        return plan;
    }

    /** Returns the next step that a manual compaction needs. */
    Plan ofBacklog() {
        ManualCompaction backlog = input.backlog();
        List<Run> runs = tree.underWay().isEmpty() ? backlog.sourcesIn(tree.upper()) : List.of();
        TableMeta table = backlog.nextTable(tree, input.nowMillis());
        return (runs.isEmpty() ? sweep(backlog) : of(new Compaction(runs, tree.bottomTarget())))
                .or(() ->
                        table != null
                                ? toRewrite(table)
                                : toEmpty(backlog.dueSegments(version, input.freeBytes())));
    }

    /** Returns the rewrite of a table in the bottom level. */
    Plan toRewrite(TableMeta table) {
        long bottom = tree.bottomTarget().run();
        return rewrite(bottom, table, sparseSegments()).or(() -> rewrite(bottom, table, Set.of()));
    }

    /**
     * Returns a step that helps to empty the given segments: the rewrite of the table that
     * references the most bytes in them. Returns {@link Plan.Nothing} if no table references them.
     */
    Plan toEmpty(List<SegmentMeta> segments) {
        Set<Long> emptied = Relocation.idsOf(segments);
        Plan plan = new Plan.Nothing();
        long most = 0;
        for (Run run : tree.runs()) {
            for (TableMeta table : run.tables()) {
                long bytes = Relocation.bytesIn(emptied, table);
                if (bytes > most) {
                    most = bytes;
                    plan = rewrite(run.id(), table, emptied);
                }
            }
        }
        return plan;
    }

    /**
     * Returns the next step of a compaction. If space is lacking only for value relocation, the
     * step runs without it. Such a step may still discover that all values of a segment are dead.
     */
    private Plan within(Compaction compaction) {
        List<Run> runs = tree.runsOf(compaction);
        List<TableOfRun> moving = new ArrayList<>();
        for (Run source : compaction.sources()) {
            for (TableMeta table : source.tables()) {
                if (table.rewriteBytes() >= shape.smallBytes()
                        && !(compaction.endsInBottom() && table.properties().rangeDeletions() > 0)
                        && runs.stream().filter(run -> run.overlaps(table)).count() == 1) {
                    moving.add(new TableOfRun(source.id(), table.number()));
                }
            }
        }
        if (!moving.isEmpty()) {
            return new Plan.Move(compaction.sourceIds(), moving, compaction.target());
        }
        boolean hasBegun = tree.underWay().contains(compaction);
        Set<Long> none = Set.of();
        for (Set<Long> leaving :
                List.of(compaction.endsInBottom() ? sparseSegments() : none, none)) {
            long needed =
                    hasBegun ? space.ofStep(runs, leaving) : space.ofCompaction(runs, leaving);
            if (needed <= input.freeBytes()) {
                return new Plan.Merge(
                        compaction.sourceIds(),
                        compaction.target(),
                        tree.hasNothingBelow(compaction),
                        leaving);
            }
        }
        return new Plan.AwaitSpace();
    }

    private Plan sweep(ManualCompaction backlog) {
        RangeCompaction range = backlog.range();
        Plan.Sweep sweep = range == null ? null : range.next(version);
        if (sweep == null) {
            return new Plan.Nothing();
        }
        return space.bytesOf(tree.find(sweep.table())) < input.freeBytes()
                ? sweep
                : new Plan.AwaitSpace();
    }

    Plan rewrite(long run, TableMeta table, Set<Long> emptied) {
        Set<Long> leaving = Relocation.some(emptied, table, space.plenty() / Relocation.SPACE_PART);
        return space.bytesOf(table) + Relocation.bytesIn(leaving, table) < input.freeBytes()
                ? new Plan.Rewrite(new TableOfRun(run, table.number()), leaving)
                : new Plan.AwaitSpace();
    }

    private Set<Long> sparseSegments() {
        return Relocation.inPassing(version, values, input.freeBytes());
    }
}
