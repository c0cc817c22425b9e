package dev.logkv.engine.compaction;

import dev.logkv.engine.compaction.Plan.TableOfRun;
import dev.logkv.engine.compaction.Plan.Target;
import dev.logkv.engine.compaction.Tree.Round;
import dev.logkv.engine.version.Run;
import dev.logkv.engine.version.TableMeta;
import dev.logkv.engine.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The compaction picker: chooses the next step as a pure function of the version and the {@link
 * PickerInput}. Calling it again after every step eventually reaches a version with no work left.
 *
 * <p><b>Lazy leveling</b> (Dayan and Idreos, "Dostoevsky", SIGMOD 2018): the upper levels are
 * tiered. Each collects a few sorted runs, which are then compacted into one new run in the next
 * level, so an entry is written about once per level. The bottom level is a single run with nearly
 * all of the data. A scan or a read of old keys therefore meets one run rather than several, and
 * space amplification is low. A compaction into the bottom level rewrites all of it, however small
 * the input, so it starts only when the upper levels together are large enough ({@link
 * BottomLevelCost}). In a quiet store, it competes with no writes and the threshold is much lower.
 * A small store with frequent scans is kept in one run.
 *
 * <p><b>Priorities.</b> Drops come first, since they cost nothing. Full levels and rounds in
 * progress follow, then a {@link ManualCompaction}, then the steps that {@link Reclamation} finds
 * worthwhile, and last the flush of a quiet store.
 *
 * <p><b>Rounds.</b> A round is one complete compaction, from its first step to its last. The first
 * step marks the source runs, and later steps continue with the same ones. Runs added in the
 * meantime stay above them and wait. A full level waits only if the next round will be worth it
 * ({@link LevelTriggers}), because each run adds read amplification and a round into the bottom
 * level may take long. Otherwise its runs are compacted one level down, even if some are already
 * sources of a bottom round. Those leave that round, which continues with its remaining sources.
 * Every operation thus stays above the older operations on its key.
 *
 * <p><b>Trivial moves and drops.</b> A table that overlaps nothing else in its round moves down
 * without being rewritten, so entries written in key order are never rewritten. {@link
 * HiddenTables} are dropped unread.
 *
 * <p><b>Termination.</b> Every move or compaction step takes operations further down. A table is
 * rewritten in place only for garbage that the rewrite removes, or once for a manual compaction.
 */
public final class Picker {

    /** A table with this fraction of garbage is not trivially moved to the bottom level. */
    private static final double MOVED_GARBAGE_MAX = 0.1;

    /**
     * A table smaller than the full table size divided by this is compacted with others, not moved.
     */
    private static final int MOVED_FRACTION = 8;

    private final TreeShape shape;
    private final ValueSettings valueSettings;
    private final StepSpace space;
    private final LevelTriggers fullness;
    private final Rewrites rewrites;

    public Picker(TreeShape shape, ValueSettings valueSettings) {
        this.shape = shape;
        this.valueSettings = valueSettings;
        this.space = new StepSpace(shape);
        this.fullness = new LevelTriggers(shape);
        this.rewrites = new Rewrites(shape, valueSettings);
    }

    /** Returns the next step. */
    public Plan pick(Version version, PickerInput input) {
        Plan plan = compaction(version, input);
        return isStuck(plan) ? flush(input).orElse(plan) : plan;
    }

    private Plan compaction(Version version, PickerInput input) {
        if (!input.garbage().hidden().isEmpty()) {
            return new Plan.Drop(input.garbage().hidden());
        }
        Tree tree = new Tree(version);
        // A range goes first, but alternates with other steps while writers are throttled.
        Supplier<Plan> manual =
                () ->
                        orElse(
                                rewrites.sweep(version, tree, input),
                                () -> rewrites.ofBacklog(version, tree, input));
        ManualCompaction backlog = input.backlog();
        boolean isFirst = backlog.range() != null && !(backlog.hadTurn() && debt(version) > 0);
        Plan plan = isFirst ? manual.get() : new Plan.Nothing();
        Round round = chooseRound(tree, input);
        if (round != null) {
            plan = orElse(plan, () -> ofRound(version, tree, round, input));
        }
        plan = orElse(plan, manual);
        return orElse(plan, () -> reclaim(version, tree, input));
    }

    /** Returns whether a plan is no step. */
    public static boolean isStuck(Plan plan) {
        return plan instanceof Plan.Nothing || plan instanceof Plan.AwaitSpace;
    }

    /** Returns the first plan that is a step, or else one that awaits space if either does. */
    private static Plan orElse(Plan first, Supplier<Plan> second) {
        Plan plan = isStuck(first) ? second.get() : first;
        return plan instanceof Plan.Nothing ? first : plan;
    }

    /** Returns the best worthwhile step for which there is space. */
    private Plan reclaim(Version version, Tree tree, PickerInput input) {
        Plan plan = new Plan.Nothing();
        for (Reclamation.Means means : new Reclamation(version, input).worthwhile()) {
            plan = orElse(plan, () -> stepFor(means, version, tree, input));
        }
        return plan;
    }

    private Plan stepFor(Reclamation.Means means, Version version, Tree tree, PickerInput input) {
        return switch (means) {
            case Reclamation.Flush() -> new Plan.Flush(needsNoLongSegment(input));
            case Reclamation.Round() ->
                    tree.underWay().isEmpty()
                            ? ofRound(
                                    version,
                                    tree,
                                    new Round(tree.upper(), tree.bottomTarget()),
                                    input)
                            : new Plan.AwaitSpace(); // or that round would have been chosen
            case Reclamation.Rewrite(TableMeta table) ->
                    rewrites.ofBottomTable(version, tree, table, input);
            case Reclamation.Relocate(Set<Long> segments) ->
                    rewrites.toEmpty(version, tree, segments, input);
        };
    }

    /** Returns whether the writers have stopped after a few writes, such as a range deletion. */
    private static boolean needsNoLongSegment(PickerInput input) {
        Pressure pressure = input.pressure();
        return pressure.bytesPerSecond() == 0
                && !pressure.isShort()
                && !pressure.wantsSpace() // a short segment cannot use the reserve
                && input.log().usedBytes() < input.log().flushBytesMin();
    }

    /**
     * Returns a flush for a store that has nothing to compact. It is the last resort of a writer
     * without space. In a quiet store, tables are faster to read than the log and need no replay.
     */
    private static Optional<Plan> flush(PickerInput input) {
        LogState log = input.log();
        Pressure pressure = input.pressure();
        if (!log.mayRoll()) {
            return Optional.empty();
        }
        boolean isUseful =
                pressure.isExhausted()
                        ? !log.isEmpty() || log.sealedBytes() > 0
                        : pressure.isQuiet()
                                && !pressure.isShort()
                                && !log.isEmpty()
                                && log.sealedBytes() == 0
                                && log.usedBytes() >= log.flushBytesMin();
        return isUseful || log.untilShrinkMillis(pressure.idleMillis()) == 0
                ? Optional.of(new Plan.Flush(!isUseful))
                : Optional.empty();
    }

    /** Returns a step of a round or, if there is no space for it, of another one. */
    private Plan ofRound(Version version, Tree tree, Round round, PickerInput input) {
        Plan step = possibleStep(version, tree, round, input);
        step = step == null ? otherRound(version, tree, input) : step;
        return step == null ? new Plan.AwaitSpace() : step;
    }

    /**
     * Returns the next step of a round, or null if there is no disk space for it. If space is
     * lacking only for value relocation, the step runs without it. It may still discover that all
     * values of a segment are dead.
     */
    private @Nullable Plan possibleStep(
            Version version, Tree tree, Round round, PickerInput input) {
        Plan step = step(version, tree, round, input);
        if (hasSpace(tree, round, step, input)) {
            return step;
        }
        Plan lighter = step instanceof Plan.Merge merge ? merge.leavingNothing() : step;
        return hasSpace(tree, round, lighter, input) ? lighter : null;
    }

    /**
     * Returns whether there is space for a step; for the first step of a round, whether there is
     * space for the whole round.
     */
    private boolean hasSpace(Tree tree, Round round, Plan step, PickerInput input) {
        if (!(step instanceof Plan.Merge merge)) {
            return true;
        }
        List<Run> runs = tree.runsOf(round);
        long needed =
                tree.underWay().contains(round)
                        ? space.ofStep(runs, merge.leaving())
                        : space.ofRound(runs, merge.leaving());
        return needed <= input.freeBytes();
    }

    /**
     * Returns a step of another round, or null; used when there is no space for the chosen round.
     * Rounds in progress come first, because a round reclaims space only at its end. Otherwise, as
     * many of the oldest upper runs as fit are compacted into the bottom level.
     */
    private @Nullable Plan otherRound(Version version, Tree tree, PickerInput input) {
        for (Round round : tree.underWay()) {
            Plan step = possibleStep(version, tree, round, input);
            if (step != null) {
                return step;
            }
        }
        List<Run> all = tree.aboveBottom(0);
        if (all.isEmpty() || tree.isBottomBusy()) {
            return null;
        }
        for (int from = 0; from < all.size(); from++) {
            Round round = new Round(all.subList(from, all.size()), tree.bottomTarget());
            Plan step = possibleStep(version, tree, round, input);
            if (step != null) {
                return step;
            }
        }
        return null;
    }

    /**
     * Returns the compaction debt, which determines how much writers are throttled. It is 0 while
     * no level has more than twice {@link TreeShape#runsPerLevel()} runs, 1 at four times that
     * number, and so on. It is also above 0 if the upper levels together are much larger than the
     * bottom level. Runs that are being compacted count too.
     */
    public double debt(Version version) {
        return fullness.debt(version);
    }

    /** Returns the debt for garbage that overwrites produce faster than it is reclaimed. */
    public static double garbageDebt(Version version, PickerInput input) {
        return new Reclamation(version, input).debt();
    }

    private @Nullable Round chooseRound(Tree tree, PickerInput input) {
        Round full = fullLevel(tree, input);
        if (full != null) {
            return full;
        }
        List<Round> underWay = tree.underWay();
        return underWay.isEmpty() ? settle(tree, input) : underWay.getFirst();
    }

    /** Returns a round for the topmost full level that can be compacted now, or null. */
    private @Nullable Round fullLevel(Tree tree, PickerInput input) {
        for (int level = 0; level < Version.BOTTOM; level++) {
            if (fullness.isFull(tree, level, input)) {
                Round round = roundOf(tree, level, input);
                if (round != null) {
                    return round;
                }
            }
        }
        return null;
    }

    /**
     * Returns the round for a full level: the one that it is already part of, a new one into the
     * bottom level, or a new one into the next level. Returns null for the last upper level while
     * another round blocks it.
     */
    private @Nullable Round roundOf(Tree tree, int level, PickerInput input) {
        List<Run> runs = tree.complete(level);
        Optional<Round> own = underWayAbove(tree, runs);
        if (own.isPresent()) {
            return own.get();
        }
        boolean last = level >= shape.upperLevels() - 1;
        List<Run> toBottom = tree.aboveBottom(Math.min(level, 1));
        if (mayGoToBottom(tree, runs, toBottom) && (last || pays(level, toBottom, tree, input))) {
            return new Round(toBottom, tree.bottomTarget());
        }
        return last ? null : new Round(runs, new Target(Target.NEW_RUN, level + 1));
    }

    /**
     * Returns the round in progress that includes some of these runs, unless its target is the
     * bottom level.
     */
    private static Optional<Round> underWayAbove(Tree tree, List<Run> runs) {
        return tree.underWay().stream()
                .filter(round -> round.target().level() != Version.BOTTOM)
                .filter(round -> round.sources().stream().anyMatch(runs::contains))
                .findFirst();
    }

    /** Returns whether all runs of a level can be compacted into the bottom level now. */
    private static boolean mayGoToBottom(Tree tree, List<Run> runs, List<Run> toBottom) {
        return toBottom.containsAll(runs) && !tree.isBottomBusy();
    }

    /**
     * Returns whether compacting a full level directly into the bottom level is worthwhile. For
     * level 0, the levels in between must also be empty, because a long round must not block level
     * 0.
     */
    private static boolean pays(int level, List<Run> sources, Tree tree, PickerInput input) {
        return (level > 0 || sources.stream().allMatch(run -> run.level() == 0))
                && isEnough(sources, tree, input);
    }

    private static boolean isEnough(List<Run> sources, Tree tree, PickerInput input) {
        return BottomLevelCost.isEnough(sources, tree.bottom(), input.pressure());
    }

    /** Returns a round into the bottom level that was requested or speeds up reads, or null. */
    private @Nullable Round settle(Tree tree, PickerInput input) {
        List<Run> asked = asked(tree, input.backlog());
        if (!asked.isEmpty()) {
            return new Round(asked, tree.bottomTarget());
        }
        List<Run> all = tree.aboveBottom(0);
        if (BottomLevelCost.isEnoughForScans(all, tree.bottom(), input.scans(), shape)) {
            return new Round(all, tree.bottomTarget());
        }
        List<Run> sources =
                input.pressure().isEager() || fullness.isLarge(tree) ? all : tree.aboveBottom(1);
        return !sources.isEmpty() && isEnough(sources, tree, input)
                ? new Round(sources, tree.bottomTarget())
                : null;
    }

    /**
     * Returns the runs to compact into the bottom level for a backlog: its newest eligible run and
     * all older upper runs.
     */
    private static List<Run> asked(Tree tree, ManualCompaction backlog) {
        List<Run> sources = tree.aboveBottom(0);
        for (int i = 0; i < sources.size(); i++) {
            if (backlog.runs().contains(sources.get(i).id())) {
                return sources.subList(i, sources.size());
            }
        }
        return List.of();
    }

    private Plan step(Version version, Tree tree, Round round, PickerInput input) {
        List<TableOfRun> moving = new ArrayList<>();
        for (Run source : round.sources()) {
            for (TableMeta table : source.tables()) {
                if (canMove(tree, round, source, table, input)) {
                    moving.add(new TableOfRun(source.id(), table.number()));
                }
            }
        }
        return moving.isEmpty()
                ? new Plan.Merge(
                        round.sourceIds(),
                        round.target(),
                        hasNothingBelow(tree, round),
                        round.target().level() == Version.BOTTOM
                                ? Relocation.inPassing(version, valueSettings, input.freeBytes())
                                : Set.of())
                : new Plan.Move(round.sourceIds(), moving, round.target());
    }

    private boolean canMove(
            Tree tree, Round round, Run source, TableMeta table, PickerInput input) {
        if (table.liveBytes() < shape.tableBytes() / MOVED_FRACTION) {
            return false;
        }
        if (round.target().level() == Version.BOTTOM
                && (table.properties().rangeDeletions() > 0
                        || input.garbage().of(table).own().total()
                                >= MOVED_GARBAGE_MAX * GarbageSurvey.weightOf(table))) {
            return false;
        }
        return tree.runsOf(round).stream()
                .filter(run -> run.id() != source.id())
                .noneMatch(run -> overlaps(run, table));
    }

    private static boolean hasNothingBelow(Tree tree, Round round) {
        List<Run> below = tree.below(round.target(), round.sources());
        return below.isEmpty()
                || tree.runsOf(round).stream()
                        .flatMap(run -> run.tables().stream())
                        .noneMatch(table -> overlapsAny(below, table));
    }

    static boolean overlapsAny(List<Run> runs, TableMeta table) {
        return runs.stream().anyMatch(run -> overlaps(run, table));
    }

    static boolean overlaps(Run run, TableMeta table) {
        return !run.overlapping(table.first(), table.last()).isEmpty();
    }
}
