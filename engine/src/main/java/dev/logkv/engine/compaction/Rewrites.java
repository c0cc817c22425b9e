package dev.logkv.engine.compaction;

import dev.logkv.engine.compaction.Plan.TableOfRun;
import dev.logkv.engine.version.Run;
import dev.logkv.engine.version.TableMeta;
import dev.logkv.engine.version.Version;
import java.util.Objects;
import java.util.Set;

/** Plans the steps that rewrite one table in place, within the free disk space. */
final class Rewrites {

    /**
     * Limit on the value bytes that one table rewrite relocates, as a multiple of the full table
     * size.
     */
    private static final int VALUES_OF_STEP_TABLES = 4;

    private final TreeShape shape;
    private final ValueSettings valueSettings;
    private final StepSpace space;

    Rewrites(TreeShape shape, ValueSettings valueSettings) {
        this.shape = shape;
        this.valueSettings = valueSettings;
        this.space = new StepSpace(shape);
    }

    /** Returns the next rewrite that a manual compaction needs. */
    Plan ofBacklog(Version version, Tree tree, PickerInput input) {
        ManualCompaction backlog = input.backlog();
        return backlog.nextTable(tree, input.nowMillis())
                .map(table -> ofBottomTable(version, tree, table, input))
                .orElseGet(() -> toEmpty(version, tree, backlog.dueSegments(version), input));
    }

    /** Returns the rewrite of a table in the bottom level. */
    Plan ofBottomTable(Version version, Tree tree, TableMeta table, PickerInput input) {
        Run bottom = Objects.requireNonNull(tree.bottom());
        Set<Long> sparse = Relocation.inPassing(version, valueSettings, input.freeBytes());
        Plan plan = rewrite(bottom, table, sparse, input);
        return plan instanceof Plan.Rewrite ? plan : rewrite(bottom, table, Set.of(), input);
    }

    /**
     * Returns the rewrite of the table with the most value bytes in some segments, or nothing if
     * none of them can be emptied within the free space.
     */
    Plan toEmpty(Version version, Tree tree, Set<Long> segments, PickerInput input) {
        Set<Long> emptied = Relocation.within(input.freeBytes(), version, segments);
        Plan plan = new Plan.Nothing();
        long most = 0;
        for (Run run : tree.runs()) {
            for (TableMeta table : run.tables()) {
                long bytes = Relocation.bytesIn(emptied, table);
                if (bytes > most) {
                    most = bytes;
                    plan = rewrite(run, table, emptied, input);
                }
            }
        }
        return plan;
    }

    /** Returns the next sweep that the manual compaction of a range needs. */
    Plan sweep(Version version, Tree tree, PickerInput input) {
        TableOfRun place = input.backlog().nextSweep(version).orElse(null);
        if (place == null) {
            return new Plan.Nothing();
        }
        TableMeta table = Objects.requireNonNull(tree.find(place.run()).table(place.number()));
        return space.bytesOf(table) < input.freeBytes()
                ? new Plan.Sweep(place, Objects.requireNonNull(input.backlog().range()).span())
                : new Plan.AwaitSpace();
    }

    private Plan rewrite(Run run, TableMeta table, Set<Long> emptied, PickerInput input) {
        Set<Long> leaving =
                Relocation.some(emptied, table, VALUES_OF_STEP_TABLES * shape.tableBytes());
        return space.bytesOf(table) + Relocation.bytesIn(leaving, table) < input.freeBytes()
                ? new Plan.Rewrite(new TableOfRun(run.id(), table.number()), leaving)
                : new Plan.AwaitSpace();
    }
}
