package dev.logkv.engine.tree.compaction.policy;

import dev.logkv.engine.tree.compaction.Plan;
import dev.logkv.engine.tree.compaction.Plan.Target;
import dev.logkv.engine.tree.compaction.RangeCompaction;
import dev.logkv.engine.tree.compaction.Tree;
import dev.logkv.engine.tree.compaction.Tree.Compaction;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.engine.tree.compaction.TreeTools;
import dev.logkv.engine.tree.compaction.ValueSettings;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * The compaction policy: chooses the next step as a pure function of the version and the {@link
 * PickerInput}. docs/internals/compaction.md shows it on one page.
 *
 * <p><b>Lazy leveling</b> (Dayan and Idreos, "Dostoevsky", SIGMOD 2018): the upper levels are
 * tiered. Each collects sorted runs, which are then compacted into one new run in the next level,
 * so an entry is written about once per level. The bottom level is a single run. The run count is
 * the only hard trigger. Any other step must gain more than it costs ({@link Reclamation}).
 *
 * <p><b>Termination.</b> Every move or compaction step takes operations further down. A table is
 * rewritten in place only for garbage that the rewrite removes, or once for a manual compaction.
 */
public final class Picker {

    /**
     * The debt, which determines how much writers are throttled, grows by 1 for every 30% by which
     * a limit is exceeded.
     */
    private static final double EXCESS_PER_DEBT = 0.3;

    private final TreeShape shape;
    private final ValueSettings values;

    public Picker(TreeTools tools) {
        this.shape = tools.shape();
        this.values = tools.values();
    }

    /** Returns the first step, in the order of priority, for which there is disk space. */
    public Plan pick(Version version, PickerInput input) {
        if (!input.garbage().hidden().isEmpty()) {
            return new Plan.Drop(input.garbage().hidden());
        }
        Tree tree = new Tree(version);
        Steps steps = new Steps(shape, values, version, input);
        Reclamation reclamation = new Reclamation(version, input);
        // A manual compaction of a key range goes first, but alternates with other steps while
        // writers are throttled.
        RangeCompaction range = input.backlog().range();
        boolean isRangeFirst = range != null && !(range.ranLast() && runDebt(version) > 0);
        return (isRangeFirst ? steps.ofBacklog() : new Plan.Nothing())
                .or(() -> forRunCount(tree, steps, reclamation, input.pressure()))
                .or(steps::ofBacklog)
                .or(() -> reclamation.bestStep(steps))
                .or(() -> flush(input.log(), input.pressure()));
    }

    /**
     * Returns a step that reduces the number of sorted runs. From the top level down, it continues
     * a running compaction or starts to compact a full level. A full level does not wait for a
     * compaction into the bottom level, which may take long. Any of the level's runs that are
     * sources of that compaction move to the new compaction, so that every operation stays above
     * the older operations on its key.
     */
    private Plan forRunCount(Tree tree, Steps steps, Reclamation reclamation, Pressure pressure) {
        int full = shape.fullRuns(pressure.isQuiet());
        for (int level = 0; level < Version.BOTTOM; level++) {
            List<Run> runs = tree.complete(level);
            for (Compaction compaction : tree.underWay()) {
                if (!compaction.endsInBottom() && runs.contains(compaction.sources().getFirst())) {
                    return steps.of(compaction);
                }
            }
            if (runs.stream().filter(run -> run.into() == 0).count() >= full) {
                boolean isLast = level >= shape.upperLevels() - 1;
                // Compact straight into the bottom level if that costs no more than going through
                // the next level, which writes these runs twice.
                boolean isDirect =
                        isLast || reclamation.intoBottomBytes() <= 2 * Tree.bytesOf(runs);
                if (isDirect && !tree.isBottomBusy() && tree.aboveBottom().containsAll(runs)) {
                    return steps.intoBottom();
                }
                if (!isLast) {
                    return steps.of(new Compaction(runs, new Target(Target.NEW_RUN, level + 1)));
                }
            }
        }
        return tree.isBottomBusy() ? steps.intoBottom() : new Plan.Nothing();
    }

    /**
     * Returns a flush if one is useful in a store that has nothing to compact. A flush is the last
     * way to free space for a waiting writer. It also helps a store with few writes, because tables
     * are faster to read than the log and need no replay.
     */
    private static Plan flush(LogState log, Pressure pressure) {
        boolean isUseful =
                pressure.isExhausted()
                        ? !log.isEmpty() || log.sealedBytes() > 0
                        : pressure.isQuiet()
                                && !pressure.isShort()
                                && !log.isEmpty()
                                && log.sealedBytes() == 0
                                && log.usedBytes()
                                        >= Math.max(log.flushBytesMin(), log.quietFlushBytes());
        return log.mayRoll() && (isUseful || log.untilShrinkMillis(pressure.idleMillis()) == 0)
                ? new Plan.Flush(!isUseful)
                : new Plan.Nothing();
    }

    /**
     * Returns the debt that too many sorted runs cause; above 0, writers are throttled. A level may
     * have twice its full number of runs without debt: one set that is being compacted, and one
     * that is accumulating.
     */
    public double runDebt(Version version) {
        Tree tree = new Tree(version);
        int most = 0;
        for (int level = 0; level < Version.BOTTOM; level++) {
            most = Math.max(most, tree.complete(level).size());
        }
        return debt(most / (2.0 * shape.runsPerLevel()));
    }

    /**
     * Returns whether the store is within all its bounds, so that any step can wait: no level is
     * full, its garbage is tolerated, and it does not lack space.
     */
    public boolean canWait(Version version, PickerInput input) {
        Tree tree = new Tree(version);
        long bottom = tree.bottomTarget().run();
        for (int level = 0; level < Version.BOTTOM; level++) {
            Stream<Run> runs = tree.complete(level).stream();
            if (runs.filter(run -> run.into() == 0 || run.into() != bottom).count()
                    >= shape.runsPerLevel()) {
                return false;
            }
        }
        return runDebt(version) == 0
                && !input.pressure().isShort()
                && !input.pressure().wantsSpace()
                && input.garbage().hidden().isEmpty()
                && new Reclamation(version, input).toleratesGarbage();
    }

    /** Returns the debt for garbage that overwrites produce faster than it is reclaimed. */
    public static double garbageDebt(Version version, PickerInput input) {
        return debt(new Reclamation(version, input).overwrittenPartOfLimit());
    }

    private static double debt(double partOfLimit) {
        return Math.max(0, (partOfLimit - 1) / EXCESS_PER_DEBT);
    }

    /**
     * Returns the rewrite of the first table that has an outdated format, or nothing. It leaves the
     * space that writers and other steps need alone.
     */
    public Plan toUpdateFormat(Version version, PickerInput input, LongPredicate isOutdated) {
        if (!input.pressure().isShort() && !input.pressure().wantsSpace()) {
            for (Run run : version.runs()) {
                for (TableMeta table : run.tables()) {
                    if (isOutdated.test(table.number())
                            && 2 * table.properties().fileBytes() < input.freeBytes()) {
                        Plan plan =
                                new Steps(shape, values, version, input)
                                        .rewrite(run.id(), table, Set.of());
                        return plan.isStep() ? plan : new Plan.Nothing();
                    }
                }
            }
        }
        return new Plan.Nothing();
    }
}
