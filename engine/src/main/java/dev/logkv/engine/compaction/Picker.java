package dev.logkv.engine.compaction;

import dev.logkv.engine.compaction.Plan.TableOfRun;
import dev.logkv.engine.compaction.Plan.Target;
import dev.logkv.engine.compaction.Tree.Round;
import dev.logkv.engine.version.Run;
import dev.logkv.engine.version.TableMeta;
import dev.logkv.engine.version.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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
 * BottomLevelCost}). In an idle store, it competes with no writes and the threshold is much lower.
 * A small store with frequent scans is kept in one run. Under overwrites, the {@link GarbageBound}
 * starts a round earlier.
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
 * without being rewritten, so entries written in key order are never rewritten. A table is dropped
 * unread if all its entries have expired and it overlaps no older table.
 *
 * <p><b>Termination.</b> Every move or compaction step takes operations further down. A table is
 * rewritten in place only if the result will have nothing left to remove.
 */
public final class Picker {

    /**
     * Under write load, a bottom-level table is rewritten if at least this fraction of it is
     * garbage.
     */
    private static final double WASTE_UNDER_LOAD = 0.3;

    /**
     * The same fraction for an idle store. A table with this much garbage is not trivially moved to
     * the bottom level.
     */
    private static final double WASTE_WHEN_IDLE = 0.1;

    /**
     * A table smaller than the full table size divided by this is compacted with others, not moved.
     */
    private static final int MOVED_FRACTION = 8;

    /**
     * Limit on the value bytes that one table rewrite relocates, as a multiple of the full table
     * size.
     */
    private static final int VALUES_OF_STEP_TABLES = 4;

    /** Returned by {@link #nextExpiryMillis} if nothing expires. */
    public static final long NEVER = Long.MAX_VALUE;

    private final TreeShape shape;
    private final ValueSettings valueSettings;
    private final StepSpace space;
    private final LevelTriggers fullness;

    public Picker(TreeShape shape, ValueSettings valueSettings) {
        this.shape = shape;
        this.valueSettings = valueSettings;
        this.space = new StepSpace(shape);
        this.fullness = new LevelTriggers(shape);
    }

    /** Returns the next step. */
    public Plan pick(Version version, PickerInput input) {
        Tree tree = new Tree(version);
        List<TableOfRun> expired = expired(version, input);
        if (!expired.isEmpty()) {
            return new Plan.Drop(expired);
        }
        Round round = chooseRound(tree, input);
        if (round != null) {
            Plan step = possibleStep(version, tree, round, input);
            if (step != null) {
                return step;
            }
            Plan other = otherRound(version, tree, input);
            if (other != null) {
                return other;
            }
        }
        Plan rewrite = rewrite(version, tree, input, round != null);
        return round != null && rewrite instanceof Plan.Nothing ? new Plan.AwaitSpace() : rewrite;
    }

    /** Returns whether the input's backlog is fully compacted. */
    public boolean isSettled(Version version, PickerInput input) {
        Tree tree = new Tree(version);
        Run bottom = tree.bottom();
        return tree.upper().stream().noneMatch(run -> input.backlog().runs().contains(run.id()))
                && (bottom == null
                        || bottom.tables().stream()
                                .filter(table -> isAsked(table, input))
                                .noneMatch(
                                        table ->
                                                GarbageEstimate.removable(table, version, input)
                                                        > 0))
                && Collections.disjoint(
                        Relocation.due(version, input.backlog()), input.backlog().segments())
                && (bottom == null || recompress(version, bottom, input) instanceof Plan.Nothing);
    }

    /** Returns whether a table belongs to the backlog. */
    private static boolean isAsked(TableMeta table, PickerInput input) {
        return table.number() <= input.backlog().newestTable();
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
     * Returns the next time at which enough of some table will have expired to justify a step, in
     * milliseconds since the epoch, or {@link #NEVER} if there is no such table.
     */
    public static long nextExpiryMillis(Version version, long nowMillis) {
        return version.runs().stream()
                .flatMap(run -> run.tables().stream())
                .mapToLong(
                        table ->
                                GarbageEstimate.nextExpiryMillis(table, WASTE_WHEN_IDLE, nowMillis))
                .min()
                .orElse(NEVER);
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
        return input.idle()
                ? BottomLevelCost.isEnoughWhenIdle(sources, tree.bottom())
                : BottomLevelCost.isEnoughUnderLoad(sources, tree.bottom());
    }

    /** Returns a round into the bottom level that was requested or is worth its cost, or null. */
    private @Nullable Round settle(Tree tree, PickerInput input) {
        List<Run> asked = asked(tree, input.backlog());
        if (!asked.isEmpty()) {
            return new Round(asked, tree.bottomTarget());
        }
        List<Run> all = tree.aboveBottom(0);
        if (input.backlog().segments().isEmpty()
                && BottomLevelCost.revealsDeadValues(all, tree.bottom())) {
            return new Round(all, tree.bottomTarget());
        }
        if ((input.isRoundDue() && !all.isEmpty())
                || BottomLevelCost.isEnoughForScans(all, tree.bottom(), input.scans(), shape)) {
            return new Round(all, tree.bottomTarget());
        }
        if (input.wantedBytes() > 0
                && BottomLevelCost.bytesBack(all, tree.bottom()) >= input.wantedBytes()) {
            return new Round(all, tree.bottomTarget());
        }
        List<Run> sources = input.idle() || fullness.isLarge(tree) ? all : tree.aboveBottom(1);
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
                        || GarbageEstimate.of(table, input.nowMillis()) >= WASTE_WHEN_IDLE)) {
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

    private static List<TableOfRun> expired(Version version, PickerInput input) {
        List<TableOfRun> expired = new ArrayList<>();
        for (Run run : version.runs()) {
            for (TableMeta table : run.tables()) {
                if (GarbageEstimate.isAllExpired(table, input.nowMillis())
                        && !overlapsAny(version.olderThan(run.id()), table)) {
                    expired.add(new TableOfRun(run.id(), table.number()));
                }
            }
        }
        return expired;
    }

    /**
     * Chooses a bottom-level table to rewrite: the one with the most garbage, one whose compression
     * must change, or else the one with the most value bytes in segments that are due for
     * relocation.
     *
     * @param spaceIsAwaited whether a round is blocked by lack of disk space
     */
    private Plan rewrite(Version version, Tree tree, PickerInput input, boolean spaceIsAwaited) {
        Run bottom = tree.bottom();
        if (bottom == null) {
            return new Plan.Nothing();
        }
        Plan wasteful = rewriteWasteful(version, bottom, input, spaceIsAwaited);
        Plan plan =
                wasteful instanceof Plan.Nothing ? recompress(version, bottom, input) : wasteful;
        return plan instanceof Plan.Nothing ? relocate(version, bottom, input) : plan;
    }

    private Plan recompress(Version version, Run bottom, PickerInput input) {
        Recompression files = input.backlog().recompression();
        Set<Long> leaving = Relocation.within(input.freeBytes(), version, files.segments());
        return files.next(bottom, leaving)
                .map(table -> rewrite(bottom, table, leaving, input))
                .orElse(new Plan.Nothing());
    }

    private Plan relocate(Version version, Run bottom, PickerInput input) {
        Set<Long> due =
                input.idle() || !input.backlog().segments().isEmpty()
                        ? Relocation.due(version, input.backlog())
                        : Set.of();
        if (due.isEmpty() && input.wantedBytes() > 0) {
            due = Relocation.forSpace(version, input.wantedBytes());
        }
        if (due.isEmpty()) {
            return new Plan.Nothing();
        }
        Set<Long> emptied = Relocation.within(input.freeBytes(), version, due);
        return bottom.tables().stream()
                .filter(table -> Relocation.bytesIn(emptied, table) > 0)
                .max(Comparator.comparingLong(table -> Relocation.bytesIn(emptied, table)))
                .map(table -> rewrite(bottom, table, emptied, input))
                .orElse(new Plan.Nothing());
    }

    private Plan rewriteWasteful(
            Version version, Run bottom, PickerInput input, boolean spaceIsAwaited) {
        Set<Long> leaving = Relocation.inPassing(version, valueSettings, input.freeBytes());
        boolean scarce = spaceIsAwaited || input.freeBytes() < space.plenty();
        double threshold = input.idle() || scarce ? WASTE_WHEN_IDLE : WASTE_UNDER_LOAD;
        return bottom.tables().stream()
                .filter(
                        table ->
                                GarbageEstimate.removable(table, version, input)
                                        >= (isAsked(table, input) ? Double.MIN_VALUE : threshold))
                .max(
                        Comparator.comparingDouble(
                                table -> GarbageEstimate.removable(table, version, input)))
                .map(table -> rewrite(bottom, table, leaving, input))
                .orElse(new Plan.Nothing());
    }

    private Plan rewrite(Run bottom, TableMeta table, Set<Long> emptied, PickerInput input) {
        Set<Long> leaving =
                Relocation.some(emptied, table, VALUES_OF_STEP_TABLES * shape.tableBytes());
        return space.bytesOf(table) + Relocation.bytesIn(leaving, table) < input.freeBytes()
                ? new Plan.Rewrite(new TableOfRun(bottom.id(), table.number()), leaving)
                : new Plan.AwaitSpace();
    }

    static boolean overlapsAny(List<Run> runs, TableMeta table) {
        return runs.stream().anyMatch(run -> overlaps(run, table));
    }

    static boolean overlaps(Run run, TableMeta table) {
        return !run.overlapping(table.first(), table.last()).isEmpty();
    }
}
